//! The content of one commit: its files, and the objects that they describe. Pure.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_testkit::testbed::kiln::REQUIRED_PROVIDERS;
use serde::Deserialize;
use serde_json::json;

use super::event::{Event, ListPath, VariableFile};
use super::lifecycle::{ADOPTED, Lifecycle, child_module};

/// The attributes that stories use. A change of the first two replaces a pot.
pub(super) const ATTRIBUTES: [&str; 4] = ["name", "clay", "glaze", "finish"];
/// The keys that the list file can contain. They are not used as resource names.
pub(super) const LIST_KEYS: [&str; 3] = ["x", "y", "z"];
pub(super) const DEFAULT_VALUE: &str = "red";
/// The name of the output. It is not used as a resource name.
pub(super) const OUTPUT: &str = "release";
const LIST_FILE: &str = "../shared/list.json";
/// The name of the `terraform_data` that copies a password, and of its output.
pub(super) const COPY: &str = "copy";
/// The provider receives the passwords of two documents. It receives the ephemeral variables only on request, because
/// the operator does not reuse a process that has an ephemeral value.
const PROVIDER: &str = r#"
variable "json" { type = string }
variable "yaml" { type = string }
variable "uses_ephemeral" { type = bool }
variable "dir" {
  type      = string
  ephemeral = true
  default   = null
}
variable "region" {
  type      = string
  ephemeral = true
}
provider "kiln" {
  dir    = [null, var.dir][var.uses_ephemeral ? 1 : 0]
  region = [null, var.region][var.uses_ephemeral ? 1 : 0]
  token  = yamldecode(var.yaml).password
  labels = { database = jsondecode(var.json).password }
}
"#;

/// The values of [`ATTRIBUTES`].
pub(super) type Values = BTreeMap<String, String>;
/// The objects of a configuration, by address.
pub(super) type Desired = BTreeMap<String, Values>;

/// The addresses of a `moved` block.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub(super) struct Move {
    pub(super) from: String,
    pub(super) to: String,
}

/// A configuration, as a plan evaluated it.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct Evaluated {
    pub(super) desired: Desired,
    pub(super) moved: Option<Move>,
    pub(super) output: u64,
    pub(super) copies_secret: bool,
    pub(super) lifecycle: Lifecycle,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Commit {
    pub(super) pots: Desired,
    pub(super) moved: Option<Move>,
    /// The value of [`OUTPUT`]. With 0, the module lacks that output.
    pub(super) output: u64,
    pub(super) copies_secret: bool,
    pub(super) lifecycle: Lifecycle,
    pub(super) list_path: ListPath,
    list: BTreeSet<String>,
    /// The value of `from_file` in each variable file.
    tfvars: BTreeMap<VariableFile, String>,
    comments: usize,
    readme: usize,
}

impl Commit {
    /// Whether a `moved` block assigns an object of the state to `address`. `stored` has the state's addresses by ID.
    pub(super) fn moves_object_to(&self, address: &str, stored: &BTreeMap<String, String>) -> bool {
        self.moved
            .as_ref()
            .is_some_and(|Move { from, to }| to == address && stored.values().any(|stored| stored == from))
    }

    pub(super) fn first() -> Self {
        Self {
            pots: ["a", "b", "c"]
                .map(|name| (name.to_owned(), new_pot(name)))
                .into(),
            moved: None,
            output: 0,
            copies_secret: false,
            lifecycle: Lifecycle::default(),
            list_path: ListPath::Unused,
            list: BTreeSet::from([LIST_KEYS[0].to_owned()]),
            tfvars: [
                (VariableFile::Common, "blue"),
                (VariableFile::Dev, "green"),
                (VariableFile::Prod, "gold"),
            ]
            .map(|(file, value)| (file, value.to_owned()))
            .into(),
            comments: 0,
            readme: 0,
        }
    }

    /// The next commit. Returns `None` if `event` is not an edit of these files.
    pub(super) fn edit(&self, event: &Event) -> Option<Self> {
        let mut next = self.clone();
        match event.clone() {
            Event::Add { address } => drop(next.pots.entry(address.clone()).or_insert(new_pot(&address))),
            Event::Change {
                address,
                attribute,
                value,
            } => *next.pots.get_mut(&address)?.get_mut(&attribute)? = value,
            Event::Remove { address } => drop(next.pots.remove(&address)),
            Event::Rename { from, to } | Event::Move { from, to } if !self.pots.contains_key(&to) => {
                let pot = next.pots.remove(&from)?;
                next.pots.insert(to.clone(), pot);
                if next.lifecycle.retained.remove(&from) {
                    next.lifecycle.retained.insert(to.clone());
                }
                if matches!(event, Event::Move { .. }) {
                    next.moved = Some(Move { from, to });
                }
            }
            Event::Output => next.output += 1,
            Event::CopySecret => next.copies_secret = true,
            Event::DestroyActions => next.lifecycle.has_destroy_actions = true,
            Event::Retain { address } if self.pots.contains_key(&address) => {
                next.lifecycle.retained.insert(address);
            }
            Event::Adopt => next.lifecycle.adopts = true,
            Event::Comment => next.comments += 1,
            Event::Readme => next.readme += 1,
            Event::ListPath { path } => next.list_path = path,
            Event::ListToggle { address } => next.list = &self.list ^ &BTreeSet::from([address]),
            Event::Tfvars { file, value } => drop(next.tfvars.insert(file, value)),
            _ => return None,
        }
        next.lifecycle
            .retained
            .retain(|address| next.pots.contains_key(address));
        // A `moved` block is invalid while its source is declared.
        next.moved.take_if(|moved| next.pots.contains_key(&moved.from));
        Some(next).filter(|next| next != self)
    }

    pub(super) fn desired(&self, variable: &str, files: &[VariableFile]) -> Desired {
        let from_file = files
            .last()
            .map_or(DEFAULT_VALUE, |file| self.tfvars[file].as_str());
        let mut desired = self.pots.clone();
        for value in desired.values_mut().flat_map(Values::values_mut) {
            match value.as_str() {
                "var" => variable.clone_into(value),
                "file" => from_file.clone_into(value),
                _ => {}
            }
        }
        if self.reads_list() {
            desired.extend(self.list.iter().map(|key| (key.clone(), new_pot(key))));
        }
        if self.lifecycle.adopts {
            desired.insert(ADOPTED.to_owned(), new_pot(ADOPTED));
        }
        desired
    }

    pub(super) fn reads_list(&self) -> bool {
        self.list_path != ListPath::Unused
    }

    /// The `name` of the pot at an address. It differs from the address after a rename.
    pub(super) fn pot_name<'a>(&'a self, address: &'a str) -> &'a str {
        self.pots.get(address).map_or(address, |pot| &pot["name"])
    }

    pub(super) fn files(&self) -> Vec<(&'static str, String)> {
        let mut files = vec![
            ("app/main.tf", self.module()),
            ("shared/list.json", json!(self.list).to_string()),
            ("README.md", format!("Revision {}\n", self.readme)),
            (
                "app/defaults.auto.tfvars",
                format!("from_file = \"{DEFAULT_VALUE}\"\n"),
            ),
        ];
        for (file, value) in &self.tfvars {
            // The spec also sets `value`, and takes precedence.
            files.push((
                file.path(),
                format!("from_file = \"{value}\"\nvalue = \"overridden\"\n"),
            ));
        }
        if self.list_path == ListPath::Variable {
            files.push(("app/terraform.tfvars", format!("list = \"{LIST_FILE}\"\n")));
        }
        if self.lifecycle.adopts {
            let body = format!("color = \"{ADOPTED}\"\n{}", arguments(&new_pot(ADOPTED)));
            files.push((
                "app/child/main.tf",
                child_module(&resource(ADOPTED, &body, &Lifecycle::default())),
            ));
        }
        files
    }

    /// The module reveals two things in the provider's log: a data source receives the evaluated configuration in each
    /// plan, and `color` has the address at which an object was created.
    fn module(&self) -> String {
        let list = match self.list_path {
            ListPath::Unused => "[]".to_owned(),
            ListPath::Literal => format!("try(jsondecode(file(\"{LIST_FILE}\")), [])"),
            ListPath::Variable => "try(jsondecode(file(var.list)), [])".to_owned(),
        };
        let (mut resources, mut pots) = (self.lifecycle.declarations(), String::new());
        for (address, values) in &self.pots {
            let arguments = arguments(values);
            resources += &resource(
                address,
                &format!("color = \"{address}\"\n{arguments}"),
                &self.lifecycle,
            );
            pots += &format!("{address} = {{\n{arguments}\n}}\n");
        }
        let listed = |key| arguments(&new_pot(key));
        let body = format!(
            "for_each = toset(local.list)\ncolor = each.key\n{}",
            listed("${each.key}")
        );
        resources += &resource("listed", &body, &self.lifecycle);
        if self.lifecycle.adopts {
            pots += &format!("{ADOPTED} = {}\n", json!(new_pot(ADOPTED)));
        }
        let lifecycle = json!(self.lifecycle);
        if let Some(Move { from, to }) = &self.moved {
            resources += &format!("moved {{\nfrom = kiln_pot.{from}\nto = kiln_pot.{to}\n}}\n");
        }
        let moved = json!(
            self.moved
                .as_ref()
                .map(|Move { from, to }| json!({"from": from, "to": to}))
        );
        let output = self.output;
        if output > 0 {
            resources += &format!("output \"{OUTPUT}\" {{ value = {output} }}\n");
        }
        let copies_secret = self.copies_secret;
        if copies_secret {
            resources += &format!(
                "resource \"terraform_data\" \"{COPY}\" {{ input = jsondecode(var.json).password }}\n\
                 output \"{COPY}\" {{ value = terraform_data.{COPY}.output }}\n"
            );
        }
        format!(
            "# Comment {}\n{REQUIRED_PROVIDERS}{PROVIDER}variable \"value\" {{}}\nvariable \"list\" {{ default = \"\" }}\n\
             variable \"from_file\" {{}}\nlocals {{\nlist = {list}\n}}\n{resources}data \"kiln_echo\" \"desired\" {{\n\
             input = jsonencode({{\nmoved = {moved}\noutput = {output}\ncopies_secret = {copies_secret}\n\
             lifecycle = {lifecycle}\n\
             desired = merge({{\n{pots}}}, {{ for key in local.list : key => {{\n{}\n}} }})\n}})\n}}\n",
            self.comments,
            listed("${key}"),
        )
    }
}

impl VariableFile {
    /// The path in the repository.
    fn path(self) -> &'static str {
        match self {
            Self::Common => "shared/common.tfvars",
            Self::Dev => "app/envs/dev.tfvars",
            Self::Prod => "app/envs/prod.tfvars",
        }
    }

    pub(super) fn path_from_module(self) -> String {
        let path = self.path();
        path.strip_prefix("app/")
            .map_or_else(|| format!("../{path}"), str::to_owned)
    }
}

pub(super) fn new_pot(name: &str) -> Values {
    let value = |attribute| if attribute == "name" { name } else { DEFAULT_VALUE };
    ATTRIBUTES
        .map(|attribute| (attribute.to_owned(), value(attribute).to_owned()))
        .into()
}

/// The Terraform address of a short one.
pub(super) fn full_address(address: &str) -> String {
    match LIST_KEYS.contains(&address) {
        true => format!("kiln_pot.listed[\"{address}\"]"),
        false if address == ADOPTED => format!("module.child.kiln_pot.{address}"),
        false => format!("kiln_pot.{address}"),
    }
}

/// The inverse of [`full_address`].
pub(super) fn short_address(address: &str) -> String {
    let key = address.split('"').nth(1);
    key.unwrap_or(
        address
            .trim_start_matches("module.child.")
            .trim_start_matches("kiln_pot."),
    )
    .to_owned()
}

fn resource(name: &str, body: &str, lifecycle: &Lifecycle) -> String {
    let lifecycle = lifecycle.block(name);
    format!("resource \"kiln_pot\" \"{name}\" {{\n{body}\n{lifecycle}\n}}\n")
}

fn arguments(values: &Values) -> String {
    let argument = |(name, value): (&String, &String)| match value.as_str() {
        "var" => format!("{name} = var.value"),
        "file" => format!("{name} = var.from_file"),
        _ => format!("{name} = \"{value}\""),
    };
    Vec::from_iter(values.iter().map(argument)).join("\n")
}
