// The traffic of a cluster (kubelets, a scheduler, controllers) through client-go's transport, in protobuf.
// Reads JSON values from its input, first the cluster and then orders, and writes one line for each order.
// Responses and events are decoded only as far as their check needs: beside the server on a small machine,
// the client's decoding would be what is measured.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

type settings struct {
	// Controllers begin at the first endpoint; kubelets are spread over all.
	Endpoints []string
	// Holds ca.crt and ca.key, which issue every client's certificate.
	Directory            string
	Nodes, Pods, Clients int
	// Watches end after 5 to 10 minutes and are resumed, as an informer's are.
	WatchTimeouts bool
	// Each app's pods belong to a ReplicaSet, which a garbage collector has to track.
	Owners bool
	// The size of the annotation that a Service change sets, besides its time.
	ServiceBytes int
}

type order struct {
	Work  string
	Count int
	// Of the work "steady".
	Seconds, Rate, ServiceRate, ListSeconds int
	// The full lists of a steady load, which take turns.
	Lists []string
}

type result struct {
	Seconds float64 `json:"seconds"`
	// Of lists, as sent.
	Bytes int64 `json:"bytes"`
	// Requests that were repeated after a 429, a 5xx or a lost connection.
	Retries int64 `json:"retries"`
	// Events that watchers received, and the watchers whose events differ from the writes.
	Events        int64    `json:"events"`
	WrongWatchers []string `json:"wrongWatchers"`
	*timings
}

var retries, listBytes atomic.Int64

func fail(format string, values ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", values...)
	os.Exit(1)
}

func check(err error) {
	if err != nil {
		fail("%v", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// Calls do for 0 to count-1, with so many calls at a time.
func parallel(count, workers int, do func(int)) {
	var next atomic.Int64
	var group sync.WaitGroup
	for range workers {
		group.Go(func() {
			for i := int(next.Add(1)) - 1; i < count; i = int(next.Add(1)) - 1 {
				do(i)
			}
		})
	}
	group.Wait()
}

// An order ends when every watcher has the events of its writes.
func (c *cluster) run(o order) result {
	var r result
	began, events := time.Now(), c.eventsReceived()
	switch o.Work {
	case "register":
		c.register()
	case "connect":
		c.connect()
	case "repair":
		c.repair()
	case "steady":
		r.timings = c.steady(o)
	default:
		do, workers := c.operation(o.Work)
		parallel(o.Count, workers, do)
	}
	r.WrongWatchers = c.verifyWatchers()
	r.Seconds, r.Events = time.Since(began).Seconds(), c.eventsReceived()-events
	r.Bytes, r.Retries = listBytes.Swap(0), retries.Swap(0)
	return r
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var s settings
	check(input.Decode(&s))
	c := newCluster(s)
	orders := make(chan order)
	go func() {
		for next := range orders {
			check(output.Encode(c.run(next)))
		}
	}()
	// The end of the input ends the program, also in the middle of an order.
	for {
		var next order
		err := input.Decode(&next)
		if errors.Is(err, io.EOF) {
			return
		}
		check(err)
		orders <- next
	}
}
