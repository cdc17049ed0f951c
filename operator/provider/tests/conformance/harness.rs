//! Runs the cases. Supports the filter arguments of `cargo test`, and ignores the others.

use std::{future::Future, pin::Pin, process::ExitCode, time::Duration};

const CASE_TIMEOUT: Duration = Duration::from_secs(300);

/// A named test.
pub(crate) struct Case {
    pub(crate) name: &'static str,
    pub(crate) run: fn() -> Pin<Box<dyn Future<Output = ()> + Send>>,
}

/// Registers the listed functions as the cases of a module.
macro_rules! cases {
    ($($name:ident),* $(,)?) => {
        pub(crate) const CASES: &[$crate::harness::Case] = &[$($crate::harness::Case {
            name: concat!(module_path!(), "::", stringify!($name)),
            run: || Box::pin($name()),
        }),*];
    };
}
pub(crate) use cases;

/// The cases that the command line selects.
#[derive(Default)]
struct Filter {
    included: Vec<String>,
    skipped: Vec<String>,
    exact: bool,
    list: bool,
    /// Selects the ignored cases, of which there are none.
    ignored: bool,
}

impl Filter {
    fn parse(mut arguments: impl Iterator<Item = String>) -> Self {
        let mut selection = Self::default();
        while let Some(argument) = arguments.next() {
            match argument.as_str() {
                "--exact" => selection.exact = true,
                "--list" => selection.list = true,
                "--ignored" => selection.ignored = true,
                "--skip" => selection.skipped.extend(arguments.next()),
                "--test-threads" | "--format" | "--color" | "--logfile" => {
                    arguments.next();
                }
                flag if flag.starts_with('-') => {}
                _ => selection.included.push(argument),
            }
        }
        selection
    }

    fn matches(&self, name: &str) -> bool {
        let named = |part: &String| {
            if self.exact {
                name == part
            } else {
                name.contains(part.as_str())
            }
        };
        !self.ignored
            && (self.included.is_empty() || self.included.iter().any(named))
            && !self.skipped.iter().any(named)
    }
}

pub(crate) fn run(groups: &[&[Case]]) -> ExitCode {
    let selection = Filter::parse(std::env::args().skip(1));
    let name = |case: &Case| case.name.trim_start_matches("conformance::").to_owned();
    let all = groups.iter().flat_map(|group| group.iter());
    let (chosen, filtered_out): (Vec<&Case>, Vec<&Case>) =
        all.partition(|case| selection.matches(&name(case)));
    if selection.list {
        for case in chosen {
            println!("{}: test", name(case));
        }
        return ExitCode::SUCCESS;
    }
    crate::log::start_recording();
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(4)
        .enable_all()
        .build()
        .unwrap();
    println!("\nrunning {} tests", chosen.len());
    let mut failed = Vec::new();
    for case in &chosen {
        let task = runtime.spawn((case.run)());
        let result = runtime.block_on(async { tokio::time::timeout(CASE_TIMEOUT, task).await });
        let failure = match result {
            Ok(Ok(())) => None,
            Ok(Err(_)) => Some("FAILED"),
            Err(_) => Some("FAILED: timed out"),
        };
        println!("test {} ... {}", name(case), failure.unwrap_or("ok"));
        if failure.is_some() {
            failed.push(name(case));
        }
    }
    let summary = if failed.is_empty() { "ok" } else { "FAILED" };
    for name in &failed {
        println!("failed: {name}");
    }
    println!(
        "\ntest result: {summary}. {} passed; {} failed; 0 ignored; 0 measured; {} filtered out\n",
        chosen.len() - failed.len(),
        failed.len(),
        filtered_out.len()
    );
    if failed.is_empty() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
