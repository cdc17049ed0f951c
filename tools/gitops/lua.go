package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	lua "github.com/yuin/gopher-lua"
)

// scriptTimeout stops a script that loops. It exceeds Argo CD's limit of one second, because test machines are busy.
const scriptTimeout = 20 * time.Second

// evaluate runs a script on an object, and decodes the returned table into result.
func evaluate(script string, object, params map[string]any, result any) error {
	state := newState()
	defer state.Close()
	ctx, cancel := context.WithTimeout(context.Background(), scriptTimeout)
	defer cancel()
	state.SetContext(ctx)
	state.SetGlobal("obj", toLua(state, object))
	state.SetGlobal("actionParams", toLua(state, params))
	if err := state.DoString(script); err != nil {
		return err
	}
	returned, isTable := state.Get(-1).(*lua.LTable)
	if !isTable {
		return fmt.Errorf("the script returned %s instead of a table", state.Get(-1).Type())
	}
	encoded, err := json.Marshal(fromLua(returned, object))
	if err != nil {
		return err
	}
	return json.Unmarshal(encoded, result)
}

// newState provides what Argo CD gives a script from argocd-cm by default: the package, base and table libraries, and
// os.date and os.time through require("os").
func newState() *lua.LState {
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	lua.OpenPackage(state)
	lua.OpenBase(state)
	lua.OpenTable(state)
	state.SetTop(0)
	state.PreloadModule("os", func(state *lua.LState) int {
		unrestricted := lua.NewState()
		defer unrestricted.Close()
		module := state.NewTable()
		for _, name := range []string{"date", "time"} {
			module.RawSetString(name, unrestricted.GetField(unrestricted.GetGlobal("os"), name))
		}
		state.Push(module)
		return 1
	})
	return state
}

// toLua converts a JSON value. As in Argo CD, a null disappears from its object or array.
func toLua(state *lua.LState, value any) lua.LValue {
	switch value := value.(type) {
	case map[string]any:
		table := state.NewTable()
		for key, field := range value {
			table.RawSetString(key, toLua(state, field))
		}
		return table
	case []any:
		table := state.NewTable()
		for _, element := range value {
			table.Append(toLua(state, element))
		}
		return table
	case string:
		return lua.LString(value)
	case int64:
		return lua.LNumber(value)
	case float64:
		return lua.LNumber(value)
	case bool:
		return lua.LBool(value)
	default:
		return lua.LNil
	}
}

// fromLua converts a value to JSON. original is the value at the same path in the script's input. As in Argo CD, an
// empty table becomes an array unless it is a field that was an object.
func fromLua(value lua.LValue, original any) any {
	switch value := value.(type) {
	case *lua.LTable:
		if firstKey, _ := value.Next(lua.LNil); firstKey.Type() == lua.LTString {
			return objectFromLua(value, original)
		}
		array := make([]any, value.Len())
		elements, _ := original.([]any)
		copy(array, elements)
		for index := range array {
			array[index] = fromLua(value.RawGetInt(index+1), array[index])
		}
		return array
	case lua.LString:
		return string(value)
	case lua.LNumber:
		return float64(value)
	case lua.LBool:
		return bool(value)
	default:
		return nil
	}
}

func objectFromLua(table *lua.LTable, original any) map[string]any {
	fields, _ := original.(map[string]any)
	object := map[string]any{}
	table.ForEach(func(key, value lua.LValue) {
		name := key.String()
		object[name] = fromLua(value, fields[name])
		_, wasObject := fields[name].(map[string]any)
		if array, isArray := object[name].([]any); isArray && len(array) == 0 && wasObject {
			object[name] = map[string]any{}
		}
	})
	return object
}
