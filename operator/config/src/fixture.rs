//! Test helpers that load a configuration from strings.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diags, Sources};
use ashlar_value::Dialect;

use crate::{ModuleRequest, ModuleResolver, ResolvedModule, Tree, source::ModuleSource};

/// Loads the named files. Files in subdirectories form local modules.
pub(crate) fn load_files(files: &[(&str, &str)], sources: &mut Sources) -> (Tree, Diags) {
    let files: crate::Files = files
        .iter()
        .map(|(name, text)| (Arc::from(*name), Arc::from(*text)))
        .collect();
    let mut resolver = InMemoryResolver(files.clone());
    crate::load(
        files,
        Dialect::Terraform,
        &BTreeMap::new(),
        &mut resolver,
        sources,
    )
}

/// Loads one file.
pub(crate) fn load_text(text: &str, sources: &mut Sources) -> (Tree, Diags) {
    load_files(&[("main.tf", text)], sources)
}

struct InMemoryResolver(crate::Files);

impl ModuleResolver for InMemoryResolver {
    fn find(&mut self, request: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        let ModuleSource::Local(path) = request.source else {
            return ().find(request);
        };
        let directory = crate::source::clean(&format!("{}/{path}", request.from));
        let inside = |name: &str| {
            name.rsplit_once('/')
                .is_some_and(|(parent, _)| parent == directory)
        };
        let files = self.0.iter().filter(|(name, _)| inside(name)).cloned().collect();
        Ok(ResolvedModule {
            folder: directory.into(),
            files,
        })
    }
}
