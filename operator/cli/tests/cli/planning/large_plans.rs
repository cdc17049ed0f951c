//! Plans with many module instances have a linear number of edges, and keep their order and digest.

use std::process::Command;

use crate::fixtures::{ASHLAR, project_with_child};

const INSTANCES: usize = 400;

const MODULE: &str = r#"
variable "generation" {}

resource "terraform_data" "network" {
  count = 1
  input = var.generation
}

resource "terraform_data" "server" {
  input = terraform_data.network[0].output
}

output "id" {
  value = terraform_data.server.id
}
"#;

struct Project(tempfile::TempDir);

impl Project {
    fn new() -> Self {
        let root = format!(
            r#"
variable "generation" {{
  default = 1
}}

module "m" {{
  source     = "./m"
  count      = {INSTANCES}
  generation = var.generation
}}

resource "terraform_data" "record" {{
  count = {INSTANCES}
  input = module.m[count.index].id
}}
"#
        );
        Self(project_with_child(&root, MODULE))
    }

    /// Returns standard output and standard error.
    fn run(&self, arguments: &str) -> (String, String) {
        let output = Command::new(ASHLAR)
            .current_dir(self.0.path())
            .args(arguments.split(' '))
            .env("XDG_CACHE_HOME", self.0.path().join("cache"))
            .output()
            .unwrap();
        let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert!(output.status.success(), "{err}");
        (out, err)
    }

    fn edges(&self, options: &str) -> usize {
        let (out, _) = self.run(&format!("plan --steps{options}"));
        let lists = out.lines().filter_map(|line| line.split_once(" after s"));
        lists.map(|(_, steps)| steps.split(' ').count()).sum()
    }

    fn digest(&self, options: &str) -> String {
        let (out, _) = self.run(&format!("plan{options}"));
        let digest = out.lines().find_map(|line| line.strip_prefix("Digest: "));
        digest.unwrap().to_owned()
    }
}

/// Asserts that every operation on `first` is logged before any on `second`.
fn assert_order(log: &str, operation: &str, first: &str, second: &str) {
    let positions = |name: &str| -> Vec<usize> {
        let lines = log.lines().enumerate();
        let lines = lines.filter(|(_, line)| line.contains(name) && line.contains(operation));
        lines.map(|(position, _)| position).collect()
    };
    let (first, second) = (positions(first), positions(second));
    assert_eq!((first.len(), second.len()), (INSTANCES, INSTANCES));
    assert!(first.last() < second.first());
}

#[test]
fn instances_of_a_module_share_joins() {
    let project = Project::new();
    assert!((INSTANCES..30 * INSTANCES).contains(&project.edges("")));
    let (_, log) = project.run("apply --auto-approve");
    assert_order(&log, "Creating...", ".network", ".server");
    assert!((INSTANCES..30 * INSTANCES).contains(&project.edges(" --destroy")));
    let (_, log) = project.run("destroy --auto-approve");
    assert_eq!(log.matches("Refreshing state...").count(), 3 * INSTANCES);
    assert_order(&log, "Destroying...", ".record", ".server");
    assert_order(&log, "Destroying...", ".record", ".network");
}

#[test]
fn a_saved_and_an_unsaved_plan_have_the_same_digest() {
    let project = Project::new();
    project.run("apply --auto-approve");
    let digest = project.digest(" --var generation=2");
    assert_eq!(project.digest(" --var generation=2 --out saved"), digest);
    assert!(project.run("apply saved").0.contains(&digest));
}
