//! Runs one step of a scenario in Ashlar and collects its results.

use std::{
    collections::BTreeMap,
    ffi::OsString,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::Context;
use ashlar_config::{Input, InputValue, Origin, parse_values_file};
use ashlar_diag::Sources;
use ashlar_plan::{Mode, Options, Plan, Schemas, Selection, generated_file, show};
use ashlar_port::{NoProgress, StopFlag};
use ashlar_runner::{
    ApplyRequest, DirectoryResolver, GracePeriods, Modules, PlanRequest, Settings, apply, load_module, plan,
};
use ashlar_store::file::{DEFAULT, FileStore, Workspaces};
use ashlar_testkit::testbed::kiln::World;
use ashlar_value::Dialect;
use serde_json::{Value as Json, json};

use super::{command, facts, world};

/// The directories and runner settings of one scenario.
pub(crate) struct Fixture {
    pub(crate) work: PathBuf,
    pub(super) world: World,
    /// Path of the last step's saved plan. The file is absent if that step produced no plan.
    pub(super) plan_file: PathBuf,
    pub(super) settings: Settings,
}

/// The lengths of the logs at the start of a phase.
pub(super) struct LogOffsets {
    /// The provider call log, in lines.
    ops: usize,
    /// The provisioner log, in bytes.
    log: usize,
}

impl Fixture {
    pub(crate) fn new(root: &Path, settings: Settings) -> anyhow::Result<Self> {
        let fixture = Self {
            work: root.join("work"),
            world: World::open(root.join("world")),
            plan_file: root.join("plan.ashlar"),
            settings,
        };
        std::fs::create_dir(&fixture.work)?;
        std::fs::create_dir(fixture.world.path())?;
        Ok(fixture)
    }

    /// Runs a step. The inner error describes an unsupported action.
    pub(crate) async fn run(&self, step: &Json) -> anyhow::Result<Result<Json, String>> {
        self.prepare(step)?;
        if self.plan_file.exists() {
            std::fs::remove_file(&self.plan_file)?;
        }
        let action = step["action"].as_str().context("the step has no action")?;
        let mut out = json!({ "name": step["name"], "action": action });
        match action {
            "validate" => return self.validate(step, out).await,
            "command" => return self.command(step, out).await,
            _ => {}
        }
        let mode = match action {
            "plan" | "apply" if !step["options"]["invoke"].is_null() => Mode::RefreshOnly,
            "plan" | "apply" => Mode::Normal,
            "destroy" => Mode::Destroy,
            "refresh-only" => Mode::RefreshOnly,
            other => return Ok(Err(format!("unsupported action {other:?}"))),
        };
        let options = &step["options"];
        let offsets = self.offsets()?;
        let files = self.module_files()?;
        let mut sources = Sources::new();
        let mut resolver = self.module_resolver();
        // Errors in variable values are ignored here, because they belong to the plan phase.
        let (variables, _) = self.inputs(step, &mut sources)?;
        let (_, _, diags) = load_module(
            &files,
            Dialect::Terraform,
            &variables,
            &mut resolver,
            &mut sources,
        );
        if diags.has_errors() {
            out["init"] = self.phase(1, &diags, &sources, &offsets)?;
            return self.finish(out);
        }
        let workspace = self.workspace(step)?;
        let state_dir = Workspaces::of(&self.work).directory(&workspace);
        let (store, recovered) = FileStore::open(&state_dir, "OperationTypePlan")
            .await
            .map_err(|diags| anyhow::anyhow!("{diags}"))?;
        let mut sources = Sources::new();
        let (inputs, diags) = self.inputs(step, &mut sources)?;
        if diags.has_errors() {
            out["plan"] = self.phase(1, &diags, &sources, &offsets)?;
            return self.finish(out);
        }
        let request = PlanRequest {
            files,
            modules: Modules::default(),
            inputs,
            sources,
            env: self.environment(step),
            options: Options {
                mode,
                refresh: options["refresh"] != false,
                replace: addresses(&options["replace"])?,
                parallelism: options["parallelism"]
                    .as_u64()
                    .and_then(|n| usize::try_from(n).ok())
                    .unwrap_or(10),
                workspace,
                dialect: Dialect::Terraform,
                allow_deferral: options["allow_deferral"] == true,
                invoke: strings(&options["invoke"])
                    .iter()
                    .map(|text| text.parse())
                    .collect::<Result<_, _>>()?,
                selection: Selection {
                    targets: addresses(&options["target"])?,
                    excludes: Vec::new(),
                },
            },
            state: recovered.state,
            folder: self.work.clone(),
            confines: None,
            held: Vec::new(),
            upgrade: false,
            generate: options["generate_config_out"].as_str().map(Into::into),
        };
        // A provider's schema can depend on the step's environment, so steps share no provider processes or schemas.
        let settings = Settings {
            warm: None,
            sidecars: Default::default(),
            turns: Default::default(),
            schemas: Default::default(),
            ..self.settings.clone()
        };
        let outcome = plan(&settings, request, &NoProgress).await;
        let failed = outcome.diags.has_errors();
        let unavailable = outcome
            .diags
            .iter()
            .any(|diag| diag.summary == "Failed to query available provider packages");
        let phase = if unavailable { "init" } else { "plan" };
        out[phase] = self.phase(u8::from(failed), &outcome.diags, &outcome.sources, &offsets)?;
        let Some((planned, bytes)) = outcome.plan else {
            return self.finish(out);
        };
        std::fs::write(&self.plan_file, &bytes)?;
        self.add_plan(&mut out["plan"], &planned, &outcome.schemas);
        if let Some((name, text)) = options["generate_config_out"]
            .as_str()
            .zip(generated_file(&planned))
        {
            std::fs::write(self.work.join(name), &text)?;
            out["plan"]["generated_config"] = text.into();
        }
        if failed || action == "plan" || options["plan_only"] == true {
            return self.finish(out);
        }
        let offsets = self.offsets()?;
        let mut sources = Sources::new();
        let apply_step = json!({ "env": step["env"], "vars": options["apply_vars"] });
        let (inputs, diags) = self.inputs(&apply_step, &mut sources)?;
        anyhow::ensure!(!diags.has_errors(), "{diags}");
        let stop = StopFlag::new();
        let request = ApplyRequest {
            plan: &bytes,
            inputs,
            sources,
            env: self.environment(step),
            folder: self.work.clone(),
            confines: None,
            held: Vec::new(),
            store: &store,
            stop: &stop,
            patience: GracePeriods::default(),
        };
        let applied = apply(&settings, request, &NoProgress).await;
        let failed = applied.diags.has_errors();
        out["apply"] = self.phase(u8::from(failed), &applied.diags, &applied.sources, &offsets)?;
        if let (Some(state), false) = (&applied.state, failed) {
            let outputs = facts::outputs(state)?;
            if outputs.as_object().is_some_and(|outputs| !outputs.is_empty()) {
                out["apply"]["outputs"] = outputs;
            }
        }
        drop(store);
        self.finish(out)
    }

    pub(super) fn prepare(&self, step: &Json) -> anyhow::Result<()> {
        for (name, text) in step["files"].as_object().into_iter().flatten() {
            let path = self.work.join(name);
            match text.as_str() {
                None => match std::fs::remove_file(&path) {
                    Err(error) if error.kind() != std::io::ErrorKind::NotFound => return Err(error.into()),
                    _ => {}
                },
                Some(text) => {
                    std::fs::create_dir_all(path.parent().context("the file path has no parent directory")?)?;
                    std::fs::write(&path, text)?;
                }
            }
        }
        for edit in step["world"].as_array().into_iter().flatten() {
            world::edit(&self.world, edit)?;
        }
        Ok(())
    }

    fn module_files(&self) -> anyhow::Result<Vec<(Arc<str>, Arc<str>)>> {
        let mut files = Vec::new();
        for entry in std::fs::read_dir(&self.work)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if ashlar_config::is_config(&name, ashlar_value::Dialect::Terraform) {
                files.push((name.into(), std::fs::read_to_string(entry.path())?.into()));
            }
        }
        files.sort();
        Ok(files)
    }

    fn inputs(
        &self,
        step: &Json,
        sources: &mut Sources,
    ) -> anyhow::Result<(BTreeMap<Arc<str>, Input>, ashlar_diag::Diags)> {
        let mut inputs = BTreeMap::new();
        let mut diags = ashlar_diag::Diags::new();
        for (name, value) in step["env"].as_object().into_iter().flatten() {
            if let Some(variable) = name.strip_prefix("TF_VAR_") {
                let value = InputValue::Text(text_of(value).into());
                inputs.insert(
                    variable.into(),
                    Input {
                        value,
                        origin: Origin::Shared,
                    },
                );
            }
        }
        let mut names = vec!["terraform.tfvars".to_owned(), "terraform.tfvars.json".to_owned()];
        let mut automatic: Vec<String> = std::fs::read_dir(&self.work)?
            .filter_map(|entry| {
                entry
                    .ok()
                    .map(|entry| entry.file_name().to_string_lossy().into_owned())
            })
            .filter(|name| name.ends_with(".auto.tfvars") || name.ends_with(".auto.tfvars.json"))
            .collect();
        automatic.sort();
        names.extend(automatic);
        names.retain(|name| self.work.join(name).is_file());
        names.extend(strings(&step["var_files"]));
        for name in names {
            let text = std::fs::read_to_string(self.work.join(&name))?;
            let (found, file_diags) = parse_values_file(name, text, sources);
            inputs.extend(found);
            diags.extend(file_diags);
        }
        for (name, value) in step["vars"].as_object().into_iter().flatten() {
            let value = InputValue::Text(text_of(value).into());
            inputs.insert(
                name.as_str().into(),
                Input {
                    value,
                    origin: Origin::Direct,
                },
            );
        }
        Ok((inputs, diags))
    }

    pub(super) fn environment(&self, step: &Json) -> Vec<(OsString, OsString)> {
        let mut env: Vec<(OsString, OsString)> = vec![("KILN_DIR".into(), self.world.path().into())];
        for (name, value) in step["env"].as_object().into_iter().flatten() {
            env.push((name.into(), text_of(value).into()));
        }
        env
    }

    pub(super) fn offsets(&self) -> anyhow::Result<LogOffsets> {
        Ok(LogOffsets {
            ops: self.world.log()?.len(),
            log: world::file_size(&self.world.path().join("exec.log")),
        })
    }

    fn module_resolver(&self) -> DirectoryResolver {
        DirectoryResolver {
            root: self.work.clone(),
            dialect: Dialect::Terraform,
            confines: None,
            packages: None,
        }
    }

    /// Validates the working directory with the CLI.
    async fn validate(&self, step: &Json, mut out: Json) -> anyhow::Result<Result<Json, String>> {
        let mut sources = Sources::new();
        let mut resolver = self.module_resolver();
        let files = self.module_files()?;
        let (variables, _) = self.inputs(step, &mut sources)?;
        let (_, diags) =
            ashlar_config::load(files, Dialect::Terraform, &variables, &mut resolver, &mut sources);
        if diags.has_errors() {
            out["init"] = self.phase(1, &diags, &sources, &self.offsets()?)?;
            return self.finish(out);
        }
        let offsets = self.offsets()?;
        let argv = ["validate".to_owned(), "-json".to_owned()];
        let output = command::run(self.invocation(step), &argv).await?;
        let report = serde_json::from_str(&output.stdout)
            .with_context(|| format!("validate -json printed invalid JSON; stderr: {}", output.stderr))?;
        let diagnostics = facts::validate_diagnostics(&report);
        out["validate"] = self.phase_from_json(output.exit, diagnostics, &offsets)?;
        out["validate"]["valid"] = report["valid"].clone();
        self.finish(out)
    }

    /// Runs the CLI with the step's `argv`.
    async fn command(&self, step: &Json, mut out: Json) -> anyhow::Result<Result<Json, String>> {
        let offsets = self.offsets()?;
        let output = command::run(self.invocation(step), &strings(&step["argv"])).await?;
        // Human-readable output is not compared. The state and the world show the command's effects.
        out["command"] = self.phase_from_json(output.exit, json!([]), &offsets)?;
        out["command"]["stdout"] = output.stdout.into();
        out["command"]["stderr"] = output.stderr.into();
        self.finish(out)
    }

    fn invocation(&self, step: &Json) -> command::Invocation {
        command::Invocation {
            dir: self.work.clone(),
            env: self.environment(step),
            mirrors: self.settings.installer.mirror_dirs(),
            scratch: self.settings.scratch.clone(),
        }
    }

    /// The step's `TF_WORKSPACE`, or else the workspace selected in the working directory.
    pub(super) fn workspace(&self, step: &Json) -> anyhow::Result<String> {
        match &step["env"]["TF_WORKSPACE"] {
            Json::Null => Workspaces::of(&self.work)
                .selected()
                .map_err(|diags| anyhow::anyhow!("{diags}")),
            name => Ok(text_of(name)),
        }
    }

    /// Collects the fields common to all phases: exit code, diagnostics, provider calls and provisioner output.
    fn phase(
        &self,
        exit: u8,
        diags: &ashlar_diag::Diags,
        sources: &Sources,
        since: &LogOffsets,
    ) -> anyhow::Result<Json> {
        self.phase_from_json(exit, facts::diagnostics(diags, sources), since)
    }

    /// Like [`Self::phase`], for diagnostics that are already in the format of `expected.json`.
    pub(super) fn phase_from_json(
        &self,
        exit: u8,
        diagnostics: Json,
        since: &LogOffsets,
    ) -> anyhow::Result<Json> {
        let calls = world::calls(&self.world.log_from(since.ops)?);
        let mut phase = json!({
            "exit": exit,
            "diagnostics": diagnostics,
            "ops": facts::ops(&calls),
            "before": facts::order(&calls),
        });
        let log = world::lines_since(&self.world.path().join("exec.log"), since.log)?;
        if !log.is_empty() {
            phase["exec_log"] = log.into();
        }
        Ok(phase)
    }

    fn add_plan(&self, phase: &mut Json, plan: &Plan, schemas: &Schemas) {
        let shown = show::plan_json(plan, schemas);
        for (name, value) in facts::plan(&shown) {
            phase[name] = value;
        }
    }

    /// Adds the resulting states and the world's objects to a step's result.
    pub(super) fn finish(&self, mut out: Json) -> anyhow::Result<Result<Json, String>> {
        let workspaces = Workspaces::of(&self.work);
        let names = workspaces.all().map_err(|diags| anyhow::anyhow!("{diags}"))?;
        for name in names {
            let state = workspaces.directory(&name).join("terraform.tfstate");
            if !state.is_file() {
                continue;
            }
            let state = facts::state(&serde_json::from_slice(&std::fs::read(state)?)?);
            if name == DEFAULT {
                out["state"] = state;
            } else {
                out["workspace_states"][name] = state;
            }
        }
        out["world"] = self.world.objects()?.into();
        Ok(Ok(out))
    }
}

pub(super) fn text_of(value: &Json) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn addresses<T: std::str::FromStr<Err = ashlar_addr::ParseError>>(list: &Json) -> anyhow::Result<Vec<T>> {
    let texts = strings(list);
    let parsed = texts.iter().map(|text| text.parse());
    Ok(parsed.collect::<Result<_, _>>()?)
}

pub(super) fn strings(list: &Json) -> Vec<String> {
    list.as_array()
        .into_iter()
        .flatten()
        .filter_map(Json::as_str)
        .map(str::to_owned)
        .collect()
}
