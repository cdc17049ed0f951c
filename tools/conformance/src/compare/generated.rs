//! Compares the engines on configurations that are generated from provider schemas.
//!
//! Each configuration is planned twice: without a state, and in a changed version against a state that is derived from the
//! first plan. Many independent configurations share one root module, because starting a large provider takes seconds.

use std::{
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use anyhow::{Context, Result, bail};
use ashlar_plan::show::{Difference, compare_values};
use serde_json::{Value as Json, json};

use super::{
    classify, differences,
    engines::{Engine, Engines, Planned, Site},
    generator::Generator,
    is_replacement,
};
use crate::{
    exception::Exception,
    report::{Options, Report},
    rng::Rng,
};

const BATCH_SIZE: usize = 100;
const TIMEOUT_SECONDS: u32 = 600;

#[derive(Clone, Copy, PartialEq, clap::ValueEnum)]
enum Provider {
    Kilnv5,
    Aws,
    Google,
}

impl Provider {
    fn name(self) -> &'static str {
        self.source().rsplit('/').next().unwrap_or_default()
    }

    fn source(self) -> &'static str {
        match self {
            Self::Kilnv5 => "forge.test/studio/kilnv5",
            Self::Aws => "registry.terraform.io/hashicorp/aws",
            Self::Google => "registry.terraform.io/hashicorp/google",
        }
    }
}

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Random seed. The same seed generates the same configurations.
    #[arg(long, default_value_t = 1)]
    seed: u32,
    /// Number of configurations for each provider.
    #[arg(long, default_value_t = 100)]
    count: u32,
    /// Providers whose schemas are used.
    #[arg(long, value_delimiter = ',', default_value = "kilnv5,aws,google")]
    providers: Vec<Provider>,
    /// Save both versions and the prior state of each configuration that differs in this directory.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    #[command(flatten)]
    options: Options,
}

struct Case<'a> {
    id: String,
    seed: u64,
    ty: &'a str,
    name: String,
    schema: &'a Json,
}

impl Case<'_> {
    fn text(&self, is_second_version: bool) -> String {
        let generator = Generator {
            seed: self.seed,
            is_second_version,
        };
        generator.configuration(self.ty, &self.name, &self.schema["block"])
    }

    fn change<'p>(&self, planned: &'p Planned) -> Option<&'p Json> {
        let mut changes = planned.plan["resource_changes"].as_array()?.iter();
        changes.find(|change| change["type"] == self.ty && change["name"] == self.name)
    }

    /// A request names only its type, so its difference counts for each configuration of that type in the batch.
    fn is_subject_of(&self, difference: &Difference) -> bool {
        let subject = &difference.subject;
        subject.ends_with(&format!(".{}", self.name))
            || subject.ends_with(&format!(" {}", self.ty))
            || subject.starts_with("Configure")
    }
}

pub(crate) fn run(args: &Args) -> Result<ExitCode> {
    let mut report = Report::new(&args.options)?;
    let engines = Engines::install(args.providers != [Provider::Kilnv5], TIMEOUT_SECONDS)?;
    let moto = args
        .providers
        .contains(&Provider::Aws)
        .then(|| engines.start_moto())
        .transpose()?;
    for &provider in &args.providers {
        let directory = tempfile::tempdir()?;
        let site = Site {
            engines: &engines,
            directory: directory.path(),
            moto: moto.as_ref(),
            is_lenient: true,
        };
        fs::write(site.directory.join("main.tf"), header(provider))?;
        site.init()??;
        let schemas = site.run(Engine::Terraform, &["providers", "schema", "-json"])??;
        let schemas: Json = serde_json::from_str(&schemas)?;
        let types = schemas["provider_schemas"][provider.source()]["resource_schemas"].as_object();
        let types = Vec::from_iter(types.context("the provider has no resource types")?);
        let cases = (0..args.count).filter_map(|number| {
            let seed = u64::from(args.seed) << 32 | u64::from(number);
            let (ty, schema) = Rng::new(seed).pick(&types)?;
            let id = format!("{}/{}-{number}-{ty}", provider.name(), args.seed);
            report.is_selected(&id).then(|| Case {
                id,
                seed,
                ty,
                name: format!("c{number}"),
                schema,
            })
        });
        for batch in Vec::from_iter(cases).chunks(BATCH_SIZE) {
            compare_batch(site, provider, batch, args.out.as_deref(), &mut report)?;
        }
    }
    Ok(report.finish())
}

fn header(provider: Provider) -> String {
    let (name, source) = (provider.name(), provider.source());
    format!("terraform {{\nrequired_providers {{\n{name} = {{ source = \"{source}\" }}\n}}\n}}\n")
}

fn compare_batch(
    site: Site<'_>,
    provider: Provider,
    cases: &[Case<'_>],
    out: Option<&Path>,
    report: &mut Report,
) -> Result<()> {
    let plan = |cases: &[&Case<'_>], is_second_version, state: Json| -> Result<(Planned, Vec<Difference>)> {
        let text =
            header(provider) + &String::from_iter(cases.iter().map(|case| case.text(is_second_version)));
        fs::write(site.directory.join("main.tf"), text)?;
        fs::write(site.directory.join("terraform.tfstate"), state.to_string())?;
        let terraform = site.plan(Engine::Terraform, &["-refresh=false"])?;
        if terraform.plan["resource_changes"].is_null() {
            bail!(
                "Terraform rejected the batch of {}: {:?}",
                cases[0].id,
                terraform.error
            );
        }
        let ashlar = site.plan(Engine::Ashlar, &["-refresh=false"])?;
        if ashlar.plan["resource_changes"].is_null() {
            bail!("Ashlar rejected the batch of {}: {:?}", cases[0].id, ashlar.error);
        }
        let mut found = differences(&terraform, &ashlar);
        // The comparison of plans does not distinguish an unchanged resource from one that failed.
        for case in cases {
            let outcomes = [&terraform, &ashlar].map(|planned| {
                if case.change(planned).is_some() {
                    json!("planned")
                } else {
                    json!("failed")
                }
            });
            found.extend(compare_values(
                &format!("{}.{}", case.ty, case.name),
                &outcomes[0],
                &outcomes[1],
            ));
        }
        Ok((terraform, found))
    };
    let (first, mut found) = plan(
        &Vec::from_iter(cases),
        false,
        state(provider, &[], &Planned::default()),
    )?;
    let created = Vec::from_iter(cases.iter().filter(|case| case.change(&first).is_some()));
    let mut second = Planned::default();
    if !created.is_empty() {
        let more;
        (second, more) = plan(&created, true, state(provider, &created, &first))?;
        found.extend(more.into_iter().map(|difference| Difference {
            path: format!("(second plan) {}", difference.path),
            ..difference
        }));
    }
    for case in cases {
        let own = Vec::from_iter(
            found
                .iter()
                .filter(|difference| case.is_subject_of(difference))
                .cloned(),
        );
        let mut verdict = classify(&own, &[], case.change(&second).is_some_and(is_replacement));
        match (&mut verdict, out) {
            (Ok(used), _) => used.extend(
                case.change(&second)
                    .is_none()
                    .then_some(Exception::NoReferenceResult),
            ),
            (Err(_), Some(out)) => {
                let directory = out.join(&case.id);
                fs::create_dir_all(directory.join("second"))?;
                fs::write(directory.join("main.tf"), header(provider) + &case.text(false))?;
                fs::write(
                    directory.join("second/main.tf"),
                    header(provider) + &case.text(true),
                )?;
                fs::write(
                    directory.join("second/terraform.tfstate"),
                    state(provider, &[case], &first).to_string(),
                )?;
            }
            (Err(_), None) => {}
        }
        report.case(provider.name(), &case.id, verdict);
    }
    Ok(())
}

/// The state after a simulated apply. Unknown strings at the top level get a value, and other unknown values become null.
fn state(provider: Provider, cases: &[&Case<'_>], planned: &Planned) -> Json {
    let resources = cases.iter().filter_map(|case| {
        let change = &case.change(planned)?["change"];
        let mut attributes = change["after"].clone();
        let sensitive = sensitive_paths(&case.schema["block"], &change["after_sensitive"], &[]);
        for (name, attribute) in case.schema["block"]["attributes"].as_object()? {
            if change["after_unknown"][name] == true && attribute["type"] == "string" {
                attributes[name] = json!("computed");
            }
        }
        let instance = json!({
            "schema_version": case.schema["version"], "attributes": attributes, "sensitive_attributes": sensitive,
        });
        let provider = format!("provider[\"{}\"]", provider.source());
        Some(json!({
            "mode": "managed", "type": case.ty, "name": case.name, "provider": provider, "instances": [instance],
        }))
    });
    json!({
        "version": 4, "terraform_version": "1.15.5", "serial": 1, "lineage": "generated", "outputs": {},
        "resources": Vec::from_iter(resources),
    })
}

/// The paths of the attributes and blocks that are marked as a whole, in the format of a state file.
fn sensitive_paths(block: &Json, marks: &Json, parent: &[Json]) -> Vec<Vec<Json>> {
    let mut paths = Vec::new();
    for (name, marks) in marks.as_object().into_iter().flatten() {
        let path = [parent, &[json!({"type": "get_attr", "value": name})]].concat();
        let nested = &block["block_types"][name];
        if marks == true {
            paths.push(path);
        } else if nested["nesting_mode"] == "single" {
            paths.extend(sensitive_paths(&nested["block"], marks, &path));
        } else if nested["nesting_mode"] == "list" {
            for (index, marks) in marks.as_array().into_iter().flatten().enumerate() {
                let step = json!({"type": "index", "value": {"type": "number", "value": index}});
                paths.extend(sensitive_paths(
                    &nested["block"],
                    marks,
                    &[&path[..], &[step]].concat(),
                ));
            }
        }
    }
    paths
}
