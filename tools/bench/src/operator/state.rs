//! `cargo xtask bench state`: saving, loading and restoring a large state in a cluster.
//!
//! Save is `ashlar state push` over the existing state, and load is `ashlar state pull`. Restore is `kubectl ashlar state restore`
//! until it succeeds, including its plan and archiving the replaced state.

use std::fmt::Write as _;
use std::fs::{self, File};
use std::io::{BufRead as _, BufReader, BufWriter, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::testbed::{Scratch, Testbed};
use ashlar_testkit::tools::{self, Group};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::harness::{measure, table};

const NAME: &str = "large";

/// Measure saving, loading and restoring a large state in a cluster.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Number of resource instances.
    #[arg(long, default_value_t = 50_000, value_parser = clap::value_parser!(u32).range(1..))]
    resources: u32,
    /// Measure this binary instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Cargo profile of the build. --write needs `optimized` or `release`.
    #[arg(long, value_enum, default_value = "optimized", conflicts_with = "ashlar")]
    profile: Profile,
    /// Update the results in benches/README.md.
    #[arg(long)]
    write: bool,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    table::check_profile(args.profile, args.write)?;
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), args.profile)?;
    let tools = tools::build(&[Group::Kube, Group::Helm])?;
    let mut text = format!(
        "{}\n\n| State | File | Save | Load | Restore | In etcd | With two earlier versions |\n|---|---:|---:|---:|---:|---:|---:|\n",
        measure::machine()?
    );
    let scratch = Scratch::new()?;
    let directory = scratch.path.clone();
    let cluster = Cluster::up(&scratch.cluster(), &tools)?;
    let mut testbed = Testbed::install(scratch, cluster, &tools, &ashlar, &[])?;
    for namespace in ["unencrypted", "encrypted"] {
        let case = Case {
            ashlar: &ashlar,
            kubeconfig: testbed.cluster.kubeconfig(),
            directory: &directory,
            namespace,
        };
        let row = case.measure(&mut testbed, args.resources);
        writeln!(text, "{}", testbed.diagnose(row, &[])?)?;
    }
    table::publish("state", &text, args.write)
}

struct Case<'a> {
    ashlar: &'a Path,
    kubeconfig: PathBuf,
    directory: &'a Path,
    namespace: &'a str,
}

impl Case<'_> {
    /// Returns a row of the table.
    fn measure(&self, testbed: &mut Testbed, resources: u32) -> Result<String> {
        let (namespace, file) = (self.namespace, self.directory.join("input.tfstate"));
        write_state(&file, resources, 1)?;
        testbed.create_namespace(namespace)?;
        let mut spec = json!({"source": {"inline": {"files": {"main.tf": ""}}}, "suspend": true, "approval": {"policy": "Auto"}});
        if namespace == "encrypted" {
            let keys = json!({"metadata": {"name": "keys"}, "stringData": {"key": hex::encode(Sha256::digest("key"))}});
            testbed.api.post(&self.secrets(), &keys)?;
            spec["state"] = json!({"encryption": {"secretRef": {"name": "keys"}, "activeKey": "key"}});
        }
        self.run("ashlar", &["state", "push", "--suffix", NAME, "input.tfstate"])?;
        let alone = self.stored_bytes(testbed)?;
        testbed.api.create_workspace(namespace, NAME, &spec)?;

        testbed.start_replicas(1)?;
        self.run(
            "kubectl-ashlar",
            &["taint", NAME, "terraform_data.item[0]", "--timeout=10m"],
        )?;
        let restore = self.run(
            "kubectl-ashlar",
            &["state", "restore", NAME, "1", "--timeout=10m"],
        )?;
        let operator_peak = testbed
            .replicas
            .first()
            .context("there is no replica")?
            .peak_memory()?;
        testbed.stop_replicas()?;
        let with_history = self.stored_bytes(testbed)?;

        let load = self.run("ashlar", &["state", "pull", "--suffix", NAME])?;
        let output = self.directory.join("output");
        let file_size = fs::metadata(&output)?.len();
        let mut instances = 0;
        for line in BufReader::new(File::open(output)?).lines() {
            let line = line?;
            ensure!(!line.contains("tainted"), "the earlier state was not restored");
            instances += u32::from(line.contains("index_key"));
        }
        ensure!(
            instances == resources,
            "the restored state has {instances} instances"
        );
        write_state(&file, resources, 10)?;
        let save = self.run("ashlar", &["state", "push", "--suffix", NAME, "input.tfstate"])?;

        let megabytes = |bytes: u64| format!("{:.1} MB", bytes as f64 / 1e6);
        let costs = [
            (save.wall, save.peak),
            (load.wall, load.peak),
            (restore.wall, operator_peak),
        ]
        .map(|(wall, peak)| format!("{:.1} s, {:.0} MB", wall.as_secs_f64(), peak as f64 / 1e6));
        let (size, costs) = (megabytes(file_size), costs.join(" | "));
        Ok(format!(
            "| {namespace} | {size} | {costs} | {} | {} |",
            megabytes(alone),
            megabytes(with_history)
        ))
    }

    /// The program's name selects the CLI or the kubectl plugin.
    fn run(&self, name: &str, arguments: &[&str]) -> Result<measure::Cost> {
        let mut command = Command::new(self.ashlar);
        command
            .arg0(name)
            .args(arguments)
            .args(["--namespace", self.namespace]);
        command
            .current_dir(self.directory)
            .env("KUBECONFIG", &self.kubeconfig);
        measure::run(&mut command, &self.directory.join("output"))
    }

    fn secrets(&self) -> String {
        format!("/api/v1/namespaces/{}/secrets", self.namespace)
    }

    /// The decoded data of the state, its history and their chunks. Stored plans are left out.
    fn stored_bytes(&self, testbed: &Testbed) -> Result<u64> {
        let list = testbed.api.get(&self.secrets())?;
        let secrets = list["items"].as_array().into_iter().flatten();
        let is_plan = |secret: &&Value| {
            secret["metadata"]["name"]
                .as_str()
                .is_some_and(|name| name.starts_with("ashlar-plan-"))
        };
        let values = secrets
            .filter(|secret| !is_plan(secret))
            .filter_map(|secret| secret["data"].as_object())
            .flatten();
        Ok(values
            .filter_map(|(_, value)| value.as_str())
            .map(|base64| base64.len() as u64 * 3 / 4)
            .sum())
    }
}

/// Each instance has 32 random bytes, which do not compress. The file is streamed, because the kernel counts this process's peak
/// memory for its children too.
fn write_state(path: &Path, resources: u32, serial: u32) -> Result<()> {
    let resource = json!({
        "mode": "managed", "type": "terraform_data", "name": "item",
        "provider": "provider[\"terraform.io/builtin/terraform\"]", "instances": ["INSTANCES"],
    });
    let state = json!({"version": 4, "serial": serial, "lineage": "benchmark", "outputs": {}, "resources": [resource]}).to_string();
    let (start, end) = state
        .split_once("\"INSTANCES\"")
        .context("the template has no instances")?;
    let mut file = BufWriter::new(File::create(path)?);
    write!(file, "{start}")?;
    for index in 0..resources {
        let random = hex::encode(Sha256::digest(index.to_string()));
        let input = json!({"value": format!("arn:example:service:region:account:item/{}", &random[32..]), "type": "string"});
        let instance = json!({
            "index_key": index, "schema_version": 0, "sensitive_attributes": [],
            "attributes": {"id": &random[..32], "input": input, "output": input, "triggers_replace": null},
        });
        write!(file, "{}{instance:#}", if index == 0 { "" } else { "," })?;
    }
    write!(file, "{end}")?;
    Ok(file.flush()?)
}
