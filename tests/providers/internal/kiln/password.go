package kiln

import (
	"context"
	"crypto/rand"

	"github.com/hashicorp/terraform-plugin-framework/ephemeral"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// password is an ephemeral resource whose result is either generated at every opening, or
// constant like a secret in a store.
type password struct{}

type passwordModel struct {
	Name   types.String `tfsdk:"name"`
	Stored types.Bool   `tfsdk:"stored"`
	Result types.String `tfsdk:"result"`
}

func newPassword() ephemeral.EphemeralResource { return password{} }

func (password) Metadata(_ context.Context, _ ephemeral.MetadataRequest, resp *ephemeral.MetadataResponse) {
	resp.TypeName = "kiln_password"
}

func (password) Schema(_ context.Context, _ ephemeral.SchemaRequest, resp *ephemeral.SchemaResponse) {
	resp.Schema = schema.Schema{Attributes: map[string]schema.Attribute{
		"name":   schema.StringAttribute{Required: true},
		"stored": schema.BoolAttribute{Optional: true},
		"result": schema.StringAttribute{Computed: true, Sensitive: true},
	}}
}

func (password) Open(ctx context.Context, req ephemeral.OpenRequest, resp *ephemeral.OpenResponse) {
	var m passwordModel
	resp.Diagnostics.Append(req.Config.Get(ctx, &m)...)
	if resp.Diagnostics.HasError() {
		return
	}

	m.Result = types.StringValue("generated-" + rand.Text())
	if m.Stored.ValueBool() {
		m.Result = types.StringValue("stored-" + m.Name.ValueString())
	}
	resp.Diagnostics.Append(resp.Result.Set(ctx, &m)...)
}
