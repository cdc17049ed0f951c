//! Formats diagnostics for conditions, events and logs: bounded in size, without sensitive values.

use std::sync::Arc;

use ashlar_api::{RunDiagnostic, SourceExcerpt, escape_controls, escape_message, truncate_to};
use ashlar_destination::{decoded_forms, mask_url_passwords, redact_escaped};
use ashlar_diag::{Diag, Diags, Sources};
use serde::{Deserialize, Serialize};

use crate::reporting::repeats::without_repeats;

pub const REDACTED: &str = "(sensitive value)";
pub const MAX_MESSAGE_BYTES: usize = 1000;
/// Space for the last line of a message, which counts the omitted errors.
const OMISSION_BYTES: usize = 40;
const MAX_WARNING_BYTES: usize = 600;
pub const MAX_WARNINGS: usize = 10;
const MAX_DIAGNOSTICS: usize = 20;
const MAX_DIAGNOSTIC_BYTES: usize = 2000;
const MAX_EXCERPT_LINES: usize = 5;
const MAX_EXCERPT_LINE_BYTES: usize = 200;
/// Shorter values are not redacted, because they occur in almost any text.
const MIN_SECRET_BYTES: usize = 4;
const SANDBOX_HINT: &str = "(Providers run in a sandbox. Use a path inside the source, for example below path.module. An administrator can \
     allow the directory of a tool with the chart value readOnlyFolders.)";

/// Removes sensitive values from text.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Redactor {
    /// Longest first, so that a secret that contains another is replaced as a whole.
    secrets: Vec<String>,
    /// The engine's redactor, which also knows evaluated values and those in the state.
    #[serde(skip)]
    engine: Option<ashlar_provider::Redactor>,
    /// The *public constants*: secrets that also appear as plain text in the configuration, such as a user name.
    /// [`Self::redact`] still replaces them, but [`Self::finds_secret`] ignores them.
    #[serde(skip)]
    public: Option<Arc<Redactor>>,
}

impl Redactor {
    /// Adds a secret. If the secret looks escaped, its decoded forms are added too. Any form that is shorter than
    /// `MIN_SECRET_BYTES` is ignored.
    pub fn add(&mut self, secret: &str) {
        let secret = secret.trim();
        for form in decoded_forms(secret).chain([secret.to_owned()]) {
            if form.len() >= MIN_SECRET_BYTES && !self.secrets.contains(&form) {
                self.secrets.push(form);
                self.secrets.sort_by_key(|secret| std::cmp::Reverse(secret.len()));
            }
        }
    }

    /// Like [`Self::add`], and also adds the credential fields of a structured secret, such as a JSON document.
    pub fn add_with_parts(&mut self, secret: &str) {
        self.add(secret);
        for form in &ashlar_runner::secret_forms(secret) {
            self.add(form);
        }
    }

    /// Adds those secrets of `other` that occur in the JSON document `json`.
    pub fn extend(&mut self, other: &Self, json: &str) {
        // Terraform's state format escapes `<`, `>` and `&`, but `serde_json` does not. Undo those escapes, so that the
        // secrets encoded below can match.
        let json = json
            .replace("\\u003c", "<")
            .replace("\\u003e", ">")
            .replace("\\u0026", "&");

        for secret in &other.secrets {
            let quoted = serde_json::json!(secret).to_string();
            let escaped = &quoted[1..quoted.len() - 1];
            if json.contains(escaped) {
                self.add(secret);
            }
        }
    }

    /// The secrets that were added, without those of the engine.
    pub fn secrets(&self) -> &[String] {
        &self.secrets
    }

    /// Whether the text contains a secret that is not also a public constant.
    pub fn finds_secret(&self, text: &str) -> bool {
        let redacted = self.redact(text);
        if redacted == text {
            return false;
        }

        // If redacting only the public constants gives the same result, the text contains no other secret.
        match &self.public {
            Some(public) => public.redact(text) != redacted,
            None => true,
        }
    }

    /// Exempts these texts from [`Self::finds_secret`].
    pub fn set_public(&mut self, constants: impl IntoIterator<Item = String>) {
        let mut public = Self::default();
        for text in constants {
            public.add(&text);
        }
        self.public = Some(Arc::new(public));
    }

    pub fn is_public(&self, text: &str) -> bool {
        self.public
            .iter()
            .flat_map(|public| &public.secrets)
            .any(|public| public == text)
    }

    /// A copy that also applies the engine's redactor, and has no public constants.
    pub fn with_engine(&self, engine: ashlar_provider::Redactor) -> Self {
        Self {
            secrets: self.secrets.clone(),
            engine: Some(engine),
            public: None,
        }
    }

    pub fn redact(&self, text: &str) -> String {
        let text = match &self.engine {
            Some(engine) => engine(text),
            None => text.to_owned(),
        };
        if self.secrets.is_empty() {
            return text;
        }

        redact_escaped(&text, |text| {
            self.secrets.iter().fold(text.to_owned(), |text, secret| {
                text.replace(secret.as_str(), REDACTED)
            })
        })
    }

    /// Like [`Self::redact`], and also masks the password of any URL.
    pub fn redact_message(&self, text: &str) -> String {
        mask_url_passwords(&self.redact(text), REDACTED).into_owned()
    }

    /// Formats as many errors as fit in a message, one per line.
    pub fn errors(&self, diags: &Diags, sources: &Sources) -> String {
        let mut errors = without_repeats(diags, sources);
        errors.retain(|diag| diag.is_error());
        // kubectl's tables show only the first line, so a specific error precedes general advice.
        errors.sort_by_key(|diag| diag.address.is_none() && diag.subject.is_none());

        let mut text = String::new();
        for (index, diag) in errors.iter().enumerate() {
            let line = escape_message(&self.redact_message(&format_diagnostic(diag, sources)));
            if index > 0 && text.len() + line.len() + OMISSION_BYTES > MAX_MESSAGE_BYTES {
                text.push_str(&format!("\n(and {} more errors)", errors.len() - index));
                break;
            }
            if index > 0 {
                text.push('\n');
            }
            text.push_str(&line);
        }
        truncate(&text)
    }

    /// Formats the first errors and warnings for a Run, errors first.
    pub fn diagnostics(&self, diags: &Diags, sources: &Sources) -> Vec<RunDiagnostic> {
        let mut diags = without_repeats(diags, sources);
        diags.sort_by_key(|diag| !diag.is_error());

        let convert = |diag: &Diag| {
            let message = escape_controls(&self.redact_message(&format_diagnostic(diag, sources)));
            let message = truncate_to(&message, MAX_DIAGNOSTIC_BYTES);
            let position = diag.primary_span().and_then(|span| sources.resolve(span));
            let file = position
                .as_ref()
                .map(|position| escape_controls(&self.redact(&position.file)));
            RunDiagnostic {
                file: file.map(|file| truncate_to(&file, MAX_EXCERPT_LINE_BYTES)),
                line: position.and_then(|position| position.start.line.try_into().ok()),
                severity: if diag.is_error() { "Error" } else { "Warning" }.to_owned(),
                source: self.excerpt(diag, sources, &message),
                message,
            }
        };
        diags.into_iter().take(MAX_DIAGNOSTICS).map(convert).collect()
    }

    /// The lines of the configuration that an error refers to.
    ///
    /// A literal in those lines can be a secret that the failed run never evaluated, and that the redactor therefore
    /// does not know. Literals are masked unless `message` already quotes them.
    fn excerpt(&self, diag: &Diag, sources: &Sources, message: &str) -> Option<SourceExcerpt> {
        let span = diag.primary_span().filter(|_| diag.is_error())?;
        let source = sources.get(span.file)?;
        let range = sources.resolve(span)?;

        // Only literals are masked. In a variable file, and after a syntax error, a secret can look like a name instead,
        // so such files get no excerpt.
        let is_configuration = source.name.ends_with(".tf") || source.name.ends_with(".tofu");
        if !is_configuration {
            return None;
        }
        let (_, syntax_diags) = ashlar_syntax::parse_file(sources, span.file);
        if syntax_diags.has_errors() {
            return None;
        }

        let first = range.start.line;
        let last = range.end.line.min(first + MAX_EXCERPT_LINES - 1);
        let lines = ashlar_syntax::masked_lines(source, first..=last, |text| {
            message.contains(&format!("\"{text}\""))
        });

        let clean = |line: &str| truncate_to(&escape_controls(&self.redact(line)), MAX_EXCERPT_LINE_BYTES);
        Some(SourceExcerpt {
            file: clean(&source.name),
            first_line: first.try_into().ok()?,
            lines: lines.iter().map(|line| clean(line)).collect(),
        })
    }

    /// Formats the first distinct warnings.
    pub fn warnings(&self, diags: &Diags, sources: &Sources) -> Vec<String> {
        let mut texts = Vec::new();
        for diag in diags.iter().filter(|diag| !diag.is_error()) {
            let text = truncate_to(
                &self.redact_message(&format_diagnostic(diag, sources)),
                MAX_WARNING_BYTES,
            );
            if texts.len() < MAX_WARNINGS && !texts.contains(&text) {
                texts.push(text);
            }
        }
        texts
    }
}

/// Formats errors that cannot contain user values, such as those of the state store.
pub fn format_errors(diags: &Diags) -> String {
    Redactor::default().errors(diags, &Sources::new())
}

/// Describes a failed API request. Decoding errors are not quoted, because they can contain Secret data.
pub fn api_error(error: &kube::Error) -> String {
    match error {
        kube::Error::Api(status) => status.message.trim_end_matches('.').to_owned(),
        kube::Error::SerdeError(_) => "the response could not be decoded".to_owned(),
        other => other.to_string(),
    }
}

/// Formats a diagnostic as `SUMMARY (ADDRESS, FILE line N): DETAIL`, without redacting it.
fn format_diagnostic(diag: &Diag, sources: &Sources) -> String {
    let position = diag.primary_span().and_then(|span| sources.resolve(span));
    let position = position.map(|position| format!("{} line {}", position.file, position.start.line));
    let context: Vec<String> = diag.address.iter().cloned().chain(position).collect();

    let mut text = diag.summary.to_string();
    if !context.is_empty() {
        text = format!("{text} ({})", context.join(", "));
    }
    if !diag.detail.is_empty() {
        text = format!("{text}: {}", diag.detail.trim_end());
    }
    if is_file_access_error(&text) {
        text = format!("{text} {SANDBOX_HINT}");
    }
    text
}

/// Recognizes Go's text for EACCES and EROFS on a path. Providers do not know that a sandbox is the cause.
fn is_file_access_error(text: &str) -> bool {
    let ends_with_path = |text: &str| text.rsplit(' ').next().is_some_and(|word| word.contains('/'));
    [": permission denied", ": read-only file system"]
        .iter()
        .filter_map(|error| text.split_once(error))
        .any(|(before, _)| ends_with_path(before))
}

/// Shortens a message to the size that conditions and events allow.
pub fn truncate(text: &str) -> String {
    truncate_to(text, MAX_MESSAGE_BYTES)
}

/// Appends the source revision to an error message, because the run may have used a different revision than the user
/// expects.
pub fn with_revision(message: &str, revision: &str) -> String {
    let suffix = format!("\nSource revision: {revision:.150}");
    truncate_to(message, MAX_MESSAGE_BYTES.saturating_sub(suffix.len())) + &suffix
}

pub fn join_truncated(items: &[impl ToString], separator: &str, max_bytes: usize) -> String {
    let texts: Vec<_> = items.iter().map(ToString::to_string).collect();
    truncate_to(&texts.join(separator), max_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_excerpt_shows_only_the_literals_that_the_error_quotes() {
        let mut sources = Sources::new();
        let text = "a = [\"west\", \"hunter22\"]\n";
        let excerpts = [
            ("main.tf", text),
            ("prod.tfvars", text),
            ("main.tf", "a = \"b\"hunter22\"\n"),
        ]
        .map(|(name, text)| {
            let span = ashlar_diag::Span::new(sources.add(name, text), 0, 1);
            let diags = Diags::from(Diag::error("Bad value", "Got \"west\".").at(span));
            let diagnostic = Redactor::default().diagnostics(&diags, &sources).remove(0);
            diagnostic.source.map(|source| source.lines.concat())
        });
        assert_eq!(excerpts, [Some("a = [\"west\", \"…\"]".to_owned()), None, None]);
    }

    #[test]
    fn messages_are_bounded_and_redacted() {
        let mut sources = Sources::new();
        let file = sources.add("main.tf", "a = \"hunter22\"\n");
        let span = ashlar_diag::Span::new(file, 0, 1);
        let mut diags = Diags::from(Diag::error("Bad value", "Got hunter22.").at(span));
        let mut redactor = Redactor::default();
        redactor.add("hunter22\n");
        redactor.add("a");
        assert_eq!(
            redactor.errors(&diags, &sources),
            "Bad value (main.tf line 1): Got (sensitive value)."
        );
        for index in 0..100 {
            diags.push(Diag::error("Bad value", "é".repeat(50)).or_address(index));
        }
        let text = redactor.errors(&diags, &sources);
        assert!(
            text.len() <= MAX_MESSAGE_BYTES && text.ends_with("more errors)"),
            "{text}"
        );
        assert!(truncate(&"é".repeat(1000)).len() <= MAX_MESSAGE_BYTES);
    }
}
