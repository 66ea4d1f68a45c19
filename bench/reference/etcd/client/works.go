package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"
)

const (
	valueBytes   = 256
	watchers     = 100
	leaseSeconds = 3600
	// A prime, so that steps of it visit all keys in an order that no cache foresees.
	stride = 7919
)

// A work prepares itself and returns what is measured, which returns how many operations it was.
type work func(*clientv3.Client, order) func() int

var works = map[string]work{
	"put":              each(put),
	"create":           each(create),
	"get":              each(get()),
	"serializable-get": each(get(clientv3.WithSerializable())),
	"range":            each(wholeRange),
	"watch":            watch(watchers),
	"watch-one-stream": watch(1),
	"renew":            renew,
}

var background = context.Background()

func expect(holds bool, otherwise string) {
	if !holds {
		check(fmt.Errorf("wrong answer: %s", otherwise))
	}
}

// spread calls do for every number below count, from so many goroutines.
func spread(count, goroutines int, do func(goroutine, number int)) int {
	var next atomic.Int64
	var group sync.WaitGroup
	for goroutine := range goroutines {
		group.Go(func() {
			for number := int(next.Add(1)) - 1; number < count; number = int(next.Add(1)) - 1 {
				do(goroutine, number)
			}
		})
	}
	group.Wait()
	return count
}

func each(do func(*clientv3.Client, order, int)) work {
	return func(client *clientv3.Client, o order) func() int {
		return func() int { return spread(o.Count, o.Clients, func(_, number int) { do(client, o, number) }) }
	}
}

func key(o order, number int) string { return fmt.Sprintf("%s%08d", o.Prefix, number) }

func value() string {
	bytes := make([]byte, valueBytes)
	rand.Read(bytes)
	return string(bytes)
}

func put(client *clientv3.Client, o order, number int) {
	_, err := client.Put(background, key(o, number), value())
	check(err)
}

func create(client *clientv3.Client, o order, number int) {
	name := key(o, number)
	isAbsent := clientv3.Compare(clientv3.ModRevision(name), "=", 0)
	answer, err := client.Txn(background).If(isAbsent).Then(clientv3.OpPut(name, value())).Commit()
	check(err)
	expect(answer.Succeeded, "a new key is there already")
}

func get(options ...clientv3.OpOption) func(*clientv3.Client, order, int) {
	return func(client *clientv3.Client, o order, number int) {
		answer, err := client.Get(background, key(o, number*stride%o.Among), options...)
		check(err)
		expect(len(answer.Kvs) == 1 && len(answer.Kvs[0].Value) == valueBytes, "a key is missing")
	}
}

func wholeRange(client *clientv3.Client, o order, _ int) {
	answer, err := client.Get(background, o.Prefix, clientv3.WithPrefix())
	check(err)
	expect(len(answer.Kvs) == o.Among, "a range lacks keys")
}

// watch counts events as watchers get them. The client has a gRPC stream for each different metadata.
func watch(streams int) work {
	return func(client *clientv3.Client, o order) func() int {
		watching, stop := context.WithCancel(background)
		var group sync.WaitGroup
		for watcher := range watchers {
			stream := metadata.AppendToOutgoingContext(watching, "stream", o.Prefix+strconv.Itoa(watcher%streams))
			answers := client.Watch(stream, o.Prefix, clientv3.WithPrefix(), clientv3.WithCreatedNotify())
			<-answers
			group.Go(func() {
				for seen := 0; seen < o.Count; {
					answer, isOpen := <-answers
					expect(isOpen && answer.Err() == nil, "a watch has ended")
					seen += len(answer.Events)
				}
			})
		}
		return func() int {
			defer stop()
			each(put)(client, o)()
			group.Wait()
			return o.Count * watchers
		}
	}
}

// renew keeps leases alive over a stream for each client, one renewal after the other.
func renew(client *clientv3.Client, o order) func() int {
	leases := make([]int64, o.Among)
	spread(o.Among, 4*o.Clients, func(_, number int) {
		lease, err := client.Grant(background, leaseSeconds)
		check(err)
		leases[number] = int64(lease.ID)
	})
	renewing, stop := context.WithCancel(background)
	streams := make([]pb.Lease_LeaseKeepAliveClient, o.Clients)
	for number := range streams {
		stream, err := pb.NewLeaseClient(client.ActiveConnection()).LeaseKeepAlive(renewing)
		check(err)
		streams[number] = stream
	}
	return func() int {
		defer stop()
		return spread(o.Count, o.Clients, func(goroutine, number int) {
			check(streams[goroutine].Send(&pb.LeaseKeepAliveRequest{ID: leases[number*stride%o.Among]}))
			answer, err := streams[goroutine].Recv()
			check(err)
			expect(answer.TTL > 0, "a lease is gone")
		})
	}
}
