//! The plan files of `plan --out`, `apply FILE` and `show FILE`.
//!
//! A file consists of [`MAGIC`], a [`Header`] as one line of JSON, and the plan in the encoding that the operator
//! stores. The file is not encrypted, so its permissions allow only its owner to read it.

use std::{
    io::Write,
    path::{Path, PathBuf},
};

use anyhow::{Context, bail};
use ashlar_diag::Sources;
use ashlar_plan::wire;
use ashlar_runner::check_apply_inputs;
use ashlar_store::Recovered;
use serde::{Deserialize, Serialize};

use super::{
    inputs,
    session::{PreparedPlan, Session},
};
use crate::args::VariableArgs;

const MAGIC: &[u8] = b"ashlar plan ";
/// The first bytes of a ZIP archive.
const ZIP_MAGIC: &[u8] = b"PK\x03\x04";

/// The circumstances of planning that the plan itself does not record.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Header {
    /// The digest of the last plan whose apply started.
    #[serde(rename = "begun")]
    last_started: Option<String>,
    /// The action and address of each *uncertain change*: one that an interrupted run started, and whose outcome is
    /// unknown.
    uncertain: Vec<(String, String)>,
    /// The root module's directory.
    #[serde(default, rename = "folder")]
    directory: Option<PathBuf>,
}

impl Header {
    pub(crate) fn with_directory(mut self, directory: &Path) -> Self {
        self.directory = directory.canonicalize().ok();
        self
    }

    /// Returns an error message if the plan belongs to another directory that exists. If that directory does not exist,
    /// `current_dir` may be a copy of it on another machine.
    fn directory_error(&self, current_dir: &Path) -> Option<String> {
        let directory = self.directory.as_ref().filter(|directory| directory.is_dir())?;
        (current_dir.canonicalize().ok().as_ref() != Some(directory)).then(|| {
            format!(
                "The plan was created for the directory {}, not {}. Apply it with `--dir {}`.",
                directory.display(),
                current_dir.display(),
                ashlar_api::shell_word(&directory.to_string_lossy())
            )
        })
    }

    pub(crate) fn new(recovered: &Recovered) -> Self {
        let uncertain = recovered.uncertain.iter();
        Self {
            last_started: recovered.begun.clone(),
            uncertain: uncertain
                .map(|intent| (intent.action.clone(), intent.subject.to_string()))
                .collect(),
            directory: None,
        }
    }

    /// Returns an error message if an apply has started, or a change has become uncertain, since planning.
    fn stale_error(&self, current: &Self) -> Option<String> {
        let new_change = current
            .uncertain
            .iter()
            .find(|change| !self.uncertain.contains(change));
        if let Some((action, subject)) = new_change {
            return Some(format!(
                "Saved plan is stale: a later run was interrupted while trying to {action} {subject}, and \
                 the outcome is unknown. Check the remote object and create a new plan."
            ));
        }
        (self.last_started != current.last_started).then(|| {
            "Saved plan is stale: an apply has started since the plan was created. Create a new plan."
                .to_owned()
        })
    }
}

/// Writes a plan file atomically.
pub(crate) fn save(path: &Path, bytes: &[u8], header: &Header) -> anyhow::Result<()> {
    let context = || format!("Failed to write plan file {}", path.display());
    let directory = match path.parent() {
        Some(directory) if !directory.as_os_str().is_empty() => directory,
        _ => Path::new("."),
    };

    let mut file = tempfile::NamedTempFile::new_in(directory).with_context(context)?;
    let line = serde_json::to_vec(header).with_context(context)?;
    for part in [MAGIC, &line, b"\n", bytes] {
        file.write_all(part).with_context(context)?;
    }
    file.persist(path).with_context(context)?;
    Ok(())
}

pub(crate) fn is_plan(bytes: &[u8]) -> bool {
    bytes.starts_with(MAGIC)
}

/// Fails for a plan file of Terraform or OpenTofu, which is a ZIP archive.
pub(crate) fn reject_terraform_plan(path: &Path, bytes: &[u8]) -> anyhow::Result<()> {
    anyhow::ensure!(
        !bytes.starts_with(ZIP_MAGIC),
        "{} is a Terraform or OpenTofu plan file, which Ashlar cannot read. Use the tool that created it, \
        or create a new plan with `ashlar plan --out FILE`.",
        path.display()
    );
    Ok(())
}

/// Splits a plan file into its header and the encoded plan.
pub(crate) fn split(bytes: &[u8]) -> Option<(Header, &[u8])> {
    let rest = bytes.strip_prefix(MAGIC)?;
    let end = rest.iter().position(|byte| *byte == b'\n')?;
    let (line, plan) = rest.split_at_checked(end)?;
    Some((serde_json::from_slice(line).ok()?, plan.get(1..)?))
}

/// Reads a saved plan, and verifies that it is valid for the current directory, workspace and state.
pub(crate) fn open(
    session: &Session<'_>,
    path: &Path,
    values: &VariableArgs,
    recovered: &Recovered,
) -> anyhow::Result<PreparedPlan> {
    let bytes =
        std::fs::read(path).with_context(|| format!("Failed to load {:?} as a plan file", path.display()))?;
    reject_terraform_plan(path, &bytes)?;
    let Some((header, stored)) = split(&bytes) else {
        bail!(
            "Failed to load {:?} as a plan file: the format is not recognized. Create a new plan with \
             `ashlar plan --out FILE`.",
            path.display()
        );
    };

    if let Some(reason) = header.directory_error(&session.workdir.path) {
        bail!("{reason}");
    }

    let plan = wire::decode(stored).map_err(session.printer.reporter())?;
    if plan.options.workspace != session.workspace.name {
        bail!(
            "The plan was created for workspace {:?}, but workspace {:?} is selected. Switch with `ashlar \
             workspace select`, or create a new plan.",
            plan.options.workspace,
            session.workspace.name
        );
    }

    if plan.errored {
        bail!("Cannot apply incomplete plan: planning failed. Fix the errors and create a new plan.");
    }
    if let Some(error) = plan.stale_state_error(&recovered.state) {
        return Err(session.printer.report(&error.into(), &Sources::new()));
    }
    if let Some(reason) = header.stale_error(&Header::new(recovered)) {
        bail!("{reason}");
    }

    let mut sources = Sources::new();
    let (inputs, diags) = inputs::collect_variables(&session.workdir.path, values, &mut sources)?;
    if diags.has_errors() {
        return Err(session.printer.report(&diags, &sources));
    }

    // Check the variables before the apply is recorded as started, so that the user can retry with the same plan.
    let diags = check_apply_inputs(&plan, &inputs, &mut sources);
    if diags.has_errors() {
        return Err(session.printer.report(&diags, &sources));
    }

    Ok(PreparedPlan {
        plan,
        bytes: Vec::new(),
        digest: None,
        inputs,
        sources,
    })
}

#[cfg(test)]
mod tests {
    use ashlar_port::{Intent, Subject};

    use super::*;

    #[test]
    fn a_later_apply_or_uncertain_change_makes_a_plan_stale() {
        let header = |begun: Option<&str>, uncertain: &[&str]| {
            let intent = |address: &&str| Intent {
                subject: Subject::Object(address.parse().unwrap(), None),
                action: "create".to_owned(),
            };
            Header::new(&Recovered {
                begun: begun.map(str::to_owned),
                uncertain: uncertain.iter().map(intent).collect(),
                ..Recovered::default()
            })
        };
        let check = |planned: &Header, current: &Header| planned.stale_error(current).is_none();
        let planned = header(Some("d"), &["a.b"]);
        assert!(check(&planned, &header(Some("d"), &["a.b"])));
        assert!(
            check(&planned, &header(Some("d"), &[])),
            "the change was resolved"
        );
        assert!(
            !check(&planned, &header(Some("e"), &["a.b"])),
            "another apply started"
        );
        assert!(!check(&planned, &header(Some("d"), &["a.b", "a.c"])));
        assert!(!check(&header(None, &[]), &header(Some("d"), &[])));
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("plan");
        save(&path, b"bytes\n{", &planned).unwrap();
        let bytes = std::fs::read(path).unwrap();
        assert!(
            bytes.starts_with(br#"ashlar plan {"begun":"d","uncertain":[["create","a.b"]],"folder":null}"#)
        );
        assert_eq!(split(&bytes), Some((planned, &b"bytes\n{"[..])));
        assert_eq!(split(b"{\n"), None);
    }
}
