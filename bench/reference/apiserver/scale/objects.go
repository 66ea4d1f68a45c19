// The objects and patches that the clients send.
package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	apps "k8s.io/api/apps/v1"
	authentication "k8s.io/api/authentication/v1"
	coordination "k8s.io/api/coordination/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

var containerNames = []string{"app", "proxy"}

func imageOf(container string) string { return "registry.example/shop/" + container + ":v1.24.3" }

func resources(cpu, memory string) core.ResourceList {
	return core.ResourceList{"cpu": resource.MustParse(cpu), "memory": resource.MustParse(memory)}
}

func probeOf(path string, port int32) *core.Probe {
	get := &core.HTTPGetAction{Path: path, Port: intstr.FromInt32(port)}
	return &core.Probe{ProbeHandler: core.ProbeHandler{HTTPGet: get}, InitialDelaySeconds: 5}
}

// Two containers with eight variables and two probes each. A mount is a Secret or a ConfigMap by its name.
func podSpec(app string, mounts []string) core.PodSpec {
	spec := core.PodSpec{Volumes: []core.Volume{
		{Name: "scratch", VolumeSource: core.VolumeSource{EmptyDir: &core.EmptyDirVolumeSource{}}},
	}}
	for _, name := range mounts {
		volume := core.Volume{Name: name}
		if isSecret(name) {
			volume.Secret = &core.SecretVolumeSource{SecretName: name}
		} else {
			volume.ConfigMap = &core.ConfigMapVolumeSource{LocalObjectReference: core.LocalObjectReference{Name: name}}
		}
		spec.Volumes = append(spec.Volumes, volume)
	}
	for i, name := range containerNames {
		port := int32(8080 + i)
		container := core.Container{
			Name: name, Image: imageOf(name), Args: []string{"--listen", fmt.Sprint(":", port), "--service", app},
			Ports:         []core.ContainerPort{{Name: name, ContainerPort: port}},
			Resources:     core.ResourceRequirements{Requests: resources("100m", "128Mi"), Limits: resources("1", "512Mi")},
			LivenessProbe: probeOf("/healthz", port), ReadinessProbe: probeOf("/readyz", port),
		}
		for v := range 8 {
			value := fmt.Sprintf("https://%s-backend-%d.shop.svc:8443", app, v)
			container.Env = append(container.Env, core.EnvVar{Name: fmt.Sprint("BACKEND_URL_", v), Value: value})
		}
		for v := i; v < len(spec.Volumes); v += len(containerNames) {
			volume := spec.Volumes[v].Name
			container.VolumeMounts = append(container.VolumeMounts, core.VolumeMount{Name: volume, MountPath: "/mnt/" + volume})
		}
		spec.Containers = append(spec.Containers, container)
	}
	return spec
}

func isSecret(name string) bool { return strings.Contains(name, "-secret") }

func mountBody(name string) (resource string, body []byte) {
	named, text := meta.ObjectMeta{Name: name}, strings.Repeat(name+": enabled\n", 16)
	if isSecret(name) {
		return "secrets", encode("v1", "Secret", &core.Secret{ObjectMeta: named, Data: map[string][]byte{"key": []byte(text)}})
	}
	return "configmaps", encode("v1", "ConfigMap", &core.ConfigMap{ObjectMeta: named, Data: map[string]string{"config": text}})
}

func podBody(name, app, node string, spec core.PodSpec, owners []meta.OwnerReference) []byte {
	spec.NodeName = node
	return encode("v1", "Pod", &core.Pod{Spec: spec, ObjectMeta: meta.ObjectMeta{
		Name:            name,
		OwnerReferences: owners,
		Labels:          map[string]string{"app": app, "tier": "backend", "pod-template-hash": "7d9f8b6c5d"},
		Annotations:     map[string]string{"prometheus.io/scrape": "true", "prometheus.io/port": "8080"},
	}})
}

func replicaSetBody(app string, spec core.PodSpec) []byte {
	labels := map[string]string{"app": app}
	return encode("apps/v1", "ReplicaSet", &apps.ReplicaSet{ObjectMeta: meta.ObjectMeta{Name: app}, Spec: apps.ReplicaSetSpec{
		Replicas: ptr.To[int32](podsPerApp), Selector: &meta.LabelSelector{MatchLabels: labels},
		Template: core.PodTemplateSpec{ObjectMeta: meta.ObjectMeta{Labels: labels}, Spec: spec},
	}})
}

func address(network, number int) string {
	return fmt.Sprintf("10.%d.%d.%d", network+number>>16, number>>8&255, number&255)
}

func statusPatch(status any) []byte { return must(json.Marshal(map[string]any{"status": status})) }

// The status that a kubelet reports when all containers run.
func runningPatch(pod, node int) []byte {
	now, podIP, hostIP := meta.Now(), address(128, pod), address(64, node)
	status := core.PodStatus{
		Phase: core.PodRunning, StartTime: &now,
		PodIP: podIP, PodIPs: []core.PodIP{{IP: podIP}}, HostIP: hostIP, HostIPs: []core.HostIP{{IP: hostIP}},
	}
	for _, kind := range []core.PodConditionType{"PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady"} {
		status.Conditions = append(status.Conditions, core.PodCondition{Type: kind, Status: "True", LastTransitionTime: now})
	}
	for i, name := range containerNames {
		status.ContainerStatuses = append(status.ContainerStatuses, core.ContainerStatus{
			Name: name, Ready: true, Started: ptr.To(true), Image: imageOf(name),
			ImageID:     "registry.example/shop/" + name + "@sha256:" + digest(i),
			ContainerID: "containerd://" + digest(2*pod+i),
			State:       core.ContainerState{Running: &core.ContainerStateRunning{StartedAt: now}},
		})
	}
	return statusPatch(status)
}

func digest(number int) string {
	mixed := uint64(number+1) * 0x9e3779b97f4a7c15
	return fmt.Sprintf("%016x%016x%016x%016x", mixed, mixed*31, mixed*961, mixed*29791)
}

// A patch of one condition that differs from every earlier one.
func conditionPatch(timeField string) []byte {
	now := time.Now().UTC()
	return fmt.Appendf(nil, `{"status":{"conditions":[{"type":"Ready","%s":%q,"message":"checked at %d"}]}}`,
		timeField, now.Format(time.RFC3339), now.UnixNano())
}

func nodeBody(name string, number int) []byte {
	capacity := resources("16", "64Gi")
	capacity["pods"] = resource.MustParse("110")
	status := core.NodeStatus{
		Capacity: capacity, Allocatable: capacity,
		Addresses: []core.NodeAddress{{Type: "InternalIP", Address: address(64, number)}, {Type: "Hostname", Address: name}},
		NodeInfo: core.NodeSystemInfo{
			MachineID: digest(number)[:32], KernelVersion: "6.12.0", OSImage: "Debian GNU/Linux 13",
			ContainerRuntimeVersion: "containerd://2.1.0", KubeletVersion: "v1.37.2",
			OperatingSystem: "linux", Architecture: "amd64",
		},
	}
	for _, kind := range []core.NodeConditionType{"MemoryPressure", "DiskPressure", "PIDPressure", "Ready"} {
		condition := core.NodeCondition{Type: kind, Status: "False", Reason: "KubeletHasNo" + string(kind)}
		if kind == "Ready" {
			condition.Status, condition.Reason = "True", "KubeletReady"
		}
		condition.LastHeartbeatTime, condition.LastTransitionTime = meta.Now(), meta.Now()
		status.Conditions = append(status.Conditions, condition)
	}
	for i := range 15 {
		image := fmt.Sprint("image-", i)
		names := []string{"registry.example/shop/" + image + "@sha256:" + digest(i), imageOf(image)}
		status.Images = append(status.Images, core.ContainerImage{Names: names, SizeBytes: int64(i+1) << 24})
	}
	return encode("v1", "Node", &core.Node{Status: status, ObjectMeta: meta.ObjectMeta{Name: name, Labels: map[string]string{
		"kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64",
		"topology.kubernetes.io/zone": fmt.Sprint("zone-", number%3),
	}}})
}

func leaseBody(k *kubelet) []byte {
	owner := meta.OwnerReference{APIVersion: "v1", Kind: "Node", Name: k.name, UID: types.UID(k.uid)}
	return encode("coordination.k8s.io/v1", "Lease", &coordination.Lease{
		ObjectMeta: meta.ObjectMeta{Name: k.name, ResourceVersion: k.leaseVersion, OwnerReferences: []meta.OwnerReference{owner}},
		Spec: coordination.LeaseSpec{
			HolderIdentity: &k.name, LeaseDurationSeconds: ptr.To[int32](40), RenewTime: ptr.To(meta.NowMicro()),
		},
	})
}

func serviceBody(name string) []byte {
	return encode("v1", "Service", &core.Service{ObjectMeta: meta.ObjectMeta{Name: name}, Spec: core.ServiceSpec{
		Selector: map[string]string{"app": "agent"}, Ports: []core.ServicePort{{Port: 8080}},
	}})
}

func tokenRequestBody(pod, uid string) []byte {
	return encode("authentication.k8s.io/v1", "TokenRequest", &authentication.TokenRequest{Spec: authentication.TokenRequestSpec{
		ExpirationSeconds: ptr.To[int64](3607),
		BoundObjectRef:    &authentication.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: pod, UID: types.UID(uid)},
	}})
}

func eventBody(namespace, pod, node string) []byte {
	now := meta.Now()
	return encode("v1", "Event", &core.Event{
		ObjectMeta:     meta.ObjectMeta{Name: fmt.Sprintf("%s.%x", pod, now.UnixNano())},
		InvolvedObject: core.ObjectReference{APIVersion: "v1", Kind: "Pod", Namespace: namespace, Name: pod},
		Reason:         "Started", Message: "Started container app", Type: "Normal", Count: 1,
		Source:         core.EventSource{Component: "kubelet", Host: node},
		FirstTimestamp: now, LastTimestamp: now,
	})
}
