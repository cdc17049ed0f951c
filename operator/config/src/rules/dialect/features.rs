//! The blocks, arguments and values that only one dialect has. Functions are listed in their own registry.
//!
//! A *dialect* is Terraform's or OpenTofu's version of the language. This table only improves error messages. After a
//! decoder has rejected an item, `rules::dialect` looks for a row that matches the error's position (`path`) and kind
//! (`symptom`). If a row matches, the error's detail is changed to name the dialect that has the feature.

use ashlar_value::Dialect::{self, OpenTofu, Terraform};

use self::Symptom::{Experiment, Name, Value};

/// A part of the language that only `owner` has.
pub(super) struct Feature {
    /// Where the feature occurs: the enclosing block types and labels, and the item's name, joined by dots. `*` matches
    /// any label, and `|` separates alternatives.
    pub(super) path: &'static str,
    pub(super) owner: Dialect,
    pub(super) symptom: Symptom,
    /// Names the feature at the start of a message, as in "The action block is available only in Terraform".
    pub(super) description: &'static str,
}

/// The error that a feature causes where it is unavailable.
#[derive(Clone, Copy)]
pub(super) enum Symptom {
    /// The name is unknown or reserved.
    Name,
    /// The value is invalid.
    Value {
        /// The summary starts with one of these.
        summaries: &'static [&'static str],
        /// The error's source text contains one of these, unless the list is empty.
        texts: &'static [&'static str],
    },
    /// The name is unknown in both dialects, because the feature is only an experiment in its `owner`. The string names
    /// the versions that have the experiment.
    Experiment(&'static str),
}

const NOT_CONSTANT: Symptom = Value {
    summaries: &["Variables not allowed", "Function calls not allowed"],
    texts: &[],
};

const PROVIDER_KEY: Symptom = Value {
    summaries: &["Invalid provider configuration reference"],
    texts: &["["],
};

const fn feature(path: &'static str, owner: Dialect, symptom: Symptom, description: &'static str) -> Feature {
    Feature {
        path,
        owner,
        symptom,
        description,
    }
}

pub(super) const FEATURES: &[Feature] = &[
    feature("action", Terraform, Name, "The action block"),
    feature(
        "resource.*.*.lifecycle.action_trigger",
        Terraform,
        Name,
        "The action_trigger block",
    ),
    feature("output.*.type", Terraform, Name, "The type argument of an output"),
    feature(
        "module.*.ignore_nested_deprecations",
        Terraform,
        Name,
        "The ignore_nested_deprecations argument",
    ),
    feature(
        "removed.connection",
        Terraform,
        Name,
        "A connection block directly in a removed block",
    ),
    feature("terraform.backend.oci", Terraform, Name, "The oci backend"),
    feature(
        "terraform.state_store",
        Terraform,
        Experiment("1.15 and later"),
        "The state_store block",
    ),
    feature("language", OpenTofu, Name, "The language block"),
    feature("terraform.encryption", OpenTofu, Name, "The encryption block"),
    feature(
        "resource|data|ephemeral.*.*.lifecycle.enabled",
        OpenTofu,
        Name,
        "The enabled argument",
    ),
    feature(
        "module.*.lifecycle",
        OpenTofu,
        Name,
        "A lifecycle block in a module call, which can set enabled,",
    ),
    feature(
        "provider.*.for_each",
        OpenTofu,
        Name,
        "The for_each argument of a provider",
    ),
    feature(
        "resource|data|ephemeral.*.*.provider",
        OpenTofu,
        PROVIDER_KEY,
        "The form NAME.ALIAS[KEY]",
    ),
    feature(
        "check.*.data.*.*.provider",
        OpenTofu,
        PROVIDER_KEY,
        "The form NAME.ALIAS[KEY]",
    ),
    feature(
        "import.provider",
        OpenTofu,
        PROVIDER_KEY,
        "The form NAME.ALIAS[KEY]",
    ),
    feature(
        "module.*.providers",
        OpenTofu,
        PROVIDER_KEY,
        "The form NAME.ALIAS[KEY]",
    ),
    feature(
        "resource.*.*.lifecycle.prevent_destroy",
        OpenTofu,
        NOT_CONSTANT,
        "A computed prevent_destroy value",
    ),
    feature(
        "terraform.backend",
        OpenTofu,
        NOT_CONSTANT,
        "A computed backend argument",
    ),
    feature(
        "module.*.source|version",
        OpenTofu,
        Value {
            summaries: &["Unknown module "],
            texts: &["var.", "local."],
        },
        "The use of a variable without const = true",
    ),
    feature("symbols", OpenTofu, Experiment("1.13"), "The symbols block"),
];
