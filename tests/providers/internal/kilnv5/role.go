package kilnv5

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"testproviders/internal/cloud"

	"github.com/hashicorp/go-cty/cty"
	"github.com/hashicorp/terraform-plugin-sdk/v2/diag"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"
)

const roleType = "kilnv5_role"

// role is the object in the world. Its name is its ID.
type role struct {
	Name            string `json:"name"`
	ConnectionLimit int    `json:"connection_limit"`
	Comment         string `json:"comment"`
	Password        string `json:"password"`
}

// roleResource behaves like the role of a database server. An update writes only the arguments that
// differ from the state, and a read cannot see the password. After an error, the SDK returns the planned values.
func roleResource() *schema.Resource {
	return &schema.Resource{
		Schema: map[string]*schema.Schema{
			"name":                {Type: schema.TypeString, Required: true},
			"connection_limit":    {Type: schema.TypeInt, Optional: true, Default: -1},
			"comment":             {Type: schema.TypeString, Optional: true},
			"password":            {Type: schema.TypeString, Optional: true, Sensitive: true},
			"password_wo":         {Type: schema.TypeString, Optional: true, Sensitive: true, WriteOnly: true},
			"password_wo_version": {Type: schema.TypeInt, Optional: true},
		},
		CreateContext: inWorld(createRole),
		ReadContext:   inWorld(readRole),
		UpdateContext: inWorld(updateRole),
		DeleteContext: inWorld(func(world cloud.World, d *schema.ResourceData) error {
			return world.Delete(roleType, d.Id())
		}),
		Importer: &schema.ResourceImporter{StateContext: schema.ImportStatePassthroughContext},
	}
}

func inWorld(call func(cloud.World, *schema.ResourceData) error) func(context.Context, *schema.ResourceData, any) diag.Diagnostics {
	return func(_ context.Context, d *schema.ResourceData, meta any) diag.Diagnostics {
		return diag.FromErr(call(meta.(*client).world, d))
	}
}

func createRole(world cloud.World, d *schema.ResourceData) error {
	r := role{Name: d.Get("name").(string)}
	if err := checkRoleIsAbsent(world, r.Name); err != nil {
		return err
	}

	r.takeChanges(d)
	if err := r.save(world); err != nil {
		return err
	}
	d.SetId(r.Name)
	return readRole(world, d)
}

func readRole(world cloud.World, d *schema.ResourceData) error {
	r, err := loadRole(world, d.Id())
	if errors.Is(err, cloud.ErrNotFound) {
		d.SetId("")
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(d.Set("name", r.Name), d.Set("connection_limit", r.ConnectionLimit), d.Set("comment", r.Comment))
}

func updateRole(world cloud.World, d *schema.ResourceData) error {
	name := d.Get("name").(string)
	var stage cloud.Stage
	if fault := world.FaultFor("update", roleType, name); fault != nil {
		stage = fault.Stage
	}
	failure := fmt.Errorf("cannot update the role %q: the connection was lost", name)

	switch stage {
	case cloud.Unreachable:
		return failure
	case cloud.RolledBack:
		d.SetId(name)
		return failure
	}

	if d.HasChange("name") {
		old, _ := d.GetChange("name")
		if err := renameRole(world, old.(string), name); err != nil {
			return err
		}
		if stage != cloud.RenameUnanswered {
			d.SetId(name)
		}
	}
	if stage == cloud.RenameUnanswered || stage == cloud.AfterRename {
		return failure
	}

	r, err := loadRole(world, name)
	if err != nil {
		return err
	}
	r.takeChanges(d)
	if err := r.save(world); err != nil {
		return err
	}
	if stage == cloud.AfterWrite {
		return failure
	}
	return readRole(world, d)
}

func renameRole(world cloud.World, from, to string) error {
	r, err := loadRole(world, from)
	if err != nil {
		return err
	}
	if err := checkRoleIsAbsent(world, to); err != nil {
		return err
	}

	r.Name = to
	if err := r.save(world); err != nil {
		return err
	}
	return world.Delete(roleType, from)
}

// takeChanges copies all arguments of a new role, or the changed ones of an existing role.
func (r *role) takeChanges(d *schema.ResourceData) {
	isWritten := func(name string) bool { return d.IsNewResource() || d.HasChange(name) }
	if isWritten("connection_limit") {
		r.ConnectionLimit = d.Get("connection_limit").(int)
	}
	if isWritten("comment") {
		r.Comment = strings.ToLower(d.Get("comment").(string))
	}
	if isWritten("password") {
		r.Password = d.Get("password").(string)
	}

	secret, diags := d.GetRawConfigAt(cty.GetAttrPath("password_wo"))
	if !diags.HasError() && !secret.IsNull() && isWritten("password_wo_version") {
		r.Password = secret.AsString()
	}
}

func checkRoleIsAbsent(world cloud.World, name string) error {
	if _, err := world.Get(roleType, name); !errors.Is(err, cloud.ErrNotFound) {
		return errors.Join(fmt.Errorf("the role %q already exists", name), err)
	}
	return nil
}

func loadRole(world cloud.World, name string) (role, error) {
	var r role
	object, err := world.Get(roleType, name)
	if err != nil {
		return r, fmt.Errorf("cannot read the role %q: %w", name, err)
	}
	return r, json.Unmarshal(object.Attributes, &r)
}

func (r role) save(world cloud.World) error {
	raw, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return world.Put(cloud.Object{ID: r.Name, Type: roleType, Name: r.Name, Attributes: raw})
}
