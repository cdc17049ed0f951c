//! The unit of the record: one fact about the API, written as code that compiles only while the fact holds.

/// One fact about the API.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Assertion {
    pub(super) frame: Frame,
    pub(super) text: String,
}

/// The code around an assertion. Each variant describes the `text` that it holds.
///
/// A signature starts after the name of its function, because the record chooses the names.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Frame {
    /// The signature and body of a function that equates a path with the path under which its item is recorded.
    Alias,
    /// The type and value of a constant: `u8 = PATH`.
    Constant,
    /// The signature and body of a function. `qualifiers` is the text before `fn`.
    Function { qualifiers: String },
    /// A variant that can be imported from the enum at `path`.
    Variants { path: String },
    /// A trait that the only parameter in `signature` implements.
    Traits { signature: String, where_clause: String },
    /// A statement in the body of a function.
    Statements { signature: String },
    /// All required methods of a trait, one on each line. They are one assertion, which states that no other method is required.
    RequiredMethods(Implementation),
    /// One method in an implementation that also overrides the provided methods.
    AllMethods(Implementation),
}

/// The header of a trait implementation.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Implementation {
    pub(super) path: String,
    pub(super) where_clause: String,
}

impl Frame {
    /// The frame of a function that is neither `const` nor `async`.
    pub(super) const PLAIN_FUNCTION: Self = Self::Function {
        qualifiers: String::new(),
    };

    pub(super) fn assert(&self, text: impl Into<String>) -> Assertion {
        Assertion {
            frame: self.clone(),
            text: text.into(),
        }
    }

    /// The value that two assertions in this frame share if they state the same fact.
    ///
    /// An implementation can define a method only once, so the name identifies the method. Its recorded signature stays.
    pub(super) fn identity(&self, text: &str) -> Assertion {
        match (self, text.split_once(['<', '('])) {
            (Self::AllMethods(_), Some((name, _))) => self.assert(name),
            _ => self.assert(text),
        }
    }
}
