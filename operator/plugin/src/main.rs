//! The `kubectl-ashlar` binary. The `ashlar` binary runs the same library if it is linked under that name.

use std::{process::ExitCode, thread};

use ashlar_port::THREAD_STACK;

fn main() -> ExitCode {
    let run = || ashlar_plugin::main(std::env::args_os().collect());
    // The main thread of a Windows process has 1 MiB of stack, which is too little for the parser.
    match thread::Builder::new().stack_size(THREAD_STACK).spawn(run) {
        Ok(thread) => thread.join().unwrap_or(ExitCode::FAILURE),
        Err(_) => run(),
    }
}
