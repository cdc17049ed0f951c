//! `ashlar version`: prints the versions of Ashlar, of the releases that it implements, and of the locked
//! providers.
//!
//! Behavior reference: Terraform `internal/command/version.go`.

use ashlar_addr::Version;
use ashlar_config::implemented_releases;
use ashlar_runner::locked_versions;
use ashlar_value::Dialect;
use serde_json::{Map, Value as Json, json};

use crate::{args::VersionArgs, ui::Printer};

pub(crate) fn run(args: &VersionArgs, printer: &Printer) -> anyhow::Result<()> {
    let ashlar = env!("CARGO_PKG_VERSION");
    let terraform = Dialect::Terraform.version();
    let platform = format!("linux_{}", ashlar_install::Platform::current().arch);
    // As in Terraform, this command ignores an unreadable lock file.
    let locked = locked_versions(&args.dir).unwrap_or_default();

    if args.json {
        let selections = locked.iter();
        let selections: Map<String, Json> = selections
            .map(|(provider, version)| (provider.to_string(), version.to_string().into()))
            .collect();
        let json = json!({
            "terraform_version": terraform,
            "ashlar_version": ashlar,
            "platform": platform,
            "provider_selections": selections,
            "terraform_outdated": false,
        });
        printer.result(&format!("{}\n", serde_json::to_string_pretty(&json)?));
    } else {
        let releases = Dialect::ALL.map(implemented_releases).join(" and ");
        printer.result(&format!(
            "Ashlar v{ashlar}\non {platform}\nas Terraform v{terraform}\nimplements {releases}\n"
        ));
        for (provider, version) in &locked {
            printer.result(&format!("+ provider {provider} {}\n", display_version(version)));
        }
    }
    Ok(())
}

fn display_version(version: &Version) -> String {
    match &*version.to_string() {
        "0.0.0" => "(unversioned)".to_owned(),
        version => format!("v{version}"),
    }
}
