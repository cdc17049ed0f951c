//! Determines where a directory's states are stored, from its `backend` block.
//!
//! Only the `local` backend is supported. A remote or relocated state is an error, because planning against an empty
//! state would create every resource again. `--ignore-backend` selects the local file despite a remote backend.
//!
//! To detect a relocation, the *configured* backend is compared with two records. `terraform init` records the
//! *initialized* backend, and Ashlar records the backend that it *last used*.

mod detect;
mod record;

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::bail;
use ashlar_command::terraform::data_dir;
use ashlar_config::LocalBackend;
use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_store::file::{DEFAULT, Workspaces};

pub(crate) use self::{detect::Scope, record::BackendRecord};
use self::{
    detect::{Backend, detect},
    record::TerraformBackend,
};
use crate::{args::BackendArgs, ui::Printer};

/// Explains how to migrate a remote state to the local file `path`.
fn migration_advice(path: &Path) -> String {
    let cwd = std::env::current_dir().unwrap_or_default();
    let path = path.strip_prefix(&cwd).unwrap_or(path);
    let path = path.strip_prefix(".").unwrap_or(path).display();
    format!(
        "This block stores the state remotely, but the Ashlar CLI uses a local state file. Continuing with \
         an empty state would create every resource again.\n\nTo migrate, run `terraform state pull > \
         {path}` and stop applying this configuration with Terraform. Then pass --ignore-backend to every \
         command, or set ASHLAR_IGNORE_BACKEND=1. If there is no remote state yet, only the option is \
         needed."
    )
}

/// Whether this is the warning that a `backend` or `cloud` block has no effect.
pub(crate) fn is_unused_warning(diag: &Diag) -> bool {
    matches!(diag.kind(), Some(DiagKind::UnusedBackend | DiagKind::UnusedCloud))
}

/// Removes the warning that a backend block has no effect, if the backend is local or `--ignore-backend` is set.
pub(crate) fn without_unused_warning(diags: Diags, dir: &Path, backend_args: BackendArgs) -> Diags {
    let is_handled =
        || backend_args.ignore_backend || matches!(detect(dir, Scope::BackendFiles), Ok(Backend::Local(_)));
    if !diags.iter().any(is_unused_warning) || !is_handled() {
        return diags;
    }

    diags
        .into_iter()
        .filter(|diag| !is_unused_warning(diag))
        .collect()
}

/// The locations of a directory's states with this local backend, or with the defaults.
fn layout(dir: &Path, backend: Option<&LocalBackend>) -> Workspaces {
    let defaults = Workspaces::of(dir).with_data_dir(&data_dir());
    let Some(LocalBackend {
        path, workspace_dir, ..
    }) = backend
    else {
        return defaults;
    };
    let path = path.as_deref().map(Path::new);
    defaults.with_backend_paths(path, workspace_dir.as_deref().map(Path::new))
}

/// Locates the states of a directory's workspaces. A caller that locks or creates a state must save the returned
/// record, so that later commands notice if the paths change.
///
/// Like Terraform, this fails if the backend differs from the one that `terraform init` recorded, or if its paths
/// changed while a state remains at the old path.
pub(crate) fn workspaces(
    dir: &Path,
    backend_args: BackendArgs,
    scope: Scope,
    selected_name: impl FnOnce(&Workspaces) -> Option<String>,
    printer: &Printer,
) -> anyhow::Result<(Workspaces, BackendRecord)> {
    let backend = match detect(dir, scope)? {
        Backend::Local(local) => Some(local),
        Backend::Remote(span, sources) if !backend_args.ignore_backend => {
            let defaults = layout(dir, None);
            let name = selected_name(&defaults).unwrap_or_else(|| DEFAULT.to_owned());
            let diag = Diag::error(
                "State is stored in a remote backend",
                migration_advice(&defaults.state(&name).path()),
            )
            .at(span);
            return Err(printer.report(&diag.into(), &sources));
        }
        Backend::Invalid(diags, sources) => return Err(printer.report(&diags, &sources)),
        Backend::Absent | Backend::Remote(..) => None,
    };
    let configured = layout(dir, backend.as_ref());

    let initialized = if backend_args.ignore_backend {
        None
    } else {
        initialized_backend(dir, &configured, printer)?
    };
    let last_used = record::last_used(dir)?.or(initialized);
    check_nothing_is_abandoned(&layout(dir, last_used.as_ref()), &configured, printer)?;

    Ok((configured, BackendRecord::new(dir, backend)))
}

/// The backend that `terraform init` recorded, if any. Fails if it stores the states elsewhere than the configured one.
fn initialized_backend(
    dir: &Path,
    configured: &Workspaces,
    printer: &Printer,
) -> anyhow::Result<Option<LocalBackend>> {
    match record::initialized(dir)? {
        None => Ok(None),
        Some(TerraformBackend::Local(local))
            if sample_paths(&layout(dir, Some(&local))) == sample_paths(configured) =>
        {
            Ok(Some(local))
        }
        Some(other) => {
            let diag = backend_mismatch_error(dir, &other, configured);
            Err(printer.reporter()(diag.into()))
        }
    }
}

/// Fails if a workspace's state would be left behind at its previous location.
fn check_nothing_is_abandoned(
    previous: &Workspaces,
    configured: &Workspaces,
    printer: &Printer,
) -> anyhow::Result<()> {
    for name in previous.all().map_err(printer.reporter())? {
        let old = previous.state(&name).path();
        let new = configured.state(&name).path();
        if let Some(reason) = abandoned_state_error(&name, &old, &new).map_err(printer.reporter())? {
            bail!(reason);
        }
    }
    Ok(())
}

/// The state paths of the default workspace and of an arbitrary named workspace. Two local backends store their states
/// in the same places if both paths are equal.
fn sample_paths(workspaces: &Workspaces) -> [PathBuf; 2] {
    [DEFAULT, "other"].map(|name| {
        let path = workspaces.state(name).path();
        std::path::absolute(&path).unwrap_or(path)
    })
}

/// The error for a backend that differs from Terraform's record, for example after `init -backend-config`.
fn backend_mismatch_error(dir: &Path, initialized: &TerraformBackend, configured: &Workspaces) -> Diag {
    let describe = |workspaces: &Workspaces| {
        let [state, _] = sample_paths(workspaces);
        let others = workspaces.directory("NAME");
        format!("{} (other workspaces: {})", state.display(), others.display())
    };

    let (location, advice) = match initialized {
        TerraformBackend::Local(local) => {
            let argument = |(name, value): (&str, &Option<Arc<str>>)| {
                let value = value.as_ref()?;
                Some(format!("\n    {name} = {value:?}"))
            };
            let arguments = [("path", &local.path), ("workspace_dir", &local.workspace_dir)];
            let arguments: String = arguments.into_iter().filter_map(argument).collect();
            (
                format!("in {}", describe(&layout(dir, Some(local)))),
                format!(
                    "To keep using that state, add this block to the configuration:\n\nterraform {{\n  \
                     backend \"local\" {{{arguments}\n  }}\n}}\n\nTo move the state to the configured \
                     location, run `terraform init -migrate-state`"
                ),
            )
        }
        TerraformBackend::Remote(kind) => (
            format!("in the {kind:?} backend"),
            "To move the state to the configured location, run `terraform init -migrate-state`".to_owned(),
        ),
    };

    let detail = format!(
        "According to {}, Terraform stores the state {location}. The configuration specifies {}. Using the \
         wrong state would create every resource again.\n\n{advice}. If the state is already there, pass \
         --ignore-backend to every command, or set ASHLAR_IGNORE_BACKEND=1.",
        record::terraform_record(dir).display(),
        describe(configured),
    );
    Diag::error("Terraform was initialized with another backend", detail)
}

/// Returns an error message if changing the state path from `old` to `new` would abandon a state.
fn abandoned_state_error(name: &str, old: &Path, new: &Path) -> Result<Option<String>, Diags> {
    let is_same_file =
        || matches!((old.canonicalize(), new.canonicalize()), (Ok(old), Ok(new)) if old == new);
    if old == new || !old.exists() || is_same_file() {
        return Ok(None);
    }

    let old_path = old.display();
    let new_path = new.display();
    if !new.exists() {
        return Ok(Some(format!(
            "The state path of workspace {name:?} changed to {new_path}, but the state is still in \
             {old_path}. Move the file or restore the previous backend configuration. Otherwise, every \
             resource would be created again."
        )));
    }

    let read_error = |error| {
        Diag::error(
            "Failed to read state file",
            format!("Cannot read {old_path}: {error}."),
        )
    };
    let state = ashlar_state::read(&std::fs::read(old).map_err(read_error)?).map_err(|diags| {
        diags.map(|mut diag| {
            diag.detail = format!("Previous state file {old_path}: {}", diag.detail);
            diag
        })
    })?;

    Ok((state.objects().count() > 0).then(|| {
        format!(
            "The state path of workspace {name:?} changed to {new_path}, but the previous state \
             {old_path} still contains resources. Any that are missing from the new state would be \
             created again. Restore the previous backend configuration, or rename {old_path} if the new \
             state is complete."
        )
    }))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn selected(dir: &Path) -> Result<(String, BackendRecord), String> {
        let found = workspaces(
            dir,
            BackendArgs {
                ignore_backend: false,
            },
            Scope::AllFiles,
            |_| None,
            &Printer::plain(),
        );
        let (workspaces, record) = found.map_err(|error| error.to_string())?;
        let path = workspaces.state(DEFAULT).path();
        Ok((path.strip_prefix(dir).unwrap().display().to_string(), record))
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
    fn changing_the_backend_cannot_abandon_a_state() {
        let root = tempfile::tempdir().unwrap();
        let dir = root.path();
        block(dir, "path = \"a.tfstate\"");
        assert_eq!(state_of(dir).unwrap(), "a.tfstate");
        // The path may change while no state exists. Reading it writes no record.
        block(dir, "path = \"b.tfstate\"");
        assert!(!dir.join(".ashlar").exists());
        let (path, record) = selected(dir).unwrap();
        assert_eq!(path, "b.tfstate");
        record.save().unwrap();
        fs::write(dir.join("b.tfstate"), state("")).unwrap();
        let other = dir.join("terraform.tfstate.d/prod");
        fs::create_dir_all(&other).unwrap();
        fs::write(other.join("terraform.tfstate"), "{}").unwrap();
        for changed in [
            "path = \"c.tfstate\"",
            "path = \"b.tfstate\"\nworkspace_dir = \"w\"",
        ] {
            block(dir, changed);
            let error = state_of(dir).unwrap_err();
            assert!(error.contains("created again"), "{error}");
        }
        fs::write(dir.join("main.tf"), "locals {}\n").unwrap();
        assert!(state_of(dir).unwrap_err().contains("created again"));
        block(dir, "path = var.where");
        assert!(state_of(dir).unwrap_err().contains("literal strings"));
        block(dir, "path = \"b.tfstate\"");
        assert_eq!(state_of(dir).unwrap(), "b.tfstate");
        // An unreadable file may contain a backend block.
        std::os::unix::fs::symlink("/nowhere", dir.join("z.tf")).unwrap();
        assert!(
            state_of(dir)
                .unwrap_err()
                .contains("Failed to read the configuration")
        );
    }

    #[test]
    fn a_state_at_the_new_path_does_not_hide_the_previous_one() {
        let root = tempfile::tempdir().unwrap();
        let dir = root.path();
        block(dir, "path = \"a.tfstate\"");
        selected(dir).unwrap().1.save().unwrap();
        fs::write(dir.join("a.tfstate"), state(OBJECT)).unwrap();
        fs::write(dir.join("b.tfstate"), state("")).unwrap();
        block(dir, "path = \"b.tfstate\"");
        assert!(state_of(dir).unwrap_err().contains("still contains resources"));
        fs::write(dir.join("a.tfstate"), "").unwrap();
        assert!(state_of(dir).is_err());
        // A symbolic link refers to the same state.
        fs::remove_file(dir.join("a.tfstate")).unwrap();
        std::os::unix::fs::symlink("b.tfstate", dir.join("a.tfstate")).unwrap();
        fs::write(dir.join("b.tfstate"), state(OBJECT)).unwrap();
        assert_eq!(state_of(dir).unwrap(), "b.tfstate");
        fs::remove_file(dir.join("a.tfstate")).unwrap();
        fs::write(dir.join("a.tfstate"), state("")).unwrap();
        assert_eq!(state_of(dir).unwrap(), "b.tfstate");
    }
}
