//! Which deletions a missing file holds, and which it leaves to the approval policy.

use ashlar_plan::Options;
use ashlar_state::State;
use serde_json::json;

use super::*;
use crate::run::plan::explain::{drift::tests::plan_without_changes, known_drift::tests::update};

fn instance(address: &str) -> ResourceInstance {
    address.parse().unwrap()
}

fn change(address: &str, action: Action, reason: Option<Reason>, dependencies: &str) -> Change {
    let dependencies = dependencies.split_whitespace();
    Change {
        address: instance(address),
        action,
        reason,
        dependencies: dependencies
            .map(|address| instance(address).resource.config())
            .collect(),
        ..update(r#"{"action": []}"#, r#"{"action": []}"#)
    }
}

fn replacement(address: &str, dependencies: &str) -> Change {
    change(
        address,
        Action::DeleteThenCreate,
        Some(Reason::ReplaceBecauseCannotUpdate),
        dependencies,
    )
}

fn plan_of(changes: Vec<Change>) -> Plan {
    let mut plan = plan_without_changes(Options::default(), State::default());
    plan.changes = changes;
    plan
}

/// Gives the plan a new result for `data.KIND.d`.
fn with_changed_data(mut plan: Plan, kind: &str) -> Plan {
    let state = |id: &str| {
        let resource = json!({
            "mode": "data", "type": kind, "name": "d", "provider": "provider[\"h.example/n/p\"]",
            "instances": [{"schema_version": 0, "attributes": {"id": id}}],
        });
        let file = json!({"version": 4, "terraform_version": "1.15.5", "lineage": "l", "serial": 1, "resources": [resource]});
        ashlar_state::read(file.to_string().as_bytes()).unwrap()
    };
    (plan.previous_state, plan.prior_state) = (state("old"), state("new"));
    plan
}

/// The lists are separated by spaces.
#[derive(Default)]
struct Case<'a> {
    drifted: &'a str,
    /// The attributes that have drifted. Without any, the objects are missing.
    attributes: &'a str,
    with_files: Option<&'a Plan>,
    completeness: Completeness,
    users: &'a str,
    module: &'a str,
}

fn held(plan: &Plan, case: Case<'_>) -> String {
    let drift = Vec::from_iter(case.drifted.split_whitespace().map(|address| Drifted {
        address: instance(address),
        attributes: case.attributes.split_whitespace().map(str::to_owned).collect(),
    }));
    let bundle = Bundle::of_texts([("main.tf".to_owned(), case.module.to_owned())].into());
    let users = BTreeSet::from_iter(case.users.split_whitespace().map(instance));
    let files = Files {
        completeness: case.completeness,
        bundle: &bundle,
        users: &users,
    };
    Vec::from_iter(deletions(plan, &drift, case.with_files, &files)).join(" ")
}

#[test]
fn only_the_deletions_that_a_file_can_cause_are_held() {
    let (file, replace) = ("local_file.f", Action::DeleteThenCreate);
    let plan = plan_of(vec![
        replacement("a.replaced", file),
        change(
            "a.counted[1]",
            Action::Delete,
            Some(Reason::DeleteBecauseCountIndex),
            file,
        ),
        change("a.updated", Action::Update, None, file),
        change("a.tainted", replace, Some(Reason::ReplaceBecauseTainted), file),
        change(
            "a.removed",
            Action::Delete,
            Some(Reason::DeleteBecauseNoResourceConfig),
            file,
        ),
        replacement("a.rotated", "time_rotating.t"),
    ]);
    for (drifted, completeness, expected) in [
        (file, Completeness::Complete, "a.counted[1] a.replaced"),
        ("local_file.other", Completeness::Partial, ""),
        ("time_rotating.t", Completeness::Complete, ""),
        ("a.other", Completeness::Lost, "a.counted[1] a.replaced a.rotated"),
    ] {
        let case = || Case {
            drifted,
            completeness,
            ..Case::default()
        };
        assert_eq!(held(&plan, case()), expected, "{drifted}");
        let unrelated = held(
            &plan,
            Case {
                with_files: Some(&plan),
                ..case()
            },
        );
        assert_eq!(
            unrelated.is_empty(),
            completeness != Completeness::Lost,
            "{drifted}"
        );
    }
}

#[test]
fn a_changed_data_source_counts_if_it_may_read_a_file_that_was_not_kept() {
    for (kind, users, completeness, expected) in [
        ("local_file", "", Completeness::Partial, "a.server"),
        ("local_file", "", Completeness::Complete, ""),
        ("kiln_image", "", Completeness::Partial, ""),
        (
            "kiln_image",
            "data.kiln_image.d",
            Completeness::Partial,
            "a.server",
        ),
    ] {
        let plan = plan_of(vec![replacement("a.server", &format!("data.{kind}.d"))]);
        let case = Case {
            completeness,
            users,
            ..Case::default()
        };
        assert_eq!(
            held(&with_changed_data(plan, kind), case),
            expected,
            "{kind} {users} {completeness:?}"
        );
    }
}

#[test]
fn a_data_source_that_notices_the_missing_file_excuses_no_replacement() {
    for (kind, awaited, expected) in [
        ("archive_file", "a.other", "a.server"),
        ("external", "local_file.f", "a.server"),
        ("kiln_image", "a.other", ""),
    ] {
        let data = format!("data.{kind}.d");
        let server = || replacement("a.server", &format!("{data} local_file.f"));
        let plan = plan_of(vec![change(&data, Action::Read, None, awaited), server()]);
        let with_files = with_changed_data(plan_of(vec![server()]), kind);
        let case = Case {
            drifted: "local_file.f",
            with_files: Some(&with_files),
            ..Case::default()
        };
        assert_eq!(held(&plan, case), expected, "{kind}");
    }
}

#[test]
fn a_function_that_notices_the_missing_file_excuses_no_replacement() {
    let plan = plan_of(vec![replacement("a.server", "local_file.f")]);
    for (module, expected) in [
        (r#"try(filemd5(local_file.f.filename), "")"#, "a.server"),
        (r#"try (file ("f"), "")"#, "a.server"),
        (r#"core::can(filesha256("f"))"#, "a.server"),
        (r#""${fileexists("f")}""#, "a.server"),
        (r#"fileset(".", "*")"#, "a.server"),
        (r#"filemd5("f")"#, ""),
        (r#"try(var.fileset, "")"#, ""),
        ("retry(scan(load_profile(request.file())))", ""),
    ] {
        let case = Case {
            drifted: "local_file.f",
            with_files: Some(&plan),
            module,
            ..Case::default()
        };
        assert_eq!(held(&plan, case), expected, "{module}");
    }
}

#[test]
fn drift_of_another_provider_counts_only_if_the_object_names_a_file_that_was_not_kept() {
    let moved = Change {
        previous_address: Some(instance("kiln_file.former")),
        ..replacement("kiln_file.f", "")
    };
    let plan = plan_of(vec![replacement("a.server", "kiln_file.f"), moved]);
    let both = "a.server kiln_file.f";
    for (drifted, attributes, users, with_files, expected) in [
        ("kiln_file.f", "", "kiln_file.f", None, both),
        ("kiln_file.f", "checksum", "kiln_file.f", None, both),
        ("kiln_file.f", "checksum", "kiln_file.former", None, both),
        ("kiln_file.f", "checksum", "kiln_file.f", Some(&plan), ""),
        ("kiln_file.f", "", "kiln_file.other", None, ""),
        ("", "", "kiln_file.f", None, ""),
    ] {
        let case = Case {
            drifted,
            attributes,
            with_files,
            completeness: Completeness::Partial,
            users,
            module: "",
        };
        assert_eq!(held(&plan, case), expected, "{drifted}; {attributes}; {users}");
    }
}

#[test]
fn only_a_removed_format_1_path_shows_that_the_directory_has_moved() {
    let path = |uid: &str| {
        let name = crate::run::inputs::workdir::format_1_name(uid, &Bundle::default());
        format!("/runs/{}/live", name.display())
    };
    let (own, foreign) = (path("uid"), path("other"));
    let (old, foreign, new) = (own.as_str(), foreign.as_str(), "/runs/team/app/live");
    let object = |[first, second]: [&str; 2]| {
        let triggers = Value::object([("a", Value::string(first)), ("b", Value::string(second))]);
        Value::object([("triggers", triggers)])
    };
    for (before, after, expected) in [
        ([old, "1"], [new, "1"], true),
        ([old, old], [old, new], true),
        ([old, "1"], [old, "2"], false),
        ([new, "1"], [new, "2"], false),
        ([foreign, "uid-name"], [new, "2"], false),
    ] {
        let plan = plan_of(vec![Change {
            before: object(before),
            after: object(after),
            ..replacement("a.b", "")
        }]);
        assert_eq!(
            removes_format_1_path(&plan, "uid"),
            expected,
            "{before:?} {after:?}"
        );
    }
}
