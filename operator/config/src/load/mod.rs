//! Loads the module tree, by following module calls from the root. Each call gets its own copy of the module.
//!
//! The caller's [`ModuleResolver`] fetches the modules.
//!
//! - `options`, `resolver`: the settings and result of loading, and the trait that supplies child modules
//! - `early`: *early evaluation*, which computes the values that loading needs, such as the `source` of a module call
//! - `core_version`: checks `required_version`
//! - `backend`: evaluates the root module's `backend` or `cloud` block, for callers that need its settings
//!
//! Behavior reference: Terraform `configs/config_build.go`, `terraform/node_module_install.go`.

pub(crate) mod backend;
pub(crate) mod core_version;
mod early;
pub(crate) mod options;
pub(crate) mod resolver;

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};

use ashlar_addr::{Constraints, LocalProvider, Module as ModuleAddr};
use ashlar_diag::{Diag, Diags, FileId, Sources};
use ashlar_eval::{Variable, module_call_arguments};
use ashlar_syntax::Expr;
use ashlar_value::{Dialect, Value};

use self::core_version::{VersionCheck, check_core_version};
use self::early::{ConstantValues, EarlyScope};
use self::options::{LoadOptions, LoadOutcome};
use self::resolver::{ModuleRequest, ModuleResolver};
use crate::blocks::required_provider::DynamicRequirements;
use crate::inputs::Input;
use crate::model::{LoadedModule, Module, ModuleCall, Tree};
use crate::module::{Files, build_module};
use crate::providers::{self, missing::unavailable_providers, resolve::resolve};
use crate::rules::dialect::explain_missing_features;

/// Limits the size of the tree, which can grow exponentially when modules call each other repeatedly.
const MAX_MODULES: usize = 20_000;

/// Limits the nesting of module calls. A module that calls itself is normally detected by its directory, but that check
/// fails if the resolver returns a new directory for each call.
const MAX_DEPTH: usize = 64;

/// Loads the root module from `files`, and its descendants through `resolver`. `inputs` supplies the root module's
/// constant variables. After an error, the tree is incomplete and must not be planned.
pub fn load(
    files: Files,
    dialect: Dialect,
    inputs: &BTreeMap<Arc<str>, Input>,
    resolver: &mut dyn ModuleResolver,
    sources: &mut Sources,
) -> (Tree, Diags) {
    load_query(files, Files::new(), dialect, inputs, resolver, sources)
}

/// Like [`load`], but also reads query files into the root module.
pub fn load_query(
    files: Files,
    queries: Files,
    dialect: Dialect,
    inputs: &BTreeMap<Arc<str>, Input>,
    resolver: &mut dyn ModuleResolver,
    sources: &mut Sources,
) -> (Tree, Diags) {
    let mut options = LoadOptions::new(dialect, VersionCheck::Enforce);
    options.queries = queries;
    let outcome = load_with(files, options, inputs, resolver, sources);
    (outcome.tree, outcome.diags)
}

/// Like [`load`], with further settings and results.
pub fn load_with(
    files: Files,
    options: LoadOptions,
    inputs: &BTreeMap<Arc<str>, Input>,
    resolver: &mut dyn ModuleResolver,
    sources: &mut Sources,
) -> LoadOutcome {
    // Files in subdirectories belong to other modules.
    let files = files
        .into_iter()
        .filter(|(name, _)| !name.contains('/'))
        .collect();
    let mut file_ids = HashMap::new();
    let built = build_module(files, options.queries, options.dialect, sources, &mut file_ids);
    let mut diags = built.diags;
    let dynamic = built.dynamic_requirements;
    let root = LoadedModule {
        source: Arc::default(),
        module: built.module,
        folder: ".".into(),
    };

    if diags.has_errors() {
        let mut tree = Tree::default();
        tree.members.insert(ModuleAddr::root(), root);
        let diags = explain_missing_features(diags, options.dialect, sources);
        return LoadOutcome {
            tree,
            diags,
            provider_expressions: expressions(&ModuleAddr::root(), dynamic).collect(),
        };
    }

    diags.extend(root.module.backend_faults.clone());
    diags.extend(check_core_version(&root.module, options.version_check));
    let mut loader = TreeLoader {
        resolver,
        sources,
        file_ids,
        members: BTreeMap::new(),
        provider_instances: Vec::new(),
        provider_expressions: Vec::new(),
        version_check: options.version_check,
        diags,
    };
    loader.load_tree(root, inputs, dynamic);

    let mut tree = Tree {
        members: loader.members,
    };
    for for_each in loader.provider_instances {
        let member = tree.members.get_mut(&for_each.module);
        if let Some(block) = member.and_then(|member| member.module.providers.get_mut(&for_each.provider)) {
            block.instances = Some(for_each.instances);
        }
    }

    let mut diags = loader.diags;
    if !diags.has_errors() {
        diags.extend(providers::check(&tree));
    }
    resolve(&mut tree);
    if !diags.has_errors() {
        diags.extend(unavailable_providers(&tree));
    }

    LoadOutcome {
        tree,
        provider_expressions: loader.provider_expressions,
        diags: explain_missing_features(diags, options.dialect, sources),
    }
}

/// The *dynamic* arguments of a module's `required_providers`, each with the module's address. A `source` or `version`
/// is dynamic if it needs early evaluation.
fn expressions(path: &ModuleAddr, dynamic: DynamicRequirements) -> impl Iterator<Item = (ModuleAddr, Expr)> {
    let arguments = dynamic
        .into_values()
        .flat_map(|entry| [entry.source, entry.version]);
    arguments.flatten().map(|expr| (path.clone(), expr))
}

/// The values of the root variables that early evaluation can use. Variables without a valid value or default are
/// omitted.
fn root_constants(
    module: &Module,
    inputs: &BTreeMap<Arc<str>, Input>,
    sources: &mut Sources,
    diags: &mut Diags,
) -> ConstantValues {
    let mut constants = ConstantValues::new();
    for (name, variable) in early_variables(module) {
        let Some(input) = inputs.get(name) else {
            constants.extend(variable.default.clone().map(|value| (name.clone(), value)));
            continue;
        };

        let (input, mut errors) = input.parse(variable, sources);
        let (value, conversion_errors) = variable.value(Some(&input));
        errors.extend(conversion_errors);
        // Warnings are dropped here, because `resolve_variables` reports them later.
        if errors.has_errors() {
            diags.extend(errors);
        } else {
            constants.insert(name.clone(), value);
        }
    }
    constants
}

/// The variables that early evaluation can use. Terraform requires `const = true`. OpenTofu allows any variable without
/// `const = false`.
fn early_variables(module: &Module) -> impl Iterator<Item = (&Arc<str>, &Variable)> {
    module.variables.iter().filter(|(_, variable)| {
        variable.constant || (module.dialect == Dialect::OpenTofu && !variable.never_constant)
    })
}

/// The evaluated `for_each` of a provider configuration.
struct ProviderInstances {
    module: ModuleAddr,
    provider: LocalProvider,
    instances: BTreeMap<Arc<str>, Value>,
}

/// A decoded child module whose own calls are not loaded yet.
struct Child {
    member: LoadedModule,
    constants: ConstantValues,
    dynamic_requirements: DynamicRequirements,
}

/// The state of the depth-first walk over the module calls.
struct TreeLoader<'l> {
    resolver: &'l mut dyn ModuleResolver,
    sources: &'l mut Sources,
    /// The files that have been read, by name.
    file_ids: HashMap<Arc<str>, FileId>,
    members: BTreeMap<ModuleAddr, LoadedModule>,
    provider_instances: Vec<ProviderInstances>,
    provider_expressions: Vec<(ModuleAddr, Expr)>,
    version_check: VersionCheck,
    diags: Diags,
}

impl TreeLoader<'_> {
    /// Adds the root module and all its descendants to `members`.
    fn load_tree(
        &mut self,
        mut root: LoadedModule,
        inputs: &BTreeMap<Arc<str>, Input>,
        dynamic: DynamicRequirements,
    ) {
        let constants = root_constants(&root.module, inputs, self.sources, &mut self.diags);
        let early = EarlyScope::new(&root.module, &constants, &root.folder, self.resolver.files());
        for argument in &root.module.backend_arguments {
            self.diags.extend(early.check_static_references(&argument.expr));
        }

        let path = ModuleAddr::root();
        let mut ancestors = vec![root.folder.clone()];
        self.load_children(&path, &root, &constants, &mut ancestors);
        self.resolve_requirements(&path, &mut root, &constants, dynamic);
        self.members.insert(path, root);
    }

    /// Skips diagnostics that another call of the module, or another use of a local value, has already reported.
    fn report_once(&mut self, diags: Diags) {
        for diag in diags {
            if !self.diags.iter().any(|earlier| *earlier == diag) {
                self.diags.push(diag);
            }
        }
    }

    /// Evaluates the dynamic arguments of a module's `required_providers`. An error does not affect which modules are
    /// loaded.
    fn resolve_requirements(
        &mut self,
        path: &ModuleAddr,
        member: &mut LoadedModule,
        constants: &ConstantValues,
        dynamic: DynamicRequirements,
    ) {
        // The scope borrows the whole module, so the entries are moved out while they are updated.
        let mut entries = std::mem::take(&mut member.module.required_providers);
        let early = EarlyScope::new(&member.module, constants, &member.folder, self.resolver.files());
        for (name, arguments) in &dynamic {
            if let Some(entry) = entries.get_mut(name)
                && let Err(errors) = early.complete_requirement(path, arguments, entry)
            {
                self.report_once(errors);
            }
        }
        member.module.required_providers = entries;
        self.provider_expressions.extend(expressions(path, dynamic));
    }

    /// Loads the descendants of a module. `ancestors` has the directories of that module and its callers.
    fn load_children(
        &mut self,
        path: &ModuleAddr,
        caller: &LoadedModule,
        constants: &ConstantValues,
        ancestors: &mut Vec<Arc<str>>,
    ) {
        let early = EarlyScope::new(&caller.module, constants, &caller.folder, self.resolver.files());
        let cycles = early.cycles(path);
        if cycles.has_errors() {
            return self.diags.extend(cycles);
        }

        for (local, block) in &caller.module.providers {
            let Some(for_each) = &block.for_each else { continue };
            let (instances, errors) = early.for_each(for_each);
            self.diags.extend(errors);
            if let Some(instances) = instances {
                self.provider_instances.push(ProviderInstances {
                    module: path.clone(),
                    provider: local.clone(),
                    instances,
                });
            }
        }

        for (name, call) in &caller.module.calls {
            let path = path.child(name.clone());
            let Some(expr) = &call.source else { continue };
            // `prepare` evaluates the locals that the call needs. Their errors are reported once, after the loop.
            // Terraform then skips the module. OpenTofu still loads it, because the failed local may affect only a
            // variable that loading does not need.
            if early.prepare(call).is_err() && caller.module.dialect == Dialect::Terraform {
                continue;
            }
            let resolved = self.load_child(&early, &path, call, expr, ancestors);
            let Some(mut child) = self.diags.take(resolved) else {
                continue;
            };

            ancestors.push(child.member.folder.clone());
            self.load_children(&path, &child.member, &child.constants, ancestors);
            ancestors.pop();
            self.resolve_requirements(
                &path,
                &mut child.member,
                &child.constants,
                child.dynamic_requirements,
            );
            self.members.insert(path, child.member);
        }

        // OpenTofu reports errors in locals where they are used, or during validation.
        if caller.module.dialect == Dialect::Terraform {
            self.diags.extend(early.into_errors());
        }
    }

    /// Fetches and decodes the module that a call names. `expr` is the call's `source` argument.
    fn load_child(
        &mut self,
        early: &EarlyScope<'_>,
        path: &ModuleAddr,
        call: &ModuleCall,
        expr: &Expr,
        ancestors: &[Arc<str>],
    ) -> Result<Child, Diags> {
        let version = match &call.version {
            Some(version) => early.version(version)?,
            None => Constraints::default(),
        };
        let source = early.source(expr, !version.is_empty())?;
        let request = ModuleRequest {
            path,
            source: &source,
            version: &version,
            from: early.directory,
            span: expr.span,
        };

        if self.members.len() >= MAX_MODULES {
            let detail = format!(
                "The configuration exceeds the limit of {MAX_MODULES} modules. Split it into smaller configurations."
            );
            return Err(Diag::error("Too many modules", detail).at(expr.span).into());
        }
        let recursion_error = |source: &str| {
            let detail = format!(
                "This module block loads {source:?}, which is the calling module or one of its ancestors. Change \
                 its source to remove the recursion."
            );
            Diags::from(Diag::error("Module calls itself", detail).at(expr.span))
        };
        // Check the depth before fetching, so that a recursive remote module is not downloaded forever.
        if ancestors.len() > MAX_DEPTH {
            return Err(recursion_error(&source.to_string()));
        }
        let resolved = self.resolver.find(&request)?;
        if ancestors.contains(&resolved.folder) {
            return Err(recursion_error(&resolved.folder));
        }

        let built = build_module(
            resolved.files,
            Files::new(),
            early.module.dialect,
            self.sources,
            &mut self.file_ids,
        );
        let module = built.module;
        let failed = built.diags.has_errors();
        self.diags.extend(built.diags);
        if failed {
            // The errors are already reported.
            return Err(Diags::new());
        }

        let versions = check_core_version(&module, self.version_check);
        if versions.has_errors() {
            return Err(versions);
        }
        self.report_once(versions);

        let (arguments, errors) = module_call_arguments(&call.body, call.open, module.variables.values());
        if errors.has_errors() {
            return Err(errors);
        }

        let mut constants = ConstantValues::new();
        for (name, variable) in early_variables(&module) {
            let (value, errors) = early.variable_value(variable, arguments.get(name).copied());
            // A variable with `const = true` must have a value now. Any other variable, which occurs only in OpenTofu,
            // may depend on resources. It is then omitted without an error, and is unknown during loading.
            if variable.constant {
                self.diags.extend(errors);
                constants.insert(name.clone(), value);
            } else if !errors.has_errors() {
                constants.insert(name.clone(), value);
            }
        }

        let member = LoadedModule {
            source: source.to_string().into(),
            module,
            folder: resolved.folder,
        };
        Ok(Child {
            member,
            constants,
            dynamic_requirements: built.dynamic_requirements,
        })
    }
}
