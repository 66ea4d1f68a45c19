// Prints what Go reads in each input line, "<kind> <base64>", as one JSON string a line.
package main

import (
	"bufio"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"os"
	"strings"
)

func read(kind string, data []byte) string {
	switch kind {
	case "pem":
		out := ""
		for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
			out += fmt.Sprintf("%s|%t|%x;", block.Type, len(block.Headers) > 0, block.Bytes)
		}
		return out
	case "certificate":
		if c, err := x509.ParseCertificate(data); err == nil {
			return fmt.Sprintf("%t|%d|%s", c.IsCA, c.NotAfter.Unix(), strings.Join(c.DNSNames, ","))
		}
	case "request":
		if block, _ := pem.Decode(data); block != nil && block.Type == "CERTIFICATE REQUEST" {
			if r, err := x509.ParseCertificateRequest(block.Bytes); err == nil && r.CheckSignature() == nil {
				return strings.Join(append([]string{r.Subject.CommonName}, r.Subject.Organization...), "|")
			}
		}
	}
	return "refused"
}

func main() {
	out := json.NewEncoder(os.Stdout)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		kind, text, _ := strings.Cut(lines.Text(), " ")
		data, _ := base64.StdEncoding.DecodeString(text)
		out.Encode(read(kind, data))
	}
}
