//! Where a folder's states lie: what its `backend` block says, as far as that is obeyed here, and what is done where it is not.
//!
//! A block that has the state kept elsewhere is refused by all that reads or writes a state, unless the person says to pass it over:
//! with an empty state in its place, all objects would be made a second time. Nothing here reads a state.
//!
//! Source of how such blocks override each other: `config`.

mod notes;

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::{Context, bail};
use ashlar_config::{LocalBackend, read_root};
use ashlar_diag::{Diag, Diags, Sources, Span};
use ashlar_runner::read_folder;
use ashlar_store::file::{DEFAULT, Workspaces};
use ashlar_value::Dialect;

use self::notes::Initialized;
pub(crate) use self::notes::Note;
use super::inputs;
use crate::printer::Printer;

/// Which files to parse in search of a backend.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scope {
    /// An error in any file stops the command.
    AllFiles,
    /// For commands that load the whole configuration later, and report its errors then.
    BackendFiles,
}

/// What is done about a block that has the state kept elsewhere.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Elsewhere {
    Refused,
    /// The state lies in the folder all the same.
    PassedOver,
}

/// What the folder's configuration says of it.
enum Said {
    Nothing,
    Local(LocalBackend),
    /// The state is kept elsewhere: where the block stands, in these texts.
    Elsewhere(Span, Box<Sources>),
    /// These faults may hide a block, or what overrides one.
    Hidden(Diags, Box<Sources>),
}

fn read(dir: &Path, dialect: Dialect, scope: Scope) -> anyhow::Result<Said> {
    let files = read_folder(dir, "", dialect)
        .with_context(|| format!("Failed to read the configuration in {}", dir.display()))?;
    let mut sources = Sources::new();
    let files = match scope {
        Scope::AllFiles => files,
        Scope::BackendFiles => inputs::mentioning(&files, &["backend", "cloud"]),
    };
    let (root, faults) = read_root(&files, dialect, &mut sources);
    if faults.has_errors() && scope == Scope::BackendFiles {
        // An override may refer to a file that was left out.
        return read(dir, dialect, Scope::AllFiles);
    }
    let sources = Box::new(sources);
    Ok(match (root.local_backend, root.cloud.or(root.backend)) {
        (_, Some(span)) if root.cloud.is_some() => Said::Elsewhere(span, sources),
        (None, Some(span)) => Said::Elsewhere(span, sources),
        _ if faults.has_errors() => Said::Hidden(faults, sources),
        (Some(local), _) => Said::Local(local),
        (None, None) => Said::Nothing,
    })
}

/// Reads the block. In whose language the configuration is read is not known everywhere it is asked for, so both must find the same;
/// but what is a fault in one of them alone hides nothing in the other.
fn said(dir: &Path, scope: Scope) -> anyhow::Result<Said> {
    let (found, other) = (
        read(dir, Dialect::Terraform, scope)?,
        read(dir, Dialect::OpenTofu, scope)?,
    );
    let is_same = match (&found, &other) {
        (Said::Hidden(..), _) | (_, Said::Hidden(..)) => true,
        (Said::Nothing, Said::Nothing) | (Said::Elsewhere(..), Said::Elsewhere(..)) => true,
        (Said::Local(one), Said::Local(other)) => one == other,
        (Said::Nothing | Said::Local(_) | Said::Elsewhere(..), _) => false,
    };
    if !is_same && scope == Scope::BackendFiles {
        // An error in another file may show which dialect the configuration is in.
        return said(dir, Scope::AllFiles);
    }
    if !is_same {
        bail!(
            "The .tofu and .tf files configure different backends. Declare a single backend block in a .tf \
             file."
        );
    }
    let found = match (found, other) {
        // What only one language takes for a fault is told by nobody.
        (Said::Hidden(faults, _), Said::Hidden(fewer, sources)) if fewer.len() < faults.len() => {
            Said::Hidden(fewer, sources)
        }
        (found @ Said::Hidden(..), Said::Hidden(..)) => found,
        (Said::Hidden(..), found) | (found, _) => found,
    };
    if matches!(&found, Said::Local(local) if !local.is_clear) {
        bail!("The path and workspace_dir arguments of the local backend must be literal strings.");
    }
    Ok(found)
}

/// Why nothing is done, and how to go on; `path`: where the state would lie here.
fn refusal(path: &Path) -> String {
    let here = std::env::current_dir().unwrap_or_default();
    let path = path.strip_prefix(&here).unwrap_or(path);
    let path = path.strip_prefix(".").unwrap_or(path).display();
    format!(
        "This block stores the state remotely, but the Ashlar CLI uses a local state file. Continuing with \
         an empty state would create every resource again.\n\nTo migrate, run `terraform state pull > \
         {path}` and stop applying this configuration with Terraform. Then pass --ignore-backend to every \
         command, or set ASHLAR_IGNORE_BACKEND=1. If there is no remote state yet, only the option is \
         needed."
    )
}

/// Diagnostics without the warning that a backend block has no effect, where it is one that is obeyed here, or where the person
/// said to pass it over.
pub(crate) fn without_settled(diags: Diags, dir: &Path, elsewhere: Elsewhere) -> Diags {
    const UNUSED: [&str; 2] = ["Unused backend block", "Unused cloud block"];
    let is_about = |diag: &Diag| UNUSED.contains(&&*diag.summary);
    let is_settled =
        || elsewhere == Elsewhere::PassedOver || matches!(said(dir, Scope::BackendFiles), Ok(Said::Local(_)));
    if !diags.iter().any(is_about) || !is_settled() {
        return diags;
    }
    diags.into_iter().filter(|diag| !is_about(diag)).collect()
}

fn laid(dir: &Path, backend: Option<&LocalBackend>) -> Workspaces {
    let own = Workspaces::of(dir).with_data_dir(&super::data_dir::path());
    let Some(LocalBackend {
        path, workspace_dir, ..
    }) = backend
    else {
        return own;
    };
    let path = path.as_deref().map(Path::new);
    own.within(path, workspace_dir.as_deref().map(Path::new))
}

/// The workspaces of a folder: where the root module's `backend "local"` block says, if it has one; with the note of it, for who comes
/// to change a state there. A block that is not what Terraform was initialized with is refused, and one that came, went or
/// changed while there are states where it said before, as Terraform does until `init` is told what to do.
/// `name` tells the workspace that commands work in.
pub(crate) fn workspaces(
    dir: &Path,
    elsewhere: Elsewhere,
    scope: Scope,
    name: impl FnOnce(&Workspaces) -> Option<String>,
    printer: &Printer,
) -> anyhow::Result<(Workspaces, Note)> {
    let backend = match said(dir, scope)? {
        Said::Local(local) => Some(local),
        Said::Elsewhere(span, sources) if elsewhere == Elsewhere::Refused => {
            let own = laid(dir, None);
            let name = name(&own).unwrap_or_else(|| DEFAULT.to_owned());
            let diag = Diag::error(
                "State is stored in a remote backend",
                refusal(&own.state(&name).path()),
            )
            .at(span);
            return Err(printer.told(&diag.into(), &sources));
        }
        Said::Hidden(faults, sources) => return Err(printer.told(&faults, &sources)),
        Said::Nothing | Said::Elsewhere(..) => None,
    };
    let there = laid(dir, backend.as_ref());
    let told = |diags: &Diags| printer.told(diags, &Sources::new());
    let initialized = match elsewhere {
        Elsewhere::Refused => notes::initialized(dir)?,
        Elsewhere::PassedOver => None,
    };
    let settled = match initialized {
        None => None,
        Some(Initialized::Local(local)) if places(&laid(dir, Some(&local))) == places(&there) => Some(local),
        Some(other) => return Err(told(&uninitialized(dir, &other, &there).into())),
    };
    let before = laid(dir, notes::used(dir)?.or(settled).as_ref());
    for name in before.all().map_err(|diags| told(&diags))? {
        let (old, new) = (before.state(&name).path(), there.state(&name).path());
        if let Some(why) = left_behind(&name, &old, &new).map_err(|diags| told(&diags))? {
            bail!(why);
        }
    }
    Ok((there, Note::of(dir, backend)))
}

/// Where the state of the workspace that is always there lies, and, as one of them, that of another.
fn places(workspaces: &Workspaces) -> [PathBuf; 2] {
    [DEFAULT, "other"].map(|name| {
        let path = workspaces.state(name).path();
        std::path::absolute(&path).unwrap_or(path)
    })
}

/// Terraform was initialized with another backend than the configuration says, be it that `init` was given the rest of a block.
fn uninitialized(dir: &Path, initialized: &Initialized, there: &Workspaces) -> Diag {
    let shown = |workspaces: &Workspaces| {
        let [state, _] = places(workspaces);
        let folder = workspaces.folder("NAME");
        format!("{} (other workspaces: {})", state.display(), folder.display())
    };
    let (kept, mend) = match initialized {
        Initialized::Local(local) => {
            let argument = |(name, value): (&str, &Option<Arc<str>>)| {
                let value = value.as_ref()?;
                Some(format!("\n    {name} = {value:?}"))
            };
            let arguments = [("path", &local.path), ("workspace_dir", &local.workspace_dir)];
            let arguments: String = arguments.into_iter().filter_map(argument).collect();
            (
                format!("in {}", shown(&laid(dir, Some(local)))),
                format!(
                    "To keep using that state, add this block to the configuration:\n\nterraform {{\n  \
                     backend \"local\" {{{arguments}\n  }}\n}}\n\nTo move the state to the configured \
                     location, run `terraform init -migrate-state`"
                ),
            )
        }
        Initialized::Elsewhere(kind) => (
            format!("in the {kind:?} backend"),
            "To move the state to the configured location, run `terraform init -migrate-state`".to_owned(),
        ),
    };
    let detail = format!(
        "According to {}, Terraform stores the state {kept}. The configuration specifies {}. Using the \
         wrong state would create every resource again.\n\n{mend}. If the state is already there, pass \
         --ignore-backend to every command, or set ASHLAR_IGNORE_BACKEND=1.",
        notes::terraform_record(dir).display(),
        shown(there),
    );
    Diag::error("Terraform was initialized with another backend", detail)
}

/// Why a state that lay in `old` must not be looked for in `new`, if it must not.
fn left_behind(name: &str, old: &Path, new: &Path) -> Result<Option<String>, Diags> {
    let is_one = || matches!((old.canonicalize(), new.canonicalize()), (Ok(old), Ok(new)) if old == new);
    if old == new || !old.exists() || is_one() {
        return Ok(None);
    }
    let (old_place, new_place) = (old.display(), new.display());
    if !new.exists() {
        return Ok(Some(format!(
            "The state path of workspace {name:?} changed to {new_place}, but the state is still in \
             {old_place}. Move the file or restore the previous backend configuration. Otherwise, every \
             resource would be created again."
        )));
    }
    let unread = |error| {
        Diag::error(
            "Failed to read state file",
            format!("Cannot read {old_place}: {error}."),
        )
    };
    let state = ashlar_state::read(&std::fs::read(old).map_err(unread)?).map_err(|diags| {
        diags.map(|mut diag| {
            diag.detail = format!("Previous state file {old_place}: {}", diag.detail);
            diag
        })
    })?;
    Ok((state.objects().count() > 0).then(|| {
        format!(
            "The state path of workspace {name:?} changed to {new_place}, but the previous state \
             {old_place} still contains resources. Any that are missing from the new state would be \
             created again. Restore the previous backend configuration, or rename {old_place} if the new \
             state is complete."
        )
    }))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn selected(dir: &Path) -> Result<(String, Note), String> {
        let found = workspaces(
            dir,
            Elsewhere::Refused,
            Scope::AllFiles,
            |_| None,
            &Printer::new(true),
        );
        let (workspaces, note) = found.map_err(|error| error.to_string())?;
        let path = workspaces.state(DEFAULT).path();
        Ok((path.strip_prefix(dir).unwrap().display().to_string(), note))
    }

    fn state_of(dir: &Path) -> Result<String, String> {
        selected(dir).map(|(path, _)| path)
    }

    fn block(dir: &Path, arguments: &str) {
        let text = format!("terraform {{\n  backend \"local\" {{\n{arguments}\n  }}\n}}\n");
        fs::write(dir.join("main.tf"), text).unwrap();
    }

    fn state(resources: &str) -> String {
        format!(
            "{{\"version\": 4, \"terraform_version\": \"1.15.5\", \"serial\": 1, \"lineage\": \"l\", \"outputs\": {{}}, \"resources\": \
             [{resources}]}}"
        )
    }

    const OBJECT: &str = r#"{"mode": "managed", "type": "terraform_data", "name": "a",
        "provider": "provider[\"terraform.io/builtin/terraform\"]",
        "instances": [{"schema_version": 0, "attributes": {"id": "1"}}]}"#;

    #[test]
    fn a_state_is_not_left_behind_where_the_backend_block_changes() {
        let root = tempfile::tempdir().unwrap();
        let dir = root.path();
        block(dir, "path = \"a.tfstate\"");
        assert_eq!(state_of(dir).unwrap(), "a.tfstate");
        // Nothing was made yet, so it may change; and who only looks writes nothing.
        block(dir, "path = \"b.tfstate\"");
        assert!(!dir.join(".ashlar").exists());
        let (path, note) = selected(dir).unwrap();
        assert_eq!(path, "b.tfstate");
        note.keep().unwrap();
        fs::write(dir.join("b.tfstate"), state("")).unwrap();
        let other = dir.join("terraform.tfstate.d/prod");
        fs::create_dir_all(&other).unwrap();
        fs::write(other.join("terraform.tfstate"), "{}").unwrap();
        for changed in [
            "path = \"c.tfstate\"",
            "path = \"b.tfstate\"\nworkspace_dir = \"w\"",
        ] {
            block(dir, changed);
            let refused = state_of(dir).unwrap_err();
            assert!(refused.contains("created again"), "{refused}");
        }
        fs::write(dir.join("main.tf"), "locals {}\n").unwrap();
        assert!(state_of(dir).unwrap_err().contains("created again"));
        block(dir, "path = var.where");
        assert!(state_of(dir).unwrap_err().contains("literal strings"));
        block(dir, "path = \"b.tfstate\"");
        assert_eq!(state_of(dir).unwrap(), "b.tfstate");
        // What cannot be read is not taken for no block.
        std::os::unix::fs::symlink("/nowhere", dir.join("z.tf")).unwrap();
        assert!(
            state_of(dir)
                .unwrap_err()
                .contains("Failed to read the configuration")
        );
    }

    #[test]
    fn a_state_that_lies_there_is_not_taken_for_the_one_that_was_used() {
        let root = tempfile::tempdir().unwrap();
        let dir = root.path();
        block(dir, "path = \"a.tfstate\"");
        selected(dir).unwrap().1.keep().unwrap();
        fs::write(dir.join("a.tfstate"), state(OBJECT)).unwrap();
        fs::write(dir.join("b.tfstate"), state("")).unwrap();
        block(dir, "path = \"b.tfstate\"");
        assert!(state_of(dir).unwrap_err().contains("still contains resources"));
        fs::write(dir.join("a.tfstate"), "").unwrap();
        assert!(state_of(dir).is_err());
        // By another name it is still the same.
        fs::remove_file(dir.join("a.tfstate")).unwrap();
        std::os::unix::fs::symlink("b.tfstate", dir.join("a.tfstate")).unwrap();
        fs::write(dir.join("b.tfstate"), state(OBJECT)).unwrap();
        assert_eq!(state_of(dir).unwrap(), "b.tfstate");
        fs::remove_file(dir.join("a.tfstate")).unwrap();
        fs::write(dir.join("a.tfstate"), state("")).unwrap();
        assert_eq!(state_of(dir).unwrap(), "b.tfstate");
    }
}
