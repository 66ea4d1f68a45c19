// Prints kube-apiserver's bootstrap roles and bindings that depend on feature gates, as they are with every
// gate enabled, together with the gates that each object, rule and URL needs. It finds these by disabling
// one gate at a time. Its arguments are the gates that can be set.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/component-base/featuregate"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"
)

type gated struct {
	Object    any                 `json:"object"`
	Gates     []string            `json:"gates,omitempty"`
	RuleGates map[int][]string    `json:"ruleGates,omitempty"`
	URLGates  map[string][]string `json:"urlGates,omitempty"`
	rules     []rbacv1.PolicyRule
}

// switches stands in for kube-apiserver's gates, which cannot be set where they are locked.
type switches struct {
	featuregate.FeatureGate
	values map[string]bool
}

func (s switches) Enabled(name featuregate.Feature) bool {
	if value, ok := s.values[string(name)]; ok {
		return value
	}
	return s.FeatureGate.Enabled(name)
}

func main() {
	names := os.Args[1:]
	keys, all := objectsWithout(names, "")
	for _, name := range names {
		_, left := objectsWithout(names, name)
		for key, object := range all {
			object.noteMissing(left[key], name)
		}
	}
	for _, key := range keys {
		if object := all[key]; len(object.Gates)+len(object.RuleGates)+len(object.URLGates) > 0 {
			text, err := json.Marshal(object)
			check(err)
			fmt.Println(string(text))
		}
	}
}

// objectsWithout enables all gates but one.
func objectsWithout(names []string, disabled string) ([]string, map[string]*gated) {
	values := map[string]bool{}
	for _, name := range names {
		values[name] = name != disabled
	}
	utilfeature.DefaultFeatureGate = switches{utilfeature.DefaultMutableFeatureGate, values}
	var keys []string
	objects := map[string]*gated{}
	add := func(key string, object any, rules []rbacv1.PolicyRule) {
		keys = append(keys, key)
		objects[key] = &gated{Object: object, rules: rules, RuleGates: map[int][]string{}, URLGates: map[string][]string{}}
	}
	for _, role := range append(bootstrappolicy.ClusterRoles(), bootstrappolicy.ControllerRoles()...) {
		role.Kind, role.APIVersion = "ClusterRole", rbacv1.SchemeGroupVersion.String()
		add(role.Kind+role.Name, role, role.Rules)
	}
	for _, binding := range append(bootstrappolicy.ClusterRoleBindings(), bootstrappolicy.ControllerRoleBindings()...) {
		binding.Kind, binding.APIVersion = "ClusterRoleBinding", rbacv1.SchemeGroupVersion.String()
		add(binding.Kind+binding.Name, binding, nil)
	}
	return keys, objects
}

// noteMissing records that the gate is needed for whatever `left` lacks.
func (object *gated) noteMissing(left *gated, gate string) {
	if left == nil {
		object.Gates = append(object.Gates, gate)
		return
	}
	for index, rule := range object.rules {
		for _, url := range rule.NonResourceURLs {
			hasURL := func(other rbacv1.PolicyRule) bool { return slices.Contains(other.NonResourceURLs, url) }
			if !slices.ContainsFunc(left.rules, hasURL) {
				object.URLGates[url] = append(object.URLGates[url], gate)
			}
		}
		isSame := func(other rbacv1.PolicyRule) bool { return other.String() == rule.String() }
		if len(rule.NonResourceURLs) == 0 && !slices.ContainsFunc(left.rules, isSame) {
			object.RuleGates[index] = append(object.RuleGates[index], gate)
		}
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
