// Single operations, each by the identity that does it in a cluster. Writes note the events that they cause.
package main

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	authentication "k8s.io/api/authentication/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	asMetadata = protobuf + ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"
	asJSON     = "application/json"
	asTable    = "application/json;as=Table;g=meta.k8s.io;v=v1"
	// A prime: successive turns touch pods that lie far apart.
	podStride = 7919
	// Of the work "service": 25 changes a second.
	servicePeriod = 40 * time.Millisecond
)

func (c *cluster) podName(pod int) string {
	return fmt.Sprintf("%s-%06d-%d", appName(pod/podsPerApp), pod, c.slots[pod].generation)
}

func (c *cluster) podPath(pod int) string {
	return in(appNamespace(pod/podsPerApp)) + "pods/" + c.podName(pod)
}

func (c *cluster) kubeletOf(pod int) *kubelet { return c.kubelets[pod%c.Nodes] }
func (c *cluster) nextTurn() int              { return int(c.turn.Add(1)) }
func (c *cluster) nextPod() int               { return c.nextTurn() * podStride % c.Pods }

// The event for the watchers of all pods, and the one for the pod's kubelet, if any.
func (c *cluster) expect(pod int, forAll, forKubelet string) {
	name := []byte(c.podName(pod))
	c.podEvents.add(forAll, name)
	if forKubelet != "" {
		c.kubeletOf(pod).podEvents.add(forKubelet, name)
	}
}

func (c *cluster) postPod(pod int, node string) {
	app := pod / podsPerApp
	body := podBody(c.podName(pod), appName(app), node, c.specs[app], c.owners[app])
	// A repeated request that had taken effect gets a Status, which has no UID.
	c.slots[pod].uid = string(field(metadataOf(c.controller.create(in(appNamespace(app))+"pods", body)), uidField))
}

func (c *cluster) createPod(pod int) {
	c.postPod(pod, "")
	c.expect(pod, "ADDED", "")
}

func (c *cluster) bindPod(pod int) {
	c.scheduler.create(c.podPath(pod)+"/binding", encode("v1", "Binding", &core.Binding{
		ObjectMeta: meta.ObjectMeta{Name: c.podName(pod)},
		Target:     core.ObjectReference{Kind: "Node", Name: c.kubeletOf(pod).name},
	}))
	c.expect(pod, "MODIFIED", "ADDED")
}

func (c *cluster) patchStatus(pod int, patch []byte) {
	c.kubeletOf(pod).patch(c.podPath(pod)+"/status", patch)
	c.expect(pod, "MODIFIED", "MODIFIED")
}

func (c *cluster) runPod(pod int) { c.patchStatus(pod, runningPatch(pod, pod%c.Nodes)) }

// A running pod in two writes.
func (c *cluster) fillPod(pod int) {
	c.postPod(pod, c.kubeletOf(pod).name)
	c.expect(pod, "ADDED", "ADDED")
	c.runPod(pod)
}

var noGracePeriod = encode("v1", "DeleteOptions", meta.NewDeleteOptions(0))

// Without a grace period, too, the deletion timestamp is written before the pod is removed.
func (c *cluster) deletePod(pod int) {
	c.controller.do(request{
		method: "DELETE", path: c.podPath(pod), contentType: protobuf, body: noGracePeriod, applied: http.StatusNotFound,
	})
	c.expect(pod, "MODIFIED", "MODIFIED")
	c.expect(pod, "DELETED", "DELETED")
}

func (c *cluster) writeEvent(pod int) {
	k, namespace := c.kubeletOf(pod), appNamespace(pod/podsPerApp)
	k.create(in(namespace)+"events", eventBody(namespace, c.podName(pod), k.name))
}

// As a kubelet does when a pod starts, and every 48 minutes from then on.
func (c *cluster) requestToken(pod int) {
	path := in(appNamespace(pod/podsPerApp)) + "serviceaccounts/default/token"
	var issued authentication.TokenRequest
	check(issued.Unmarshal(messageOf(c.kubeletOf(pod).create(path, tokenRequestBody(c.podName(pod), c.slots[pod].uid)))))
	c.slots[pod].token = issued.Status.Token
}

// A pod reads its ConfigMap with its token.
func (c *cluster) getAsPod(pod int) {
	app := pod / podsPerApp
	path := in(appNamespace(app)) + "configmaps/" + appMounts(app)[0]
	c.workload.do(request{method: "GET", path: path, token: c.slots[pod].token})
}

// A change that every node gets, as its kube-proxy gets each change of an EndpointSlice.
func (c *cluster) changeService(name string) {
	padding := strings.Repeat("x", c.ServiceBytes)
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"changed":"%d%s"}}}`, time.Now().UnixNano(), padding)
	c.controller.patch(in(agentNamespace)+"services/"+name, patch)
	c.serviceEvents.add("MODIFIED", []byte(name))
}

func (k *kubelet) readLease() {
	k.leaseVersion = string(field(metadataOf(k.get(leases+"/"+k.name)), versionField))
}

func (k *kubelet) renewLease() {
	k.leaseLock.Lock()
	defer k.leaseLock.Unlock()
	status, body := k.do(request{
		method: "PUT", path: leases + "/" + k.name, contentType: protobuf, body: leaseBody(k), applied: http.StatusConflict,
	})
	if status == http.StatusConflict {
		k.readLease()
	} else {
		k.leaseVersion = string(field(metadataOf(body), versionField))
	}
}

func (k *kubelet) reportStatus() {
	k.patch("/api/v1/nodes/"+k.name+"/status", conditionPatch("lastHeartbeatTime"))
}

func (c *client) list(r request) (items int) {
	r.method = "GET"
	c.stream(r, func(response *http.Response) (err error) {
		items, err = countItems(response)
		return err
	})
	return items
}

func (c *client) watchList(r request, each func(object []byte)) (items int) {
	r.method, r.path = "GET", r.path+"&watch=true&allowWatchBookmarks=true"+watchList
	c.stream(r, func(response *http.Response) error {
		items = 0
		body, err := bodyOf(response)
		if err != nil {
			return err
		}
		return readEvents(body, func(eventType string, metadata, object []byte) bool {
			if eventType == "ADDED" {
				items++
				each(object)
			}
			return !endsInitialEvents(eventType, metadata)
		})
	})
	return items
}

// The ways to list all pods; each returns their number.
var fullLists = map[string]func(*client) int{
	"list":          fullList(request{}),
	"list-gzip":     fullList(request{gzip: true}),
	"list-json":     fullList(request{accept: asJSON}),
	"metadata":      fullList(request{accept: asMetadata}),
	"table":         fullList(request{accept: asTable}),
	"watch-list":    func(c *client) int { return c.watchList(request{path: allPods}, func([]byte) {}) },
	"informer":      informerStart(request{}),
	"informer-gzip": informerStart(request{gzip: true}),
}

// Decodes and keeps each pod before it reads the next, so the server has to wait for it.
func informerStart(r request) func(*client) int {
	r.path = allPods
	return func(c *client) int {
		var pods []*core.Pod
		return c.watchList(r, func(object []byte) {
			pods = append(pods, new(core.Pod))
			check(pods[len(pods)-1].Unmarshal(object))
		})
	}
}

func fullList(r request) func(*client) int {
	r.path = allPods
	return func(c *client) int { return c.list(r) }
}

// What a work does for the number of an operation, and how many run at a time.
func (c *cluster) operation(work string) (func(int), int) {
	expectItems := func(got, wanted int) {
		if got != wanted {
			fail("%s: %d pods instead of %d", work, got, wanted)
		}
	}
	if list, known := fullLists[work]; known {
		return func(int) { expectItems(list(c.controller), c.Pods+c.Nodes) }, 1
	}
	if work == "service" {
		began := time.Now()
		return func(i int) {
			time.Sleep(time.Until(began.Add(time.Duration(i) * servicePeriod)))
			c.changeService(serviceName)
		}, 1
	}
	do, known := map[string]func(int){
		"fill":        c.fillPod,
		"create":      c.createPod,
		"bind":        c.bindPod,
		"status":      c.runPod,
		"delete":      c.deletePod,
		"token":       c.requestToken,
		"token-get":   c.getAsPod,
		"change":      func(int) { c.patchStatus(c.nextPod(), conditionPatch("lastProbeTime")) },
		"event":       func(i int) { c.writeEvent(i % c.Pods) },
		"lease":       func(i int) { c.kubelets[i%c.Nodes].renewLease() },
		"node-status": func(i int) { c.kubelets[i%c.Nodes].reportStatus() },
		"get":         func(i int) { c.kubeletOf(i % c.Pods).get(c.podPath(i % c.Pods)) },
		"list-node": func(int) {
			node := c.nextTurn() % c.Nodes
			k := c.kubelets[node]
			expectItems(k.list(request{path: k.ownPods()}), 1+(c.Pods+c.Nodes-1-node)/c.Nodes)
		},
		"list-label": func(int) {
			app := c.nextTurn() % len(c.specs)
			items := c.controller.list(request{path: allPods + "labelSelector=app%3D" + appName(app)})
			expectItems(items, min(podsPerApp, c.Pods-app*podsPerApp))
		},
	}[work]
	if !known {
		fail("unknown work %q", work)
	}
	return do, c.Clients
}
