// The cluster's layout, and how its nodes register and connect.
package main

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"

	core "k8s.io/api/core/v1"
	rbac "k8s.io/api/rbac/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
)

const (
	podsPerApp       = 50
	appsPerNamespace = 20
	allPodsWatchers  = 5
	// Every node runs one agent pod, whose mounts its kubelet watches. Nodes of one pool share them.
	agentNamespace = "agents"
	agentMounts    = 13
	nodesPerPool   = 100
	serviceName    = "agent"
	leases         = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
	allPods        = "/api/v1/pods?"
	controllerUser = "system:kube-controller-manager"
)

type kubelet struct {
	*client
	name, uid string
	// Held during a renewal.
	leaseLock    sync.Mutex
	leaseVersion string
	podEvents    tally
}

// A replica of an app. A pod that replaces another takes its slot with the next generation.
type slot struct {
	sync.Mutex
	generation int
	// It had a pod when the client connected.
	found bool
	// Of the pod, if this client created it, and the last token issued for it.
	uid, token string
}

type cluster struct {
	settings
	issuer                       issuer
	admin, controller, scheduler *client
	// Has no certificate: it sends the tokens of pods.
	workload      *client
	kubelets      []*kubelet
	slots         []slot
	specs         []core.PodSpec
	owners        [][]meta.OwnerReference
	podEvents     tally
	serviceEvents tally
	// The watchers of pods, and the kubelets' of Services.
	watchers, serviceWatchers []*watcher
	// Counts operations that choose their own pod or node, so that successive orders choose others.
	turn atomic.Int64
}

func newCluster(s settings) *cluster {
	from := newIssuer(s)
	c := &cluster{
		settings: s, issuer: from, slots: make([]slot, s.Pods), kubelets: make([]*kubelet, s.Nodes),
		admin:      from.client(1, "bench-admin", "system:masters"),
		controller: from.client(0, controllerUser),
		scheduler:  from.client(0, "system:kube-scheduler"),
		workload:   from.clientWith(0, rest.TLSClientConfig{}),
	}
	for i := range c.kubelets {
		name := fmt.Sprintf("node-%05d", i)
		c.kubelets[i] = &kubelet{name: name, client: from.client(i, "system:node:"+name, "system:nodes")}
	}
	for app := range (s.Pods + podsPerApp - 1) / podsPerApp {
		c.specs = append(c.specs, podSpec(appName(app), appMounts(app)))
	}
	c.owners = make([][]meta.OwnerReference, len(c.specs))
	return c
}

func appName(app int) string       { return fmt.Sprintf("app-%04d", app) }
func appNamespace(app int) string  { return fmt.Sprintf("team-%03d", app/appsPerNamespace) }
func appMounts(app int) []string   { return []string{appName(app) + "-config", appName(app) + "-secret"} }
func in(namespace string) string   { return "/api/v1/namespaces/" + namespace + "/" }
func (k *kubelet) ownPods() string { return allPods + "fieldSelector=spec.nodeName%3D" + k.name }

func poolMounts(node int) (names []string) {
	for i := range agentMounts {
		names = append(names, fmt.Sprintf("pool-%d-%s-%d", node/nodesPerPool, []string{"config", "secret"}[i%2], i))
	}
	return names
}

func (c *cluster) createNamespace(name string) {
	c.admin.create("/api/v1/namespaces", encode("v1", "Namespace", &core.Namespace{ObjectMeta: meta.ObjectMeta{Name: name}}))
	account := &core.ServiceAccount{ObjectMeta: meta.ObjectMeta{Name: "default"}}
	c.admin.create(in(name)+"serviceaccounts", encode("v1", "ServiceAccount", account), http.StatusConflict)
}

func (c *cluster) createMounts(namespace string, names []string) {
	for _, name := range names {
		resource, body := mountBody(name)
		c.admin.create(in(namespace)+resource, body)
	}
}

// Creates the apps' ReplicaSets, or takes over those that exist.
func (c *cluster) ensureOwners() {
	parallel(len(c.specs), c.Clients, func(app int) {
		if !c.Owners || c.owners[app] != nil {
			return
		}
		path, name := "/apis/apps/v1/namespaces/"+appNamespace(app)+"/replicasets", appName(app)
		c.admin.create(path, replicaSetBody(name, c.specs[app]), http.StatusConflict)
		uid := types.UID(field(metadataOf(c.admin.get(path+"/"+name)), uidField))
		c.owners[app] = []meta.OwnerReference{{
			APIVersion: "apps/v1", Kind: "ReplicaSet", Name: name, UID: uid,
			Controller: ptr.To(true), BlockOwnerDeletion: ptr.To(true),
		}}
	})
}

func (c *cluster) grant(binding, role, kind, subject string) {
	c.admin.create("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
		encode("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", &rbac.ClusterRoleBinding{
			ObjectMeta: meta.ObjectMeta{Name: binding},
			RoleRef:    rbac.RoleRef{APIGroup: rbac.GroupName, Kind: "ClusterRole", Name: role},
			Subjects:   []rbac.Subject{{APIGroup: rbac.GroupName, Kind: kind, Name: subject}},
		}))
}

// Creates everything but the apps' pods.
func (c *cluster) register() {
	c.grant("bench-controller", "cluster-admin", "User", controllerUser)
	c.grant("bench-workloads", "system:aggregate-to-view", "Group", "system:serviceaccounts")
	c.createNamespace(agentNamespace)
	for app := 0; app < len(c.specs); app += appsPerNamespace {
		c.createNamespace(appNamespace(app))
	}
	parallel(len(c.specs), c.Clients, func(app int) { c.createMounts(appNamespace(app), appMounts(app)) })
	c.ensureOwners()
	for node := 0; node < c.Nodes; node += nodesPerPool {
		c.createMounts(agentNamespace, poolMounts(node))
	}
	parallel(c.Nodes, c.Clients, func(node int) {
		k, agent := c.kubelets[node], fmt.Sprint("agent-", node)
		k.uid = string(field(metadataOf(k.create("/api/v1/nodes", nodeBody(k.name, node))), uidField))
		k.leaseVersion = string(field(metadataOf(k.create(leases, leaseBody(k))), versionField))
		c.admin.create(in(agentNamespace)+"pods", podBody(agent, "agent", k.name, podSpec("agent", poolMounts(node)), nil))
		k.patch(in(agentNamespace)+"pods/"+agent+"/status", runningPatch(c.Pods+node, node))
	})
}

func slotOf(podName []byte) (pod, generation int, ok bool) {
	_, err := fmt.Sscanf(string(podName), "app-%d-%d-%d", new(int), &pod, &generation)
	return pod, generation, err == nil
}

// Finishes the replacements of pods that an interrupted run left half done.
func (c *cluster) repair() {
	var unbound []int
	c.controller.watchList(request{path: allPods + "fieldSelector=spec.nodeName%3D"}, func(pod []byte) {
		name := field(field(pod, 1), nameField)
		if pod, _, ok := slotOf(name); ok {
			unbound = append(unbound, pod)
		}
	})
	for _, pod := range unbound {
		c.bindPod(pod)
		c.runPod(pod)
	}
	parallel(c.Pods, c.Clients, func(pod int) {
		if !c.slots[pod].found {
			c.fillPod(pod)
		}
	})
}

// Starts all watches, and takes over the nodes, leases and pods that exist.
func (c *cluster) connect() {
	c.ensureOwners()
	c.admin.create(in(agentNamespace)+"services", serviceBody(serviceName), http.StatusConflict)
	c.podEvents, c.serviceEvents = tally{}, tally{}
	c.serviceWatchers = make([]*watcher, c.Nodes)
	c.watchers = make([]*watcher, allPodsWatchers+c.Nodes)
	parallel(allPodsWatchers, 1, func(i int) {
		c.watchers[i] = &watcher{client: c.issuer.client(0, controllerUser), path: allPods, expected: &c.podEvents}
		c.watchers[i].start(c.WatchTimeouts, func(name []byte) {
			if i > 0 {
				return
			}
			if pod, generation, ok := slotOf(name); ok {
				c.slots[pod].generation, c.slots[pod].found = generation, true
			}
		})
	})
	parallel(c.Nodes, c.Clients, func(node int) {
		k := c.kubelets[node]
		if k.uid == "" {
			k.uid = string(field(metadataOf(k.get("/api/v1/nodes/"+k.name)), uidField))
			k.readLease()
		}
		k.podEvents = tally{}
		c.watchers[allPodsWatchers+node] = &watcher{client: k.client, path: k.ownPods(), expected: &k.podEvents}
		c.watchers[allPodsWatchers+node].start(c.WatchTimeouts, nil)
		const services = "/api/v1/services?fieldSelector=spec.clusterIP%21%3DNone"
		c.serviceWatchers[node] = &watcher{client: k.client, path: services, expected: &c.serviceEvents}
		c.serviceWatchers[node].start(c.WatchTimeouts, nil)
		const named = "?fieldSelector=metadata.name%3D"
		paths := []string{
			"/api/v1/nodes" + named + k.name,
			"/apis/storage.k8s.io/v1/csidrivers?",
			"/apis/node.k8s.io/v1/runtimeclasses?",
		}
		for _, name := range poolMounts(node) {
			resource := "configmaps"
			if isSecret(name) {
				resource = "secrets"
			}
			paths = append(paths, in(agentNamespace)+resource+named+name)
		}
		for _, path := range paths {
			(&watcher{client: k.client, path: path}).start(c.WatchTimeouts, nil)
		}
	})
}
