#!/bin/bash
# The namespaces, mounts and cgroups of sandbox.ts and machine.ts.
# Safety: no && between steps. One that fails must end the script before the next writes to the host.
set -eu

HIERARCHIES=$(cut -d: -f2 /proc/self/cgroup)
UNSHARE=(unshare --net --mount --pid --uts --ipc --cgroup --fork --kill-child --mount-proc)

# The directory of the cgroup that process $2 has in hierarchy $1.
cgroup_of() { echo "/sys/fs/cgroup/${1#name=}$(grep ":$1:" "/proc/$2/cgroup" | cut -d: -f3)"; }

# Moves this process into new cgroups below its present ones, whose limits therefore still hold.
join_new_cgroups() {
  for hierarchy in $HIERARCHIES; do
    group=$(cgroup_of "$hierarchy" $$)/$1
    mkdir "$group"
    if [ "$hierarchy" = cpuset ]; then
      for file in cpuset.cpus cpuset.mems; do cat "$group/../$file" > "$group/$file"; done
    fi
    echo $$ > "$group/cgroup.procs"
  done
}

# Shows the new namespaces in /sys and /run, and makes the kernel's global settings read-only.
mount_kernel_filesystems() {
  [ $$ = 1 ] || { echo "this runs only as the first process of new namespaces" >&2; exit 2; }
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  mount -t tmpfs tmpfs /run
  for hierarchy in $HIERARCHIES; do
    mount --mkdir -t cgroup -o "${hierarchy/name=/none,name=}" cgroup "/sys/fs/cgroup/${hierarchy#name=}"
    if [[ $hierarchy = *,* ]]; then
      for name in ${hierarchy//,/ }; do ln -s "$hierarchy" "/sys/fs/cgroup/$name"; done
    fi
  done
  for part in kernel vm fs; do mount --bind -o ro /proc/sys/$part /proc/sys/$part; done
  ip link set lo up
}

# Mounts the layers $2 at $1, with the changes in directory $3.
mount_overlay() {
  mkdir -p "$3/upper" "$3/work"
  mount -t overlay overlay -o "lowerdir=$2,upperdir=$3/upper,workdir=$3/work" "$1"
}

# sandbox CGROUP GATEWAY COMMAND...
sandbox() {
  join_new_cgroups "$1"
  exec "${UNSHARE[@]}" bash "$0" sandbox-init "${@:2}"
}

sandbox-init() {
  mount_kernel_filesystems
  ip link add lan type bridge
  ip address add "$1/24" dev lan
  ip link set lan up
  # The shell stays the first process, to reap orphans.
  "${@:2}" &
  wait $!
}

# machine NAME DIRECTORY PACKAGES
machine() {
  join_new_cgroups "$1"
  exec "${UNSHARE[@]}" bash "$0" machine-init "$@"
}

machine-init() {
  mount_kernel_filesystems
  # The kubelet exits if it can't set these, so it is shown plain files that have its values.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1; do
    file=$(mktemp -p /run)
    echo "${setting#*=}" > "$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
  mount_overlay /etc /etc "$2/etc"
  mount_overlay /usr "$3/usr:/usr" "$2/usr"
  for path in /var/lib /var/log /opt; do
    mkdir -p "$2$path"
    mount --bind "$2$path" $path
  done
  mount --make-rshared /
  hostname "$1"
  rm -f /etc/hosts /etc/resolv.conf /etc/machine-id
  echo "127.0.0.1 localhost" > /etc/hosts
  touch /etc/resolv.conf
  tr -d - < /proc/sys/kernel/random/uuid > /etc/machine-id
  # Debian's package leaves these links to its installation script.
  for name in {iptables,ip6tables}{,-save,-restore}; do ln -sf xtables-nft-multi /usr/sbin/$name; done
  echo 1 > /proc/sys/net/ipv4/ip_forward
  touch "$2/ready"
  sleep infinity &
  wait $!
}

# enter PID COMMAND...: runs a command in the namespaces that the unshare process PID has made.
enter() {
  for hierarchy in $HIERARCHIES; do echo $$ > "$(cgroup_of "$hierarchy" "$1")/cgroup.procs"; done
  exec nsenter --target "$(pgrep --parent "$1")" --net --mount --pid --uts --ipc --cgroup --wd="$PWD" "${@:2}"
}

# remove-cgroups CGROUP
remove-cgroups() {
  for hierarchy in $HIERARCHIES; do
    group=$(cgroup_of "$hierarchy" $$)/$1
    if [ -d "$group" ]; then find "$group" -depth -type d -delete; fi
  done
}

case ${1:-} in
  sandbox | sandbox-init | machine | machine-init | enter | remove-cgroups) "$@" ;;
  *) echo "unknown command: ${1:-}" >&2; exit 2 ;;
esac
