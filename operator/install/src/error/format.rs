//! Formats the lists and hints in error messages.

use std::path::PathBuf;

use ashlar_addr::Version;
use ashlar_sources::FetchError;

pub(super) fn without_period(error: &FetchError) -> &str {
    error.text.trim_end_matches('.')
}

pub(super) fn join(items: impl IntoIterator<Item = impl ToString>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    items.join(", ")
}

pub(super) fn bullets(lines: &[String]) -> String {
    lines.iter().flat_map(|line| ["\n  - ", line]).collect()
}

pub(super) fn list_dirs(dirs: &[PathBuf]) -> String {
    if dirs.is_empty() {
        return "none is configured".to_owned();
    }
    join(dirs.iter().map(|dir| dir.display()))
}

pub(super) fn list_locations(locations: &[String]) -> String {
    if locations.is_empty() {
        return "any location, because no installation method includes it (CLI: provider_installation or \
                --mirror; chart: providers.installation or providerMirrors)"
            .to_owned();
    }
    join(locations)
}

/// Lists the last ten of the sorted `versions`, newest first.
pub(super) fn newest_versions(versions: &[Version]) -> String {
    const LIMIT: usize = 10;
    let newest = join(versions.iter().rev().take(LIMIT));
    match versions.len() {
        0 => "none".to_owned(),
        1..=LIMIT => newest,
        count => format!("{newest} and {} older", count - LIMIT),
    }
}

pub(super) fn suggest_version(version: &Version, closest: Option<&Version>, constraints: &str) -> String {
    let Some(closest) = closest else {
        return "No compatible version is available".to_owned();
    };
    let age = if closest < version { "older" } else { "newer" };
    let hint = format!(
        "The nearest compatible version is the {age} {closest}; select it with version = \"{closest}\""
    );
    match constraints {
        "" => hint,
        _ => format!("{hint} (current constraint: {constraints})"),
    }
}

/// Explains why a listed pre-release was not selected. Empty if there is none.
pub(super) fn prerelease_hint(versions: &[Version]) -> String {
    let newest = versions.iter().filter(|version| version.is_prerelease()).max();
    newest.map_or_else(String::new, |version| {
        format!(". A pre-release is selected only by an exact constraint, such as version = \"{version}\"")
    })
}

/// Formats an error and its causes on one line.
pub(super) fn chain(error: &dyn std::error::Error) -> String {
    let causes = std::iter::successors(Some(error), |&error| error.source());
    let messages: Vec<String> = causes.map(ToString::to_string).collect();
    messages.join(": ")
}
