//! Where a value of a Terragrunt configuration comes from. An [`Origin`] is a source outside the committed files, such
//! as an environment variable. A value without origins is *public*, and can be printed in the generated Workspace. Any
//! other value is *withheld*, because it may be a secret.
//!
//! The *trace* is the analysis that follows each expression to its origins. The *unit* is the Terragrunt directory that
//! is being converted.
//!
//! A [`Provenance`] describes a value without computing it. Its [`Shape`] retains enough structure to trace each attribute
//! separately, so that one secret does not cause a whole object to be withheld.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

/// A reason to withhold a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Origin {
    Dependency,
    Environment,
    Sops,
    Command,
    /// A command that runs a script that Git tracks.
    Script,
    PrivateFile,
    /// The result of the function `sensitive`.
    Sensitive,
    /// A path that is specific to this machine.
    Machine,
    /// A number that is too large for `terragrunt render` to print exactly.
    Rounded,
    /// An expression that the trace does not understand.
    Unknown,
}

pub(super) type Origins = BTreeSet<Origin>;

/// Completes the sentence "The value depends on …".
pub(super) fn describe(origins: &Origins) -> String {
    let names = origins.iter().map(|origin| match origin {
        Origin::Dependency => "a dependency",
        Origin::Environment => "the environment",
        Origin::Sops => "SOPS",
        Origin::Command => "a command",
        Origin::Script => "a script",
        Origin::PrivateFile => "a file that is untracked, has uncommitted changes or has a Git filter",
        Origin::Sensitive => "a sensitive value",
        Origin::Machine => "a path on this machine",
        Origin::Rounded => "a number that `terragrunt render` rounds",
        Origin::Unknown => "an expression that could not be traced",
    });
    names.collect::<Vec<_>>().join(" and ")
}

/// What is known about a value without evaluating it. There is no `Debug` implementation, because `text` can be a secret.
#[derive(Clone, Default)]
pub(super) struct Provenance {
    /// The origins of all parts of the value.
    pub(super) origins: Origins,
    pub(super) shape: Shape,
    /// The value, if it is a string that only joins literals, directories and environment variables. The trace needs it to find
    /// the files that the configuration reads.
    pub(super) text: Option<Rc<str>>,
    /// Whether the enclosing object may lack this attribute.
    pub(super) is_optional: bool,
}

/// The structure of a value.
#[derive(Clone, Default)]
pub(super) enum Shape {
    /// Nothing is known about its parts, so each of them has all origins of the value.
    #[default]
    Opaque,
    Object(Rc<Object>),
    /// A reference to a `dependency` block. `steps` follow the word `dependency`, as in `["vpc", "outputs", "id"]`.
    /// `is_of_unit` says whether the block belongs to the unit. It is false for a block in a file that the unit reads,
    /// but does not merge into its own configuration.
    Dependency {
        is_of_unit: bool,
        steps: Vec<String>,
    },
    /// A string that is joined from these parts.
    Template(Rc<[Part]>),
    /// The two results of a conditional expression whose condition depends only on the repository and the environment.
    Choice(Rc<[Provenance; 2]>),
    /// JSON or YAML text, and what it decodes to.
    Encoded(Rc<Provenance>),
}

#[derive(Clone, Default)]
pub(super) struct Object {
    pub(super) attributes: BTreeMap<String, Provenance>,
    /// The origins of any attributes that `attributes` does not list. `None` means that the object has no other
    /// attributes.
    pub(super) rest: Option<Origins>,
}

/// A literal or an interpolation in a template.
#[derive(Clone, Default)]
pub(super) struct Part {
    /// An identifier that describes the expression, or an empty string.
    pub(super) name: String,
    /// The expression's source code.
    pub(super) code: String,
    pub(super) value: Provenance,
}

impl Provenance {
    pub(super) fn of(origins: impl IntoIterator<Item = Origin>) -> Self {
        Self {
            origins: origins.into_iter().collect(),
            ..Self::default()
        }
    }

    pub(super) fn unknown() -> Self {
        Self::of([Origin::Unknown])
    }

    /// The provenance of a value that is computed from `values`. It has all their origins, and no known structure.
    pub(super) fn derived<'a>(values: impl IntoIterator<Item = &'a Self>) -> Self {
        Self::of(values.into_iter().flat_map(|value| value.origins.iter().copied()))
    }

    pub(super) fn object(attributes: BTreeMap<String, Self>, rest: Option<Origins>) -> Self {
        let mut object = Self::derived(attributes.values());
        object.origins.extend(rest.iter().flatten());
        object.with_shape(Shape::Object(Rc::new(Object { attributes, rest })))
    }

    pub(super) fn empty() -> Self {
        Self::object(BTreeMap::new(), None)
    }

    /// An object whose only attribute, `name`, is this value.
    pub(super) fn under(self, name: &str) -> Self {
        Self::object([(name.to_owned(), self)].into(), None)
    }

    pub(super) fn with_shape(self, shape: Shape) -> Self {
        Self { shape, ..self }
    }

    pub(super) fn with_text(self, text: Option<&str>) -> Self {
        Self {
            text: text.map(Rc::from),
            ..self
        }
    }

    pub(super) fn is_public(&self) -> bool {
        self.origins.is_empty()
    }

    /// Whether the value may be used to choose between alternatives in the repository, such as the two results of a
    /// conditional expression. It may if it has no origins other than environment variables. For example, a variable
    /// often selects `staging` or `production`.
    pub(super) fn may_select(&self) -> bool {
        self.origins.iter().all(|origin| *origin == Origin::Environment)
    }

    pub(super) fn public_text(&self) -> Option<&str> {
        self.text.as_deref().filter(|_| self.is_public())
    }

    pub(super) fn is_object(&self) -> bool {
        matches!(self.shape, Shape::Object(_))
    }

    pub(super) fn as_object(&self) -> Rc<Object> {
        match &self.shape {
            Shape::Object(object) => object.clone(),
            _ => Rc::new(Object {
                attributes: BTreeMap::new(),
                rest: Some(self.origins.clone()),
            }),
        }
    }

    /// The dependency and its output, if the value is exactly one output.
    pub(super) fn as_output(&self) -> Option<(&str, &str)> {
        let Shape::Dependency {
            is_of_unit: true,
            steps,
        } = &self.shape
        else {
            return None;
        };
        match &steps[..] {
            [dependency, outputs, output] if outputs == "outputs" => Some((dependency, output)),
            _ => None,
        }
    }

    /// The provenance of an attribute. Returns `None` if the value cannot have this attribute.
    pub(super) fn find(&self, name: &str) -> Option<Self> {
        if let Shape::Dependency { is_of_unit, steps } = &self.shape {
            let mut steps = steps.clone();
            steps.push(name.to_owned());
            let shape = Shape::Dependency {
                is_of_unit: *is_of_unit,
                steps,
            };
            return Some(Self::derived([self]).with_shape(shape));
        }

        let found = self.as_object().find(name)?;
        Some(Self {
            is_optional: false,
            ..found
        })
    }

    /// Like [`Self::find`], but an absent attribute is an empty object. That is public, because it reveals nothing.
    pub(super) fn get(&self, name: &str) -> Self {
        self.find(name).unwrap_or_else(Self::empty)
    }

    /// The provenance of the value at `path` in the output of `terragrunt render`. If the trace found no value at that
    /// path, the origin is unknown.
    pub(super) fn of_rendered(&self, path: &[&str]) -> Self {
        let found = path.iter().try_fold(self.clone(), |value, name| value.find(name));
        found.unwrap_or_else(Self::unknown)
    }

    /// Adds origins to every part of the value.
    pub(super) fn taint(&self, origins: &Origins) -> Self {
        if origins.is_empty() {
            return self.clone();
        }

        let mut tainted = match &self.shape {
            Shape::Object(object) => {
                let attributes = object.attributes.iter();
                let attributes = attributes.map(|(name, value)| (name.clone(), value.taint(origins)));
                Self::object(
                    attributes.collect(),
                    object.rest.as_ref().map(|rest| rest | origins),
                )
            }
            _ => self.clone().with_shape(Shape::Opaque),
        };

        tainted.origins.extend(origins);
        tainted.is_optional = false;
        tainted
    }

    /// The provenance of a value that may be either of the two, or a deep merge of them.
    pub(super) fn either(&self, other: &Self) -> Self {
        if !self.is_object() && !other.is_object() {
            return Self::derived([self, other]);
        }

        self.combine(other, |_, first, second| {
            let is_certain = |value: &Option<Self>| value.as_ref().is_some_and(|value| !value.is_optional);
            let is_optional = !is_certain(&first) || !is_certain(&second);
            let value = match (first, second) {
                (Some(first), Some(second)) => first.either(&second),
                (first, second) => first.or(second).unwrap_or_default(),
            };
            Self { is_optional, ..value }
        })
    }

    /// The attributes of both objects, of which the later one takes precedence.
    pub(super) fn merge(&self, later: &Self) -> Self {
        self.merge_with(later, |_, _, later| later.clone())
    }

    /// Like [`Self::merge`], but `resolve` determines the attributes that both objects have.
    pub(super) fn merge_with(&self, later: &Self, resolve: impl Fn(&str, &Self, &Self) -> Self) -> Self {
        self.combine(later, |name, earlier, later| match (earlier, later) {
            (Some(earlier), Some(later)) if later.is_optional => Self {
                is_optional: earlier.is_optional,
                ..earlier.either(&later)
            },
            (Some(earlier), Some(later)) => resolve(name, &earlier, &later),
            (earlier, later) => earlier.or(later).unwrap_or_default(),
        })
    }

    /// An object with the attributes of both values. `each` computes an attribute from what each value has under that name.
    fn combine(&self, other: &Self, each: impl Fn(&str, Option<Self>, Option<Self>) -> Self) -> Self {
        let first = self.as_object();
        let second = other.as_object();

        let names: BTreeSet<_> = first.attributes.keys().chain(second.attributes.keys()).collect();
        let attributes = names
            .into_iter()
            .map(|name| (name.clone(), each(name, first.find(name), second.find(name))));
        let rest = first
            .rest
            .iter()
            .chain(&second.rest)
            .cloned()
            .reduce(|first, second| &first | &second);
        Self::object(attributes.collect(), rest)
    }
}

impl Object {
    fn find(&self, name: &str) -> Option<Provenance> {
        let other = || {
            Some(Provenance {
                is_optional: true,
                ..Provenance::of(self.rest.clone()?)
            })
        };
        self.attributes.get(name).cloned().or_else(other)
    }
}
