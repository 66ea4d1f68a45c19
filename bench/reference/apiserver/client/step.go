package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
)

// See GoStep in bench/src/client/go-client.ts.
type step struct {
	Method, Path, Body, ContentType, Accept, WatchPath string
	Requests, Objects, Concurrency, Watchers           int
	Gzip, Keeps                                        bool
	Replaces                                           []string
}

type outcome struct {
	Seconds float64 `json:"seconds"`
	Bytes   int64   `json:"bytes"`
}

func (s step) fill(text string, index int) string {
	object := index % s.Objects
	text = strings.ReplaceAll(text, "{object}", strconv.Itoa(object))
	text = strings.ReplaceAll(text, "{half}", strconv.Itoa(object*2/s.Objects))
	return strings.ReplaceAll(text, "{tenth}", strconv.Itoa(object%10))
}

func (c *client) body(s step, index int) []byte {
	if s.Replaces != nil {
		return bytes.ReplaceAll(c.kept[index], []byte(s.Replaces[0]), []byte(s.Replaces[1]))
	}
	text := []byte(s.fill(s.Body, index))
	if s.ContentType != runtime.ContentTypeProtobuf {
		return text
	}
	var object core.ConfigMap
	check(json.Unmarshal(text, &object))
	encoded, err := runtime.Encode(protobuf.NewSerializer(nil, nil), &object)
	check(err)
	return encoded
}

func (c *client) request(s step, index int) *http.Request {
	body := bytes.NewReader(c.body(s, index))
	request, err := http.NewRequest(s.Method, c.endpoint+s.fill(s.Path, index), body)
	check(err)
	request.Header.Set("Accept", s.Accept)
	if s.ContentType != "" {
		request.Header.Set("Content-Type", s.ContentType)
	}
	if s.Gzip {
		request.Header.Set("Accept-Encoding", "gzip")
	}
	return request
}

// Ends the program at any answer that is no success: a refusal must not count as work.
func (c *client) send(worker int, request *http.Request) io.ReadCloser {
	answer, err := c.connections[worker%len(c.connections)].Do(request)
	check(err)
	if answer.StatusCode >= 300 {
		said, _ := io.ReadAll(answer.Body)
		check(fmt.Errorf("%s %s: %s: %q", request.Method, request.URL.Path, answer.Status, said))
	}
	return answer.Body
}

func (c *client) run(s step) outcome {
	requests := make([]*http.Request, s.Requests)
	for index := range requests {
		requests[index] = c.request(s, index)
	}
	if s.Keeps {
		c.kept = make([][]byte, s.Requests)
	}
	var all sync.WaitGroup
	var next, received atomic.Int64
	for watcher := range s.Watchers {
		watch := step{Method: http.MethodGet, Path: s.WatchPath, Accept: s.Accept, Objects: 1}
		events := c.send(watcher, c.request(watch, 0))
		all.Go(func() { received.Add(readEvents(events, s)) })
	}
	started := time.Now()
	for worker := range s.Concurrency {
		all.Go(func() {
			var answer bytes.Buffer
			for index := next.Add(1) - 1; index < int64(s.Requests); index = next.Add(1) - 1 {
				body := c.send(worker, requests[index])
				answer.Reset()
				length, err := answer.ReadFrom(body)
				check(err)
				body.Close()
				received.Add(length)
				if s.Keeps {
					c.kept[index] = bytes.Clone(answer.Bytes())
				}
			}
		})
	}
	all.Wait()
	return outcome{Seconds: time.Since(started).Seconds(), Bytes: received.Load()}
}

// Reads an event for each request of the step; gives their bytes.
func readEvents(events io.ReadCloser, s step) (length int64) {
	defer events.Close()
	reader := bufio.NewReaderSize(events, 64<<10)
	for range s.Requests {
		if s.Accept == runtime.ContentTypeProtobuf {
			head, err := reader.Peek(4)
			check(err)
			skipped, err := reader.Discard(4 + int(binary.BigEndian.Uint32(head)))
			check(err)
			length += int64(skipped)
		} else {
			line, err := reader.ReadSlice('\n')
			check(err)
			length += int64(len(line))
		}
	}
	return length
}
