// Command kinds writes the tables of packages/schema/src/generated from the Go types of the Kubernetes API and from
// the discovery and OpenAPI documents which its repository records. Run it through scripts/generate-release.ts,
// which adds go.mod and scheme.go (newScheme) for the release.
//
// The output depends only on the release: running it twice changes nothing.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
)

var kubernetesMinor int

// fixtureWriter is set by fixtures.go, which is left out for all releases but the default one.
var fixtureWriter func(string, *typeSet)

func main() {
	if len(os.Args) < 4 {
		fail("usage: kinds <folder of k8s.io/kubernetes> <minor version> <folder of the tables> [<folder of the fixtures>]")
	}
	minor, err := strconv.Atoi(os.Args[2])
	check(err)
	kubernetesMinor = minor
	outDir := os.Args[3]
	types := collectTypes(newScheme())
	writeTypes(filepath.Join(outDir, "types.json"), types)
	writeDescriptions(filepath.Join(outDir, "descriptions.json"), types)
	writeMetadataTexts(filepath.Join(outDir, "metadata-texts.json"))
	writeResources(filepath.Join(outDir, "resources.json"), readDiscovery(os.Args[1]), types.scheme)
	if fixtureWriter != nil {
		fixtureWriter(os.Args[4], types)
	}
}

func check(err error) {
	if err != nil {
		fail(err.Error())
	}
}

func fail(format string, args ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", args...)
	os.Exit(1)
}
