//! Splits the value of a `provider` block into its primitive values, and classifies each by the name that describes it.

use ashlar_value::{Data, Marks, Path, Value};

use crate::{
    name::{Kind, Parent, describing_name},
    text::{self, Flag, Part, flag},
};

/// The minimum length of a credential that is searched for in other text. A shorter one would match by chance.
const MIN_SEARCHED_BYTES: usize = 6;
/// A text of lowercase letters that is shorter than this is probably an ordinary word, so it is not searched for either.
const MIN_WORD_BYTES: usize = 12;
/// The maximum length of a key in a path. The path of every value below a key repeats the key, so a long key would
/// multiply the memory use. The values below a longer key are treated like the elements of a set: they have the path of
/// their container.
const MAX_KEY_BYTES: usize = 256;

/// A string, number or bool in a `provider` block, or an unknown value of any type.
pub struct Argument {
    /// The path of the value. The elements of a set have no address, so they have the path of the set.
    pub path: Path,
    /// The names that lead from that set to the value, such as `/rule/port`. Empty outside a set.
    pub member: String,
    /// The purpose of the value, according to its name.
    pub kind: Kind,
    /// The marks of the value and of its containers.
    pub marks: Marks,
    /// The value, if it is a known string.
    pub text: Option<String>,
    /// The settings into which the value's text is split, or `None` if the value is unknown.
    pub parts: Option<Vec<Part>>,
}

impl Argument {
    /// The texts to hide. If the argument is a credential, that is its whole value. For any other argument, and for a
    /// command-line flag such as `--token=abc`, it is the parts that are credentials.
    pub fn credentials(&self) -> Vec<&str> {
        let parts = self
            .parts
            .iter()
            .flatten()
            .filter(|part| part.kind == Kind::Credential);
        match &self.text {
            Some(text) if self.kind == Kind::Credential && flag(text).is_none() => vec![text],
            _ => parts.map(|part| part.text.as_str()).collect(),
        }
    }

    /// The credentials that are worth searching for in other text. A placeholder such as `test` would match too much.
    pub fn distinctive_credentials(&self) -> impl Iterator<Item = &str> {
        let is_word =
            |text: &str| text.len() < MIN_WORD_BYTES && text.bytes().all(|byte| byte.is_ascii_lowercase());
        self.credentials()
            .into_iter()
            .filter(move |text| text.len() >= MIN_SEARCHED_BYTES && !is_word(text))
    }
}

/// Lists the arguments that are not null, including those of nested blocks.
pub fn of_arguments(value: &Value) -> Vec<Argument> {
    let mut arguments = Vec::new();
    collect(value, Place::default(), &mut arguments);
    arguments
}

/// The position of a value in the block, and what the value inherits from its containers.
#[derive(Clone, Default)]
struct Place {
    path: Path,
    /// The value of [`Argument::member`], or `None` outside a set.
    member: Option<String>,
    /// The name by which the value is classified. It is normally the value's key; see `describing_name`.
    name: String,
    /// The kind that the enclosing blocks and maps pass on to the value.
    parent: Parent,
    marks: Marks,
}

impl Place {
    /// The place of the member `key`. `path` is the member's own path, which is not used inside a set.
    fn child(&self, key: &str, path: Path) -> Self {
        match &self.member {
            Some(member) => Self {
                member: Some(format!("{member}/{key}")),
                ..self.clone()
            },
            None => Self { path, ..self.clone() },
        }
    }
}

fn collect(value: &Value, mut place: Place, arguments: &mut Vec<Argument>) {
    place.marks = place.marks.union(value.marks());
    let kind = place.parent.classify(&place.name);

    let (kind, parts) = match value.data() {
        Data::Null(_) => return,
        Data::Object(_) | Data::Map(..) => return collect_entries(value, &place, arguments),
        Data::List(_, items) | Data::Tuple(items) => return collect_items(items, &place, arguments),
        Data::Set(_, items) => {
            // From here on, `Place::child` extends `member` instead of `path`.
            place.member.get_or_insert_default();
            for item in items.iter() {
                collect(item, place.clone(), arguments);
            }
            return;
        }
        Data::Unknown(..) => (kind, None),
        // A switch such as `skip_child_token` is neither a credential nor a destination.
        Data::Bool(value) => (Kind::Other, Some(text::split(Kind::Other, &value.to_string()))),
        Data::Number(number) => (kind, Some(text::split(kind, &number.to_string()))),
        Data::String(text) => match flag(text) {
            Some(Flag {
                name,
                value: Some(value),
            }) => (Kind::of_name(name), Some(split_flag(name, value))),
            _ => (kind, Some(text::split(kind, text))),
        },
    };

    arguments.push(Argument {
        path: place.path,
        member: place.member.unwrap_or_default(),
        kind,
        marks: place.marks,
        text: value.as_str().map(ToString::to_string),
        parts,
    });
}

fn collect_entries(value: &Value, place: &Place, arguments: &mut Vec<Argument>) {
    let Some(entries) = value.as_entries() else {
        return;
    };
    let label = entries.get("name").and_then(Value::as_str).map(|label| &**label);

    // A large provider has hundreds of arguments, most of which are null.
    for (key, entry) in entries.iter().filter(|(_, entry)| !entry.is_null()) {
        let path = match value.data() {
            Data::Object(_) => place.path.attr(key.clone()),
            _ => place.path.index(Value::shared_string(key)),
        };
        let name = describing_name(key, label, &place.name);
        let name = &name[..name.floor_char_boundary(MAX_KEY_BYTES)];

        let mut container = place.clone();
        // A key that is too long for a path becomes an argument of its own.
        if key.len() > MAX_KEY_BYTES {
            container.member.get_or_insert_default();
            collect(&Value::shared_string(key), container.clone(), arguments);
        }
        let child = Place {
            name: name.to_owned(),
            parent: place.parent.enter(&place.name),
            ..container.child(name, path)
        };
        collect(entry, child, arguments);
    }
}

/// Collects the elements of a list. The list may hold the arguments of a command, so an element that follows a flag is
/// classified by that flag: in `["--token", "abc"]`, `abc` is a credential.
fn collect_items(items: &[Value], place: &Place, arguments: &mut Vec<Argument>) {
    let mut previous_flag = None;
    for (item, index) in items.iter().zip(0_i64..) {
        let own_flag = item.as_str().and_then(|text| flag(text));
        let mut child = place.child(&index.to_string(), place.path.index(Value::number(index)));
        if own_flag.is_none()
            && let Some(Flag { name, value: None }) = previous_flag
        {
            child.name = String::from(name);
        }

        collect(item, child, arguments);
        previous_flag = own_flag;
    }
}

/// Splits the value of `--name=value` into parts, and prefixes the `field` of each part with the flag's name.
fn split_flag(name: &str, value: &str) -> Vec<Part> {
    let mut parts = text::of_text(name, value);
    for part in &mut parts {
        part.field.insert_str(0, name);
    }
    parts
}
