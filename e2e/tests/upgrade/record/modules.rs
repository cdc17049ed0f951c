//! The configurations that the recorder applies.
//!
//! `terraform_data` gets a random ID, so an unchanged ID proves that the resource was not created again.

pub(crate) const BASIC: &str = r#"
variable "release" { default = "first" }
variable "password" {
  default   = "test-only"
  sensitive = true
}
resource "terraform_data" "base" {
  for_each = toset(["a", "b"])
  input    = { name = each.key, password = var.password, ports = [80, 443] }
}
resource "terraform_data" "updated" {
  input      = var.release
  depends_on = [terraform_data.base]
}
output "release" { value = terraform_data.updated.output }
output "password" {
  value     = var.password
  sensitive = true
}
"#;

/// With [`BASIC`], a change of `release` plans a create, an update, a replace and a delete.
pub(crate) const CHANGES: &str = r#"
resource "terraform_data" "replaced" {
  triggers_replace = var.release
  lifecycle { create_before_destroy = true }
}
resource "terraform_data" "keyed" {
  for_each = toset([var.release])
}
output "note" {
  # The condition is unknown until apply, which therefore reads the file.
  value = file(terraform_data.replaced.id == "" ? "absent.txt" : "note.txt")
}
"#;

pub(crate) const NOTE: &str = "stored with the plan";

/// Slightly more than one chunk after gzip. The block is larger than gzip's window but fits in zstd's, which keeps the
/// stored plan small.
pub(crate) const CHUNKED: &str = r#"
locals {
  block = join("", [for index in range(512) : base64sha512(index)])
}
resource "terraform_data" "base" {}
output "large" {
  value = join("", [for index in range(28) : local.block])
}
"#;

/// The recorder kills Ashlar while it creates `time_sleep.slow`.
pub(crate) const INTERRUPTED: &str = r#"
variable "duration" { default = "1h" }
resource "terraform_data" "base" {}
resource "time_sleep" "slow" {
  create_duration = var.duration
  depends_on      = [terraform_data.base]
}
resource "terraform_data" "after" {
  depends_on = [time_sleep.slow]
}
"#;

/// Pins a provider package in plans and lock files. The provider is prebuilt, so its hash is the same on every machine.
pub(crate) const PROVIDER: &str = r#"
resource "archive_file" "unused" {
  count       = 0
  type        = "zip"
  source_file = "main.tf"
  output_path = "unused.zip"
}
"#;

/// Apply reads an archive that the plan wrote, then packs the executable again. The two archives are equal only if the
/// file mode survived.
pub(crate) const PLAN_FILES: &str = r#"
variable "release" { default = "first" }
resource "terraform_data" "base" {}
data "archive_file" "planned" {
  type        = "zip"
  source_file = "${path.module}/bootstrap"
  output_path = "${path.module}/build/${var.release}.zip"
}
resource "terraform_data" "function" {
  input = data.archive_file.planned.output_path
}
data "archive_file" "repacked" {
  type        = "zip"
  source_file = "${path.module}/bootstrap"
  output_path = "${terraform_data.function.output}.repacked"
}
output "planned" { value = data.archive_file.planned.output_sha256 }
output "applied" { value = filesha256(terraform_data.function.output) }
output "repacked" { value = data.archive_file.repacked.output_sha256 }
"#;

pub(crate) fn child(revision: &str) -> String {
    format!(
        r#"
resource "terraform_data" "child" {{ input = "{revision}" }}
output "revision" {{ value = terraform_data.child.output }}
"#
    )
}

pub(crate) fn parent(url: &str) -> String {
    format!(
        r#"
module "child" {{ source = "git::{url}?ref=main" }}
output "revision" {{ value = module.child.revision }}
"#
    )
}

pub(crate) fn with_backend(block: &str) -> String {
    format!("terraform {{\n  backend {block}\n}}{BASIC}")
}

/// Puts the name of the working directory into the plan and the state.
pub(crate) const PATH: &str =
    "resource \"terraform_data\" \"path\" { triggers_replace = basename(path.cwd) }\n";

/// Reads one file outside the directory of the root module.
pub(crate) const SHARED: &str = r#"
resource "terraform_data" "shared" {
  input = "${var.release} ${file("${path.module}/../shared/x.txt")}"
}
output "shared" { value = terraform_data.shared.output }
"#;

/// The second release waits for `duration`, and then replaces a resource.
pub(crate) fn slow(duration: &str) -> String {
    format!(
        r#"
variable "release" {{ default = "first" }}
resource "terraform_data" "base" {{}}
resource "time_sleep" "slow" {{
  count           = var.release == "second" ? 1 : 0
  create_duration = "{duration}"
}}
resource "terraform_data" "replaced" {{
  triggers_replace = var.release
  depends_on       = [time_sleep.slow]
  lifecycle {{ create_before_destroy = true }}
}}
output "release" {{ value = terraform_data.replaced.triggers_replace }}
"#
    )
}

/// A plan pins the executables of its providers, and that of `kiln` changes with its source. Use it only in Workspaces
/// without a pending plan.
pub(crate) fn pot(name: &str, constraint: &str) -> String {
    format!(
        r#"
terraform {{
  required_providers {{
    kiln = {{ source = "forge.test/studio/kiln", version = "{constraint}" }}
  }}
}}
resource "kiln_pot" "pot" {{ name = "{name}" }}
action "kiln_fire" "once" {{
  config {{ target = "{name}" }}
}}
"#
    )
}

/// See [`pot`] for the restriction on pending plans.
pub(crate) fn glazed_pot(name: &str) -> String {
    pot(name, "1.0.0").replace(
        &format!(r#"{{ name = "{name}" }}"#),
        &format!("{{\n  name  = \"{name}\"\n  glaze = \"red\"\n}}"),
    )
}

pub(crate) fn files(directory: &str) -> String {
    format!(
        r#"
resource "local_file" "managed" {{
  for_each = toset(["kept", "deleted"])
  filename = "{directory}/${{each.key}}.txt"
  content  = each.key
}}
"#
    )
}

/// One `terraform_data` resource for each name.
pub(crate) fn named(names: &[&str]) -> String {
    let resource = |name| format!("resource \"terraform_data\" \"{name}\" {{}}\n");
    names.iter().map(resource).collect()
}
