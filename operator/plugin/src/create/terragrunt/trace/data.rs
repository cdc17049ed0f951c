//! Traces the functions that read files.
//!
//! To *trace* a call is to compute its [`Provenance`], which records the sources of its result that may be secret. An
//! unchanged, committed file adds none. Any other file adds `Origin::PrivateFile`, and decrypting adds `Origin::Sops`.
//! The keys of a JSON, YAML or variable file are retained, so that a later attribute access can be traced too.

use std::{
    path::{Path, PathBuf},
    rc::Rc,
};

use ashlar_config::{InputValue, parse_values_file};
use ashlar_diag::Sources;
use ashlar_syntax::{is_identifier, parse_template};
use serde_json::Value as Json;

use super::{Role, Scope, Tracer, function::attempt, locate};
use crate::create::terragrunt::{
    paths,
    provenance::{Origin, Origins, Provenance, Shape},
};

/// YAML parsers disagree on whether these keys are strings.
const AMBIGUOUS_KEYS: [&str; 9] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null"];

/// Whether the strings in a file are the values that Terragrunt reads.
#[derive(Clone, Copy, PartialEq)]
enum Strings {
    Plain,
    Encrypted,
}

impl Tracer<'_> {
    /// Returns `None` if the function reads no file, or if the file cannot be determined.
    pub(super) fn file_function(
        &mut self,
        name: &str,
        arguments: &[Provenance],
        scope: &mut Scope,
    ) -> Option<Provenance> {
        let (path, others) = arguments.split_first()?;
        let file = match name {
            "sops_decrypt_file" => return Some(sops(locate(scope.directory, path))),
            "read_terragrunt_config" | "read_tfvars_file" => locate(scope.directory, path)?,
            "file" | "templatefile" | "filebase64" | "filebase64sha256" | "filebase64sha512" | "filemd5"
            | "filesha1" | "filesha256" | "filesha512" => locate(scope.own_directory, path)?,
            _ => return None,
        };

        // A missing file contributes nothing. Only the other arguments can, such as the default of
        // `read_terragrunt_config`.
        if !file.exists() && file.starts_with(&self.context.unit.repository.root) {
            self.trace.lacks_ignored_file |= paths::is_ignored(self.context.unit, &file);
            return Some(attempt(&Provenance::empty(), others));
        }

        let origins = self.file_origins(&file);
        Some(match name {
            "read_terragrunt_config" if file.is_dir() => self.read_config(&paths::config_in(&file)),
            "read_terragrunt_config" => self.read_config(&file),
            "read_tfvars_file" => encoded(variable_file(&file), &origins),
            "file" => encoded(
                decode(&file).map(|data| structure(&data, Strings::Plain)),
                &origins,
            ),
            "templatefile" => self.template_file(&file, others.first()?, scope)?.taint(&origins),
            _ => Provenance::of(origins),
        })
    }

    pub(super) fn file_origins(&self, file: &Path) -> Origins {
        if paths::is_public(self.context.unit, file) {
            Origins::new()
        } else {
            [Origin::PrivateFile].into()
        }
    }

    fn read_config(&mut self, file: &Path) -> Provenance {
        let key = (file.to_owned(), self.autoinclude.is_some());
        if let Some(known) = self.read.get(&key) {
            return known.clone();
        }
        let config = self.enter(file, |tracer| {
            tracer.config(file, file.parent().unwrap_or(file), false, Role::Explicit)
        });
        self.read.insert(key, config.clone());
        config
    }

    fn template_file(
        &mut self,
        file: &Path,
        variables: &Provenance,
        scope: &mut Scope,
    ) -> Option<Provenance> {
        let id = self.sources.add("template", paths::read(file)?);
        let (template, diags) = parse_template(&self.sources, id);

        scope.variables.push(variables.clone());
        let result = self.enter(file, |tracer| tracer.expression(&template, scope));
        scope.variables.pop();
        (!diags.has_errors()).then_some(result)
    }
}

/// The provenance of a text, such as JSON, whose decoded value has the provenance `content`. `origins` apply to both
/// the text and its content.
fn encoded(content: Option<Provenance>, origins: &Origins) -> Provenance {
    let content = content.unwrap_or_default().taint(origins);
    Provenance::of(origins.clone()).with_shape(Shape::Encoded(Rc::new(content)))
}

/// The provenance of `sops_decrypt_file`. The structure is known without decrypting, because SOPS leaves the keys of a
/// document readable, unless it encrypts the whole file under `data`.
fn sops(file: Option<PathBuf>) -> Provenance {
    let document = file
        .as_deref()
        .and_then(decode)
        .filter(|document| !document["data"].is_string());
    let content = document.and_then(|mut document| {
        document.as_object_mut()?.remove("sops")?;
        Some(structure(&document, Strings::Encrypted))
    });
    encoded(content, &[Origin::Sops].into())
}

fn decode(file: &Path) -> Option<Json> {
    let text = paths::read(file)?;
    serde_json::from_str(&text)
        .ok()
        .or_else(|| serde_saphyr::from_str(&text).ok())
}

/// The keys of a decoded document, without origins.
fn structure(data: &Json, strings: Strings) -> Provenance {
    let Json::Object(entries) = data else {
        let text = if strings == Strings::Plain {
            data.as_str()
        } else {
            None
        };
        return Provenance::default().with_text(text);
    };

    // A key is *certain* if Terragrunt's parser must read it as the same string. Other keys are left out, and the
    // object is then marked as having unlisted attributes.
    let is_certain =
        |key: &String| is_identifier(key) && !AMBIGUOUS_KEYS.contains(&key.to_lowercase().as_str());
    let certain = entries.iter().filter(|(key, _)| is_certain(key));
    let attributes = certain.map(|(key, value)| (key.clone(), structure(value, strings)));
    Provenance::object(
        attributes.collect(),
        (!entries.keys().all(is_certain)).then(Origins::new),
    )
}

fn variable_file(file: &Path) -> Option<Provenance> {
    let (values, diags) = parse_values_file(file.to_str()?, paths::read(file)?, &mut Sources::new());
    let attributes = values.iter().map(|(name, input)| {
        let text = match &input.value {
            InputValue::Value(value, _) => value.as_str().map(ToString::to_string),
            InputValue::Text(_) => None,
        };
        (name.to_string(), Provenance::default().with_text(text.as_deref()))
    });
    (!diags.has_errors()).then(|| Provenance::object(attributes.collect(), None))
}
