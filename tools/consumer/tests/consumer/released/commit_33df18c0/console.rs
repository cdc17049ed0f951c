//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_console::HostedArgs as _;
use ashlar_console::LocalConsole as _;
use ashlar_console::serve_hosted as _;

// ashlar_console::HostedArgs
const _: () = {
    fn traits_0(
        value: ashlar_console::HostedArgs,
    ) -> impl Send + Sync + Unpin + clap::FromArgMatches + clap::Args + std::fmt::Debug {
        value
    }
};

// ashlar_console::LocalConsole
const _: () = {
    async fn call_bind(
        a0: kube::Client,
        a1: Option<u16>,
    ) -> anyhow::Result<(
        ashlar_console::LocalConsole,
        impl Future<Output = anyhow::Result<()>>,
    )> {
        <ashlar_console::LocalConsole>::bind(a0, a1).await
    }
    fn call_new_link(a0: &ashlar_console::LocalConsole) -> String {
        <ashlar_console::LocalConsole>::new_link(a0)
    }
    fn traits_0(value: ashlar_console::LocalConsole) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_console::serve_hosted
const _: () = {
    async fn call_serve_hosted(a0: ashlar_console::HostedArgs) -> anyhow::Result<()> {
        ashlar_console::serve_hosted(a0).await
    }
};
