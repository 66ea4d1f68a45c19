// One identity with its own TLS connection, which moves to another endpoint when its own fails.
package main

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"k8s.io/client-go/rest"
)

const (
	protobuf       = "application/vnd.kubernetes.protobuf"
	strategicMerge = "application/strategic-merge-patch+json"
	// Bound: how long one request is repeated, or waited for.
	patience   = 3 * time.Minute
	retryPause = 100 * time.Millisecond
)

type issuer struct {
	ca        tls.Certificate
	caPEM     []byte
	endpoints []string
}

func newIssuer(s settings) issuer {
	cert, key := filepath.Join(s.Directory, "ca.crt"), filepath.Join(s.Directory, "ca.key")
	return issuer{must(tls.LoadX509KeyPair(cert, key)), must(os.ReadFile(cert)), s.Endpoints}
}

type client struct {
	http      *http.Client
	endpoints []string
	// Spreads the clients of a failed endpoint over the others.
	stride    int
	lock      sync.Mutex
	at        int
	connected bool
}

func (from issuer) client(number int, user string, groups ...string) *client {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: user, Organization: groups},
		NotBefore:   from.ca.Leaf.NotBefore,
		NotAfter:    from.ca.Leaf.NotAfter,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	cert := must(x509.CreateCertificate(rand.Reader, template, from.ca.Leaf, key.Public(), from.ca.PrivateKey))
	return from.clientWith(number, rest.TLSClientConfig{
		CertData: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}),
		KeyData:  pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: must(x509.MarshalECPrivateKey(key))}),
	})
}

func (from issuer) clientWith(number int, credentials rest.TLSClientConfig) *client {
	// A dialer of its own keeps client-go from sharing the transport.
	config := rest.Config{Host: from.endpoints[0], Dial: new(net.Dialer).DialContext, TLSClientConfig: credentials}
	config.UserAgent, config.DisableCompression = "bench", true
	config.CAData = from.caPEM
	count := len(from.endpoints)
	return &client{
		http: must(rest.HTTPClientFor(&config)), endpoints: from.endpoints,
		at: number % count, stride: 1 + number/count%max(1, count-1),
	}
}

// The endpoint in use. Connects first: requests that begin together without a connection would each make one.
func (c *client) endpoint() int {
	c.lock.Lock()
	defer c.lock.Unlock()
	for began := time.Now(); !c.connected; {
		// APF exempts this path, so a lease renewal does not wait in the queue of its kubelet's watches.
		response, err := c.http.Get(c.endpoints[c.at] + "/livez")
		if err == nil {
			response.Body.Close()
			c.connected = true
			break
		}
		if time.Since(began) > patience {
			fail("no endpoint accepts a connection: %v", err)
		}
		c.at = (c.at + c.stride) % len(c.endpoints)
		time.Sleep(retryPause)
	}
	return c.at
}

func (c *client) lost(endpoint int) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.at == endpoint {
		c.connected = false
	}
}

type request struct {
	method, path, contentType, accept, token string
	body                                     []byte
	gzip                                     bool
	// Statuses that are returned and are no failure.
	tolerated []int
	// The status that a repeated request gets when an earlier attempt took effect.
	applied int
}

// Repeats the request until read has taken a response without an error; any other 4xx ends the program.
func (c *client) stream(r request, read func(*http.Response) error) {
	for attempt, began := 0, time.Now(); ; attempt++ {
		pause, err := c.attempt(r, attempt > 0, read)
		if err == nil {
			return
		}
		if time.Since(began) > patience {
			fail("%s %s: %v", r.method, r.path, err)
		}
		retries.Add(1)
		time.Sleep(pause)
	}
}

func (c *client) attempt(r request, repeated bool, read func(*http.Response) error) (time.Duration, error) {
	at := c.endpoint()
	sent := must(http.NewRequest(r.method, c.endpoints[at]+r.path, bytes.NewReader(r.body)))
	sent.Header.Set("Accept", protobuf)
	if r.accept != "" {
		sent.Header.Set("Accept", r.accept)
	}
	if r.body != nil {
		sent.Header.Set("Content-Type", r.contentType)
	}
	if r.token != "" {
		sent.Header.Set("Authorization", "Bearer "+r.token)
	}
	if r.gzip {
		sent.Header.Set("Accept-Encoding", "gzip")
	}
	response, err := c.http.Do(sent)
	if err != nil {
		c.lost(at)
		return 0, err
	}
	defer response.Body.Close()
	status := response.StatusCode
	if status < 300 || slices.Contains(r.tolerated, status) || repeated && status == r.applied {
		return retryPause, read(response)
	}
	text, _ := io.ReadAll(response.Body)
	err = fmt.Errorf("%d %q", status, text)
	if status < 500 && status != http.StatusTooManyRequests {
		fail("%s %s: %v", r.method, r.path, err)
	}
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
	return max(retryPause, time.Duration(seconds)*time.Second), err
}

func (c *client) do(r request) (status int, body []byte) {
	hung := time.AfterFunc(2*patience, func() { fail("%s %s: no response", r.method, r.path) })
	defer hung.Stop()
	c.stream(r, func(response *http.Response) (err error) {
		buffer := bytes.NewBuffer(make([]byte, 0, max(0, response.ContentLength)+bytes.MinRead))
		_, err = buffer.ReadFrom(response.Body)
		status, body = response.StatusCode, buffer.Bytes()
		return err
	})
	return status, body
}

func (c *client) get(path string) []byte {
	_, body := c.do(request{method: "GET", path: path})
	return body
}

func (c *client) create(path string, body []byte, tolerated ...int) []byte {
	_, body = c.do(request{
		method: "POST", path: path, contentType: protobuf, body: body,
		tolerated: tolerated, applied: http.StatusConflict,
	})
	return body
}

func (c *client) patch(path string, body []byte) {
	c.do(request{method: "PATCH", path: path, contentType: strategicMerge, body: body})
}
