//! The resources of the database, which are all those of the provider `kilnv5`. Pure.

use serde_json::{Value, json};

use crate::stories::mixed::event::{DatabaseOptions, DriftRule, Part, Returning};

/// The comment of `owner`.
pub(in crate::stories) const COMMENT: &str = "managed";
/// The values that `drift` sets. No edit has them.
pub(in crate::stories) const DRIFTED_COMMENT: &str = "outside";
pub(in crate::stories) const DRIFTED_LIMIT: i64 = 999;

const RESOURCES: &str = r#"
resource "kilnv5_role" "owner" {
  name             = "owner-${local.name}"
  password         = "password-${local.password}"
  connection_limit = local.limit
  comment          = "OWNER_COMMENT"
}
ephemeral "kiln_password" "shared" {
  name   = "shared-${local.rotation}"
  stored = IS_STORED
}
resource "kilnv5_role" "login" {
  name                = "login"
  password_wo         = ephemeral.kiln_password.shared.result
  password_wo_version = local.rotation + 1
}
resource "kilnv5_role" "copy" {
  name                = "copy"
  password_wo         = ephemeral.kiln_password.shared.result
  password_wo_version = local.rotation + 1
}
resource "kilnv5_role" "audit" {
  name    = "audit"
  comment = AUDIT_COMMENT
}
resource "kilnv5_pot" "release" {
  name       = "release"
  depends_on = [kilnv5_role.owner]
}
resource "kilnv5_pot" "volume" { name = "volume" }
resource "kilnv5_pot" "mount" {
  name = "mount"
  clay = kilnv5_pot.volume.id
}
resource "kilnv5_cert" "cert" { name = "cert" }
"#;

pub(super) fn resources(options: DatabaseOptions) -> String {
    let audit_comment = match options.returning {
        None => r#""nightly""#,
        Some(Returning::Normalized) => r#""Nightly""#,
        Some(Returning::Timestamp) => "timestamp()",
    };
    RESOURCES
        .replace("OWNER_COMMENT", COMMENT)
        .replace("IS_STORED", &(!options.generated).to_string())
        .replace("AUDIT_COMMENT", audit_comment)
}

/// A file with one local value, which is its version.
pub(super) fn setting(part: Part, version: usize) -> String {
    format!("locals {{ {part:?} = {version} }}\n").to_lowercase()
}

pub(super) fn drift_detection(rule: DriftRule) -> Value {
    let limit = json!({"address": "kilnv5_role.owner", "attributes": ["connection_limit"]});
    let comment = json!({"address": "kilnv5_role.audit", "attributes": ["comment"]});
    match rule {
        DriftRule::Report => json!({"mode": "Report"}),
        DriftRule::Ignore => json!({"ignore": [limit]}),
        DriftRule::IgnoreBoth => json!({"ignore": [limit, comment]}),
    }
}
