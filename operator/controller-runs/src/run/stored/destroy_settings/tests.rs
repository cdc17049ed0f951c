//! Which edits a destroy from an earlier configuration would ignore.

use std::collections::BTreeMap;

use ashlar_config::VersionCheck;
use ashlar_diag::Sources;
use ashlar_runner::{InMemoryResolver, load_module_with};
use ashlar_value::Dialect;

use super::*;

const SKIP: &str = "lifecycle { destroy = false }";
const CALL: &str = "module \"m\" { source = \"./m\" }\n";

/// The text after `---` is the module in the directory `m`.
fn bundle(text: &str) -> Bundle {
    let files = ["main.tf", "m/main.tf"].into_iter().zip(text.split("---"));
    Bundle::of_texts(
        files
            .map(|(name, text)| (name.to_owned(), text.to_owned()))
            .collect(),
    )
}

fn load(text: &str) -> (Tree, DestroySettings) {
    let (bundle, dialect) = (bundle(text), Dialect::Terraform);
    let files = bundle.config_files(dialect);
    let mut resolver = InMemoryResolver {
        files: &files,
        laid: None,
        caps: None,
        dialect,
    };
    let (tree, _, diags) = load_module_with(
        &files,
        dialect,
        VersionCheck::Warn,
        &BTreeMap::new(),
        &mut resolver,
        &mut Sources::new(),
    );
    let settings = of_source(&bundle, &tree, &diags);
    (tree, settings)
}

fn resource(name: &str, body: &str) -> String {
    format!("resource \"t\" \"{name}\" {{\n{body}\n}}\n")
}

fn moved(from: &str, to: &str) -> String {
    format!("moved {{\nfrom = {from}\nto = {to}\n}}\n")
}

#[test]
fn a_setting_applies_to_the_former_addresses_of_its_resource() {
    let trigger = "lifecycle {\naction_trigger {\nevents = [before_destroy]\nactions = [action.t.x]\n}\n}";
    for (body, setting) in [
        (SKIP, SKIPS_DESTROY),
        ("lifecycle { prevent_destroy = true }", PREVENTS_DESTROY),
        (trigger, "before_destroy"),
    ] {
        let [old, new] = ["a", "b"].map(|name| resource(name, body) + "action \"t\" \"x\" {}\n");
        let (rename, child) = (moved("t.a", "t.b"), format!("{CALL}---{new}"));
        for (earlier, later, address, is_ignored) in [
            ("", rename.clone() + &new, "t.a", true),
            (
                "",
                moved("t.a[0]", "t.c") + &moved("t.c", "t.b") + &new,
                "t.a",
                true,
            ),
            ("", moved("t.a", "module.m.t.b") + &child, "t.a", true),
            (
                "",
                moved("module.old", "module.m") + &child + &rename,
                "module.old.t.a",
                true,
            ),
            (
                "",
                moved("module.m.module.n", "module.m") + &child,
                "module.m.module.n.t.b",
                true,
            ),
            ("", moved("module.m.module.n", "module.m") + &child, "t.a", false),
            ("", new.clone(), "t.a", false),
            ("", rename.clone() + &resource("b", ""), "t.a", false),
            (&old, rename.clone() + &new, "t.a", false),
        ] {
            let found = ignored(
                &load(&later).1,
                &load(earlier).0,
                iter::once(address.parse().unwrap()),
            );
            assert_eq!(
                found,
                is_ignored.then(|| format!("{setting} on {address}")),
                "{later}"
            );
        }
    }
}

#[test]
fn an_unrelated_edit_adds_no_mention() {
    let mentions = |text: &str| {
        let bundle = bundle(text);
        text::mentions(&bundle, bundle.root_files(Dialect::Terraform), Dialect::Terraform)
    };
    let earlier = resource("a", SKIP);
    for (added, expected) in [
        ("resource {", None),
        ("# destroy = false\n// destroy = false", None),
        (
            "force_destroy = false\ncreate_before_destroy = true\nprevent_destroy = false",
            None,
        ),
        ("---prevent_destroy = true", None),
        (
            "source = \"./m\"\n---prevent_destroy = true",
            Some(PREVENTS_DESTROY),
        ),
        (SKIP, Some(SKIPS_DESTROY)),
        (r##"{"color":"#fff","destroy":false}"##, Some(SKIPS_DESTROY)),
        ("events = [after_destroy]", Some("after_destroy")),
    ] {
        let new = &mentions(&format!("{earlier}{added}")) - &mentions(&earlier);
        assert_eq!(new.first().and_then(|id| text::setting(id)), expected, "{added}");
    }
    assert_ne!(mentions(&earlier), mentions(&resource("b", SKIP)));
    let removed = |name: &str| mentions(&format!("removed {{\nfrom = t.{name}\n{SKIP}\n"));
    assert_ne!(removed("a"), removed("b"));
    let json = |name: &str| mentions(&format!("{{\n\"{name}\": {{\n\"destroy\": false"));
    assert_ne!(json("a"), json("b"));
}

#[test]
fn too_many_settings_count_as_every_setting() {
    let (_, settings) = load(&format!(
        "resource {{\n{}",
        "after_destroy ".repeat(MAX_SETTINGS + 1)
    ));
    assert_eq!(settings.len(), SETTINGS.len());
    assert!(may_prevent_destroy(&settings, iter::empty()));
}
