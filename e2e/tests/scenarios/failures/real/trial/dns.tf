variable "name" {}
variable "revision" {}
variable "port" {}
variable "zone" {}
variable "key_name" {}
variable "key" { sensitive = true }

provider "dns" {
  update {
    server        = "127.0.0.1"
    port          = var.port
    transport     = "tcp"
    key_name      = var.key_name
    key_algorithm = "hmac-sha256"
    key_secret    = var.key
  }
}

# The provider implements this type with Terraform's older SDK, and the next one with the plugin framework.
resource "dns_a_record_set" "site" {
  zone      = var.zone
  name      = var.name
  addresses = ["127.0.1.${var.revision}"]
  ttl       = 60
}

resource "dns_txt_record_set" "site" {
  zone = var.zone
  name = var.name
  txt  = ["revision-${var.revision}"]
  ttl  = 60
}
