//! A load is skipped only if it would have the same result.

use std::os::unix::fs::PermissionsExt;

use ashlar_api::Workspace;
use ashlar_controller_model::kubernetes::workspace_ref::WorkspaceRef;

use super::*;
use crate::run::fetch::{
    known::{KnownLoads, Purpose},
    listing::Listing,
};

type Edit = fn(&Path);

/// They are applied one after another.
const EDITS: &[Edit] = &[
    |top| write(top, "app/new.tf", ""),
    |top| write(top, "shared/a.txt", "changed"),
    |top| write(top, "shared/b.txt", "changed"),
    |top| write(top, "shared/deep/c.txt", ""),
    |top| write(top, "shared/deep/d.txt", ""),
    |top| write(top, "absent/flag", ""),
    |top| write(top, "teams.json", "[1]"),
    |top| write(top, "shared/paths.yaml", "teams: ../stack/stack.json"),
    |top| write(top, "stack/more.tf", ""),
    |top| write(top, "scripts/lib.sh", "cat ../lambda/src/index.js"),
    |top| write(top, "lambda/src/index.js", "1"),
    |top| fs::set_permissions(top.join("shared/a.txt"), fs::Permissions::from_mode(0o755)).unwrap(),
    |top| fs::remove_dir_all(top.join("absent")).unwrap(),
    |top| symlink("../../outside", top.join("absent")).unwrap(),
    |top| fs::remove_file(top.join("absent")).unwrap(),
    |top| {
        write(
            top,
            ".gitmodules",
            "[submodule \"a\"]\npath = absent\nurl = ../a.git\n",
        )
    },
    |top| symlink("../teams.json", top.join("app/link")).unwrap(),
    |top| write(top, "teams.json", "[2]"),
];

#[test]
fn a_footprint_notices_each_edit_that_changes_the_digest() {
    for main in [
        r#"module "m" { source = "../stack" }"#,
        r#"output "o" { value = file("../shared/a.txt") }"#,
        r#"output "o" { value = fileexists("../absent/flag") }"#,
        r#"output "o" { value = fileset("../shared", "**/*.txt") }"#,
        r#"output "o" { value = file(yamldecode(file("../shared/paths.yaml")).teams) }"#,
        r#"data "external" "e" { program = ["../scripts/run.sh"] }"#,
        r#"resource "local_file" "f" { filename = "../absent/out" }"#,
    ] {
        let source = Source::new(&[("app/main.tf", main)]);
        let top = source.directory.path();
        let listing = || Listing::read(&source.download().1.folder).unwrap();
        let mut loaded = source.load(Ok(&[]), Scope::Readable).unwrap();
        let mut footprint = loaded.reads.footprint(&listing());
        write(top, "README.md", "unrelated");
        write(top, "cluster/new.yaml", "");
        assert!(footprint.matches(&listing()), "{main}: {:?}", loaded.reads);
        for (index, edit) in EDITS.iter().enumerate() {
            edit(top);
            let (next, listing) = (source.load(Ok(&[]), Scope::Readable).unwrap(), listing());
            let is_same = next.config_digest(hash) == loaded.config_digest(hash);
            assert!(is_same || !footprint.matches(&listing), "{main}: edit {index}");
            (footprint, loaded) = (next.reads.footprint(&listing), next);
        }
    }
}

#[test]
fn a_configuration_with_errors_depends_on_the_whole_source() {
    let source = Source::new(&[("app/main.tf", r#"module "m" { source = "../absent" }"#)]);
    assert!(
        source
            .load(Ok(&[]), Scope::Readable)
            .unwrap()
            .reads
            .is_whole_source()
    );
}

#[test]
fn a_load_is_known_only_for_its_inputs_and_resulting_pins() {
    let source = Source::new(&[("app/main.tf", "")]);
    let (mut loaded, content) = (
        source.load(Ok(&[]), Scope::Readable).unwrap(),
        source.download().1,
    );
    loaded.pins = vec![ModulePin::default()];
    let (known, summary) = (KnownLoads::default(), loaded.summary(hash));
    let workspace = WorkspaceRef::of(&Workspace::new("app", Default::default()));
    let unpinned = FetchRequest::inline(Arc::default());
    source.runtime.block_on(known.record(
        (&workspace, Purpose::Fetch),
        &unpinned,
        (&content, &loaded.reads),
        &summary,
    ));
    let is_known = |edit: fn(&mut WorkspaceRef, &mut FetchRequest)| {
        let (mut workspace, mut request) = (workspace.clone(), unpinned.clone());
        request.pins.clone_from(&summary.pins);
        edit(&mut workspace, &mut request);
        source
            .runtime
            .block_on(known.find(&workspace, &request, &content))
            .is_some()
    };
    assert!(is_known(|_, _| {}));
    assert!(!is_known(|workspace, _| workspace.uid.push('x')));
    assert!(!is_known(|workspace, _| workspace.terraform_workspace.push('x')));
    assert!(!is_known(|_, request| request.pins.clear()));
    assert!(!is_known(|_, request| request.has_untrusted_pins = true));
    assert!(!is_known(|_, request| request.reloads = true));
    assert!(!is_known(|_, request| request.key.selector.push(0)));
    assert!(!is_known(
        |_, request| request.variables = Ok([("a".to_owned(), RawValue::of_text(""))].into())
    ));
}
