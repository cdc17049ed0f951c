package kiln

import (
	"context"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
)

// lease is an object that another controller keeps renewing, so every read finds a change.
type lease struct{ piece }

func newLease() resource.Resource {
	return &lease{piece{typeName: "kiln_lease", schema: schema.Schema{Attributes: map[string]schema.Attribute{
		"id":      idAttribute(),
		"name":    nameAttribute(),
		"renewed": schema.StringAttribute{Computed: true},
	}}}}
}

func (l *lease) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	l.piece.Read(ctx, req, resp)
	if !resp.Diagnostics.HasError() && !resp.State.Raw.IsNull() {
		resp.Diagnostics.Append(resp.State.SetAttribute(ctx, path.Root("renewed"), time.Now().Format(time.RFC3339Nano))...)
	}
}
