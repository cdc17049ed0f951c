//! The digest of the selected files, and the verification of earlier digests.

use super::*;

#[test]
fn the_digest_changes_with_exactly_the_selected_files() {
    let main = "variable \"f\" {}\noutput \"x\" { value = [fileexists(var.f), fileset(\"..\", \"*/stack.json\")] }\n";
    let source = Source::new(&[("app/main.tf", main)]);
    let variables = &[("f", "../optional")];
    let mut before = source.digest(variables);
    for (path, is_changed) in [
        ("cluster/workspace.yaml", false),
        ("stack/main.tf", false),
        ("optional", true),
        ("new/stack.json", true),
        ("app/notes", true),
    ] {
        write(source.directory.path(), path, "edited");
        let after = source.digest(variables);
        assert_eq!(after != before, is_changed, "{path}");
        before = after;
    }
    assert_ne!(source.digest(&[("f", "../a")]), source.digest(&[("f", "../b")]));
}

#[test]
fn digests_of_earlier_releases_and_other_variables_still_verify() {
    let source = Source::new(&[(
        "app/main.tf",
        "variable \"f\" {}\noutput \"x\" { value = file(var.f) }\n",
    )]);
    let variables: Texts = &[("f", "../teams.json")];
    let whole = source.load(Ok(variables), Scope::WholeSource).unwrap().bundle;
    let modules = whole.filter(|path| path.starts_with("app/"));
    assert_eq!(source.digest(&[("f", "own")]), hash(&canonical(modules.parts())));
    for (digest, want) in [
        (hash(&canonical(whole.parts())), Some(whole.files.len())),
        (hash(&canonical(modules.parts())), Some(2)),
        (source.digest(&[("f", "../README.md")]), Some(2)),
        (hash(b"other"), None),
    ] {
        let load = |scope| std::future::ready(source.load(Ok(variables), scope));
        let found = futures::FutureExt::now_or_never(load_matching(load, hash, &digest))
            .unwrap()
            .unwrap();
        assert_eq!(found.as_ref().map(|bundle| bundle.files.len()), want, "{digest}");
        assert!(found.is_none_or(|bundle| bundle.files.contains_key("teams.json")));
    }
}

#[test]
fn a_digest_that_omits_a_module_with_an_error_remains_valid() {
    let source = Source::new(&[("app/main.tf", "module \"m\" { source = \"../stack\" }")]);
    let load = |scope| source.load(Ok(&[]), scope);
    let all = load(Scope::WholeSource).unwrap().bundle;
    let root = all.filter(|path| path.starts_with("app/"));
    let [root, all] = [root, all].map(|bundle| hash(&canonical(bundle.parts())));
    for (digest, expected) in [(format!("{root}.{all}"), true), (format!("{root}.{root}"), false)] {
        let matching = load_matching(|scope| std::future::ready(load(scope)), hash, &digest);
        let found = futures::FutureExt::now_or_never(matching).unwrap().unwrap();
        assert_eq!(found.is_some(), expected);
    }
}
