//! Errors and warnings. A summary or detail must never contain a sensitive value.

use std::{borrow::Cow, fmt};

use crate::{DiagKind, Span};

/// Whether a diagnostic is an error or a warning.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Severity {
    /// The operation failed, and its result must not be used.
    Error,
    /// The result is valid, but the user should know about a problem.
    Warning,
}

/// An error or a warning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diag {
    /// Error or warning.
    pub severity: Severity,
    /// A fixed title without user data or a final period. It equals Terraform's, because tools match on it.
    pub summary: Cow<'static, str>,
    /// The cause and the fix. May be empty.
    pub detail: String,
    /// The source code that caused the problem.
    pub subject: Option<Span>,
    /// The source code around the subject, such as its block.
    pub context: Option<Span>,
    /// The address of the affected resource instance or other object.
    pub address: Option<String>,
    /// An attribute path in the object, such as `.tags["a"]`, if the attribute was not found in the source.
    pub attribute: Option<String>,
    /// The values that the failing expression refers to, or `None` if they were not collected. Only the CLI shows them.
    pub values: Option<Box<[ReferencedValue]>>,
}

/// A reference in a failing expression, with a description of its value that is safe to print.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReferencedValue {
    /// The reference as written, such as `var.x`.
    pub name: String,
    /// The description, such as `is 3`.
    pub is: String,
}

/// Omits the description, so that values do not reach logs.
impl fmt::Debug for ReferencedValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (…)", self.name)
    }
}

impl Diag {
    /// Creates an error.
    pub fn error(summary: impl Into<Cow<'static, str>>, detail: impl Into<String>) -> Self {
        Self {
            severity: Severity::Error,
            summary: summary.into(),
            detail: detail.into(),
            subject: None,
            context: None,
            address: None,
            attribute: None,
            values: None,
        }
    }

    /// Creates a warning.
    pub fn warning(summary: impl Into<Cow<'static, str>>, detail: impl Into<String>) -> Self {
        Self {
            severity: Severity::Warning,
            ..Self::error(summary, detail)
        }
    }

    /// Sets the subject.
    #[must_use]
    pub fn at(mut self, span: Span) -> Self {
        self.subject = Some(span);
        self
    }

    /// Sets the subject unless it is already set.
    #[must_use]
    pub fn or_at(mut self, span: Span) -> Self {
        self.subject = self.subject.or(Some(span));
        self
    }

    /// Attaches the values that the failing expression refers to.
    #[must_use]
    pub fn with_values(mut self, values: Vec<ReferencedValue>) -> Self {
        self.values = Some(values.into());
        self
    }

    /// Sets the context.
    #[must_use]
    pub fn with_context(mut self, span: Span) -> Self {
        self.context = Some(span);
        self
    }

    /// The span to display: the subject or, if there is none, the context.
    pub fn primary_span(&self) -> Option<Span> {
        self.subject.or(self.context)
    }

    /// Sets the address unless it is already set.
    #[must_use]
    pub fn or_address(mut self, address: impl fmt::Display) -> Self {
        self.address.get_or_insert_with(|| address.to_string());
        self
    }

    /// The kind of this diagnostic, if it has one. Match on it instead of comparing text.
    pub fn kind(&self) -> Option<DiagKind> {
        DiagKind::from_summary(&self.summary)
    }

    /// Whether this is an error.
    pub fn is_error(&self) -> bool {
        self.severity == Severity::Error
    }
}

impl fmt::Display for Diag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.summary)?;
        if !self.detail.is_empty() {
            write!(f, ": {}", self.detail)?;
        }
        Ok(())
    }
}

/// A list of diagnostics, in the order in which they were reported.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Diags(Vec<Diag>);

impl Diags {
    /// Creates an empty list.
    pub fn new() -> Self {
        Self::default()
    }

    /// Appends a diagnostic.
    pub fn push(&mut self, diag: Diag) {
        self.0.push(diag);
    }

    /// Appends all diagnostics of `other`.
    pub fn extend(&mut self, other: impl IntoIterator<Item = Diag>) {
        self.0.extend(other);
    }

    /// Whether the list contains an error.
    #[inline]
    pub fn has_errors(&self) -> bool {
        self.0.iter().any(Diag::is_error)
    }

    /// Whether the list has neither errors nor warnings.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The number of diagnostics.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Iterates over the diagnostics that were added after the first `count`.
    pub fn since(&mut self, count: usize) -> impl Iterator<Item = &mut Diag> {
        self.0.iter_mut().skip(count)
    }

    /// Iterates over the diagnostics.
    pub fn iter(&self) -> std::slice::Iter<'_, Diag> {
        self.0.iter()
    }

    /// Returns the value of `result`, or appends its diagnostics and returns `None`.
    pub fn take<T>(&mut self, result: Result<T, Diags>) -> Option<T> {
        match result {
            Ok(value) => Some(value),
            Err(diags) => {
                self.extend(diags);
                None
            }
        }
    }

    /// Transforms each diagnostic.
    #[must_use]
    pub fn map(self, transform: impl FnMut(Diag) -> Diag) -> Self {
        Self(self.0.into_iter().map(transform).collect())
    }
}

impl From<Diag> for Diags {
    fn from(diag: Diag) -> Self {
        Self(vec![diag])
    }
}

impl FromIterator<Diag> for Diags {
    fn from_iter<I: IntoIterator<Item = Diag>>(iter: I) -> Self {
        Self(iter.into_iter().collect())
    }
}

impl IntoIterator for Diags {
    type Item = Diag;
    type IntoIter = std::vec::IntoIter<Diag>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<'a> IntoIterator for &'a Diags {
    type Item = &'a Diag;
    type IntoIter = std::slice::Iter<'a, Diag>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

impl fmt::Display for Diags {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, diag) in self.0.iter().enumerate() {
            if index > 0 {
                f.write_str("\n")?;
            }
            write!(f, "{diag}")?;
        }
        Ok(())
    }
}
