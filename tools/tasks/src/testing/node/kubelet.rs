//! Configures and starts containerd, the kubelet and the scheduler. The cluster has no kube-proxy and no DNS.

use std::fs;
use std::process::Command;

use anyhow::Result;
use ashlar_testkit::cluster::{Cluster, SERVICE_ADDRESS};
use ashlar_testkit::process;
use ashlar_testkit::tools::Tools;
use serde_json::json;

use super::daemon::Daemon;
use super::images::PAUSE;
use super::{ADDRESS, cgroup, isolation};

pub(super) const SOCKET: &str = "/run/ashlar-containerd.sock";

/// A client of the node's containerd.
fn ctr() -> Command {
    let mut command = Command::new("ctr");
    command.args(["--address", SOCKET, "--namespace", "k8s.io"]);
    command
}

pub(super) fn start_containerd() -> Result<()> {
    let network = json!({
        "cniVersion": "1.0.0",
        "name": "pods",
        "plugins": [{
            "type": "bridge",
            "bridge": isolation::BRIDGE,
            "ipam": {
                "type": "host-local",
                "ranges": [[{"subnet": "10.244.0.0/24", "gateway": ADDRESS}]],
                "routes": [{"dst": format!("{SERVICE_ADDRESS}/32"), "gw": ADDRESS}],
            },
        }],
    });
    fs::create_dir("/run/cni-config")?;
    fs::write("/run/cni-config/pods.conflist", network.to_string())?;
    let config = format!(
        r#"version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[grpc]
address = "{SOCKET}"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{PAUSE}"
# Lowering the score needs CAP_SYS_RESOURCE, which root lacks on some CI machines.
restrict_oom_score_adj = true
# A profile would be loaded for the whole machine.
disable_apparmor = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "/usr/lib/cni"
conf_dir = "/run/cni-config"
"#
    );
    fs::write("/run/containerd.toml", config)?;
    Daemon::start(
        "containerd",
        Command::new("containerd").arg("--config=/run/containerd.toml"),
    )?
    .wait_until(|| process::output(ctr().arg("version")).is_ok())
}

/// Starts the kubelet and the scheduler, and waits until the node accepts Pods.
pub(super) fn start(cluster: &Cluster, tools: &Tools) -> Result<[Daemon; 2]> {
    let config = json!({
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "address": ADDRESS,
        "authentication": {"x509": {"clientCAFile": cluster.certificate_authority()}},
        "containerRuntimeEndpoint": format!("unix://{SOCKET}"),
        "cgroupDriver": "cgroupfs",
        "cgroupRoot": format!("/{}", cgroup::NAME),
        "failCgroupV1": false,
        "failSwapOn": false,
        "makeIPTablesUtilChains": false,
        "oomScoreAdj": 0,
        "resolvConf": "",
        "volumePluginDir": "/var/lib/kubelet/volume-plugins",
        // A developer's nearly full disk must not evict Pods or remove images that cannot be pulled again.
        "evictionHard": {"memory.available": "10Mi"},
        "imageGCHighThresholdPercent": 100,
    });
    fs::write("/run/kubelet.json", config.to_string())?;
    let component = |variable: &str| -> Result<Command> {
        let mut command = Command::new(tools.path(variable)?);
        command.arg("--kubeconfig").arg(cluster.kubeconfig());
        Ok(command)
    };
    let flags = ["--leader-elect=false", "--secure-port=0"];
    let scheduler = Daemon::start("kube-scheduler", component("ASHLAR_KUBE_SCHEDULER")?.args(flags))?;
    let flags = [
        "--config=/run/kubelet.json",
        "--hostname-override=node",
        "--node-ip",
        ADDRESS,
    ];
    let mut kubelet = Daemon::start("kubelet", component("ASHLAR_KUBELET")?.args(flags))?;

    let mut status = cluster.kubectl();
    status.args(["get", "node", "node", "--output"]);
    status.arg(r#"jsonpath={.status.conditions[?(@.type=="Ready")].status}{.spec.taints}"#);
    kubelet.wait_until(|| process::output(&mut status).is_ok_and(|text| text == "True"))?;
    Ok([kubelet, scheduler])
}
