//! What the review of a plan with the real kubernetes provider hides, shows and warns of.

use std::{fs, os::unix::fs::PermissionsExt};

use anyhow::Result;
use ashlar_e2e::{Bench, message};
use ashlar_testkit::tools::{self, Group};
use serde_json::json;

use super::{PASSWORDS, Site};

const SECRET_AND_CONFIG_MAP: &str = r#"
variable "queues" { type = map(object({ ttl = optional(number) })) }
variable "release" {}
variable "admin_password" { default = "an-admin-literal" }
resource "terraform_data" "queue" { for_each = var.queues }
resource "kubernetes_secret_v1" "database" {
  metadata {
    name      = "database"
    namespace = "NAMESPACE"
  }
  data = { username = "postgres", database = "orders", sslmode = "require", password = "a-literal-password", admin = var.admin_password }
}
resource "kubernetes_config_map_v1" "app" {
  metadata {
    name      = "app"
    namespace = "NAMESPACE"
  }
  data = {
    image = "postgres:${var.release}"
    queue = "orders-v${var.release}"
    copy  = "a-literal-password-${var.release}"
    admin = "${var.admin_password}-${var.release}"
  }
}
"#;
const UNDECLARED: &str = r#"
data "kiln_login" "main" { name = "main" }
provider "kubernetes" {
  host  = "https://127.0.0.1:1"
  token = data.kiln_login.main.password
  exec {
    api_version = "client.authentication.k8s.io/v1"
    command     = "COMMAND"
    args        = ["login", "--client-secret", "a-literal-secret", "--cluster", "shop"]
    env         = { API_TOKEN = "a-literal-token", AWS_REGION = "eu-west-1" }
  }
}
resource "kubernetes_namespace_v1" "new" {
  metadata { name = "new" }
}
"#;

fn start(prefix: &str, value: String) -> Result<Site> {
    let tools = tools::build(&[Group::KubernetesProvider])?;
    let mirrors = [&Bench::open()?.mirror, tools.path("ASHLAR_KUBERNETES_MIRROR")?]
        .map(|path| path.display().to_string());
    Site::start(
        prefix,
        &[format!("providerMirrors={{{}}}", mirrors.join(",")), value],
    )
}

// Guards: guarantee secrets-stay-secret
#[test]
fn undeclared_credentials_are_masked_and_a_program_that_cannot_start_is_reported() -> Result<()> {
    let tools = tempfile::tempdir()?;
    for name in ["allowed", "other"] {
        let program = tools.path().join(name).join("login");
        fs::create_dir(tools.path().join(name))?;
        fs::write(&program, "#!/bin/sh\necho '{\"ran\": \"yes\"}'\n")?;
        fs::set_permissions(program, fs::Permissions::from_mode(0o755))?;
    }
    let path = |name: &str| format!("{}/{name}", tools.path().display());
    let site = start("undeclared", format!("readOnlyFolders={{{}}}", path("allowed")))?;

    let mut digest = String::new();
    for (command, more, warning) in [
        (path("other/login"), "", "readOnlyFolders"),
        ("no-such-cli".to_owned(), "", "no-such-cli in provider"),
        (
            path("allowed/login"),
            "data \"external\" \"tool\" { program = [\"COMMAND\"] }\n",
            "",
        ),
    ] {
        site.put(
            "app",
            &format!("{UNDECLARED}{more}").replace("COMMAND", &command),
            json!({}),
        )?;
        digest = site.namespace.pending("app", &digest)?;
        site.assert_warning("app", warning)?;
    }

    let review = site.review("app")?;
    for expected in [
        "token = (sensitive value)",
        "\"--cluster\", \"shop\"",
        "\"eu-west-1\"",
        "https://127.0.0.1:1",
    ] {
        assert!(review.contains(expected), "{expected}: {review}");
    }
    assert!(
        !review.contains(PASSWORDS) && !review.contains("a-literal"),
        "{review}"
    );
    Ok(())
}

// Guards: guarantee secrets-stay-secret
#[test]
fn constants_in_a_secret_mask_nothing_else_and_every_changed_variable_is_listed() -> Result<()> {
    let site = start("constants", "identity.serviceAccounts=optional".to_owned())?;
    let namespace = &site.namespace;
    super::create_account(namespace)?;
    let put = |module: &str, release: &str, queues| {
        let variables = json!([{"name": "release", "value": release}, {"name": "queues", "value": queues}]);
        let spec = json!({"serviceAccountName": super::ACCOUNT, "variables": variables});
        site.put("app", &module.replace("NAMESPACE", &namespace.name), spec)
    };

    put(SECRET_AND_CONFIG_MAP, "16", json!({"orders": {}, "mail": {}}))?;
    let digest = namespace.pending("app", "")?;
    site.apply("app", &digest)?;
    put(SECRET_AND_CONFIG_MAP, "17", json!({"mail": {}}))?;
    namespace.pending("app", &digest)?;

    let review = site.review("app")?;
    for expected in [
        r#""postgres:16" -> "postgres:17""#,
        r#""orders-v16" -> "orders-v17""#,
        "~ var.queues",
        "~ var.release",
    ] {
        assert!(review.contains(expected), "{expected}: {review}");
    }
    assert!(!review.contains("-literal"), "{review}");
    Ok(())
}

#[test]
fn a_custom_resource_without_its_definition_names_deferral() -> Result<()> {
    let site = start("undefined", "identity.serviceAccounts=optional".to_owned())?;
    super::create_account(&site.namespace)?;
    let manifest = "{ apiVersion = \"example.test/v1\", kind = \"Absent\", metadata = { name = \"a\" } }";
    let module = format!("resource \"kubernetes_manifest\" \"a\" {{ manifest = {manifest} }}\n");

    site.put("app", &module, json!({"serviceAccountName": super::ACCOUNT}))?;

    let workspace = site.namespace.wait_reason("app", "PlanFailed")?;
    assert!(
        message(&workspace, "Ready").contains("spec.plan.allowDeferral"),
        "{workspace:#}"
    );
    Ok(())
}
