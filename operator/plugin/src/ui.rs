//! `kubectl ashlar ui`: serves the console on loopback.

use std::{
    io,
    process::{Command, Stdio},
    thread,
};

use anyhow::Context as _;
use ashlar_console::LocalConsole;
use ashlar_port::explain_spawn_error;
use kube::Client;
use tokio::sync::mpsc;

use crate::printer::Printer;

/// The command that opens a URL. On Windows, `start` would need a shell, which interprets characters of the URL.
const OPENER: (&str, &[&str]) = if cfg!(target_os = "macos") {
    ("open", &[])
} else if cfg!(windows) {
    ("rundll32", &["url.dll,FileProtocolHandler"])
} else {
    ("xdg-open", &[])
};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Port on 127.0.0.1. By default, it is 8470 if that is free, and otherwise any free port.
    #[arg(long)]
    port: Option<u16>,
    /// Print the link without opening a browser.
    #[arg(long)]
    no_browser: bool,
}

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let mut requests = watch_enter_presses()
        .map_err(explain_spawn_error)
        .context("Failed to create a thread")?;
    let (console, server) = LocalConsole::bind(client, args.port).await?;

    printer.note("The console is running. Press Enter for a new sign-in link, and Ctrl+C to stop.");
    let link = console.new_link();
    printer.result(&format!("{link}\n"));
    if !args.no_browser {
        drop(thread::Builder::new().spawn(move || open(&link)));
    }

    let print_links = async {
        while requests.recv().await.is_some() {
            printer.result(&format!("{}\n", console.new_link()));
        }
        // The console keeps running after the end of standard input.
        std::future::pending().await
    };
    tokio::select! {
        result = server => result,
        result = print_links => result,
    }
}

/// Opens the link in a browser. A failure needs no message, because the link has been printed.
fn open(link: &str) {
    let (program, options) = OPENER;
    let _ = Command::new(program)
        .args(options)
        .arg(link)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status();
}

/// Yields for each line of standard input.
fn watch_enter_presses() -> io::Result<mpsc::Receiver<()>> {
    let (sender, receiver) = mpsc::channel(1);
    thread::Builder::new().spawn(move || {
        let mut lines = io::stdin().lines().map_while(Result::ok);
        lines.try_for_each(|_| sender.blocking_send(()))
    })?;
    Ok(receiver)
}
