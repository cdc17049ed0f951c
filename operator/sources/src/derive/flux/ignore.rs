//! Decides which files Flux excludes from an artifact.
//!
//! The patterns look like those of `.gitignore`, but a matcher for Git gives other results:
//!
//! - The last pattern that matches a file or one of its directories decides. A pattern can therefore include a file
//!   in an excluded directory, and including a directory also includes the files that earlier patterns excluded.
//! - The name after `**` matches only its first occurrence in the path.
//! - Only `^` negates a character class.
//!
//! Behavior reference: Flux `pkg/sourceignore`.

use std::collections::BTreeMap;

use gix_glob::wildmatch::Mode;

use crate::tree::parents;

/// Always excluded, unless a later pattern includes them.
const VCS_PATTERNS: &str = ".git/ .gitattributes .gitignore .gitmodules";
/// Excluded only if neither a `.sourceignore` file nor `spec.ignore` has a pattern.
const DEFAULT_PATTERNS: &str = "**/.flux.yaml **/.goreleaser.yml **/.sops.yaml \
    *.flv *.gif *.jpeg *.jpg *.png *.tar.gz *.wmv *.zip \
    .circleci/ .drone.yml .github/ .gitlab-ci.yml .travis.yml \
    appveyor.yml cloudbuild.yaml codeship-services.yml codeship-steps.yml";

/// The patterns of one GitRepository, in increasing order of priority.
pub(super) struct IgnoreRules {
    built_in: Vec<Pattern>,
    /// The patterns of the `.sourceignore` files, by directory.
    files: BTreeMap<String, Vec<Pattern>>,
    spec: Vec<Pattern>,
}

impl IgnoreRules {
    /// `files` has the text of each `.sourceignore` file by directory, and `spec` is `spec.ignore`.
    pub(super) fn new(files: &BTreeMap<String, String>, spec: &str) -> Self {
        let files: BTreeMap<String, Vec<Pattern>> = files
            .iter()
            .map(|(dir, text)| (dir.clone(), parse_lines(text)))
            .collect();
        let spec = parse_lines(spec);

        let mut built_in: Vec<Pattern> = VCS_PATTERNS.split_whitespace().map(Pattern::parse).collect();
        if spec.is_empty() && files.values().all(Vec::is_empty) {
            built_in.extend(DEFAULT_PATTERNS.split_whitespace().map(Pattern::parse));
        }
        Self {
            built_in,
            files,
            spec,
        }
    }

    /// Whether the file at `path` is excluded.
    pub(super) fn excludes(&self, path: &str) -> bool {
        let names: Vec<&str> = path.split('/').collect();
        let mut excluded = last_match(&self.built_in, &names);
        // Visit the file's directories from the root down, so that a deeper `.sourceignore` file takes precedence. The
        // patterns of each one apply to the path relative to its directory.
        for (depth, dir) in [""].into_iter().chain(parents(path)).enumerate() {
            if let (Some(patterns), Some(relative)) = (self.files.get(dir), names.get(depth..)) {
                excluded = last_match(patterns, relative).or(excluded);
            }
        }
        last_match(&self.spec, &names).or(excluded).unwrap_or(false)
    }
}

/// Whether the last pattern that matches a file excludes it, or `None` if no pattern matches.
fn last_match(patterns: &[Pattern], names: &[&str]) -> Option<bool> {
    let pattern = patterns.iter().rfind(|pattern| pattern.matches(names))?;
    Some(!pattern.is_negated)
}

fn parse_lines(text: &str) -> Vec<Pattern> {
    text.lines()
        .map(|line| line.strip_suffix('\r').unwrap_or(line))
        .filter(|line| !line.starts_with('#') && !line.trim().is_empty())
        .map(Pattern::parse)
        .collect()
}

struct Pattern {
    /// The globs that must match successive names of a path. If there are none, the pattern matches nothing.
    steps: Vec<Step>,
    is_negated: bool,
    only_directories: bool,
}

/// One component of a pattern, which must match one name of a path.
struct Step {
    glob: String,
    /// Whether the step may skip leading names of the path until one matches, as it may after `**`.
    skips_names: bool,
}

impl Pattern {
    fn parse(line: &str) -> Self {
        let text = line.strip_prefix('!').unwrap_or(line);
        // Trailing spaces are ignored unless the last one is escaped.
        let text = if text.ends_with("\\ ") {
            text
        } else {
            text.trim_end_matches(' ')
        };
        Self {
            steps: parse_steps(text.strip_suffix('/').unwrap_or(text)),
            is_negated: line.starts_with('!'),
            only_directories: text.ends_with('/'),
        }
    }

    /// Whether the pattern matches the file with these path components, or one of its directories.
    fn matches(&self, names: &[&str]) -> bool {
        let mut rest = names.iter().copied();
        let all_match = self.steps.iter().all(|step| {
            let candidates = if step.skips_names { usize::MAX } else { 1 };
            rest.by_ref()
                .take(candidates)
                .any(|name| gix_glob::wildmatch(step.glob.as_str().into(), name.into(), Mode::empty()))
        });
        // If names remain, the pattern has matched one of the file's directories.
        let is_directory = rest.next().is_some();
        !self.steps.is_empty() && all_match && (is_directory || !self.only_directories)
    }
}

fn parse_steps(text: &str) -> Vec<Step> {
    let step = |glob: &str, skips_names: bool| Step {
        // Flux supports neither `[!…]` nor POSIX classes such as `[:alpha:]`. Escape `!` and `:`, so that they are
        // ordinary members of the character class.
        glob: glob.replace("[!", "[\\!").replace("[:", "[\\:"),
        skips_names,
    };
    // A pattern without a slash matches a name at any depth.
    if !text.contains('/') {
        return vec![step(text, true)];
    }

    let globs = text.split('/');
    // `**` is valid only as a whole component.
    if globs.clone().any(|glob| glob != "**" && glob.contains("**")) {
        return Vec::new();
    }

    // `**` creates no step of its own. Instead, the step after it may skip names.
    let previous = [""].into_iter().chain(globs.clone());
    previous
        .zip(globs)
        .filter(|(_, glob)| !matches!(*glob, "" | "**"))
        .map(|(previous, glob)| step(glob, previous == "**"))
        .collect()
}
