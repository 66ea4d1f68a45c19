// A running cluster. Work starts on schedule whether or not earlier work has ended, so a stall shows in the
// latency of every request that it delays.
package main

import (
	"fmt"
	"net/http"
	"sync"
	"time"
)

const (
	leasePeriod      = 10 * time.Second
	nodeStatusPeriod = 5 * time.Minute
	probePause       = 20 * time.Millisecond
	// Delete, create, bind and status patch.
	changesPerReplacement = 4
	// Between two changes of one Service: a controller has one write of an object in flight at a time.
	serviceChangeSeconds = 2
)

// Latencies in milliseconds, retries included.
type timings struct {
	lock   sync.Mutex
	Writes []float32 `json:"writes"`
	Leases []float32 `json:"leases"`
	Gets   []float32 `json:"gets"`
	Lists  []float32 `json:"lists"`
	Probes []float32 `json:"probes"`
}

func (t *timings) measure(into *[]float32, do func()) {
	began := time.Now()
	do()
	elapsed := float32(time.Since(began).Microseconds()) / 1000
	t.lock.Lock()
	defer t.lock.Unlock()
	*into = append(*into, elapsed)
}

func (c *cluster) replacePod(t *timings) {
	pod := c.nextPod()
	c.slots[pod].Lock()
	defer c.slots[pod].Unlock()
	t.measure(&t.Writes, func() { c.deletePod(pod) })
	c.slots[pod].generation++
	for _, write := range []func(int){c.createPod, c.bindPod, c.runPod, c.writeEvent} {
		t.measure(&t.Writes, func() { write(pod) })
	}
	t.measure(&t.Gets, func() { c.kubeletOf(pod).get(c.podPath(pod)) })
}

// Creates so many Services, or takes over those that exist, and returns their names.
func (c *cluster) ensureServices(count int) (names []string) {
	for i := range count {
		name := fmt.Sprint(serviceName, "-", i)
		status, _ := c.admin.do(request{
			method: "POST", path: in(agentNamespace) + "services", contentType: protobuf, body: serviceBody(name),
			tolerated: []int{http.StatusConflict},
		})
		if status == http.StatusCreated {
			c.serviceEvents.add("ADDED", []byte(name))
		}
		names = append(names, name)
	}
	return names
}

func (c *cluster) steady(o order) *timings {
	t := &timings{Writes: []float32{}, Leases: []float32{}, Gets: []float32{}, Lists: []float32{}, Probes: []float32{}}
	c.admin.endpoint()
	services := c.ensureServices(serviceChangeSeconds * o.ServiceRate)
	began := time.Now()
	end := began.Add(time.Duration(o.Seconds) * time.Second)
	var group sync.WaitGroup
	every := func(period time.Duration, do func(int)) {
		group.Go(func() {
			for i, due := 0, began.Add(period/2); due.Before(end); i, due = i+1, due.Add(period) {
				time.Sleep(time.Until(due))
				group.Go(func() { do(i) })
			}
		})
	}
	nodes := time.Duration(c.Nodes)
	every(leasePeriod/nodes, func(i int) { t.measure(&t.Leases, c.kubelets[i%c.Nodes].renewLease) })
	every(nodeStatusPeriod/nodes, func(i int) { t.measure(&t.Writes, c.kubelets[i%c.Nodes].reportStatus) })
	every(changesPerReplacement*time.Second/time.Duration(o.Rate), func(int) { c.replacePod(t) })
	if o.ServiceRate > 0 {
		every(time.Second/time.Duration(o.ServiceRate), func(i int) {
			t.measure(&t.Writes, func() { c.changeService(services[i%len(services)]) })
		})
	}
	if o.ListSeconds > 0 {
		every(time.Duration(o.ListSeconds)*time.Second, func(i int) {
			t.measure(&t.Lists, func() { fullLists[o.Lists[i%len(o.Lists)]](c.controller) })
		})
	}
	for ; time.Now().Before(end); time.Sleep(probePause) {
		t.measure(&t.Probes, func() { c.admin.get("/api/v1/namespaces/" + agentNamespace) })
	}
	group.Wait()
	return t
}
