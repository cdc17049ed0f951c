//! Decodes the arguments of a `cloud` block and of the `remote` backend.

use ashlar_port::{HcpBackend, HcpWorkspaces, ProviderDiag};

use super::arguments::Arguments;

pub(super) fn decode_remote(mut arguments: Arguments<'_>) -> Result<HcpBackend, ProviderDiag> {
    let mut backend = connection(&mut arguments)?;
    backend.organization = Some(arguments.required("organization")?);

    let selectors = arguments.object("workspaces", |block| {
        Ok((block.string("name")?, block.string("prefix")?))
    })?;
    backend.workspaces = match selectors {
        Some((Some(name), None)) => HcpWorkspaces::Name(name),
        Some((None, Some(prefix))) => HcpWorkspaces::Prefix(prefix),
        _ => return Err(arguments.error("workspaces", "must have exactly one of name and prefix")),
    };

    arguments.finish().map(|()| backend)
}

pub(super) fn decode_cloud(mut arguments: Arguments<'_>) -> Result<HcpBackend, ProviderDiag> {
    let mut backend = connection(&mut arguments)?;
    backend.is_cloud = true;
    backend.organization = arguments.string("organization")?;

    let selectors = arguments.object("workspaces", |block| {
        let workspaces = match (block.string("name")?, tags(block)?) {
            (Some(_), Some(_)) => return Err(block.error("tags", "conflicts with name. Remove one of them")),
            (Some(name), None) => HcpWorkspaces::Name(name),
            (None, tags) => tags.unwrap_or_default(),
        };
        Ok((workspaces, block.string("project")?))
    })?;
    let (workspaces, project) = selectors.unwrap_or_default();
    backend.workspaces = workspaces;
    backend.project = project;

    arguments.finish().map(|()| backend)
}

fn connection(arguments: &mut Arguments<'_>) -> Result<HcpBackend, ProviderDiag> {
    let mut backend = HcpBackend::default();
    backend.hostname = arguments.string("hostname")?;
    backend.token = arguments.secret("token")?;
    Ok(backend)
}

fn tags(block: &mut Arguments<'_>) -> Result<Option<HcpWorkspaces>, ProviderDiag> {
    if block.is_map("tags") {
        let tags = block.map("tags")?;
        return Ok((!tags.is_empty()).then_some(HcpWorkspaces::TagValues(tags)));
    }
    let tags = block.list("tags")?;
    Ok((!tags.is_empty()).then_some(HcpWorkspaces::Tags(tags)))
}
