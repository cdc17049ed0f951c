//! Masks the credentials in the source address of a module. Pure.

use ashlar_controller_model::reporting::message::REDACTED;

/// The query parameters of a module source that select its content. Any other parameter may be a credential.
const SOURCE_PARAMETERS: [&str; 8] = [
    "archive", "checksum", "depth", "digest", "ref", "region", "tag", "version",
];

/// Masks the user information and the unknown query parameters of a module source. Its host and path remain.
pub(super) fn without_credentials(source: &str) -> String {
    let Some((location, query)) = source.split_once('?') else {
        return without_user(source);
    };

    let parameters: Vec<_> = query
        .split('&')
        .map(|parameter| match parameter.split_once('=') {
            Some((name, _)) if SOURCE_PARAMETERS.contains(&name) => parameter,
            _ => REDACTED,
        })
        .collect();
    format!("{}?{}", without_user(location), parameters.join("&"))
}

/// Masks the text before the `@` of the authority, unless it is the usual SSH user `git`.
fn without_user(location: &str) -> String {
    let start = authority_start(location);
    let authority = location[start..]
        .split(['/', '\\', '#'])
        .next()
        .unwrap_or_default();

    let mut masked = location.to_owned();
    if let Some((user, _)) = authority.rsplit_once('@')
        && user != "git"
    {
        masked.replace_range(start..start + user.len(), REDACTED);
    }
    masked
}

/// The position after a scheme such as `git::https://`, or after a prefix such as `git::`.
fn authority_start(location: &str) -> usize {
    let head_end = location.find(['/', '@']).unwrap_or(location.len());
    let (head, rest) = location.split_at(head_end);
    if head.ends_with(':') && rest.starts_with("//") {
        head.len() + "//".len()
    } else {
        head.find("::").map_or(0, |at| at + "::".len())
    }
}
