//! Describes what receives the credentials of `spec.applyIdentity`. Pure.
//!
//! A diff shows only changes to resources. Other code also runs during the apply, and may behave differently than in the
//! plan, so the review shows it as it is written.

use std::collections::BTreeSet;

use ashlar_addr::{ConfigResource, Mode, Module, ProviderConfig};
use ashlar_api::{ApplyCode, ApplyReview};
use ashlar_config::Tree;
use ashlar_controller_model::{
    changes::applied_inputs::AppliedInputs, reporting::message::REDACTED, settings::inputs::IdentityBinding,
};
use ashlar_destination::Kind;
use ashlar_diag::Span;
use ashlar_plan::Action;
use ashlar_provenance::Block;
use ashlar_runner::repeated_blocks;
use ashlar_syntax::{Body, Expr};
use ashlar_value::Mark;

use super::{
    input_changes::{APPLY_IDENTITY, GENERAL_GROUP},
    source_text::Configuration,
};
use crate::run::plan::engine::Created;

/// `configuration` is `None` if the plan's configuration no longer loads.
pub(super) fn of_plan(
    identity: &IdentityBinding,
    created: &Created,
    inputs: &AppliedInputs,
    configuration: Option<&Configuration<'_>>,
) -> ApplyReview {
    let line = |prefix: &str, field: &String| {
        let input = inputs
            .groups
            .get(GENERAL_GROUP)?
            .get(&format!("{prefix}{field}"))?;
        Some(format!("{field} = {}", input.text.as_deref().unwrap_or(REDACTED)))
    };
    let own = identity.settings.keys();
    let planned_files = created.written.paths();

    let mut review = ApplyReview::default();
    review.service_account.clone_from(&identity.account);
    review.settings = own.filter_map(|field| line(APPLY_IDENTITY, field)).collect();
    review.inherited_settings = Vec::from_iter(identity.inherited.iter().filter_map(|field| line("", field)));
    review.planned_files = planned_files
        .filter(|path| !created.restored.contains(*path))
        .map(|path| created.redactor.redact(path))
        .collect();
    review.code = match configuration {
        Some(configuration) => code(created, configuration),
        None => {
            let mut unknown = ApplyCode::default();
            "The configuration no longer loads, so its expressions are not shown"
                .clone_into(&mut unknown.summary);
            vec![unknown]
        }
    };
    review
}

/// A block of the configuration that the apply evaluates.
struct Evaluated<'a> {
    summary: String,
    module: Module,
    header: Span,
    body: &'a Body,
    count: Option<&'a Expr>,
    for_each: Option<&'a Expr>,
}

fn code(created: &Created, configuration: &Configuration<'_>) -> Vec<ApplyCode> {
    let tree = configuration.tree;
    let mut blocks = Vec::new();

    for config in varying_providers(created) {
        blocks.extend(tree.provider_block(&config).map(|block| Evaluated {
            summary: format!("The apply evaluates the arguments of {config} again"),
            module: config.module.clone(),
            header: block.header,
            body: &block.body,
            count: None,
            for_each: block.for_each.as_ref(),
        }));
    }

    for (resource, summary) in reads(created, tree) {
        blocks.extend(tree.resource(&resource).map(|block| Evaluated {
            summary,
            module: resource.module.clone(),
            header: block.header,
            body: &block.body,
            count: block.count.as_ref(),
            for_each: block.for_each.as_ref(),
        }));
    }

    let invocations = created.plan.invocations.iter();
    for action in BTreeSet::from_iter(invocations.map(|invocation| invocation.action.config())) {
        blocks.extend(tree.action(&action).map(|block| Evaluated {
            summary: format!("The apply invokes {action}"),
            module: action.module.clone(),
            header: block.header,
            body: &block.body,
            count: block.count.as_ref(),
            for_each: block.for_each.as_ref(),
        }));
    }
    blocks
        .into_iter()
        .map(|block| describe(block, configuration))
        .collect()
}

/// The provider configurations with an argument whose value in the apply the plan cannot show.
fn varying_providers(created: &Created) -> BTreeSet<ProviderConfig> {
    let mut found = BTreeSet::new();
    for (config, arguments) in &created.provider_arguments {
        let block = Block::Provider(config.clone());
        let uses_applying = created.provenance.origins.applying(&block).next().is_some();
        if uses_applying || arguments.marks_deep().contains(Mark::Ephemeral) || !arguments.is_wholly_known() {
            found.insert(config.without_key());
        }
    }
    found
}

/// The ephemeral resources and data sources that the apply may open or read, each with its summary.
fn reads(created: &Created, tree: &Tree) -> Vec<(ConfigResource, String)> {
    let mut found = Vec::new();
    for (module, member) in &tree.members {
        let resources = member.module.resources.keys();
        for resource in resources.filter(|resource| resource.mode == Mode::Ephemeral) {
            let resource = resource.within_config(module.clone());
            found.push((resource.clone(), format!("The apply can open {resource}")));
        }
    }

    let changes = created.plan.changes.iter();
    let deferred = changes.filter(|change| change.action == Action::Read);
    let deferred = BTreeSet::from_iter(deferred.map(|change| change.address.resource.config()));

    let repeated = repeated_blocks(tree, &created.schemas, &created.plan).data_sources;
    for resource in deferred
        .union(&repeated)
        .filter(|read| read.resource.mode == Mode::Data)
    {
        let summary = if deferred.contains(resource) {
            format!("The apply reads {resource}")
        } else {
            format!("The apply reads {resource} again for a provider")
        };
        found.push((resource.clone(), summary));
    }
    found
}

fn describe<'a>(block: Evaluated<'a>, configuration: &Configuration<'a>) -> ApplyCode {
    let mut arguments = Vec::from_iter(block.count.map(|expr| ("count".to_owned(), expr)));
    arguments.extend(block.for_each.map(|expr| ("for_each".to_owned(), expr)));
    add_arguments(&mut arguments, "", block.body);

    let mut code = ApplyCode::default();
    code.summary = block.summary;
    code.location = configuration.location(block.header);

    let mut public = Vec::new();
    for (name, expr) in arguments {
        let mut text = configuration.text(expr);
        // The plan knows no secret that only the apply selects, so it cannot redact such a constant.
        if Kind::of_name(name.rsplit('.').next().unwrap_or_default()) != Kind::Credential {
            public.push(expr);
        } else if text.contains(['"', '\n']) {
            REDACTED.clone_into(&mut text);
        }
        code.arguments.push(format!("{name} = {text}"));
    }
    code.arguments
        .extend(configuration.definitions(&block.module, &public, None));
    code
}

/// Adds the arguments of `body` and of its nested blocks, with names such as `assume_role.role_arn`.
fn add_arguments<'a>(found: &mut Vec<(String, &'a Expr)>, prefix: &str, body: &'a Body) {
    let undecoded = body.unread.iter().flat_map(|json| json.properties());
    for attribute in body.attributes.iter().chain(undecoded) {
        found.push((format!("{prefix}{}", attribute.name.name), &attribute.expr));
    }

    for block in &body.blocks {
        let names = [&block.kind].into_iter().chain(&block.labels);
        let path = Vec::from_iter(names.map(|name| &*name.name)).join(".");
        add_arguments(found, &format!("{prefix}{path}."), &block.body);
    }
    for layer in body.unread.iter().flat_map(|json| json.layers()) {
        add_arguments(found, prefix, layer);
    }
}
