//! Traces where the values of a Terragrunt configuration come from.
//!
//! The trace follows references through locals, includes and the files that they read. It evaluates only enough to find
//! the paths of those files, because every value in a Workspace comes from Terragrunt. A construct that is not
//! recognized has an unknown origin. The *unit* is the directory whose `terragrunt.hcl` is being converted.
//!
//! `terragrunt render` prints secrets like any other value, so the conversion needs this trace to decide what it may
//! print. The result is a [`Provenance`], which lists each value's *origins*: its sources outside the committed files,
//! such as an environment variable. A value with an origin is normally not printed. `expression` traces expressions,
//! `function` traces calls, `data` traces the calls that read files, and `autoinclude` traces the file that is
//! merged implicitly.

mod autoinclude;
mod data;
mod expression;
mod function;

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use ashlar_diag::Sources;
use ashlar_syntax::{Block, Body, parse_file};

use super::{
    paths,
    placeholders::Placeholders,
    provenance::{Origin, Provenance, Shape},
    vocabulary::Vocabulary,
};
use crate::create::checkout::Checkout;

#[derive(Default)]
pub(super) struct Trace {
    /// The provenance of the whole configuration. It has the same structure as the output of `terragrunt render`.
    pub(super) config: Provenance,
    /// Stand-ins for the outputs of dependencies that the configuration uses.
    pub(super) placeholders: Placeholders,
    /// The words that the repository already shows. A script's output that has only these words may be printed.
    pub(super) vocabulary: Vocabulary,
    /// The names of the environment variables that the configuration reads.
    pub(super) environment: BTreeSet<String>,
    /// The names in `environment` that are neither set nor have a default.
    pub(super) unset: BTreeSet<String>,
    /// The labels of the `extra_arguments` blocks in order of precedence, which the rendered configuration loses.
    pub(super) argument_blocks: Vec<String>,
    /// Whether a string literal starts with the checkout's absolute path. If so, paths in rendered values are not
    /// rewritten. For example, with a checkout at `/app`, the text `/app` in a value could be either the literal or the
    /// checkout's path.
    pub(super) has_literal_root: bool,
    /// Whether the configuration tries to read a file that Git ignores and this checkout lacks.
    pub(super) lacks_ignored_file: bool,
    /// Whether any traced file has a `terragrunt.autoinclude.hcl` in its directory.
    pub(super) has_autoinclude: bool,
    /// Whether there is such a file, but Terragrunt does not merge it.
    pub(super) ignores_autoinclude: bool,
}

/// Everything that a trace depends on.
#[derive(Clone, Copy)]
pub(super) struct Context<'a> {
    pub(super) unit: &'a Checkout,
    pub(super) environment: &'a dyn Fn(&str) -> Option<String>,
    /// Whether the user's Terragrunt merges `terragrunt.autoinclude.hcl`.
    pub(super) merges_autoincludes: bool,
}

pub(super) fn trace(context: Context) -> Trace {
    let mut tracer = Tracer {
        context,
        sources: Sources::new(),
        read: BTreeMap::new(),
        active: BTreeSet::new(),
        autoinclude: None,
        scripts: BTreeSet::new(),
        depth: 0,
        trace: Trace::default(),
    };

    let directory = &context.unit.directory;
    let config = tracer.config(&paths::config_in(directory), directory, true, Role::Explicit);
    Trace {
        config,
        ignores_autoinclude: tracer.trace.has_autoinclude && !context.merges_autoincludes,
        vocabulary: Vocabulary::read(context.unit, &tracer.scripts),
        ..tracer.trace
    }
}

struct Tracer<'a> {
    context: Context<'a>,
    sources: Sources,
    /// The results of `read_terragrunt_config`, by file and by whether an autoinclude reads it.
    read: BTreeMap<(PathBuf, bool), Provenance>,
    /// The files that are being traced.
    active: BTreeSet<PathBuf>,
    /// The innermost `terragrunt.autoinclude.hcl` in `active`.
    autoinclude: Option<PathBuf>,
    /// The tracked scripts that `run_cmd` runs.
    scripts: BTreeSet<PathBuf>,
    depth: usize,
    trace: Trace,
}

/// What the names and relative paths in one file refer to.
struct Scope<'a> {
    body: &'a Body,
    /// The directory of this file.
    own_directory: &'a Path,
    /// The directory that `get_terragrunt_dir` returns. For an included file, it is that of the file that includes it.
    directory: &'a Path,
    role: Role,
    /// Whether the file is merged into the unit's configuration.
    is_of_unit: bool,
    includes: Vec<Include>,
    locals: BTreeMap<String, Provenance>,
    /// Objects with the variables of the enclosing `for` expressions and template files.
    variables: Vec<Provenance>,
}

/// Why Terragrunt reads a configuration file.
#[derive(Clone, Copy, PartialEq)]
enum Role {
    /// It is the unit's own file, or an `include` block or a function names it.
    Explicit,
    Autoinclude,
}

/// How two files are merged.
#[derive(Clone, Copy, PartialEq)]
enum Strategy {
    Shallow,
    /// A deep merge, or a strategy that is not known.
    Other,
}

/// An `include` block.
struct Include {
    label: String,
    directory: Option<PathBuf>,
    /// The `merge_strategy`, or `None` if it is not a literal.
    strategy: Option<String>,
    config: Provenance,
}

const MAX_DEPTH: usize = 100;

impl Tracer<'_> {
    fn nested(&mut self, trace: impl FnOnce(&mut Self) -> Provenance) -> Provenance {
        if self.depth >= MAX_DEPTH {
            return Provenance::unknown();
        }
        self.depth += 1;
        let result = trace(self);
        self.depth -= 1;
        result
    }

    /// Traces the content of a file. A cycle has an unknown result.
    fn enter(&mut self, file: &Path, trace: impl FnOnce(&mut Self) -> Provenance) -> Provenance {
        if !self.active.insert(file.to_owned()) {
            return Provenance::unknown();
        }
        let result = self.nested(trace);
        self.active.remove(file);
        result
    }

    /// Traces a configuration file, merged with its autoinclude and with the files that it includes.
    fn config(&mut self, file: &Path, directory: &Path, is_of_unit: bool, role: Role) -> Provenance {
        let Some(body) = parse(file, &mut self.sources) else {
            return Provenance::unknown();
        };

        let mut scope = Scope {
            body: &body,
            own_directory: file.parent().unwrap_or(directory),
            directory,
            role,
            is_of_unit,
            includes: Vec::new(),
            locals: BTreeMap::new(),
            variables: Vec::new(),
        };
        scope.includes = body
            .blocks_of("include")
            .map(|block| self.include(block, &mut scope))
            .collect();

        let own = self
            .body(&body, &mut scope)
            .merge(&dependency(self.sees_unit_dependencies(is_of_unit)).under("dependency"));
        let own = own.taint(&self.file_origins(file));
        let own = self.with_autoinclude(own, file, directory, is_of_unit);

        // The file overrides its includes, and a later include overrides an earlier one.
        scope
            .includes
            .iter()
            .rfold(own, |child, include| include.merge_into(child))
    }

    fn include(&mut self, block: &Block, scope: &mut Scope) -> Include {
        let arguments = self.body(&block.body, scope);
        let strategy = match arguments.find("merge_strategy") {
            Some(strategy) => strategy.text.as_deref().map(str::to_owned),
            None => Some("shallow".to_owned()),
        };
        let is_of_unit = scope.is_of_unit && strategy.as_deref() != Some("no_merge");
        let file = locate(scope.directory, &arguments.get("path"));
        let config = match &file {
            Some(file) => self.enter(file, |tracer| {
                tracer.config(file, scope.directory, is_of_unit, Role::Explicit)
            }),
            None => Provenance::unknown(),
        };

        Include {
            label: block
                .labels
                .first()
                .map(|label| label.name.to_string())
                .unwrap_or_default(),
            directory: file.as_deref().and_then(Path::parent).map(Path::to_owned),
            strategy,
            config,
        }
    }

    /// An object with the arguments by name, and the blocks by type and label.
    fn body(&mut self, body: &Body, scope: &mut Scope) -> Provenance {
        let mut attributes = BTreeMap::new();
        for argument in &body.attributes {
            attributes.insert(
                argument.name.name.to_string(),
                self.expression(&argument.expr, scope),
            );
        }

        for block in &body.blocks {
            let mut content = self.body(&block.body, scope);
            if let Some(label) = block.labels.first() {
                content = content.under(&label.name);
                let order = &mut self.trace.argument_blocks;
                let label = label.name.to_string();
                if scope.is_of_unit && &*block.kind.name == "extra_arguments" && !order.contains(&label) {
                    order.push(label);
                }
            }
            let blocks = attributes
                .entry(block.kind.name.to_string())
                .or_insert_with(Provenance::empty);
            *blocks = blocks.merge_with(&content, |_, first, second| first.either(second));
        }
        Provenance::object(attributes, None)
    }
}

impl Include {
    /// Merges this included file with the file that includes it.
    fn merge_into(&self, child: Provenance) -> Provenance {
        match self.strategy.as_deref() {
            Some("no_merge") => child,
            Some("shallow") => merge(&self.config, &child, Strategy::Shallow),
            _ => merge(&self.config, &child, Strategy::Other),
        }
    }
}

/// Merges two files, as Terragrunt does for each top-level name. `child` takes precedence.
fn merge(parent: &Provenance, child: &Provenance, strategy: Strategy) -> Provenance {
    // Normally, the child's value replaces the parent's. However, a child's value of unknown shape and text could
    // be null, and null leaves the parent's value in place.
    let replace = |parent: &Provenance, child: &Provenance| match (&child.shape, &child.text) {
        (Shape::Opaque, None) => parent.either(child),
        _ => child.clone(),
    };

    parent.merge_with(child, |name, parent, child| match name {
        "inputs" if strategy == Strategy::Shallow => parent.merge(child),
        "generate" => parent.merge(child),
        "remote_state" | "locals" | "dependency" => replace(parent, child),
        "terraform" | "inputs" => parent.merge_with(child, |argument, parent, child| {
            let overrides_string = parent.public_text().is_some() && child.as_output().is_some();
            let is_source = name == "terraform" && argument == "source";
            if overrides_string || is_source {
                replace(parent, child)
            } else {
                parent.either(child)
            }
        }),
        _ => parent.either(child),
    })
}

/// The provenance of the name `dependency`, through which expressions refer to the outputs of other units.
fn dependency(is_of_unit: bool) -> Provenance {
    Provenance::of([Origin::Dependency]).with_shape(Shape::Dependency {
        is_of_unit,
        steps: Vec::new(),
    })
}

/// Resolves a path argument against `directory`. Returns `None` if the path is not known, or if a link makes it ambiguous.
fn locate(directory: &Path, path: &Provenance) -> Option<PathBuf> {
    let path = path.text.as_deref().filter(|path| !path.starts_with('~'))?;
    let file = paths::join(directory, path);
    let followed = directory.join(path).canonicalize().ok();
    (followed.is_none() || followed == file.canonicalize().ok()).then_some(file)
}

/// Returns `None` unless the file is valid native syntax.
pub(super) fn parse(file: &Path, sources: &mut Sources) -> Option<Body> {
    let name = file.to_str().filter(|name| !name.ends_with(".json"))?;
    let id = sources.add(name, paths::read(file)?);
    let (body, diags) = parse_file(sources, id);
    (!diags.has_errors() && body.unread.is_none()).then_some(body)
}
