package kilnv5

import (
	"context"

	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"
)

const certType = "kilnv5_cert"

// certResource asks for its own replacement once a read has found renew_pending set.
func certResource() *schema.Resource {
	return piece(certType, &schema.Resource{
		Schema: map[string]*schema.Schema{
			"name":          {Type: schema.TypeString, Required: true, ForceNew: true},
			"certificate":   {Type: schema.TypeString, Computed: true},
			"renew_pending": {Type: schema.TypeBool, Computed: true},
		},
		CustomizeDiff: planRenewal,
	})
}

func planRenewal(_ context.Context, d *schema.ResourceDiff, _ any) error {
	if d.Id() == "" || !d.Get("renew_pending").(bool) {
		return nil
	}

	for _, name := range []string{"certificate", "renew_pending"} {
		if err := d.SetNewComputed(name); err != nil {
			return err
		}
		if err := d.ForceNew(name); err != nil {
			return err
		}
	}
	return nil
}
