// Kubernetes' protobuf envelope, and the few fields that are read from responses.
package main

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"net/http"
	"strings"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
	"k8s.io/apimachinery/pkg/runtime"
)

const magic = "k8s\x00"

// Field numbers: of ObjectMeta, and of the envelope's object and a list's items.
const (
	nameField    = 1
	uidField     = 5
	versionField = 6
	contentField = 2
)

func encode(apiVersion, kind string, object interface{ Marshal() ([]byte, error) }) []byte {
	envelope := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: apiVersion, Kind: kind}}
	envelope.Raw = must(object.Marshal())
	return append([]byte(magic), must(envelope.Marshal())...)
}

// The first length-delimited field of that number; nil without one.
func field(message []byte, wanted protowire.Number) []byte {
	for len(message) > 0 {
		number, kind, length := protowire.ConsumeField(message)
		check(protowire.ParseError(length))
		if number == wanted && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(message[protowire.SizeTag(number):])
			return value
		}
		message = message[length:]
	}
	return nil
}

func messageOf(encoded []byte) []byte {
	if !bytes.HasPrefix(encoded, []byte(magic)) {
		fail("expected protobuf, got %.200q", encoded)
	}
	return field(encoded[len(magic):], contentField)
}

func metadataOf(encoded []byte) []byte { return field(messageOf(encoded), 1) }

type countedBody struct{ io.Reader }

func (body countedBody) Read(into []byte) (int, error) {
	count, err := body.Reader.Read(into)
	listBytes.Add(int64(count))
	return count, err
}

func bodyOf(response *http.Response) (io.Reader, error) {
	if response.Header.Get("Content-Encoding") == "gzip" {
		return gzip.NewReader(countedBody{response.Body})
	}
	return countedBody{response.Body}, nil
}

var readers = sync.Pool{New: func() any { return bufio.NewReaderSize(nil, 64<<10) }}

// The pods of a list or of a Table, without holding the response in memory.
func countItems(response *http.Response) (count int, err error) {
	body, err := bodyOf(response)
	if err != nil {
		return 0, err
	}
	reader := readers.Get().(*bufio.Reader)
	defer readers.Put(reader)
	reader.Reset(body)
	if !strings.HasPrefix(response.Header.Get("Content-Type"), protobuf) {
		return countText(reader, []byte(`"creationTimestamp":"`))
	}
	if _, err = reader.Discard(len(magic)); err != nil {
		return 0, err
	}
	// All fields of the envelope and of a list are length-delimited. The first content field is the list.
	for inList := false; ; {
		tag, err := reader.ReadByte()
		if err == io.EOF {
			return count, nil
		} else if err != nil {
			return 0, err
		}
		length, err := binary.ReadUvarint(reader)
		if err != nil {
			return 0, err
		}
		if tag>>3 == contentField {
			if !inList {
				inList = true
				continue
			}
			count++
		}
		if _, err = reader.Discard(int(length)); err != nil {
			return 0, err
		}
	}
}

func countText(reader *bufio.Reader, text []byte) (count int, err error) {
	for {
		chunk, err := reader.Peek(reader.Size())
		count += bytes.Count(chunk, text)
		if err == io.EOF {
			return count, nil
		} else if err != nil {
			return 0, err
		}
		reader.Discard(len(chunk) - len(text) + 1)
	}
}
