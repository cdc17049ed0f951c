use ashlar_config::source::ModuleSource;
use ashlar_diag::{FileId, Span};

use super::*;

fn source() -> ModuleSource {
    ModuleSource::parse("example.test/team/network/aws", true).unwrap()
}

fn pin(version: &str) -> Pin {
    Pin {
        source: package_name(&source()),
        version: Some(version.to_owned()),
        revision: String::new(),
        digest: format!("sha256:{version}"),
        folder: String::new(),
        package_folder: String::new(),
    }
}

/// A resolver that has already downloaded version 2.0.0.
fn resolver(stored: StoredPins) -> RemoteModules {
    RemoteModules {
        resolved: vec![pin("2.0.0")],
        ..RemoteModules::new(stored)
    }
}

fn shared(are_trusted: bool) -> RemoteModules {
    resolver(StoredPins::Shared {
        pins: vec![pin("1.0.0")],
        are_trusted,
    })
}

fn selected<'a>(modules: &'a RemoteModules, call: &str, constraints: &str) -> Option<&'a str> {
    let request = ModuleRequest {
        path: &Module::root().child(call),
        source: &source(),
        version: &constraints.parse().unwrap(),
        from: ".",
        span: Span {
            file: FileId(0),
            start: 0,
            end: 0,
        },
    };
    modules.select_pin(&request)?.version.as_deref()
}

#[test]
fn a_pin_for_one_call_has_precedence_and_applies_only_to_that_call() {
    let modules = resolver(StoredPins::ByCall([("a".to_owned(), pin("1.0.0"))].into()));
    assert_eq!(selected(&modules, "a", ">= 1.0.0"), Some("1.0.0"));
    assert_eq!(selected(&modules, "a", ">= 2.0.0"), Some("2.0.0"));
    assert_eq!(selected(&modules, "b", ">= 1.0.0"), Some("2.0.0"));
    assert_eq!(selected(&modules, "b", "< 2.0.0"), None);
}

#[test]
fn a_shared_pin_applies_if_no_package_of_this_run_matches() {
    assert_eq!(selected(&shared(true), "a", ">= 1.0.0"), Some("2.0.0"));
    assert_eq!(selected(&shared(true), "a", "< 2.0.0"), Some("1.0.0"));
    assert_eq!(selected(&shared(true), "a", ">= 3.0.0"), None);
}

#[test]
fn an_unauthenticated_pin_is_trusted_only_after_a_download() {
    assert!(shared(true).is_trusted(&pin("1.0.0")));
    assert!(!shared(false).is_trusted(&pin("1.0.0")));
    assert!(shared(false).is_trusted(&pin("2.0.0")));
}
