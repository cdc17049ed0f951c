//! The results, JSON messages and errors of `ashlar query`, as observed in Terraform 1.15.5.

use std::{
    fs,
    process::{Command, Output},
};

use ashlar_testkit::testbed::kiln::World;
use serde_json::{Value as Json, json};
use tempfile::TempDir;

use crate::fixtures::{ASHLAR, kiln::MIRROR};

const MODULE: &str = r#"
terraform {
  required_providers {
    kiln = {
      source = "forge.test/studio/kiln"
    }
  }
}
resource "kiln_brick" "planned" {
  name = "b9"
  site = "north"
}
data "kiln_echo" "site" {
  input = "x"
}
"#;

/// A configuration, and three existing `kiln_brick` objects.
struct Project(TempDir);

impl Project {
    fn new(query: &str) -> Self {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir(root.path().join("work")).unwrap();
        let world = World::open(root.path().join("world"));
        for (name, site) in [("b0", "north"), ("b1", "main"), ("b22", "main")] {
            let id = format!("brick-{name}-1");
            let attributes = json!({"id": id, "name": name, "site": site, "note": null});
            world.put_attributes("kiln_brick", &id, &attributes).unwrap();
        }
        let dir = root.path().join("work");
        fs::write(dir.join("main.tf"), MODULE).unwrap();
        fs::write(dir.join("q.tfquery.hcl"), query).unwrap();
        Self(root)
    }

    fn query(&self, arguments: &[&str]) -> (bool, String, String) {
        let Output {
            status,
            stdout,
            stderr,
        } = Command::new(ASHLAR)
            .args(["query", "--no-color", "--dir"])
            .arg(self.0.path().join("work"))
            .args(arguments)
            .env("ASHLAR_PLUGIN_MIRROR", &*MIRROR)
            .env("KILN_DIR", self.0.path().join("world"))
            .env("HOME", self.0.path())
            .env_remove("TF_CLI_CONFIG_FILE")
            .output()
            .unwrap();
        let text = |bytes| String::from_utf8(bytes).unwrap();
        (status.success(), text(stdout), text(stderr))
    }
}

fn check(query: &str, arguments: &[&str], expected: Result<&str, &str>) {
    let project = Project::new(query);
    let (succeeded, printed, stderr) = project.query(arguments);
    match expected {
        Ok(text) => {
            assert!(succeeded, "{query}: {stderr}");
            assert_eq!(printed, text, "{query}");
        }
        Err(summary) => {
            assert!(!succeeded, "{query}: {printed}");
            assert!(stderr.contains(summary), "{query}: {stderr}");
        }
    }
}

#[test]
fn each_object_is_listed_on_one_line() {
    check(
        "list \"kiln_brick\" \"all\" {\n  provider = kiln\n}\n",
        &[],
        Ok("list.kiln_brick.all   name=b0,site=north   Brick b0\n\
            list.kiln_brick.all   name=b1,site=main    Brick b1\n\
            list.kiln_brick.all   name=b22,site=main   Brick b22\n\n"),
    );
    // `for_each` with a limit, where one instance has no results.
    let repeated = "list \"kiln_brick\" \"some\" {\n  provider = kiln\n  for_each = toset([\"north\", \"main\", \"south\"])\n  \
                    limit = 1\n  config {\n    site = each.key\n  }\n}\n";
    check(
        repeated,
        &[],
        Ok(
            "list.kiln_brick.some[\"main\"]   name=b1,site=main   Brick b1\n\n\
            list.kiln_brick.some[\"north\"]   name=b0,site=north   Brick b0\n\n",
        ),
    );
    let (_, _, stderr) = Project::new(repeated).query(&[]);
    assert!(
        stderr.contains("list block(s) [list.kiln_brick.some[\"south\"]] returned 0 results."),
        "{stderr}"
    );
}

#[test]
fn list_blocks_can_refer_to_the_module_and_to_each_other() {
    let query = r#"
variable "where" {
  default = "main"
}
locals {
  which = "north"
}
provider "kiln" {
  alias  = "other"
  region = data.kiln_echo.site.output
}
list "kiln_brick" "a" {
  provider = kiln
  config {
    site = local.which
  }
}
list "kiln_brick" "b" {
  provider         = kiln.other
  include_resource = true
  config {
    site = list.kiln_brick.a.data[0].identity.site
  }
}
list "kiln_brick" "c" {
  provider = kiln
  config {
    site = kiln_brick.planned.site
  }
}
list "kiln_brick" "d" {
  provider = kiln
  count    = length(list.kiln_brick.a.data)
  limit    = 1
  config {
    site = var.where
  }
}
"#;
    let line = |address: &str, of: &str| format!("list.kiln_brick.{address}   {of}\n\n");
    let north = "name=b0,site=north   Brick b0";
    let expected = [
        line("a", north),
        line("b", north),
        line("c", north),
        line("d[0]", "name=b1,site=main   Brick b1"),
    ];
    check(query, &[], Ok(&expected.concat()));
    let expected = [
        line("a", north),
        line("b", north),
        line("c", north),
        line("d[0]", north),
    ];
    check(query, &["-var", "where=north"], Ok(&expected.concat()));
}

#[test]
fn error_summaries_match_terraform() {
    let list =
        |arguments: &str| format!("list \"kiln_brick\" \"x\" {{\n  provider = kiln\n{arguments}\n}}\n");
    for (arguments, summary) in [
        ("limit = -1", "Error: Invalid limit argument"),
        ("limit = null", "Error: Invalid \"limit\" argument"),
        ("limit = 1.5", "Error: Invalid \"limit\" argument"),
        ("limit = \"two\"", "Error: Incorrect value type"),
        ("config {\n  site = \"nowhere\"\n}", "Error: Invalid site"),
        ("config {\n  site = uuid()\n}", "Error: config is not known"),
        (
            "config {\n  site = kiln_brick.planned.id\n}",
            "Error: config is not known",
        ),
        ("config {\n  nope = 1\n}", "Error: Unsupported argument"),
        ("depends_on = []", "Error: Unsupported argument"),
        ("config {\n  fail = \"now\"\n}", "Error: Cannot list bricks"),
        ("config {\n  fail = \"late\"\n}", "Error: The list broke off"),
    ] {
        check(&list(arguments), &[], Err(summary));
    }
    check("", &[], Err("Error: No resources to query"));
    check(
        "list \"kiln_pot\" \"x\" {\n  provider = kiln\n}\n",
        &[],
        Err("Error: Invalid list resource"),
    );
    check(
        "variable \"v\" {}\nlist \"kiln_brick\" \"x\" {\n  provider = kiln\n  config {\n    site = var.v\n  }\n}\n",
        &[],
        Err("Error: No value for required variable"),
    );
    // A warning does not fail the query, and one block's error does not hide another's results.
    let warned = Project::new(&list("config {\n  fail = \"warn\"\n}"));
    let (succeeded, printed, stderr) = warned.query(&[]);
    assert!(succeeded && printed.lines().count() == 4, "{printed}");
    assert!(stderr.contains("Warning: Bricks are old"), "{stderr}");
    let both = format!(
        "{}list \"kiln_brick\" \"y\" {{\n  provider = kiln\n}}\n",
        list("config {\n  fail = \"now\"\n}")
    );
    let (succeeded, printed, _) = Project::new(&both).query(&[]);
    assert!(
        !succeeded && printed.starts_with("list.kiln_brick.y   "),
        "{printed}"
    );
}

#[test]
fn json_output_is_a_stream_of_messages() {
    let query = "variable \"where\" {\n  sensitive = true\n  default = \"north\"\n}\n\
                 list \"kiln_brick\" \"d\" {\n  provider = kiln\n  include_resource = true\n  config {\n    site = var.where\n  }\n}\n";
    let (succeeded, printed, _) = Project::new(query).query(&["-json"]);
    assert!(succeeded, "{printed}");
    let messages: Vec<Json> = printed
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    let of = |kind: &str| &messages.iter().find(|one| one["type"] == kind).unwrap()[kind];
    let start = of("list_start");
    assert_eq!(start["address"], "list.kiln_brick.d");
    assert_eq!(
        start["input_config"],
        serde_json::json!({ "fail": null, "site": null })
    );
    assert_eq!(start["sensitive_attribute_paths"], serde_json::json!([".site"]));
    let found = serde_json::json!({
        "address": "list.kiln_brick.d", "display_name": "Brick b0", "identity": { "name": "b0", "site": "north" },
        "identity_version": 0, "resource_type": "kiln_brick",
        "resource_object": { "id": "brick-b0-1", "name": "b0", "note": null, "site": "north" },
    });
    assert_eq!(*of("list_resource_found"), found);
    assert_eq!(of("list_complete")["total"], 1);
}

#[test]
fn a_limit_can_refer_to_a_local() {
    let query =
        "locals {\n  most = 1\n}\nlist \"kiln_brick\" \"x\" {\n  provider = kiln\n  limit = local.most\n}\n";
    check(
        query,
        &[],
        Ok("list.kiln_brick.x   name=b0,site=north   Brick b0\n\n"),
    );
}

#[test]
fn a_secret_that_a_provider_repeats_is_not_shown() {
    let query = "variable \"token\" {\n  sensitive = true\n}\nprovider \"kiln\" {\n  fail = var.token\n}\n\
                 list \"kiln_brick\" \"x\" {\n  provider = kiln\n}\n";
    let (succeeded, _, stderr) = Project::new(query).query(&["--var", "token=hunter2-hunter2"]);
    assert!(!succeeded && stderr.contains("Cannot reach the kiln"), "{stderr}");
    assert!(!stderr.contains("hunter2"), "{stderr}");
}
