//! From query files to what they list; providers are asked, and nothing is planned to be kept, locked or changed.

use std::{collections::BTreeMap, ffi::OsString, path::Path, path::PathBuf, sync::Arc};

use ashlar_addr::Mode;
use ashlar_config::{Absent, Files as SourceFiles, Input, is_query, limits, load_query, resolve_variables};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_plan::{FunctionResults, Inputs, Listing, Options, Planned, fetch_schemas};
use ashlar_port::{Outside, Unwatched};
use ashlar_provider::Redactor;
use ashlar_state::State;

use crate::{
    files::Files,
    functions::ProviderFunctions,
    lock_file::LockFile,
    modules::{Folders, read_where},
    outside::SystemOutside,
    packages::Packages,
    plan::{bounded, home},
    providers::{Place, choose, plugins},
    redact::redactor,
    settings::Settings,
    validate::checked,
};

/// What is to be listed.
pub struct QueryRequest {
    /// The root module's files: name and text.
    pub files: SourceFiles,
    /// Its query files, from [`read_queries`].
    pub queries: SourceFiles,
    /// Values for its variables.
    pub inputs: BTreeMap<Arc<str>, Input>,
    /// The environment of its plugins, beside what they always have.
    pub env: Vec<(OsString, OsString)>,
    /// The person's choices.
    pub options: Options,
    /// The state as read.
    pub state: State,
    /// Where the module's files are.
    pub folder: PathBuf,
    /// Fetches modules that lie elsewhere.
    pub packages: Packages,
}

/// What came of it.
pub struct QueryOutcome {
    /// What was listed, in the order of addresses; also where something else failed.
    pub listings: Vec<Listing>,
    /// Errors and warnings.
    pub diags: Diags,
    /// Takes the secrets of the run out of a text.
    pub redact: Redactor,
}

/// Reads the query files of a folder.
pub fn read_queries(folder: &Path) -> std::io::Result<SourceFiles> {
    read_where(folder, "", None, is_query)
}

/// Lists. `sources` holds the texts that places of the values lie in. Must run where blocking is allowed (`block_in_place`).
pub async fn query(settings: &Settings, request: QueryRequest, sources: &mut Sources) -> QueryOutcome {
    let mut diags = Diags::new();
    let mut redact: Redactor = Arc::new(str::to_owned);
    let budget = settings.evaluation.budget();
    let listings = attempt(settings, request, sources, &mut diags, &mut redact, &budget).await;
    crate::limits::report(&budget, sources, &mut diags);
    QueryOutcome {
        listings: listings.unwrap_or_default(),
        diags,
        redact,
    }
}

async fn attempt(
    settings: &Settings,
    request: QueryRequest,
    sources: &mut Sources,
    diags: &mut Diags,
    redacted: &mut Redactor,
    budget: &Arc<ashlar_funcs::Budget>,
) -> Option<Vec<Listing>> {
    let dialect = request.options.dialect;
    let mut library = Folders {
        root: request.folder.clone(),
        dialect,
        confines: None,
        packages: Some(request.packages),
    };
    let (tree, faults) = bounded(|| {
        load_query(
            request.files.clone(),
            request.queries,
            dialect,
            &request.inputs,
            &mut library,
            sources,
        )
    });
    diags.extend(faults);
    // What has no effect on a plan has none on a query, and is told when there is one.
    diags.extend(limits(&tree).into_iter().filter(Diag::is_error));
    let (resolved, faults) =
        bounded(|| resolve_variables(tree.root(), &request.inputs, Absent::Refused, sources));
    if diags.has_errors() {
        return None;
    }
    diags.extend(faults);
    if diags.has_errors() {
        diags.extend(resolved.refused.into_values().flatten());
        return None;
    }
    if !tree.root().resources.keys().any(|one| one.mode == Mode::List) {
        let detail = "No list block was found. Add one to a .tfquery.hcl file in the root module.";
        diags.push(Diag::error("No resources to query", detail));
        return None;
    }
    let outside = Arc::new(SystemOutside::default());
    let timestamp = outside.now();
    let mut caps = Files {
        folder: request.folder.clone(),
        confines: None,
        held: Vec::new(),
        home: home(false),
        plan_timestamp: timestamp.clone(),
        applying: false,
        made: Arc::default(),
        budget: budget.clone(),
        functions: None,
        results: None,
    };
    let locks = diags.take(LockFile::read(&request.folder, sources))?;
    let chosen = diags.take(choose(settings, &tree, sources, &request.state, locks).await)?;
    diags.extend(chosen.warnings.clone());
    let pins = chosen.pins.clone();
    let _in_use = chosen.in_use.clone();
    let redact = redactor(resolved.values.values(), &request.state, &request.env);
    redacted.clone_from(&redact.redact);
    let plugins = plugins(
        settings,
        chosen,
        Place::of(&request.folder, &caps),
        &request.env,
        redact,
        outside.clone(),
        dialect.version(),
    );
    let functions = ProviderFunctions::new(plugins.clone(), FunctionResults::default());
    caps.functions = Some(functions.clone());
    let mut listings = None;
    if let Some(schemas) = diags.take(fetch_schemas(&tree, &request.state, &*plugins).await) {
        let checked = checked(&tree, &schemas, &caps, &plugins).await;
        let Planned {
            diags: told,
            listings: found,
            ..
        } = ashlar_plan::plan(Inputs {
            tree: &tree,
            files: request.files,
            packages: BTreeMap::new(),
            variables: resolved.values,
            places: resolved.places,
            refused: resolved.refused,
            given_again: Default::default(),
            state: request.state,
            options: request.options,
            schemas: &schemas,
            providers: &*plugins,
            pins,
            caps: &caps,
            outside: &*outside,
            progress: &Unwatched,
            timestamp,
            generate: None,
            checked,
            query: true,
        })
        .await;
        diags.extend(told);
        listings = Some(found);
    }
    functions.close().await;
    plugins.close().await;
    listings
}
