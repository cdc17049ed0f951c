// Command gitops evaluates a Kubernetes object as Flux and Argo CD do.
//
// It reads the object as JSON from standard input. Without -action, it prints the object's kstatus, its Argo CD health
// and the enabled actions. With -action, it prints the merge patch that Argo CD would send.
//
//	gitops -config argocd-cm.yaml [-action NAME [-param NAME=VALUE]...]
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

type health struct {
	Status  string `json:"status"`
	Message string `json:"message"`
}

type report struct {
	Kstatus health `json:"kstatus"`
	Argo    health `json:"argo"`
	// The parameter names of each enabled action.
	Actions map[string][]string `json:"actions"`
}

func main() {
	config := flag.String("config", "", "path of the argocd-cm manifest")
	action := flag.String("action", "", "action to run")
	params := map[string]any{}
	flag.Func("param", "parameter of the action, as NAME=VALUE", func(text string) error {
		name, value, found := strings.Cut(text, "=")
		if !found {
			return errors.New("expected NAME=VALUE")
		}
		params[name] = value
		return nil
	})
	flag.Parse()

	result, err := run(*config, *action, params)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(result)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "gitops:", err)
		os.Exit(1)
	}
}

func run(config, action string, params map[string]any) (any, error) {
	input, err := io.ReadAll(os.Stdin)
	if err != nil {
		return nil, err
	}
	var object unstructured.Unstructured
	if err := object.UnmarshalJSON(input); err != nil {
		return nil, fmt.Errorf("cannot decode the object: %w", err)
	}
	kind := object.GroupVersionKind()
	scripts, err := loadScripts(config, kind.Group+"_"+kind.Kind)
	if err != nil {
		return nil, err
	}
	if action != "" {
		return scripts.patch(object.Object, action, params)
	}

	computed, err := status.Compute(&object)
	if err != nil {
		return nil, fmt.Errorf("kstatus: %w", err)
	}
	result := report{Kstatus: health{string(computed.Status), computed.Message}}
	if err := evaluate(scripts.health, object.Object, nil, &result.Argo); err != nil {
		return nil, fmt.Errorf("health check: %w", err)
	}
	result.Actions, err = scripts.enabledActions(object.Object)
	return result, err
}
