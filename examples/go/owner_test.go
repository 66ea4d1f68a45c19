// Run with: quorate test-env -- go test ./...
package example

import (
	"context"
	"os"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// connect returns a client and a function that posts to /test-plane. Objects are reset after the test.
func connect(t *testing.T) (*typedcorev1.CoreV1Client, func(action, body string)) {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	must(t, err)
	client := typedcorev1.NewForConfigOrDie(config)
	plane := func(action, body string) {
		request := client.RESTClient().Post().AbsPath("/test-plane", action).Body([]byte(body))
		must(t, request.Do(context.Background()).Error())
	}
	// This fails on any other cluster, before the test writes to it.
	plane("settled", "")
	t.Cleanup(func() { plane("reset", "") })
	return client, plane
}

func TestDependentsAreDeletedWithTheirOwner(t *testing.T) {
	client, plane := connect(t)
	maps, ctx := client.ConfigMaps("default"), t.Context()
	owner, err := maps.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "owner"}}, metav1.CreateOptions{})
	must(t, err)
	owners := []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: "owner", UID: owner.UID}}
	owned := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "owned", OwnerReferences: owners}}
	_, err = maps.Create(ctx, owned, metav1.CreateOptions{})
	must(t, err)
	must(t, maps.Delete(ctx, "owner", metav1.DeleteOptions{}))
	plane("settled", "")
	if _, err := maps.Get(ctx, "owned", metav1.GetOptions{}); !errors.IsNotFound(err) {
		t.Fatalf("want NotFound, got %v", err)
	}
}

func TestInjectedConflict(t *testing.T) {
	client, plane := connect(t)
	maps, ctx := client.ConfigMaps("default"), t.Context()
	owner, err := maps.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "owner"}}, metav1.CreateOptions{})
	must(t, err)
	plane("faults", `{"fault": "conflict", "resource": "configmaps", "times": 1}`)
	if _, err := maps.Update(ctx, owner, metav1.UpdateOptions{}); !errors.IsConflict(err) {
		t.Fatalf("want Conflict, got %v", err)
	}
}
