//! Stand-ins for the outputs of dependencies, with which Terragrunt renders a unit without reading any state.
//!
//! `trace` records each use of an output here, because a stand-in must have a structure that the configuration accepts.
//! `render` then gives Terragrunt a script in place of Terraform, which prints the stand-ins for `terraform output
//! -json`.

use serde_json::{Value as Json, json};

use super::provenance::{Provenance, Shape};

const TEXT: &str = "placeholder";
const MAX_INDEX: usize = 64;
/// The steps `LABEL.outputs`, which precede the name of an output in a reference to a dependency.
const STEPS_BEFORE_OUTPUT: usize = 2;

/// The outputs that the configuration uses, each with the structure that its uses suggest.
#[derive(Default)]
pub(super) struct Placeholders(Json);

impl Placeholders {
    /// If the value refers to an output, creates the lists and objects along that reference. For example,
    /// `dependency.vpc.outputs.subnets[1]` makes the output `subnets` a list of two placeholders.
    pub(super) fn add(&mut self, value: &Provenance) {
        let Shape::Dependency { steps, .. } = &value.shape else {
            return;
        };

        let mut current = &mut self.0;
        for step in steps.iter().skip(STEPS_BEFORE_OUTPUT) {
            current = match step.parse::<usize>() {
                Ok(index) if index < MAX_INDEX => {
                    let mut items = current.as_array().cloned().unwrap_or_default();
                    items.resize(items.len().max(index + 1), json!(TEXT));
                    *current = Json::Array(items);
                    &mut current[index]
                }
                _ => {
                    if !current.is_object() {
                        *current = json!({});
                    }
                    &mut current[step]
                }
            };
        }
        if current.is_null() {
            *current = json!(TEXT);
        }
    }

    /// If a function's argument is an output, makes its placeholder the kind of collection that the function needs.
    pub(super) fn add_arguments(&mut self, function: &str, arguments: &[Provenance]) {
        // `add` creates a collection when it sees a reference to an element, so this function makes up such a
        // reference. An index creates a list that has that index, and a name (`TEXT`) creates an object.
        const FIRST_INDEX: &str = "0";
        /// Makes the list long enough for the usual bounds of `slice`.
        const LARGE_INDEX: &str = "15";

        let (first, rest) = arguments.split_at(arguments.len().min(1));
        let (collections, element) = match function {
            "concat" | "setunion" | "zipmap" | "coalescelist" => (arguments, FIRST_INDEX),
            "compact" | "contains" | "distinct" | "element" | "flatten" | "one" | "sort" | "tolist"
            | "toset" => (first, FIRST_INDEX),
            "slice" => (first, LARGE_INDEX),
            "join" => (rest, FIRST_INDEX),
            "merge" => (arguments, TEXT),
            "keys" | "lookup" | "tomap" | "values" => (first, TEXT),
            _ => return,
        };

        for argument in collections {
            // The outputs as a whole are already an object.
            if matches!(&argument.shape, Shape::Dependency { steps, .. } if steps.len() > STEPS_BEFORE_OUTPUT)
            {
                self.add(&argument.get(element));
            }
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_null()
    }

    /// The format of `terraform output -json`.
    pub(super) fn to_outputs(&self) -> Json {
        let outputs = self.0.as_object().into_iter().flatten();
        outputs
            .map(|(name, value)| (name, json!({"type": type_of(value), "value": value})))
            .collect()
    }
}

fn type_of(value: &Json) -> Json {
    match value {
        Json::Array(items) => json!(["tuple", items.iter().map(type_of).collect::<Json>()]),
        Json::Object(entries) => {
            let types: Json = entries
                .iter()
                .map(|(name, value)| (name, type_of(value)))
                .collect();
            json!(["object", types])
        }
        _ => json!("string"),
    }
}
