//! Traces function calls. The result of a function that is not named here is unknown.
//!
//! To *trace* a call is to compute its [`Provenance`], which lists its *origins*: the sources outside the committed
//! files, which may be secret. A result has the origins of its arguments, and a function such as `get_env` or `run_cmd`
//! adds its own. An unknown result counts as secret too. Functions that build paths are also evaluated, so that the
//! trace can open the files that the configuration reads.

use std::path::{Path, PathBuf};

use ashlar_syntax::Call;

use super::{Role, Scope, Tracer};
use crate::{
    create::terragrunt::{
        paths::{self, CONFIG_FILE},
        provenance::{Origin, Provenance, Shape},
    },
    generated::relative_path,
    paths::with_slashes,
};

/// Functions that reveal only their arguments, the layout of the checkout, or the AWS account. Their result has the origins of
/// their arguments, and no others.
const TRANSPARENT: &str = "abs abspath alltrue anytrue base64decode base64encode base64gzip base64sha256 base64sha512 \
    basename can ceil chomp chunklist cidrhost cidrnetmask cidrsubnet cidrsubnets coalesce coalescelist compact concat \
    constraint_check contains csvdecode deep_merge dirname distinct element endswith fileexists fileset \
    find_in_parent_folders flatten floor format formatdate formatlist get_aws_account_alias get_aws_account_id \
    get_default_retryable_errors get_original_terragrunt_dir get_parent_terragrunt_dir get_path_from_repo_root \
    get_path_to_repo_root get_repo_root get_terraform_commands_that_need_input get_terraform_commands_that_need_locking \
    get_terraform_commands_that_need_parallelism get_terraform_commands_that_need_vars get_terragrunt_dir indent index \
    join jsondecode jsonencode keys length log lookup lower matchkeys max md5 merge min nonsensitive one parseint \
    path_relative_from_include path_relative_to_include pow range regex regexall replace reverse setintersection \
    setproduct setsubtract setunion sha1 sha256 sha512 signum slice sort split startswith strcontains strrev substr sum \
    textdecodebase64 textencodebase64 timeadd timecmp title tobool tolist tomap tonumber toset tostring transpose trim \
    trimprefix trimspace trimsuffix try upper urlencode uuidv5 values yamldecode yamlencode zipmap";

impl Tracer<'_> {
    pub(super) fn call(&mut self, call: &Call, scope: &mut Scope) -> Provenance {
        let name = &*call.name.name;
        let arguments = self.each(&call.args, scope);
        self.trace.placeholders.add_arguments(name, &arguments);

        let derived = Provenance::derived(&arguments);
        let from = |origin| derived.taint(&[origin].into());
        let is_transparent = TRANSPARENT.split(' ').any(|listed| listed == name);
        // With `f(list...)`, the positions of the arguments are unknown, so the rules below cannot be applied.
        if call.expand_last {
            return if is_transparent {
                derived
            } else {
                from(Origin::Unknown)
            };
        }

        match (name, &arguments[..]) {
            ("merge", _) => arguments
                .iter()
                .fold(Provenance::empty(), |merged, later| merged.merge(later)),
            ("try", [first, others @ ..]) => attempt(first, others),
            ("lookup", [map, key, default @ ..]) => match key.public_text() {
                Some(key) => attempt(&map.get(key), default),
                None => derived,
            },
            (
                "jsondecode" | "yamldecode",
                [
                    Provenance {
                        shape: Shape::Encoded(content),
                        ..
                    },
                ],
            ) => Provenance::clone(content),
            ("mark_as_read", [path]) => path.clone(),
            ("get_env", [variable, default @ ..]) => {
                from(Origin::Environment).with_text(self.environment(variable, default.first()).as_deref())
            }
            ("run_cmd", _) => match self.script(&arguments, scope) {
                Some(script) => {
                    self.scripts.insert(script);
                    from(Origin::Script)
                }
                None => from(Origin::Command),
            },
            ("sensitive", _) => from(Origin::Sensitive),
            ("pathexpand" | "get_working_dir", _) => from(Origin::Machine),
            _ if is_transparent => {
                let path = self.path(name, &arguments, scope);
                derived.with_text(path.as_deref().and_then(with_slashes).as_deref())
            }
            _ => self
                .file_function(name, &arguments, scope)
                .unwrap_or_else(|| from(Origin::Unknown)),
        }
    }

    /// Returns the value of a `get_env` call if it is known, and records the variable's name in the trace.
    fn environment(&mut self, variable: &Provenance, default: Option<&Provenance>) -> Option<String> {
        let name = variable.public_text()?;
        let value = (self.context.environment)(name);
        self.trace.environment.insert(name.to_owned());
        if value.is_none() && default.is_none() {
            self.trace.unset.insert(name.to_owned());
        }
        value.or_else(|| default?.text.as_deref().map(str::to_owned))
    }

    /// The script that a `run_cmd` call runs, if every reader of the repository can read that file.
    fn script(&self, arguments: &[Provenance], scope: &Scope) -> Option<PathBuf> {
        let words = arguments
            .iter()
            .map(|argument| argument.text.as_deref().unwrap_or_default());
        let mut words = words.filter(|word| !word.starts_with("--terragrunt-"));

        let script = match words.next()? {
            "sh" | "bash" | "python" | "python3" | "node" | "ruby" => words.next()?,
            program if program.contains('/') => program,
            _ => return None,
        };

        let script = scope.directory.join(script);
        paths::is_public(self.context.unit, &script).then_some(script)
    }

    /// The result of a function that builds a path.
    fn path(&self, function: &str, arguments: &[Provenance], scope: &Scope) -> Option<PathBuf> {
        let texts: Vec<&str> = arguments
            .iter()
            .map(|argument| argument.text.as_deref())
            .collect::<Option<_>>()?;

        let unit = self.context.unit;
        let directory = scope.directory;
        let root = &unit.repository.root;
        // The directory of the included file that the call refers to.
        let parent = || match (&scope.includes[..], &texts[..]) {
            ([], _) if scope.role == Role::Autoinclude => Some(directory),
            ([], _) => Some(scope.own_directory),
            ([only], _) => only.directory.as_deref(),
            (includes, [label]) => includes
                .iter()
                .find(|include| include.label == *label)?
                .directory
                .as_deref(),
            _ => None,
        };

        let path = match (function, &texts[..]) {
            ("get_terragrunt_dir", _) => directory.to_owned(),
            ("get_original_terragrunt_dir", _) => unit.directory.clone(),
            ("get_parent_terragrunt_dir", _) => parent()?.to_owned(),
            ("get_repo_root", _) => root.clone(),
            ("get_path_to_repo_root", _) => between(directory, root)?,
            ("get_path_from_repo_root", _) => between(root, directory)?,
            ("path_relative_to_include", _) => between(parent()?, directory)?,
            ("path_relative_from_include", _) => between(directory, parent()?)?,
            ("find_in_parent_folders", _) => {
                let name = texts.first().unwrap_or(&CONFIG_FILE).trim_start_matches('/');
                let mut candidates = directory
                    .ancestors()
                    .skip(1)
                    .map(|parent| paths::join(parent, name));
                // If no file is found and the call has no fallback argument, Terragrunt fails. The trace returns a path
                // that does not exist instead, so that reading it fails too.
                let fallback = texts
                    .get(1)
                    .map_or_else(|| paths::join(root, name), PathBuf::from);
                candidates.find(|path| path.exists()).unwrap_or(fallback)
            }
            ("abspath", [path]) => paths::join(&unit.directory, path),
            ("dirname", [path]) if !path.ends_with(['/', '.']) => Path::new(path).parent()?.to_owned(),
            ("basename", [path]) if !path.ends_with('.') => Path::new(path).file_name()?.into(),
            ("format", [format, values @ ..]) if format.matches('%').count() == values.len() => {
                let pieces: Vec<_> = format.split("%s").collect();
                let filled = pieces
                    .iter()
                    .zip(values.iter().chain([&""]))
                    .flat_map(|(piece, value)| [*piece, *value]);
                return (pieces.len() == texts.len()).then(|| filled.collect::<String>().into());
            }
            _ => return None,
        };

        Some(if path.as_os_str().is_empty() {
            ".".into()
        } else {
            path
        })
    }
}

fn between(from: &Path, to: &Path) -> Option<PathBuf> {
    Some(relative_path(&with_slashes(from)?, &with_slashes(to)?).into())
}

/// The provenance of the first value that is available, as with `try`.
///
/// An attribute that has an origin may be secret, so its value is not printed. Such an attribute is never marked as
/// optional. Even if it is missing on this machine, it may exist where Terragrunt usually runs, so the Workspace must
/// ask for its value.
pub(super) fn attempt(first: &Provenance, others: &[Provenance]) -> Provenance {
    let result = others
        .iter()
        .fold(first.clone(), |result, other| result.either(other));
    let Shape::Object(object) = &result.shape else {
        return result;
    };

    let mut attributes = object.attributes.clone();
    for value in attributes.values_mut() {
        value.is_optional &= value.is_public();
    }
    Provenance::object(attributes, object.rest.clone())
}
