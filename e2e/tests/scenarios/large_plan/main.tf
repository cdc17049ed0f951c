# From v1 to v2: 288 updates, 8 destructions, 8 replacements and 36 creations. One update also makes a bucket public.
variable "release" { default = "v1" }

module "service" {
  source   = "./service"
  for_each = { for number in range(36) : format("s%02d", number) => number }

  name          = each.key
  number        = each.value
  release       = var.release
  public_bucket = var.release == "v2" && each.key == "s17" ? "b07" : null
}
