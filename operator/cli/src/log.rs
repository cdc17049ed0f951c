//! Configures logging to standard error. Unless `RUST_LOG` is set, only the operator and the hosted console log.

use std::io::IsTerminal as _;

use ashlar_controller::LogFormat;
use tracing_subscriber::EnvFilter;

use crate::args::Command;

pub(crate) fn init(command: &Command) {
    let (default_level, format) = match command {
        Command::Run(args) | Command::Job(args) => ("info", args.log_format),
        Command::ServeConsole(_) => ("info", LogFormat::Json),
        _ => ("off", LogFormat::Text),
    };

    let mut filter = EnvFilter::try_from_default_env().unwrap_or_else(|_| EnvFilter::new(default_level));
    // The Kubernetes client logs responses that it cannot decode, and they can contain Secret data.
    if let Ok(directive) = "kube_client::client=off".parse() {
        filter = filter.add_directive(directive);
    }

    let subscriber = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_ansi(std::io::stderr().is_terminal())
        .with_writer(std::io::stderr);
    match format {
        LogFormat::Text => subscriber.init(),
        LogFormat::Json => subscriber.json().flatten_event(true).init(),
    }
}
