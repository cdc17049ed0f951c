//! Generates stubs that replace remote modules.
//!
//! A stub declares the variables that its call sets, the provider configurations that the call passes, and the outputs
//! that the calling module uses.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write as _,
    path::{Path, PathBuf},
};

use anyhow::Context;
use ashlar_addr::{Constraints, Module as ModuleAddr, Version};
use ashlar_config::{
    Files, Module, ModuleCall, ModuleRequest, ModuleResolver, ResolvedModule, Tree, source::ModuleSource,
};
use ashlar_diag::{Diag, Diags};
use ashlar_runner::{DirectoryResolver, read_config_files};
use ashlar_value::Dialect;
use regex::Regex;

const FILE: &str = "main.tf";

/// A module resolver that loads local modules and substitutes stubs for remote ones.
pub(crate) struct Stubs {
    local: DirectoryResolver,
    /// The directory in which the stubs are generated.
    data: PathBuf,
    found: BTreeMap<ModuleAddr, Stub>,
    /// The source address and directory of each local module.
    pub(crate) local_modules: BTreeMap<ModuleAddr, (String, String)>,
}

pub(crate) struct Stub {
    /// The source address, as Terraform records it in `modules.json`.
    pub(crate) source: String,
    /// A version that satisfies the call's constraints, if it has any.
    pub(crate) version: Option<String>,
    /// `None` until the stub has been generated.
    pub(crate) directory: Option<PathBuf>,
}

impl Stubs {
    pub(crate) fn new(root: &Path, data: &Path) -> Self {
        Self {
            local: DirectoryResolver {
                root: root.to_owned(),
                dialect: Dialect::Terraform,
                confines: None,
                packages: None,
            },
            data: data.to_owned(),
            found: BTreeMap::new(),
            local_modules: BTreeMap::new(),
        }
    }

    /// The number of generated stubs.
    pub(crate) fn count(&self) -> usize {
        self.found
            .values()
            .filter(|stub| stub.directory.is_some())
            .count()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&ModuleAddr, &Stub)> {
        self.found.iter()
    }

    /// Generates the stubs that do not exist yet, and returns whether there were any.
    pub(crate) fn generate_missing(&mut self, tree: &Tree) -> anyhow::Result<bool> {
        let mut generated = false;
        for (index, (path, stub)) in self.found.iter_mut().enumerate() {
            if stub.directory.is_some() {
                continue;
            }
            // A module whose caller was not loaded needs no stub.
            let Some((parent, call)) = tree.call(path) else {
                continue;
            };
            let Some(caller) = tree.members.get(&parent) else {
                continue;
            };
            let directory = self.data.join(format!("stub-{index}-{}", path.0.join("-")));
            std::fs::create_dir_all(&directory)?;
            let caller_files =
                read_config_files(&self.local.root.join(&*caller.folder), "", Dialect::Terraform)?;
            let name = path.0.last().map_or("", |name| &**name);
            let text = declarations(call, &caller.module) + &outputs(name, &caller_files)?;
            std::fs::write(directory.join(FILE), text)
                .with_context(|| format!("failed to write {}", directory.display()))?;
            stub.directory = Some(directory);
            generated = true;
        }
        Ok(generated)
    }
}

impl ModuleResolver for Stubs {
    fn find(&mut self, request: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        if let ModuleSource::Local(_) = request.source {
            let found = self.local.find(request)?;
            let location = (request.source.to_string(), found.folder.to_string());
            self.local_modules.insert(request.path.clone(), location);
            return Ok(found);
        }
        let missing = || Diag::error("Module not installed", "No stub exists yet.").at(request.span);
        let stub = self.found.entry(request.path.clone()).or_insert_with(|| Stub {
            source: request.source.to_string(),
            version: matching_version(request.version),
            directory: None,
        });
        let directory = stub.directory.as_ref().ok_or_else(missing)?;
        let shown = directory.display().to_string();
        let files = read_config_files(directory, &shown, Dialect::Terraform).map_err(|_| missing())?;
        Ok(ResolvedModule {
            folder: shown.into(),
            files,
        })
    }
}

/// Finds a version that satisfies the constraints. It tries the versions that they name and the next patch releases.
fn matching_version(constraints: &Constraints) -> Option<String> {
    let text = constraints.to_string();
    let named = text.split(|c: char| !(c.is_ascii_alphanumeric() || ".-+".contains(c)));
    let mut candidates: Vec<String> = vec!["0.0.1".to_owned(), "1.0.0".to_owned()];
    for named in named.filter(|named| named.starts_with(|c: char| c.is_ascii_digit())) {
        let mut numbers: Vec<u64> = named.split('.').filter_map(|part| part.parse().ok()).collect();
        numbers.resize(3, 0);
        candidates.push(named.to_owned());
        candidates.push(format!("{}.{}.{}", numbers[0], numbers[1], numbers[2]));
        candidates.push(format!("{}.{}.{}", numbers[0], numbers[1], numbers[2] + 1));
    }
    let is_allowed = |text: &&String| {
        text.parse::<Version>()
            .is_ok_and(|version| constraints.allow(&version))
    };
    candidates
        .iter()
        .rev()
        .find(is_allowed)
        .filter(|_| !constraints.is_empty())
        .cloned()
}

/// Generates the variables and provider requirements of a stub.
fn declarations(call: &ModuleCall, caller: &Module) -> String {
    let mut out = String::new();
    let read = call.body.decoded();
    for attribute in &read.attributes {
        // Writing to a String cannot fail.
        let _ = writeln!(out, "variable {:?} {{}}", attribute.name.name);
    }
    let mut providers: BTreeMap<&str, (String, Vec<String>)> = BTreeMap::new();
    for passed in &call.providers {
        let (child, parent) = (&passed.child.local, &passed.parent.local);
        let source = caller.source_of(&parent.name).to_string();
        let entry = providers.entry(&child.name).or_insert((source, Vec::new()));
        entry.1.extend(child.alias.is_some().then(|| child.to_string()));
    }
    let _ = writeln!(out, "terraform {{\n  required_providers {{");
    for (name, (source, aliases)) in providers {
        let _ = writeln!(out, "    {name} = {{\n      source = {source:?}");
        let _ = writeln!(
            out,
            "      configuration_aliases = [{}]\n    }}",
            aliases.join(", ")
        );
    }
    out + "  }\n}\n"
}

/// Generates an output for each name that the caller's files appear to reference, based on a text search.
fn outputs(module: &str, files: &Files) -> anyhow::Result<String> {
    let reference = Regex::new(&format!(
        r"module\.{}(?:\[[^\]]*\])?\.(\w+)",
        regex::escape(module)
    ))?;
    let texts = files.iter().flat_map(|(_, text)| reference.captures_iter(text));
    let names: BTreeSet<&str> = texts.filter_map(|found| Some(found.get(1)?.as_str())).collect();
    let output = |name: &&str| format!("output {name:?} {{\n  value = null\n}}\n");
    Ok(names.iter().map(output).collect())
}
