//! Fetches a source and its modules. A fetch takes no lock and does not read the state.
//!
//! The files stay in the source cache, and the result holds only their revision and digests. A later plan reads them from the
//! cache, or downloads that same revision again.

pub(crate) mod collect;
mod download;
mod error;
pub(super) mod files;
mod modules;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::Module;
use ashlar_api::{ModulePin, SourceStatus};
use ashlar_config::{Tree, load};
use ashlar_diag::Sources;
use ashlar_eval::{Subject, references};
use ashlar_runner::{Laid, bounded, until_stopped};
use ashlar_sources::{Fetcher, check_unpacked};
use tokio::time::{Instant, timeout};

use self::{
    collect::{collect, find_mount, module_paths, readable_directories},
    download::{Download, RootPackage, download, latest_revision},
    error::FetchError,
    modules::ModuleLoader,
};
use super::{session::RunSession, variables};
use crate::model::{
    bundle::{Bundle, engine_dialect},
    hash::canonical,
    message::format_errors,
    result::{Outcome, RunError},
    source::{FetchRequest, SourceLocation},
    source_mac::FetchedRevision,
};

pub(super) async fn run(session: &RunSession, request: &FetchRequest) -> Result<Outcome, RunError> {
    let mut latest = None;
    let work = async {
        let _permit = session.env.queue.admit(&session.workspace.namespace).await;
        latest = latest_revision(
            &session.env.shared.fetcher,
            &request.location,
            &request.source_credentials()?,
        )
        .await?;
        fetch(session, request, latest.as_deref()).await
    };
    let result = until_stopped(&session.handle.stop, timeout(session.timeout, work))
        .await
        .ok_or(RunError::Abandoned)?;
    let mut source = result
        .unwrap_or(Err(FetchError::Timeout("the source and its modules".to_owned())))
        .map_err(|error| RunError::fetch_failed(request, latest, error.to_string()))?;
    source.last_handled_upgrade.clone_from(&request.upgrade);
    Ok(Outcome::Fetched {
        source: Box::new(source),
        previous_mac: request.previous_mac.clone(),
    })
}

async fn fetch(
    session: &RunSession,
    request: &FetchRequest,
    latest: Option<&str>,
) -> Result<SourceStatus, FetchError> {
    let keys = &session.env.keys;
    if let Some(fetched) = &request.fetched
        && latest == Some(&fetched.revision)
    {
        return Ok(request.key.sign(fetched, request.pins.clone(), keys));
    }
    let location = latest.map_or_else(
        || request.location.clone(),
        |revision| request.location.at(revision),
    );
    let Download {
        package,
        revision,
        digest,
    } = download(
        &session.env.shared.fetcher,
        &location,
        &request.source_credentials()?,
    )
    .await?;
    let loaded = load_modules(session, package, request, Scope::Readable).await?;
    let fetched = FetchedRevision {
        revision,
        digest,
        config_digest: keys.keyed_hash(&canonical(loaded.bundle.parts())),
        depends_on_variables: loaded.depends_on_variables,
    };
    Ok(request.key.sign(&fetched, loaded.pins, keys))
}

/// Loads the files of an earlier fetch and verifies them against its digests.
pub(super) async fn load_fetched(
    session: &RunSession,
    request: &FetchRequest,
    fetched: &FetchedRevision,
) -> Result<Bundle, FetchError> {
    let fetcher = &session.env.shared.fetcher;
    let location = request.location.at(&fetched.revision);
    let changed = || FetchError::Changed(fetched.revision.clone());
    let cached = match location {
        SourceLocation::Git { .. } | SourceLocation::Oci { .. } => {
            fetcher.kept(&fetched.digest, &fetched.revision).await?
        }
        SourceLocation::Inline(_) | SourceLocation::Artifact(_) => None,
    };
    let package = match cached {
        Some(content) => RootPackage::Cached(content),
        None => {
            let download = download(fetcher, &location, &request.source_credentials()?).await?;
            if download.digest != fetched.digest {
                return Err(changed());
            }
            download.package
        }
    };
    let matches = |content: Vec<u8>| session.env.keys.keyed_hash(&content) == fetched.config_digest;
    let is_unchanged = |bundle: &Bundle| {
        matches(canonical(bundle.parts())) || matches(canonical(bundle.parts_without_modes()))
    };
    let load = |scope| load_modules(session, package.clone(), request, scope);
    load_matching(load, is_unchanged).await?.ok_or_else(changed)
}

/// Loads the bundle that has the expected digest.
///
/// Earlier releases selected the whole source in more cases, and their digests remain valid until the next fetch.
async fn load_matching<F: Future<Output = Result<Loaded, FetchError>>>(
    load: impl Fn(Scope) -> F,
    is_expected: impl Fn(&Bundle) -> bool,
) -> Result<Option<Bundle>, FetchError> {
    let bundle = load(Scope::Readable).await?.bundle;
    if is_expected(&bundle) {
        return Ok(Some(bundle));
    }
    match load(Scope::WholeSource).await {
        Ok(loaded) => Ok(Some(loaded.bundle).filter(is_expected)),
        Err(FetchError::TooLarge) => Ok(None),
        Err(error) => Err(error),
    }
}

/// Which files of a downloaded source a bundle holds.
#[derive(Clone, Copy)]
enum Scope {
    Readable,
    WholeSource,
}

struct Loaded {
    bundle: Bundle,
    pins: Vec<ModulePin>,
    depends_on_variables: bool,
}

/// Loads the module tree, downloads remote modules, and collects the files that a run can read.
async fn load_modules(
    session: &RunSession,
    package: RootPackage,
    request: &FetchRequest,
    scope: Scope,
) -> Result<Loaded, FetchError> {
    let (fetcher, request) = (session.env.shared.fetcher.clone(), request.clone());
    let deadline = Instant::now() + session.timeout;
    tokio::task::spawn_blocking(move || {
        bounded(|| load_blocking(&package, &request, scope, fetcher, deadline))
    })
    .await?
}

fn load_blocking(
    package: &RootPackage,
    request: &FetchRequest,
    scope: Scope,
    fetcher: Fetcher,
    deadline: Instant,
) -> Result<Loaded, FetchError> {
    let dialect = engine_dialect(request.dialect);
    let (files, tfvars) = package.read_root(&request.path, dialect)?;
    let variables = match &request.variables {
        Ok(values) => {
            variables::parse(&files, dialect, values, tfvars).map_err(|diags| format_errors(&diags))
        }
        Err(error) => Err(error.to_string()),
    };
    let mut loader = ModuleLoader::new(package, request, fetcher, deadline)?;
    let mut sources = Sources::new();
    // Errors in the configuration are reported by the plan.
    let (tree, diags) = load(
        files,
        dialect,
        variables.as_ref().unwrap_or(&BTreeMap::new()),
        &mut loader,
        &mut sources,
    );
    let depends_on_variables = depends_on_variables(&tree);
    if depends_on_variables {
        variables.map_err(FetchError::Variables)?;
    }
    if let Some(error) = loader.error {
        return Err(error);
    }
    for directory in module_paths(&tree, &request.path) {
        if let Some((mount, inner)) = find_mount(&loader.mounts, &directory) {
            check_unpacked(&mount.content.join(inner))?;
        }
    }
    let mut bundle = match package {
        RootPackage::Inline(inline) => {
            let packages = loader.mounts.iter().map(|mount| mount.path.clone()).collect();
            let modules = collect(&loader.mounts, &packages)?;
            Bundle {
                files: inline.files.clone().into_iter().chain(modules.files).collect(),
                ..modules
            }
        }
        RootPackage::Cached(_) => {
            let directories = match scope {
                Scope::Readable => readable_directories(&tree, &request.path, &sources, !diags.has_errors()),
                Scope::WholeSource => [".".to_owned()].into(),
            };
            let bundle = collect(&loader.mounts, &directories)?;
            if directories.contains(".") {
                bundle
            } else {
                Bundle {
                    directories,
                    ..bundle
                }
            }
        }
    };
    bundle.root.clone_from(&request.path);
    bundle.modules = Some(Laid {
        folders: module_directories(&tree),
        packages: loader.pins_by_call,
    });
    Ok(Loaded {
        bundle,
        pins: loader.pins,
        depends_on_variables,
    })
}

/// The directory of each child module, relative to the root module.
pub(super) fn module_directories(tree: &Tree) -> BTreeMap<Module, Arc<str>> {
    let children = tree.members.iter().filter(|(path, _)| !path.is_root());
    children
        .map(|(path, member)| (path.clone(), member.folder.clone()))
        .collect()
}

/// Whether the `source` or `version` of any module call refers to a variable or local value.
fn depends_on_variables(tree: &Tree) -> bool {
    tree.members
        .values()
        .flat_map(|member| member.module.calls.values())
        .flat_map(|call| call.source.iter().chain(&call.version))
        .flat_map(|expr| references(expr).0)
        .any(|reference| matches!(reference.subject, Subject::Var(_) | Subject::Local(_)))
}

#[cfg(test)]
mod tests {
    use ashlar_sources::{Limits, Reach};

    use super::*;
    use crate::model::{
        inputs::InputError,
        variables::{RawValue, RawValues},
    };

    #[tokio::test]
    async fn a_digest_of_the_whole_source_still_verifies() {
        let (source, cache) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        std::fs::create_dir(source.path().join("live")).unwrap();
        std::fs::write(source.path().join("live/main.tf"), "# Ports 1..10\n").unwrap();
        std::fs::write(source.path().join("README.md"), "").unwrap();
        let fetcher = Fetcher::new(cache.path().to_owned(), Limits::default(), Reach::everything()).unwrap();
        let address = format!("file://{}", source.path().display());
        let address = ashlar_config::source::ModuleSource::parse(&address, false).unwrap();
        let (content, _) = fetcher
            .module(
                &address,
                &Default::default(),
                &Default::default(),
                None,
                &|_, _| {},
            )
            .await
            .unwrap();
        let package = RootPackage::Cached(content);
        let request = FetchRequest {
            path: "live".to_owned(),
            ..FetchRequest::inline(Arc::default())
        };
        let load = |scope| {
            std::future::ready(load_blocking(
                &package,
                &request,
                scope,
                fetcher.clone(),
                Instant::now(),
            ))
        };
        for (files, is_found) in [
            (&["live/main.tf"][..], true),
            (&["README.md", "live/main.tf"], true),
            (&["README.md"], false),
        ] {
            let found = load_matching(load, |bundle| bundle.files.keys().eq(files)).await;
            assert_eq!(found.unwrap().is_some(), is_found, "{files:?}");
        }
    }

    #[test]
    fn variables_and_files_can_select_modules() {
        let main = r#"
            variable "env" {
              type    = string
              const   = true
              default = "a"
            }
            module "m" { source = "./${var.env}" }
            module "f" { source = "./${trimspace(file("env"))}" }
        "#;
        let cache = tempfile::tempdir().unwrap();
        let directories = |variables: Result<RawValues, InputError>, tfvars: &str| {
            let texts = [
                ("main.tf", main),
                ("a/a.tf", ""),
                ("b/b.tf", ""),
                ("c/c.tf", ""),
                ("env", "c\n"),
                ("x.auto.tfvars", tfvars),
            ];
            let bundle = Arc::new(Bundle::of_texts(
                texts.map(|(name, text)| (name.into(), text.into())).into(),
            ));
            let request = FetchRequest {
                variables,
                ..FetchRequest::inline(bundle.clone())
            };
            let fetcher = Fetcher::new(
                cache.path().to_owned(),
                Limits::default(),
                Reach::guarded(Vec::new()),
            )
            .unwrap();
            load_blocking(
                &RootPackage::Inline(bundle),
                &request,
                Scope::Readable,
                fetcher,
                Instant::now(),
            )
            .map(|loaded| {
                assert!(loaded.depends_on_variables);
                Vec::from_iter(loaded.bundle.modules.unwrap().folders.into_values()).join(" ")
            })
        };
        assert_eq!(directories(Ok(RawValues::new()), "").unwrap(), "c a");
        assert_eq!(directories(Ok(RawValues::new()), "env = \"b\"\n").unwrap(), "c b");
        assert_eq!(
            directories(Ok([("env".to_owned(), RawValue::of_text("b"))].into()), "").unwrap(),
            "c b"
        );
        let error = directories(Err(InputError::Missing("No Secret.".to_owned())), "").unwrap_err();
        assert!(matches!(error, FetchError::Variables(cause) if cause == "No Secret."));
    }
}
