//! Reads the inputs of a PlanRequest, whose author chooses the variables and the files.
//!
//! Two specs are read. The Workspace's own account reads only what the live Workspace refers to: the credentials of its
//! source, the keys of its state, and the secrets to mask. Everything that the request can name is read as the account that
//! plans, and only those values reach the run and the sources of modules.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{InputKind, ProposedConfigMap, Source, Upload, Workspace, WorkspaceSpec};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    previews::planned_outputs::PlannedOutputs,
    settings::inputs::{InputError, ObjectData},
    sources::bundle::Bundle,
    states::state_record::StateRecord,
};
use base64::{Engine, prelude::BASE64_STANDARD};

use super::{PreviewInputs, Proposal};
use crate::{
    cluster::inputs::output_states::OutputStates,
    policy::Problem,
    resolve::{
        self, inline,
        objects::{ReferencedObjects, input_references},
        preview::{self, Author},
        source, upload,
        variables::{self, OnError},
    },
    workspace::{context::Context, read::inputs::read_objects},
};

/// What a PlanRequest proposes.
pub struct Submitted<'a> {
    /// The Workspace with the edits that can be planned.
    pub workspace: &'a Workspace,
    /// The spec without those edits. `None` for a new Workspace.
    pub live: Option<&'a WorkspaceSpec>,
    pub author: Author,
    /// They replace the cluster's ConfigMaps. None of them may supply a setting of the live Workspace.
    pub config_maps: &'a [ProposedConfigMap],
    pub files: SubmittedFiles<'a>,
}

/// Where the files to plan come from.
#[derive(Clone, Copy)]
pub enum SubmittedFiles<'a> {
    Source,
    Upload(&'a Upload),
    /// The caller downloads a merge. It needs the credentials of the source only for Git submodules.
    Merge,
}

impl<'a> Proposal<'a> {
    /// Like [`Self::read`], for a PlanRequest.
    pub async fn read_submitted(
        context: &'a Context,
        submitted: Submitted<'a>,
        states: OutputStates,
        planned: &BTreeMap<String, PlannedOutputs>,
    ) -> Result<Self, Problem> {
        let Submitted { workspace, files, .. } = submitted;
        let git = workspace.spec.source.git.as_ref();
        let files = match files {
            SubmittedFiles::Merge if git.is_some_and(|git| git.recurse_submodules == Some(true)) => {
                SubmittedFiles::Source
            }
            files => files,
        };
        let options = &context.options;
        let reference = WorkspaceRef::of(workspace);
        let (dependencies, planned) = Self::read_dependencies(context, workspace, states, planned).await?;
        let read = async |spec: &WorkspaceSpec| {
            let workspace = Workspace {
                metadata: workspace.metadata.clone(),
                spec: spec.clone(),
                status: None,
            };
            let client = &context.cached_client;
            let objects = read_objects(context, client, &reference, &workspace, dependencies.as_ref()).await;
            objects.map_err(Problem::unreadable)
        };

        let settings = workspace.spec.pull_requests.clone().unwrap_or_default();
        let limits = (options.capabilities.previews, &options.capabilities.jobs);
        let mut spec = preview::spec(&workspace.spec, &settings, limits, submitted.author)?;
        preview::check_account(&settings, &options.service_accounts, &reference.namespace)?;
        if matches!(files, SubmittedFiles::Source) {
            spec.source
                .config_map_ref
                .clone_from(&workspace.spec.source.config_map_ref);
        }
        let unsupplied = without_references(&spec, submitted.config_maps);
        if submitted.author != Author::Trusted && spec.service_account_name.is_none() {
            let live = submitted.live.and_then(|live| {
                let mut spec = preview::spec(live, &settings, limits, submitted.author).ok()?;
                spec.source.config_map_ref.clone_from(&live.source.config_map_ref);
                Some(spec)
            });
            reject_new_references(&unsupplied, live.as_ref())?;
        }

        let (mut proposed, proposed_configs) = read(&unsupplied).await?;
        for map in submitted.config_maps {
            proposed
                .data
                .insert((InputKind::ConfigMap, map.name.clone()), entries(map)?);
        }
        planned.apply(&spec, &mut proposed);
        planned.check_required(&spec, &proposed)?;
        let keys = context.key.workspace(&reference.uid);
        let inputs = resolve::run_inputs(&spec, &proposed, &proposed_configs, &options.capabilities, &keys)?;

        // The manifest may be the fix for a variable that the live Workspace cannot read.
        let own_spec = without_variables(&workspace.spec, files);
        let with_live_variables = WorkspaceSpec {
            variables: submitted
                .live
                .map(|live| live.variables.clone())
                .unwrap_or_default(),
            variables_from: submitted
                .live
                .map(|live| live.variables_from.clone())
                .unwrap_or_default(),
            ..own_spec.clone()
        };
        let (objects, configs) = match read(&with_live_variables).await {
            Ok(found) => found,
            Err(_) => read(&own_spec).await?,
        };
        let mut own = resolve::run_inputs(&own_spec, &objects, &configs, &options.capabilities, &keys)?;
        own.variables.clone_from(&inputs.variables);
        if let Ok(live) = variables::resolve(&with_live_variables, &objects, OnError::SkipVariable) {
            live.redactor
                .secrets()
                .iter()
                .for_each(|secret| own.redactor.add(secret));
        }

        let status = workspace.status.clone().unwrap_or_default();
        let history = source::History {
            status: status.source.as_ref(),
            record: &StateRecord::of(&status),
        };
        let in_memory = files_in_memory(&workspace.spec, files, &proposed)?;
        let root = in_memory
            .as_ref()
            .filter(|_| matches!(files, SubmittedFiles::Upload(_)));
        let fetching = Workspace {
            metadata: workspace.metadata.clone(),
            spec: WorkspaceSpec {
                source: Source {
                    path: root
                        .map(|bundle| bundle.root.clone())
                        .or(own_spec.source.path.clone()),
                    ..own_spec.source.clone()
                },
                ..own_spec
            },
            status: None,
        };
        let variables = Ok(inputs.variables.clone());
        let fetch = source::resolve(&fetching, history, &objects, in_memory, variables, &keys)?.request;

        Ok(Self {
            submitted: Some(PreviewInputs {
                own,
                inputs,
                current_values: Default::default(),
                service_account: spec.service_account_name,
            }),
            context,
            workspace,
            status,
            dependencies,
            planned,
            objects,
            configs,
            reference,
            keys,
            fetch,
        })
    }
}

/// The files, unless they are downloaded. A merge gets an empty bundle, so that its source is not accessed.
fn files_in_memory(
    spec: &WorkspaceSpec,
    files: SubmittedFiles<'_>,
    objects: &ReferencedObjects,
) -> Result<Option<Arc<Bundle>>, InputError> {
    Ok(match files {
        SubmittedFiles::Source if spec.source.is_fetched() => None,
        SubmittedFiles::Source => Some(Arc::new(inline::bundle(spec, objects)?)),
        SubmittedFiles::Upload(files) => Some(Arc::new(upload::bundle(spec, files)?)),
        SubmittedFiles::Merge => Some(Arc::default()),
    })
}

/// The spec without the references that a request can choose, and without a source that is not needed.
fn without_variables(spec: &WorkspaceSpec, files: SubmittedFiles<'_>) -> WorkspaceSpec {
    let source = match files {
        SubmittedFiles::Source if spec.source.is_fetched() => spec.source.clone(),
        _ => Source {
            path: spec.source.path.clone(),
            extra_files: spec.source.extra_files.clone(),
            ..Source::default()
        },
    };
    WorkspaceSpec {
        source,
        variables: Vec::new(),
        variables_from: Vec::new(),
        ..spec.clone()
    }
}

/// The spec without its references to these ConfigMaps, which may not exist or be readable yet.
fn without_references(spec: &WorkspaceSpec, maps: &[ProposedConfigMap]) -> WorkspaceSpec {
    let is_supplied = |name: &str| maps.iter().any(|map| map.name == name);
    let mut spec = spec.clone();

    spec.source.config_map_ref.take_if(|map| is_supplied(&map.name));
    spec.variables_from
        .retain(|from| from.kind != InputKind::ConfigMap || !is_supplied(&from.name));
    spec.variables.retain(|variable| {
        let key = variable
            .value_from
            .as_ref()
            .and_then(|from| from.config_map_key_ref.as_ref());
        !key.is_some_and(|key| is_supplied(&key.name))
    });
    spec
}

/// Without a ServiceAccount, the operator would read a new reference with its own permissions. `live` is the spec
/// that an ordinary preview gets.
fn reject_new_references(spec: &WorkspaceSpec, live: Option<&WorkspaceSpec>) -> Result<(), InputError> {
    let references = |spec: &WorkspaceSpec| -> BTreeSet<String> {
        let objects = input_references(spec).into_iter();
        let objects = objects.map(|found| {
            let key = found.key.iter().map(|key| format!("key {key} of "));
            format!("{}{} {}", String::from_iter(key), found.kind.as_str(), found.name)
        });
        let outputs = spec.output_refs().map(|found| {
            let namespace = found.namespace.iter().map(|name| format!("{name}/"));
            format!(
                "output {} of Workspace {}{}",
                found.output,
                String::from_iter(namespace),
                found.name
            )
        });
        objects.chain(outputs).collect()
    };

    let known = live.map(references).unwrap_or_default();
    match references(spec).difference(&known).next() {
        None => Ok(()),
        Some(new) => Err(InputError::Invalid(format!(
            "The manifest adds a reference to {new}, and the identity for previews has no ServiceAccount that could read it. \
             Set spec.pullRequests.serviceAccountName."
        ))),
    }
}

fn entries(map: &ProposedConfigMap) -> Result<ObjectData, InputError> {
    let mut data = ObjectData::from_iter(
        map.data
            .iter()
            .map(|(key, text)| (key.clone(), text.clone().into_bytes())),
    );
    for (key, encoded) in &map.binary_data {
        let invalid = |_| {
            InputError::Invalid(format!(
                "The key {key:?} of ConfigMap {:?} is not valid base64.",
                map.name
            ))
        };
        data.insert(key.clone(), BASE64_STANDARD.decode(encoded).map_err(invalid)?);
    }
    Ok(data)
}
