// Command client puts work on a store through etcd's own client, so that a measurement owes nothing to ours.
//
// It is steered by lines of JSON. The first says where the store is. Each further one orders a work, which is
// prepared and answered with an empty outcome; another line lets it run, and the answer is its outcome.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

type place struct {
	Endpoints     []string
	CA, Cert, Key string
}

type order struct {
	Work           string
	Prefix         string
	Count, Clients int
	// How many keys lie under Prefix, or how many leases there are.
	Among int
}

type outcome struct {
	Operations int     `json:"operations"`
	Seconds    float64 `json:"seconds"`
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// connect makes one client for all members, which it asks in turn, as kube-apiserver does.
func connect(to place) *clientv3.Client {
	pair, err := tls.X509KeyPair([]byte(to.Cert), []byte(to.Key))
	check(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(to.CA))
	client, err := clientv3.New(clientv3.Config{
		Endpoints: to.Endpoints,
		TLS:       &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{pair}},
		Logger:    zap.NewNop(),
	})
	check(err)
	return client
}

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var to place
	check(in.Decode(&to))
	client := connect(to)
	for in.More() {
		var next order
		check(in.Decode(&next))
		run := works[next.Work](client, next)
		check(out.Encode(outcome{}))
		check(in.Decode(&struct{}{}))
		start := time.Now()
		operations := run()
		check(out.Encode(outcome{operations, time.Since(start).Seconds()}))
	}
}
