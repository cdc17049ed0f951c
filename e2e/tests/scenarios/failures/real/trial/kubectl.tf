variable "name" {}
variable "revision" {}
variable "host" {}
variable "namespace" {}

provider "kubectl" {
  host             = var.host
  load_config_file = false
}

locals {
  metadata = { name = var.name, namespace = var.namespace, labels = { trial = "true" } }
}

resource "kubectl_manifest" "settings" {
  yaml_body = yamlencode({
    apiVersion = "v1"
    kind       = "ConfigMap"
    metadata   = local.metadata
    data       = { value = "revision-${var.revision}" }
  })
}

# The API server never returns stringData.
resource "kubectl_manifest" "password" {
  yaml_body = yamlencode({
    apiVersion = "v1"
    kind       = "Secret"
    metadata   = local.metadata
    stringData = { value = "${join("", ["Qv7Lm2Xw9", "Rt4Zk8Bn"])}${var.revision}" }
  })
}
