//! Derives `spec.source` from the checkout's remote and branch.

use anyhow::{Context, bail};
use serde_json::{Value as Json, json};

use super::{
    answer::{Answer, asked, option},
    checkout::Checkout,
    note::Note,
};
use crate::{generated::compact, names};

#[derive(clap::Args)]
#[command(next_help_heading = "Source options")]
pub(super) struct SourceArgs {
    /// Git remote to use. Defaults to the remote of the branch, the only remote, or `origin`.
    #[arg(long)]
    remote: Option<String>,
    /// URL at which the operator reaches the repository. Defaults to the remote's URL, without its credentials.
    #[arg(long)]
    url: Option<String>,
    /// Branch to follow. Defaults to the upstream of the current branch.
    #[arg(long)]
    branch: Option<String>,
    /// Secret with the repository's credentials.
    #[arg(long, value_name = "SECRET", value_parser = names::parse)]
    git_secret: Option<String>,
}

impl SourceArgs {
    /// The options, for another command.
    pub(super) fn repeat(&self) -> Vec<String> {
        let url = self.url.as_deref().and_then(public_url);
        let options = [
            ("--remote", &self.remote),
            ("--url", &url),
            ("--branch", &self.branch),
            ("--git-secret", &self.git_secret),
        ];
        options
            .into_iter()
            .filter_map(|(name, value)| Some(option(name, value.as_ref()?)))
            .collect()
    }
}

/// Returns `spec.source.git`.
pub(super) fn describe(
    checkout: &Checkout,
    args: &SourceArgs,
    notes: &mut Vec<Note>,
) -> anyhow::Result<Json> {
    let head = checkout.git(&["symbolic-ref", "--quiet", "HEAD"]);
    let local = head.as_deref().and_then(|name| name.strip_prefix("refs/heads/"));
    let setting = |name: &str| checkout.config(&format!("branch.{}.{name}", local?));
    let upstream_remote = setting("remote");

    let remotes = checkout.git(&["remote"]).unwrap_or_default();
    let remote = select_remote(&remotes, args.remote.as_deref(), upstream_remote.as_deref());
    let url = repository_url(checkout, args, remote, notes)?;

    // The upstream branch is relevant only if it is on the selected remote.
    let upstream = setting("merge").filter(|_| upstream_remote.as_deref() == remote);
    let upstream = upstream
        .as_deref()
        .and_then(|name| name.strip_prefix("refs/heads/"));
    let reference = if let Some(branch) = args.branch.as_deref().or(upstream).or(local) {
        if let Some(text) = remote.and_then(|remote| unpushed(checkout, remote, branch)) {
            notes.push(Note::info(text));
        }
        json!({"branch": branch})
    } else {
        notes.push(Note::info(
            "No branch is checked out, so the Workspace is pinned to this commit. Pass --branch to \
             follow a branch.",
        ));
        let commit = checkout
            .git(&["rev-parse", "HEAD"])
            .context("The checkout has no commit.")?;
        json!({"commit": commit})
    };

    if checkout.repository.root.join(".gitmodules").exists() {
        notes.push(Note::info(
            "The repository has submodules. If the module uses them, set \
             spec.source.git.recurseSubmodules.",
        ));
    }
    Ok(compact([
        ("url", json!(url)),
        ("ref", reference),
        ("secretRef", compact([("name", json!(args.git_secret))])),
    ]))
}

/// Chooses one of the lines in `remotes`: the requested one, the only one, that of the branch, or `origin`.
fn select_remote<'a>(remotes: &'a str, requested: Option<&str>, of_branch: Option<&str>) -> Option<&'a str> {
    let known = |name: &str| remotes.lines().find(|remote| *remote == name);
    match requested {
        Some(name) => known(name),
        None if remotes.lines().count() == 1 => remotes.lines().next(),
        None => of_branch.and_then(known).or_else(|| known("origin")),
    }
}

fn repository_url(
    checkout: &Checkout,
    args: &SourceArgs,
    remote: Option<&str>,
    notes: &mut Vec<Note>,
) -> anyhow::Result<String> {
    let url = match (&args.url, remote) {
        (Some(url), _) => public_url(url),
        (None, Some(remote)) => {
            // Prefer the URL as it is written in the Git configuration. `git remote get-url` applies `insteadOf` rules,
            // whose result may work only on this machine. It is needed only for an abbreviation such as `gh:org/repo`.
            let written = checkout.config(&format!("remote.{remote}.url"));
            let complete = written.filter(|url| url.contains("://") || url.contains('@'));
            complete
                .or_else(|| checkout.git(&["remote", "get-url", "--", remote]))
                .and_then(|url| public_url(&url))
        }
        (None, None) => {
            bail!("Failed to select a Git remote. Pass --remote with a name from `git remote`, or --url.")
        }
    };
    let url = url.context(
        "The operator cannot fetch the repository's URL. Pass --url with an https://, http:// or \
             ssh:// URL that has no credentials.",
    )?;

    if args.git_secret.is_none() {
        notes.push(if url.starts_with("ssh://") {
            Note::need(
                "credentials: Git",
                "SSH needs credentials. Pass --git-secret with a Secret that has the keys identity and \
                 known_hosts.",
            )
            .answered_by(Answer::Secret(asked("--git-secret", "", "SECRET_FOR_GIT")))
        } else {
            Note::info(
                "The repository is fetched anonymously. If it is private, pass --git-secret with a Secret \
                 that has the keys username and password.",
            )
        });
    }
    Ok(url)
}

/// A warning if the checkout differs from the remote's branch.
fn unpushed(checkout: &Checkout, remote: &str, branch: &str) -> Option<String> {
    let reference = format!("refs/remotes/{remote}/{branch}");
    if checkout
        .git(&["rev-parse", "--verify", "--quiet", &reference])
        .is_none()
    {
        return Some(format!(
            "The checkout has no record of {remote}/{branch}. Make sure that the branch is pushed."
        ));
    }

    // Without any difference, Git prints nothing. `git` then returns `None`, so there is no warning.
    checkout.git(&["diff", "--name-only", &reference, "--"])?;
    Some(format!(
        "The checkout differs from {remote}/{branch}. The operator plans only pushed commits."
    ))
}

/// Removes the password, the query and an HTTP username, which is often a token. Returns `None` if the URL is
/// unsupported, or if it is unclear where its credentials end.
pub(super) fn public_url(text: &str) -> Option<String> {
    let (scheme, authority, path) = match text.split_once("://") {
        Some((scheme, rest)) => {
            let (authority, path) = rest.split_once('/')?;
            (scheme.to_ascii_lowercase(), authority, path)
        }
        // The form `user@host:path`.
        None => {
            let (authority, path) = text.split_once(':')?;
            ("ssh".to_owned(), authority, path.trim_start_matches('/'))
        }
    };

    let (user_info, host) = authority.rsplit_once('@').unwrap_or(("", authority));
    if host.is_empty() || authority.contains(['/', '?', '#']) || path.contains('@') || path.starts_with(':') {
        return None;
    }

    let path = path.split(['?', '#']).next()?;
    match (scheme.trim_start_matches("git+"), user_info.split(':').next()?) {
        ("ssh", user) if !user.is_empty() => Some(format!("ssh://{user}@{host}/{path}")),
        (scheme @ ("https" | "http" | "ssh"), _) => Some(format!("{scheme}://{host}/{path}")),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::public_url;

    #[test]
    fn urls_lose_their_credentials_or_are_rejected() {
        for (url, expected) in [
            (
                "https://git.test:8443/a/b.git",
                Some("https://git.test:8443/a/b.git"),
            ),
            ("HTTPS://TOKEN@git.test/a", Some("https://git.test/a")),
            (
                "http://me:TO@KEN@git.test/a?token=TOKEN#x",
                Some("http://git.test/a"),
            ),
            ("git@git.test:a/b.git", Some("ssh://git@git.test/a/b.git")),
            (
                "ssh://git:TOKEN@git.test:2222/a",
                Some("ssh://git@git.test:2222/a"),
            ),
            ("https://me:TO/KEN@git.test/a", None),
            ("https://git.test?token=TO/KEN", None),
            ("me:TOKEN@git.test:a", None),
            ("helper::TOKEN", None),
            ("file:///srv/a", None),
            ("../a:b", None),
            ("/srv/a", None),
        ] {
            assert_eq!(public_url(url).as_deref(), expected, "{url}");
        }
    }
}
