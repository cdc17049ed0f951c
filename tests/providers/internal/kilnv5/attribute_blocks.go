package kilnv5

import (
	"context"

	"github.com/hashicorp/go-cty/cty"
	ctyjson "github.com/hashicorp/go-cty/cty/json"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"
)

// standResource has attributes-as-blocks fields in every position: a list
// (slot) and a set (hook) at the top level, inside an ordinary block (bar) and
// inside other attributes-as-blocks fields (tier, ring).
func standResource() *schema.Resource {
	fields := func() map[string]*schema.Schema {
		return map[string]*schema.Schema{
			"slot": attributeBlocks(schema.TypeList, keyField()),
			"hook": attributeBlocks(schema.TypeSet, keyField()),
		}
	}
	top := fields()
	top["bar"] = &schema.Schema{Type: schema.TypeList, Optional: true, Elem: &schema.Resource{Schema: fields()}}
	top["tier"] = attributeBlocks(schema.TypeList, fields())
	top["ring"] = attributeBlocks(schema.TypeSet, fields())
	return echoResource("kilnv5_stand", top)
}

// trayResource has a required attributes-as-blocks field.
func trayResource() *schema.Resource {
	slot := attributeBlocks(schema.TypeList, keyField())
	slot.Required, slot.Optional, slot.Computed = true, false, false
	return echoResource("kilnv5_tray", map[string]*schema.Schema{"slot": slot})
}

func keyField() map[string]*schema.Schema {
	return map[string]*schema.Schema{"key": {Type: schema.TypeString, Optional: true}}
}

func attributeBlocks(kind schema.ValueType, fields map[string]*schema.Schema) *schema.Schema {
	return &schema.Schema{
		Type: kind, Optional: true, Computed: true,
		ConfigMode: schema.SchemaConfigModeAttr,
		Elem:       &schema.Resource{Schema: fields},
	}
}

// echoResource adds the attribute "received": the non-null fields of the
// configuration that created the object, as JSON. The SDK otherwise hides the
// difference between null and empty in nested values.
func echoResource(typeName string, fields map[string]*schema.Schema) *schema.Resource {
	fields["name"] = &schema.Schema{Type: schema.TypeString, Required: true, ForceNew: true}
	fields["received"] = &schema.Schema{Type: schema.TypeString, Computed: true}
	echo := func(_ context.Context, d *schema.ResourceDiff, _ any) error {
		config := d.GetRawConfig()
		if d.Id() != "" || !config.IsWhollyKnown() {
			return nil
		}
		given := map[string]cty.Value{}
		for name, value := range config.AsValueMap() {
			if name != "name" && !value.IsNull() {
				given[name] = value
			}
		}
		text, err := ctyjson.SimpleJSONValue{Value: cty.ObjectVal(given)}.MarshalJSON()
		if err != nil {
			return err
		}
		return d.SetNew("received", string(text))
	}
	return piece(typeName, &schema.Resource{Schema: fields, CustomizeDiff: echo})
}
