// Informers that start with a watch list and resume where they were, and the check of their events.
package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"
)

const (
	watchList = "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan"
	// Bound: how long watchers that lack events may receive none.
	eventPatience = 20 * time.Second
)

var seed = maphash.MakeSeed()

// A multiset of (event type, object name). Together with strictly rising resource versions, equal tallies
// mean that no event was lost, repeated, reordered or sent to the wrong watcher.
type tally struct {
	count atomic.Int64
	sum   atomic.Uint64
}

func (t *tally) add(eventType string, name []byte) {
	t.sum.Add(maphash.Bytes(seed, name) * (maphash.String(seed, eventType) | 1))
	t.count.Add(1)
}

type watcher struct {
	client *client
	// A collection with a query, which may be empty.
	path string
	// Nil where the events are not checked.
	expected *tally
	received tally
	fault    atomic.Pointer[string]
	version  uint64
}

// Passes each event to handle until that returns false or the stream ends.
func readEvents(body io.Reader, handle func(eventType string, metadata, object []byte) bool) error {
	var head [4]byte
	var frame []byte
	for {
		if _, err := io.ReadFull(body, head[:]); err != nil {
			return err
		}
		length := int(binary.BigEndian.Uint32(head[:]))
		frame = slices.Grow(frame[:0], length)[:length]
		if _, err := io.ReadFull(body, frame); err != nil {
			return err
		}
		object := messageOf(field(field(frame, 2), 1))
		if !handle(string(field(frame, 1)), field(object, 1), object) {
			return nil
		}
	}
}

func endsInitialEvents(eventType string, metadata []byte) bool {
	return eventType == "BOOKMARK" && bytes.Contains(metadata, []byte("k8s.io/initial-events-end"))
}

// Returns when the initial objects, which go to initial, have arrived; the watch goes on.
func (w *watcher) start(timeouts bool, initial func(name []byte)) {
	synced := make(chan struct{})
	go w.run(timeouts, initial, synced)
	select {
	case <-synced:
	case <-time.After(2 * patience):
		fail("GET %s: the initial events did not end", w.path)
	}
}

// An informer's 5 to 10 minutes. In a cluster that has run for long, some watches end in every second, so the
// first timeouts are spread over the mean of that, after a minute for the initial events.
func timeoutSeconds(isFirst bool) int {
	if isFirst {
		return 60 + rand.IntN(450)
	}
	return 300 + rand.IntN(300)
}

func (w *watcher) run(timeouts bool, initial func(name []byte), synced chan struct{}) {
	handle := func(eventType string, metadata, _ []byte) bool {
		if eventType == "ERROR" {
			w.fault.Store(new(fmt.Sprint("an ERROR event after resource version ", w.version)))
			w.version = 0
			return false
		}
		version := must(strconv.ParseUint(string(field(metadata, versionField)), 10, 64))
		switch {
		case endsInitialEvents(eventType, metadata):
			w.version = version
			if synced != nil {
				close(synced)
				synced, initial = nil, nil
			}
		case w.version == 0:
			if initial != nil && eventType == "ADDED" {
				initial(field(metadata, nameField))
			}
		case eventType == "BOOKMARK":
			w.version = max(w.version, version)
		default:
			if version <= w.version {
				w.fault.Store(new(fmt.Sprintf("resource version %d after %d", version, w.version)))
			}
			w.version = version
			w.received.add(eventType, field(metadata, nameField))
		}
		return true
	}
	for at := w.client.endpoint(); ; time.Sleep(retryPause) {
		// The worst case of a reconnect: the informer lists, too.
		if now := w.client.endpoint(); now != at {
			at = now
			w.client.list(request{path: w.path})
		}
		path := w.path + "&watch=true&allowWatchBookmarks=true"
		if timeouts {
			path += fmt.Sprint("&timeoutSeconds=", timeoutSeconds(synced != nil))
		}
		if w.version == 0 {
			path += watchList
		} else {
			path += fmt.Sprint("&resourceVersion=", w.version)
		}
		// The Node authorizer learns of a new pod's mounts a moment after the pod's creation.
		tolerated := []int{http.StatusForbidden}
		w.client.stream(request{method: "GET", path: path, tolerated: tolerated}, func(response *http.Response) error {
			if response.StatusCode == http.StatusForbidden {
				return fmt.Errorf("%s", response.Status)
			}
			if err := readEvents(response.Body, handle); err != nil && err != io.EOF {
				w.client.lost(at)
			}
			return nil
		})
	}
}

// The watchers whose events are checked: those of Services once one has changed.
func (c *cluster) checked() []*watcher {
	if c.serviceEvents.count.Load() == 0 {
		return c.watchers
	}
	return slices.Concat(c.watchers, c.serviceWatchers)
}

func (c *cluster) eventsReceived() (count int64) {
	for _, w := range c.checked() {
		count += w.received.count.Load()
	}
	return count
}

// Waits for the events of all writes so far, and describes the watchers that got other events or a fault.
func (c *cluster) verifyWatchers() []string {
	watchers := c.checked()
	lacks := func(w *watcher) bool { return w.received.count.Load() < w.expected.count.Load() }
	for seen, since := int64(-1), time.Now(); slices.ContainsFunc(watchers, lacks); time.Sleep(5 * time.Millisecond) {
		if now := c.eventsReceived(); now != seen {
			seen, since = now, time.Now()
		} else if time.Since(since) > eventPatience {
			break
		}
	}
	wrong := []string{}
	for _, w := range watchers {
		got, wanted := w.received.count.Load(), w.expected.count.Load()
		if fault := w.fault.Load(); fault != nil {
			wrong = append(wrong, w.path+": "+*fault)
		} else if got != wanted || w.received.sum.Load() != w.expected.sum.Load() {
			wrong = append(wrong, fmt.Sprintf("%s: its %d events are not the %d of the writes", w.path, got, wanted))
		}
	}
	return wrong
}
