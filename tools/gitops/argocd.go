package main

import (
	"encoding/json"
	"fmt"
	"os"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"sigs.k8s.io/yaml"
)

// scripts are the customizations of one kind in argocd-cm.
type scripts struct {
	health      string
	Discovery   string `json:"discovery.lua"`
	Definitions []struct {
		Name   string `json:"name"`
		Script string `json:"action.lua"`
	} `json:"definitions"`
}

// loadScripts reads the scripts for groupKind, which has the form GROUP_KIND.
func loadScripts(path, groupKind string) (*scripts, error) {
	manifest, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var configMap struct {
		Data map[string]string `json:"data"`
	}
	if err := yaml.Unmarshal(manifest, &configMap); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	loaded := scripts{health: configMap.Data["resource.customizations.health."+groupKind]}
	if loaded.health == "" {
		return nil, fmt.Errorf("%s has no health check for %s", path, groupKind)
	}
	actions := configMap.Data["resource.customizations.actions."+groupKind]
	if err := yaml.UnmarshalStrict([]byte(actions), &loaded); err != nil {
		return nil, fmt.Errorf("%s: actions for %s: %w", path, groupKind, err)
	}
	return &loaded, nil
}

// enabledActions returns the parameter names of each action that the discovery script enables.
func (s *scripts) enabledActions(object map[string]any) (map[string][]string, error) {
	var discovered map[string]struct {
		Disabled bool
		Params   []struct{ Name string }
	}
	if err := evaluate(s.Discovery, object, nil, &discovered); err != nil {
		return nil, fmt.Errorf("action discovery: %w", err)
	}
	enabled := map[string][]string{}
	for name, action := range discovered {
		if action.Disabled {
			continue
		}
		enabled[name] = []string{}
		for _, param := range action.Params {
			enabled[name] = append(enabled[name], param.Name)
		}
	}
	return enabled, nil
}

// patch runs an action and returns the difference between the object and its result. Like Argo CD's API server, it
// also runs an action that is disabled.
func (s *scripts) patch(object map[string]any, action string, params map[string]any) (json.RawMessage, error) {
	for _, definition := range s.Definitions {
		if definition.Name != action {
			continue
		}
		before, err := json.Marshal(object)
		if err != nil {
			return nil, err
		}
		var after json.RawMessage
		if err := evaluate(definition.Script, object, params, &after); err != nil {
			return nil, fmt.Errorf("action %s: %w", action, err)
		}
		return jsonpatch.CreateMergePatch(before, after)
	}
	return nil, fmt.Errorf("action %s is not defined", action)
}
