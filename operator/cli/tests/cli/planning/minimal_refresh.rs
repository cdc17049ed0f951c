//! `-minimal-refresh`.
//!
//! Not recorded: the expectations come from the changelog and tests of Terraform 1.17.

use crate::fixtures::kiln::KilnProject;

fn pots(delay_ms: u8, count: u8) -> String {
    format!(
        r#"
resource "kiln_pot" "base" {{
  count = {count}
  name  = "base${{count.index}}"
}}
resource "kiln_pot" "lid" {{
  name     = "lid-${{kiln_pot.base[0].name}}"
  delay_ms = {delay_ms}
}}
"#
    )
}

/// Runs a command with the option, checks which objects it reads, and returns its output.
#[track_caller]
fn check(project: &KilnProject, command: &str, expected: &[&str]) -> String {
    let output = project.run(&format!("{command} -minimal-refresh"), true);
    let reads = output.lines().filter_map(|line| line.split_once(": Refreshing"));
    assert_eq!(
        Vec::from_iter(reads.map(|(address, _)| address)),
        expected,
        "{output}"
    );
    output
}

#[test]
fn only_updated_and_replaced_objects_are_read() {
    let project = KilnProject::new(&pots(0, 2));
    check(&project, "apply -auto-approve", &[]);
    check(&project, "plan -replace=kiln_pot.base[1]", &["kiln_pot.base[1]"]);
    project.write(&pots(1, 1));
    let full = project.run("plan", true);
    let digest = full
        .lines()
        .find_map(|line| line.strip_prefix("Digest: "))
        .unwrap();
    check(&project, &format!("apply -approve={digest}"), &["kiln_pot.lid"]);
    check(&project, "destroy -auto-approve", &[]);
    assert!(project.pots().is_empty());
    assert!(
        project
            .run("refresh -minimal-refresh", false)
            .contains("minimal-refresh")
    );
}

#[test]
fn a_missing_object_is_noticed_only_if_it_changes() {
    let project = KilnProject::new(&pots(0, 1));
    project.run("apply -auto-approve", true);
    for id in ["pot-base0-1", "pot-lid-base0-1"] {
        project.world().break_pot(id).unwrap();
    }
    let notice = "Minimal refresh:";
    assert!(check(&project, "plan -detailed-exitcode", &[]).contains(notice));
    for command in ["plan", "plan -minimal-refresh -json"] {
        assert!(!project.run(command, true).contains(notice), "{command}");
    }
    project.write(&pots(1, 1));
    assert!(check(&project, "plan", &["kiln_pot.lid"]).contains("1 to add, 0 to change"));
}
