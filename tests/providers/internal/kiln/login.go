package kiln

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	dataschema "github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral"
	ephemeralschema "github.com/hashicorp/terraform-plugin-framework/ephemeral/schema"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

var (
	errExpired      = errors.New("unauthorized: the password has expired")
	errSessionEnded = errors.New("forbidden: the session has ended")
)

// authenticate checks the provider's password and session before a request.
func (c *client) authenticate() error {
	if c.password == "" && c.session == "" {
		return nil
	}

	authority, err := c.world.Authority()
	switch {
	case err != nil:
		return err
	case authority.HasExpired(c.password):
		return errExpired
	case c.session != "" && c.epoch != authority.Epoch:
		return errSessionEnded
	}
	return nil
}

// loginModel is the value of the data source and of the ephemeral resource. Like those of
// many real providers, its password is not declared sensitive.
type loginModel struct {
	Name      types.String `tfsdk:"name"`
	PerSecond types.Bool   `tfsdk:"per_second"`
	Host      types.String `tfsdk:"host"`
	Username  types.String `tfsdk:"username"`
	Password  types.String `tfsdk:"password"`
}

// issueLogin returns a login that differs at every call, or with per_second, in every second.
func (c *client) issueLogin(ctx context.Context, config tfsdk.Config, diags *diag.Diagnostics) *loginModel {
	var m loginModel
	diags.Append(config.Get(ctx, &m)...)
	authority, err := c.world.Authority()
	if err != nil {
		diags.AddError("Cannot issue a login", err.Error())
	}
	if diags.HasError() {
		return nil
	}

	serial := strconv.FormatInt(time.Now().UnixNano(), 10)
	if m.PerSecond.ValueBool() {
		serial = strconv.FormatInt(time.Now().Unix(), 10)
	}
	m.Host = types.StringValue(authority.Host)
	m.Username = types.StringValue("user-" + serial)
	m.Password = types.StringValue(authority.Password(serial))
	return &m
}

type loginData struct{ source }

func newLoginData() datasource.DataSource {
	return &loginData{source{typeName: "kiln_login", schema: dataschema.Schema{Attributes: map[string]dataschema.Attribute{
		"name":       dataschema.StringAttribute{Required: true},
		"per_second": dataschema.BoolAttribute{Optional: true},
		"host":       dataschema.StringAttribute{Computed: true},
		"username":   dataschema.StringAttribute{Computed: true},
		"password":   dataschema.StringAttribute{Computed: true},
	}}}}
}

func (s *loginData) Read(ctx context.Context, req datasource.ReadRequest, resp *datasource.ReadResponse) {
	if login := s.issueLogin(ctx, req.Config, &resp.Diagnostics); login != nil {
		resp.Diagnostics.Append(resp.State.Set(ctx, login)...)
	}
}

type ephemeralLogin struct{ *client }

func newEphemeralLogin() ephemeral.EphemeralResource { return &ephemeralLogin{} }

func (l *ephemeralLogin) Metadata(_ context.Context, _ ephemeral.MetadataRequest, resp *ephemeral.MetadataResponse) {
	resp.TypeName = "kiln_login"
}

func (l *ephemeralLogin) Schema(_ context.Context, _ ephemeral.SchemaRequest, resp *ephemeral.SchemaResponse) {
	resp.Schema = ephemeralschema.Schema{Attributes: map[string]ephemeralschema.Attribute{
		"name":       ephemeralschema.StringAttribute{Required: true},
		"per_second": ephemeralschema.BoolAttribute{Optional: true},
		"host":       ephemeralschema.StringAttribute{Computed: true},
		"username":   ephemeralschema.StringAttribute{Computed: true},
		"password":   ephemeralschema.StringAttribute{Computed: true},
	}}
}

func (l *ephemeralLogin) Configure(_ context.Context, req ephemeral.ConfigureRequest, _ *ephemeral.ConfigureResponse) {
	if c, ok := req.ProviderData.(*client); ok {
		l.client = c
	}
}

func (l *ephemeralLogin) Open(ctx context.Context, req ephemeral.OpenRequest, resp *ephemeral.OpenResponse) {
	if login := l.issueLogin(ctx, req.Config, &resp.Diagnostics); login != nil {
		resp.Diagnostics.Append(resp.Result.Set(ctx, login)...)
	}
}
