//! The operator's settings that its Jobs inherit.

use std::{
    collections::BTreeMap,
    fmt::Display,
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::{Context as _, ensure};
use ashlar_controller_reconciler::resolve::execution::JobMode;
use ashlar_controller_runs::executor::job::{JobSettings, Setting};
use k8s_openapi::api::core::v1::PodTemplateSpec;
use serde_json::Value;

use crate::manager::{
    args::{OperatorArgs, WarmArgs},
    installer::{credential_files, read_cli_config},
};

const CA_DIRECTORY: &str = "/etc/ssl/ashlar";
const PROVIDER_DIRECTORY: &str = "/etc/ashlar/providers";

/// Validates the Job settings, and returns a function that reads their current values. `cluster` is the `cluster` entry
/// of the kubeconfig that a Job uses.
pub(in crate::manager) fn source(
    args: &OperatorArgs,
    cluster: Value,
) -> anyhow::Result<Arc<dyn Fn() -> JobSettings + Send + Sync>> {
    let template = args
        .jobs
        .job_template
        .as_deref()
        .context("--jobs needs --job-template")?;
    let template: PodTemplateSpec =
        serde_json::from_str(template).context("--job-template is not a Pod template in JSON")?;
    ensure!(
        template
            .spec
            .as_ref()
            .is_some_and(|pod| !pod.containers.is_empty()),
        "--job-template has no container"
    );

    if let Some(directory) = &args.providers.provider_secret_dir {
        ensure!(
            args.jobs.job_share_provider_secret || read_cli_config(directory)?.installation.is_none(),
            "Jobs would ignore the provider_installation block in the provider Secret; move it to the chart value \
             providers.installation, or set jobs.shareProviderSecret"
        );
    }

    let args = args.clone();
    Ok(Arc::new(move || {
        let files = files(&args);
        let mut env = env(&args);
        if files.contains_key(CA_DIRECTORY) {
            env.push(public_setting(
                "SSL_CERT_DIR",
                format!("/etc/ssl/certs:{CA_DIRECTORY}"),
            ));
        }
        if files.contains_key(PROVIDER_DIRECTORY) {
            env.push(public_setting(
                "ASHLAR_PROVIDER_SECRET_DIR",
                PROVIDER_DIRECTORY.to_owned(),
            ));
        }

        JobSettings {
            template: template.clone(),
            cluster: cluster.clone(),
            env,
            files,
        }
    }))
}

/// Whether no provider starts without Landlock. Jobs do not inherit `--require-fence`, so their template must set it.
pub(in crate::manager) fn requires_landlock(args: &OperatorArgs) -> bool {
    let template = args.jobs.job_template.as_deref().unwrap_or_default();
    let template: Value = serde_json::from_str(template).unwrap_or_default();
    let mut variables = template["spec"]["containers"][0]["env"]
        .as_array()
        .into_iter()
        .flatten();
    // Of several variables with one name, the last one counts.
    let setting = variables.rfind(|variable| variable["name"] == "ASHLAR_REQUIRE_FENCE");

    let is_required_in_jobs = setting.is_some_and(|variable| variable["value"] == "true");
    is_required_in_jobs && (args.require_fence || args.jobs.jobs == JobMode::Required)
}

/// The files to mount in a Job, by directory and name. Unreadable files and empty directories are omitted.
fn files(args: &OperatorArgs) -> BTreeMap<&'static str, BTreeMap<String, Vec<u8>>> {
    let read = |name: &str, path: &Path| Some((name.to_owned(), fs::read(path).ok()?));
    let authorities = args
        .jobs
        .job_ca_file
        .iter()
        .filter_map(|path| read("ca.crt", path));

    let mut provider_files = BTreeMap::new();
    if let Some(directory) = &args.providers.provider_secret_dir {
        let mut names = vec!["ca.crt"];
        if args.jobs.job_share_provider_secret {
            names.extend(credential_files());
        }
        provider_files.extend(
            names
                .into_iter()
                .filter_map(|name| read(name, &directory.join(name))),
        );
    }

    let mut files = BTreeMap::from([
        (CA_DIRECTORY, authorities.collect()),
        (PROVIDER_DIRECTORY, provider_files),
    ]);
    files.retain(|_, files| !files.is_empty());
    files
}

/// The settings as environment variables. Jobs inherit no sidecars, provider user or cgroups.
fn env(args: &OperatorArgs) -> Vec<Setting> {
    let OperatorArgs {
        providers,
        sources,
        processes,
        evaluation,
        ..
    } = args;

    let optional = |number: Option<u32>| join(number, "");
    let paths = |paths: &[PathBuf]| join(paths.iter().map(|path| path.display()), ":");
    let public: &[(&str, &dyn Display)] = &[
        ("ASHLAR_ALLOWED_PROVIDERS", &join(&args.allowed_providers, ",")),
        ("ASHLAR_ALLOW_LOCAL_EXEC", &args.allow_local_exec),
        ("ASHLAR_PLUGIN_MIRROR", &paths(&args.mirrors)),
        ("ASHLAR_READ_ONLY", &paths(&args.read_only)),
        ("ASHLAR_WRITABLE", &paths(&args.writable)),
        ("ASHLAR_OTLP_ENDPOINT", &join(&args.otlp_endpoint, "")),
        ("ASHLAR_PROVIDER_GRACE", &args.provider_grace),
        ("ASHLAR_PROVIDER_DOWNLOADS", &providers.provider_downloads),
        ("ASHLAR_PROVIDER_CACHE_MIB", &providers.provider_cache_mib),
        ("ASHLAR_PROVIDER_PACKAGE_MIB", &providers.provider_package_mib),
        ("ASHLAR_PROVIDER_UNPACKED_MIB", &providers.provider_unpacked_mib),
        (
            "OPENTOFU_ENFORCE_GPG_VALIDATION",
            &providers.require_provider_signatures,
        ),
        ("ASHLAR_PROVIDER_TIMEOUT", &providers.provider_timeout),
        ("ASHLAR_PERMIT_NETWORKS", &join(&sources.permit_networks, ",")),
        ("ASHLAR_PUBLIC_REGISTRY", &sources.public_registry),
        ("ASHLAR_SOURCE_CACHE_MIB", &sources.source_cache_mib),
        ("ASHLAR_SOURCE_PACKAGE_MIB", &sources.source_package_mib),
        ("ASHLAR_SOURCE_UNPACKED_MIB", &sources.source_unpacked_mib),
        ("ASHLAR_SOURCE_FILES", &sources.source_files),
        ("ASHLAR_SOURCE_GIT_MIB", &sources.source_git_mib),
        ("ASHLAR_SOURCE_TIMEOUT", &sources.source_timeout),
        ("ASHLAR_PROVIDER_OPEN_FILES", &processes.provider_open_files),
        ("ASHLAR_PROVIDER_FILE_MIB", &processes.provider_file_mib),
        ("ASHLAR_PLAN_FILES_MIB", &processes.plan_files_mib),
        ("ASHLAR_MAX_INSTANCES", &optional(evaluation.max_instances)),
        ("ASHLAR_MAX_PLANNED_MIB", &optional(evaluation.max_planned_mib)),
        (
            "ASHLAR_MAX_EVALUATION_MIB",
            &optional(evaluation.max_evaluation_mib),
        ),
        ("ASHLAR_MAX_VALUE_DEPTH", &optional(evaluation.max_value_depth)),
        (
            "ASHLAR_MAX_EVALUATION_SECONDS",
            &optional(evaluation.max_evaluation_seconds),
        ),
    ];

    let mut settings: Vec<_> = public
        .iter()
        .map(|(name, value)| public_setting(name, value.to_string()))
        .collect();
    if args.jobs.job_reuse {
        settings.extend(process_reuse(&args.warm));
    }
    settings.extend(secret_settings(args));
    settings.retain(|setting| !setting.value.is_empty());
    settings
}

/// The settings for the reuse of provider processes, which only a reusable Job reads.
fn process_reuse(warm: &WarmArgs) -> [Setting; 7] {
    let values: [(&str, &dyn Display); 7] = [
        ("ASHLAR_WARM_IDLE", &warm.warm_idle),
        ("ASHLAR_WARM_AGE", &warm.warm_age),
        ("ASHLAR_WARM_MIB", &warm.warm_mib),
        ("ASHLAR_WARM_PROVIDER_MIB", &warm.warm_provider_mib),
        ("ASHLAR_WARM_PER_WORKSPACE", &warm.warm_per_workspace),
        ("ASHLAR_WARM_COUNT", &warm.warm_count),
        ("ASHLAR_WARM_SHARE_FOR_CHECKS", &warm.warm_share_for_checks),
    ];
    values.map(|(name, value)| public_setting(name, value.to_string()))
}

fn public_setting(name: &'static str, value: String) -> Setting {
    Setting {
        name,
        value,
        is_secret: false,
    }
}

/// The settings that can contain credentials.
fn secret_settings(args: &OperatorArgs) -> Vec<Setting> {
    let secret = |name, value: Option<String>| Setting {
        name,
        value: value.unwrap_or_default(),
        is_secret: true,
    };

    let mut settings = Vec::new();
    for name in ["HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"] {
        let value = std::env::var(name).or_else(|_| std::env::var(name.to_ascii_lowercase()));
        settings.push(secret(name, value.ok()));
    }
    settings.push(secret(
        "ASHLAR_PROVIDER_INSTALLATION",
        args.providers.provider_installation.clone(),
    ));
    settings
}

fn join(items: impl IntoIterator<Item = impl ToString>, separator: &str) -> String {
    let texts: Vec<_> = items.into_iter().map(|item| item.to_string()).collect();
    texts.join(separator)
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use serde_json::json;

    use super::*;

    #[derive(Parser)]
    struct CommandLine {
        #[command(flatten)]
        args: OperatorArgs,
    }

    #[test]
    fn landlock_is_required_only_if_jobs_and_the_operator_agree() {
        for (values, flags, is_required) in [
            (&["true"][..], "--jobs=required", true),
            (&["true"], "--jobs=optional --require-fence", true),
            (&["true"], "--jobs=optional", false),
            (&["true", "false"], "--jobs=required", false),
            (&[], "--jobs=required --require-fence", false),
        ] {
            let env = Vec::from_iter(
                values
                    .iter()
                    .map(|value| json!({"name": "ASHLAR_REQUIRE_FENCE", "value": value})),
            );
            let template = format!(
                "--job-template={}",
                json!({"spec": {"containers": [{"env": env}]}})
            );
            let line = CommandLine::parse_from(["run", &template].into_iter().chain(flags.split(' ')));
            assert_eq!(requires_landlock(&line.args), is_required, "{values:?} {flags}");
        }
    }
}
