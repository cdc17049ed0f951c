//! The interface through which callers supply child modules.

use std::sync::Arc;

use ashlar_addr::{Constraints, Module as ModuleAddr};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_funcs::FunctionContext;

use crate::{module::Files, source::ModuleSource};

/// A request to locate a child module.
pub struct ModuleRequest<'a> {
    /// The address of the module call.
    pub path: &'a ModuleAddr,
    /// The parsed `source` argument.
    pub source: &'a ModuleSource,
    /// The acceptable versions.
    pub version: &'a Constraints,
    /// The directory of the calling module, as in [`ResolvedModule::folder`].
    pub from: &'a str,
    /// The source range of the `source` argument.
    pub span: Span,
}

/// The location and files of a child module.
pub struct ResolvedModule {
    /// The module's directory. It is the value of `path.module`, and the prefix of each file name.
    pub folder: Arc<str>,
    /// The files in that directory.
    pub files: Files,
}

/// Supplies the files of child modules.
pub trait ModuleResolver {
    /// Locates a module, or explains why it is unavailable.
    fn find(&mut self, request: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags>;

    /// File access for functions during early evaluation. Without it, their results are unknown.
    fn files(&self) -> Option<Arc<dyn FunctionContext>> {
        None
    }
}

/// Rejects every module call.
impl ModuleResolver for () {
    fn find(&mut self, request: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        let detail = format!("Module {} is not installed.", request.source);
        Err(Diag::error("Module not installed", detail)
            .at(request.span)
            .into())
    }
}
