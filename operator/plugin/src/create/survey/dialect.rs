//! Infers whether a root is run with Terraform or OpenTofu.

use std::rc::Rc;

use ashlar_value::Dialect;

use super::script::Script;
use crate::create::{
    checkout::{Checkout, file_name, parent},
    evidence::Evidence,
};

pub(in crate::create) const LOCK_FILE: &str = ".terraform.lock.hcl";
/// The beginning of a quoted provider address in OpenTofu's registry.
pub(in crate::create) const OPENTOFU_PROVIDER: &str = "\"registry.opentofu.org/";
const TERRAFORM_PROVIDER: &str = "\"registry.terraform.io/";

#[derive(Clone)]
pub(in crate::create) struct DialectChoice {
    pub(in crate::create) dialect: Dialect,
    pub(in crate::create) evidence: Evidence,
}

impl DialectChoice {
    pub(in crate::create) fn new(dialect: Dialect, evidence: Evidence) -> Self {
        Self { dialect, evidence }
    }
}

impl Default for DialectChoice {
    fn default() -> Self {
        Self::new(
            Dialect::Terraform,
            Evidence::inferred("no script or lock file uses OpenTofu"),
        )
    }
}

pub(super) fn read_locks(top: &Checkout) -> Vec<(String, Dialect)> {
    let writer = |file: &str| {
        let text = top.read_lossy(file).ok()?;
        let registries = [
            (OPENTOFU_PROVIDER, Dialect::OpenTofu),
            (TERRAFORM_PROVIDER, Dialect::Terraform),
        ];
        let (_, dialect) = registries.into_iter().find(|(start, _)| text.contains(start))?;
        Some((parent(file).to_owned(), dialect))
    };
    top.files()
        .filter(|file| file_name(file) == LOCK_FILE)
        .filter_map(writer)
        .collect()
}

/// `near` has the scripts that may concern the root, ordered by their distance, and `all` has those of the repository.
///
/// If the signs conflict, the result is OpenTofu, because only that dialect keeps the objects that a state marks as retained.
pub(super) fn infer(
    root: &str,
    near: &[(usize, &Rc<Script>)],
    all: &[Rc<Script>],
    locks: &[(String, Dialect)],
) -> DialectChoice {
    let mentions_opentofu = |script: &Script| script.mentions_opentofu;
    let has_opentofu_locks = locks.iter().any(|(_, dialect)| *dialect == Dialect::OpenTofu);
    let Some(elsewhere) = all
        .iter()
        .find(|script| mentions_opentofu(script))
        .map(|script| format!("{} mentions OpenTofu", script.path))
        .or_else(|| has_opentofu_locks.then(|| "OpenTofu wrote other lock files".to_owned()))
    else {
        return DialectChoice::default();
    };

    let signs = near
        .iter()
        .filter(|(_, script)| !script.is_document && !script.programs.is_empty());
    let distance = signs.clone().next().map(|(distance, _)| *distance);
    let nearest = || {
        signs
            .clone()
            .filter(|(own, _)| Some(*own) == distance)
            .map(|(_, script)| script)
    };
    let user_of = |dialect| {
        nearest()
            .find(|script| script.programs.contains(&dialect))
            .map(|script| &script.path)
    };
    let has_terraform_lock = locks.contains(&(root.to_owned(), Dialect::Terraform));

    let inferred = |dialect, reason: String| DialectChoice::new(dialect, Evidence::inferred(reason));
    let open = |dialect, reason: String| DialectChoice::new(dialect, Evidence::open(reason));
    match (user_of(Dialect::OpenTofu), user_of(Dialect::Terraform)) {
        (Some(script), _) if has_terraform_lock => open(
            Dialect::OpenTofu,
            format!("{script} uses OpenTofu, but Terraform wrote the lock file"),
        ),
        (Some(script), None) => inferred(Dialect::OpenTofu, format!("{script} uses OpenTofu")),
        (Some(opentofu), Some(terraform)) => match nearest().find(|script| script.pins_opentofu()) {
            Some(pin) => inferred(Dialect::OpenTofu, format!("{} pins OpenTofu", pin.path)),
            None => open(
                Dialect::OpenTofu,
                format!("{opentofu} uses OpenTofu, but {terraform} uses Terraform"),
            ),
        },
        (None, Some(script)) if has_opentofu_locks && !has_terraform_lock => open(
            Dialect::Terraform,
            format!("{script} uses Terraform, but OpenTofu wrote other lock files"),
        ),
        (None, Some(script)) => match near
            .iter()
            .find(|(_, script)| mentions_opentofu(script) && !script.is_document)
        {
            Some((_, farther)) => open(
                Dialect::Terraform,
                format!("{script} uses Terraform, but {} mentions OpenTofu", farther.path),
            ),
            None => inferred(Dialect::Terraform, format!("{script} uses Terraform")),
        },
        (None, None) if has_terraform_lock => open(
            Dialect::Terraform,
            format!("Terraform wrote the lock file, but {elsewhere}"),
        ),
        (None, None)
            if has_opentofu_locks && locks.iter().all(|(_, dialect)| *dialect == Dialect::OpenTofu) =>
        {
            inferred(
                Dialect::OpenTofu,
                "OpenTofu wrote all lock files of the repository".to_owned(),
            )
        }
        // A mere mention is too little to propose OpenTofu.
        (None, None) => open(
            if has_opentofu_locks
                || all
                    .iter()
                    .any(|script| script.programs.contains(&Dialect::OpenTofu))
            {
                Dialect::OpenTofu
            } else {
                Dialect::Terraform
            },
            format!("the module shows no dialect, but {elsewhere}"),
        ),
    }
}
