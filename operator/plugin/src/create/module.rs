//! Reads the dialect, backend, version pins and required variables of a root module from the files that Git tracks.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    sync::Arc,
};

use anyhow::ensure;
use ashlar_command::terraform::filter_by_block_type;
use ashlar_config::{BackendBlock, Encryption, Files, Input, implemented_releases, is_config, read_root};
use ashlar_diag::Sources;
use ashlar_eval::evaluate_constant;
use ashlar_value::Dialect;

use super::{
    answer::Answer,
    args::dialect_option,
    checkout::Checkout,
    children,
    evidence::{Basis, Choice, Evidence},
    needs::Usage,
    note::{Note, abridge},
    outline::Outline,
    survey::{DialectChoice, LOCK_FILE, OPENTOFU_PROVIDER},
    values::{Assignments, assignments, check, inputs, is_automatic, set_argument, text_of},
};

/// What the Workspace needs to know about its root module.
#[derive(Clone)]
pub(super) struct RootModule {
    pub(super) dialect: Dialect,
    pub(super) dialect_evidence: Evidence,
    /// Type of the backend, or `cloud`.
    pub(super) backend: Option<String>,
    pub(super) backend_arguments: Assignments,
    /// What the module and its local child modules take from the machine.
    pub(super) usage: Usage,
    pub(super) variables: BTreeSet<String>,
    pub(super) required_variables: Vec<String>,
    pub(super) sensitive_variables: BTreeSet<String>,
    /// The default value of each optional variable.
    pub(super) defaults: Assignments,
    /// Whether the module or a local child module uses `terraform.workspace`.
    pub(super) reads_workspace: bool,
    /// The `required_version` constraints that exclude every release that Ashlar implements, in the module and its
    /// local child modules.
    pub(super) pins: Vec<String>,
    files: Files,
    /// The keys of `spec.source.extraFiles`.
    extra_names: BTreeSet<String>,
}

impl RootModule {
    /// Reads the module from the tracked files and `extra_files`, which become `spec.source.extraFiles`. An extra file
    /// replaces a tracked file of the same name.
    pub(super) fn read(
        checkout: &Checkout,
        extra_files: &BTreeMap<String, String>,
        dialect: DialectChoice,
        notes: &mut Vec<Note>,
    ) -> anyhow::Result<Self> {
        let mut files = checkout.config_files(Dialect::OpenTofu)?;
        files.retain(|(name, _)| !extra_files.contains_key(&**name));
        files.extend(config_files(extra_files));
        files.sort();

        let lock = extra_files
            .get(LOCK_FILE)
            .cloned()
            .or_else(|| checkout.read(LOCK_FILE).ok());
        let (mut module, outline) = Self::parse(files, extra_files, lock.as_ref(), dialect)?;
        ensure!(
            !module.files.is_empty(),
            "Git tracks no .tf files in {}. Pass the directory of the root module, and commit its \
             files. To search the subdirectories, pass --recursive.",
            checkout.directory.display()
        );

        notes.extend(untracked_inputs(checkout, extra_files, module.dialect)?);
        if module.dialect == Dialect::OpenTofu && Encryption::read(&module.files, "").state.is_encrypted() {
            notes.push(Note::need(
                "an unencrypted state",
                "The module has an encryption block. Ashlar cannot read a state that OpenTofu encrypted, so \
                 copy it with `tofu state pull` and `ashlar state push`.",
            ));
        }
        notes.extend(dangling_links(checkout));

        children::add(&mut module, checkout, &outline, extra_files, notes);
        Ok(module)
    }

    /// Describes a module in another repository, whose files cannot be read. Only `extra_files` are known.
    pub(super) fn from_extra_files(
        extra_files: &BTreeMap<String, String>,
        dialect: DialectChoice,
    ) -> anyhow::Result<Self> {
        let (module, _) = Self::parse(
            config_files(extra_files),
            extra_files,
            extra_files.get(LOCK_FILE),
            dialect,
        )?;
        Ok(module)
    }

    /// Parses the files. Unless `choice` is declared, the module's own signs of a dialect replace it.
    fn parse(
        files: Files,
        extra_files: &BTreeMap<String, String>,
        lock: Option<&String>,
        choice: DialectChoice,
    ) -> anyhow::Result<(Self, Outline)> {
        if choice.evidence.basis == Basis::Declared {
            return Self::parse_as(files, extra_files, choice);
        }
        if let Some(reason) = sign_of_opentofu(&files, lock) {
            return Self::parse_as(
                files,
                extra_files,
                DialectChoice::new(Dialect::OpenTofu, Evidence::declared(reason)),
            );
        }

        let other = choice.dialect.other();
        let other = DialectChoice::new(
            other,
            Evidence::declared(format!("the module is valid only in {}", other.name())),
        );
        match Self::parse_as(files.clone(), extra_files, choice) {
            Ok(parsed) => Ok(parsed),
            Err(error) => Self::parse_as(files, extra_files, other).map_err(|_| error),
        }
    }

    fn parse_as(
        mut files: Files,
        extra_files: &BTreeMap<String, String>,
        DialectChoice { dialect, evidence }: DialectChoice,
    ) -> anyhow::Result<(Self, Outline)> {
        files.retain(|(name, _)| is_config(name, dialect));
        let mut sources = Sources::new();
        let (module, diags) = read_root(&files, dialect, &mut sources);
        check(&diags, &sources)?;
        let outline = Outline::new(&module, &files, &sources);
        let settings = filter_by_block_type(&files, &["backend", "cloud"]);
        let (backend, backend_arguments) =
            read_backend(&settings, &BTreeMap::new(), "default", &mut sources).unzip();

        let variables = || module.variables.values();
        let required = variables().filter(|variable| variable.default.is_none());
        let sensitive = variables().filter(|variable| variable.sensitive);
        let defaults = variables()
            .filter_map(|variable| Some((variable.name.to_string(), text_of(variable.default.as_ref()?))));

        let root = Self {
            dialect,
            dialect_evidence: evidence,
            backend,
            backend_arguments: backend_arguments.unwrap_or_default(),
            usage: outline.usage.clone(),
            variables: outline.variables.clone(),
            sensitive_variables: sensitive.map(|variable| variable.name.to_string()).collect(),
            defaults: defaults.collect(),
            required_variables: required.map(|variable| variable.name.to_string()).collect(),
            reads_workspace: outline.reads_workspace,
            pins: outline.pins.clone(),
            files,
            extra_names: extra_files.keys().cloned().collect(),
        };
        Ok((root, outline))
    }

    /// The required variables that are set neither in the variable `files` nor in an *automatic* variable file, which
    /// Terraform loads without `-var-file`.
    pub(super) fn unset_variables(
        &self,
        checkout: &Checkout,
        files: &[String],
    ) -> anyhow::Result<Vec<String>> {
        let assigned = assignments(checkout, self.with_automatic(checkout, files))?;
        let mut unset = self.required_variables.clone();
        unset.retain(|name| !assigned.contains_key(name));
        Ok(unset)
    }

    /// The arguments of the backend block in one environment. In OpenTofu, they can depend on variables.
    pub(super) fn backend_block(
        &self,
        checkout: &Checkout,
        variable_files: &[String],
        workspace: &str,
    ) -> anyhow::Result<Assignments> {
        let mut arguments = self.backend_arguments.clone();
        if self.dialect == Dialect::OpenTofu {
            let mut sources = Sources::new();
            let variables = inputs(
                checkout,
                self.with_automatic(checkout, variable_files),
                &mut sources,
            )?;
            let (_, evaluated) =
                read_backend(&self.files, &variables, workspace, &mut sources).unwrap_or_default();
            arguments.extend(evaluated);
        }
        Ok(arguments)
    }

    /// The backend block, or else an empty one of this type.
    pub(super) fn backend_block_or(&self, ty: &str, sources: &mut Sources) -> Option<BackendBlock> {
        BackendBlock::read_or(&self.files, self.dialect, Some(ty), sources).0
    }

    /// A note if the repository does not show the dialect.
    pub(super) fn dialect_note(&self) -> Option<Note> {
        let Evidence { basis, reason } = &self.dialect_evidence;
        let option = dialect_option(self.dialect);
        let text = format!(
            "The dialect is a guess: {reason}. Pass --dialect with the program that applies this stack."
        );
        let note = Note::need(format!("confirm {option}"), text).opens(Choice::Dialect, reason);
        (*basis == Basis::Open).then(|| note.answered_by(Answer::Harmless(option)))
    }

    /// Lists the automatic variable files and then `files`, in the order of their precedence, without the extra files.
    pub(super) fn with_automatic<'a>(&self, checkout: &'a Checkout, files: &'a [String]) -> Vec<&'a str> {
        let mut all: Vec<_> = checkout.own_files().filter(|file| is_automatic(file)).collect();
        all.retain(|file| !checkout.is_dangling(file));
        all.sort_by_key(|file| file.contains(".auto."));
        all.extend(files.iter().map(String::as_str));
        all.retain(|file| !self.extra_names.contains(*file));
        all
    }

    /// Names the version constraints that need `requiredVersion: Warn`, if there are any.
    pub(super) fn pin_note(&self) -> Option<Note> {
        (!self.pins.is_empty()).then(|| {
            Note::need(
                format!("review required_version: {}", abridge(&self.pins)),
                format!(
                    "Ashlar implements {}, which required_version excludes at {}. The Workspace has \
                     `requiredVersion: Warn`, so check that its plan has no changes.",
                    implemented_releases(self.dialect),
                    self.pins.join(", ")
                ),
            )
        })
    }
}

fn config_files(files: &BTreeMap<String, String>) -> Files {
    let files = files
        .iter()
        .filter(|(name, _)| !name.contains('/') && is_config(name, Dialect::OpenTofu));
    files
        .map(|(name, text)| (name.as_str().into(), text.as_str().into()))
        .collect()
}

/// Returns the type and the arguments of the `backend` or `cloud` block.
fn read_backend(
    files: &Files,
    variables: &BTreeMap<Arc<str>, Input>,
    workspace: &str,
    sources: &mut Sources,
) -> Option<(String, Assignments)> {
    // The name of each argument is needed even if its value cannot be evaluated. Only the OpenTofu dialect retains
    // unevaluated arguments, so the block is read as OpenTofu whatever the module's dialect.
    let (block, _) = BackendBlock::read(files, Dialect::OpenTofu, sources);
    let block = block?;

    let mut arguments = Assignments::new();
    for argument in &block.module().backend_arguments {
        let (value, diags) = evaluate_constant(&argument.expr);
        arguments.insert(argument.name.name.to_string(), None);
        if !diags.has_errors() {
            set_argument(&mut arguments, &argument.name.name, &value);
        }
    }

    for (name, value) in block
        .evaluate(variables, workspace, None, sources)
        .unwrap_or_default()
    {
        set_argument(&mut arguments, &name, &value);
    }
    Some((block.kind().to_owned(), arguments))
}

fn sign_of_opentofu(files: &Files, lock: Option<&String>) -> Option<&'static str> {
    let is_source =
        |line: &str| line.contains(OPENTOFU_PROVIDER) && !line.trim_start().starts_with(['#', '/']);
    if files.iter().any(|(name, _)| !is_config(name, Dialect::Terraform)) {
        Some("the module has .tofu files")
    } else if lock.is_some_and(|text| text.contains(OPENTOFU_PROVIDER)) {
        Some("OpenTofu wrote the lock file")
    } else if files.iter().any(|(_, text)| text.lines().any(is_source)) {
        Some("the module uses OpenTofu's registry")
    } else {
        None
    }
}

/// A note for each automatic variable file that is a link to a file which Git does not track.
fn dangling_links(checkout: &Checkout) -> impl Iterator<Item = Note> {
    let links = checkout
        .own_files()
        .filter(|file| is_automatic(file) && checkout.is_dangling(file));
    links.map(|link| {
        let target = fs::read_link(checkout.directory.join(link)).unwrap_or_default();
        let text = format!(
            "{link} is a link to {}, which Git does not track. Commit that file, or pass its values with \
             --vars-from.",
            target.display()
        );
        Note::need(format!("the values of {link}"), text)
    })
}

/// Names the files that Terraform would load here, but that the operator does not receive.
fn untracked_inputs(
    checkout: &Checkout,
    extra_files: &BTreeMap<String, String>,
    dialect: Dialect,
) -> anyhow::Result<Option<Note>> {
    let mut names: Vec<_> = fs::read_dir(&checkout.directory)?
        .filter_map(|entry| entry.ok()?.file_name().into_string().ok())
        .filter(|name| is_config(name, dialect) || is_automatic(name) || name == LOCK_FILE)
        .filter(|name| !checkout.tracks(name) && !extra_files.contains_key(name))
        .collect();
    names.sort();

    let text = format!(
        "Git does not track {}, so the operator's plan can differ from yours. Commit each file, or pass secret values with \
         --vars-from.",
        names.join(", ")
    );
    Ok(match &names[..] {
        [] => None,
        [only] if only == LOCK_FILE => Some(Note::info(text)),
        _ => Some(Note::need(format!("untracked files: {}", abridge(&names)), text)),
    })
}
