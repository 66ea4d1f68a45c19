// Load for an API server through client-go's transport. Reads JSON values from its input, first the server
// and then steps, and writes one line for each step. Answers are read to their end and not decoded: beside
// the server on a small machine, the client's decoding would be what is measured.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"

	"k8s.io/client-go/rest"
)

type server struct {
	Endpoint      string
	CA, Cert, Key string
	Connections   int
}

type client struct {
	endpoint    string
	connections []*http.Client
	// The answers to the last step that kept them, by object.
	kept [][]byte
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func connect(to server) *client {
	c := &client{endpoint: to.Endpoint}
	tls := rest.TLSClientConfig{CAData: []byte(to.CA), CertData: []byte(to.Cert), KeyData: []byte(to.Key)}
	for range to.Connections {
		// A dialer of its own keeps client-go from sharing the transport.
		config := rest.Config{Host: to.Endpoint, TLSClientConfig: tls, Dial: new(net.Dialer).DialContext}
		config.UserAgent = "bench"
		config.DisableCompression = true
		connection, err := rest.HTTPClientFor(&config)
		check(err)
		// Requests that begin together without a connection would each make one.
		answer, err := connection.Get(to.Endpoint + "/livez")
		check(err)
		answer.Body.Close()
		c.connections = append(c.connections, connection)
	}
	return c
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var to server
	check(input.Decode(&to))
	c := connect(to)
	for {
		var next step
		err := input.Decode(&next)
		if errors.Is(err, io.EOF) {
			return
		}
		check(err)
		check(output.Encode(c.run(next)))
	}
}
