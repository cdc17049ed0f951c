//! Prints the progress of a run as text or as JSON messages.

use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};

use ashlar_port::{Activity, DisplayId, Event, Progress, Task};
use parking_lot::Mutex;
use tokio::task::JoinHandle;

use super::messages;
use crate::ui::Printer;

/// The interval between the progress lines which report that a task is still running.
const PROGRESS_INTERVAL_SECONDS: u64 = 10;

/// Periodic progress lines omit the middle of an ID that has more characters than this.
const MAX_ID_LENGTH: usize = 80;

/// How long refresh lines are buffered, so that many are written together.
const BATCH_PERIOD: Duration = Duration::from_millis(50);

/// Creates the progress reporter for the printer's mode. Requires a Tokio runtime.
pub(crate) fn reporter(printer: &Printer) -> Box<dyn Progress> {
    let printer = *printer;
    if printer.is_json() {
        let running = RunningTasks::new(move |task, (), seconds| {
            if let Some(message) = messages::reminder(task, seconds) {
                printer.message(message);
            }
        });
        return Box::new(JsonProgress { printer, running });
    }

    let running = RunningTasks::new(move |name, task: &TextTask, seconds| {
        let verb = &task.verb;
        let id = task.id.as_ref().map_or_else(String::new, id_prefix);
        let minutes = seconds / 60;
        let seconds = seconds % 60;
        printer.note(&format!(
            "{name}: Still {verb}... [{id}{minutes:02}m{seconds:02}s elapsed]"
        ));
    });
    Box::new(TextProgress {
        printer,
        running,
        batch: Arc::default(),
    })
}

/// The tasks in progress, with a timer that prints periodic progress lines for them until this value is dropped.
struct RunningTasks<K, V> {
    /// Each task's start time and details. Events are printed under this lock, so a task is never reported as still
    /// running after its completion.
    tasks: Arc<Mutex<BTreeMap<K, (Instant, V)>>>,
    ticker: JoinHandle<()>,
}

impl<K: Send + 'static, V: Send + 'static> RunningTasks<K, V> {
    /// `remind` receives a task, its details and the elapsed seconds.
    fn new(remind: impl Fn(&K, &V, u64) + Send + 'static) -> Self {
        let tasks: Arc<Mutex<BTreeMap<K, (Instant, V)>>> = Arc::default();
        let shared = tasks.clone();

        let ticker = tokio::spawn(async move {
            let mut seconds = tokio::time::interval(Duration::from_secs(1));
            loop {
                seconds.tick().await;
                for (task, (start, details)) in &*shared.lock() {
                    let elapsed = start.elapsed().as_secs();
                    if elapsed > 0 && elapsed.is_multiple_of(PROGRESS_INTERVAL_SECONDS) {
                        remind(task, details, elapsed);
                    }
                }
            }
        });
        Self { tasks, ticker }
    }
}

impl<K, V> Drop for RunningTasks<K, V> {
    fn drop(&mut self) {
        self.ticker.abort();
    }
}

struct JsonProgress {
    printer: Printer,
    running: RunningTasks<Task, ()>,
}

impl Progress for JsonProgress {
    fn tell(&self, event: Event) {
        let mut running = self.running.tasks.lock();
        if let Some(message) = messages::from_event(&event) {
            self.printer.message(message);
        }
        match event {
            Event::Started { task, .. } => {
                running.insert(task, (Instant::now(), ()));
            }
            Event::Completed { task, .. } | Event::Failed { task, .. } => {
                running.remove(&task);
            }
            _ => {}
        }
    }
}

struct TextProgress {
    printer: Printer,
    /// The tasks in progress, by display name.
    running: RunningTasks<String, TextTask>,
    batch: Arc<Batch>,
}

/// The details that a periodic progress line shows.
struct TextTask {
    verb: String,
    id: Option<DisplayId>,
}

/// Lines that are not written yet.
#[derive(Default)]
struct Batch(Mutex<Vec<String>>);

impl Batch {
    /// Returns whether this is the first line of the batch.
    fn add(&self, line: String) -> bool {
        let mut lines = self.0.lock();
        lines.push(line);
        lines.len() == 1
    }

    fn write(&self, printer: &Printer) {
        let mut lines = self.0.lock();
        if !lines.is_empty() {
            printer.note(&std::mem::take(&mut *lines).join("\n"));
        }
    }
}

impl TextProgress {
    fn print_batched(&self, line: String) {
        if self.batch.add(line) {
            let batch = self.batch.clone();
            let printer = self.printer;
            tokio::spawn(async move {
                tokio::time::sleep(BATCH_PERIOD).await;
                batch.write(&printer);
            });
        }
    }
}

impl Drop for TextProgress {
    fn drop(&mut self) {
        self.batch.write(&self.printer);
    }
}

impl Progress for TextProgress {
    fn tell(&self, event: Event) {
        let mut started = None;
        let mut ended = None;
        let line = match event {
            Event::Started { task, known_by } => {
                let verb = verb(task.activity);
                let line = format!("{task}: {verb}...{}", id_suffix(known_by.as_ref()));
                if reports_only_start(task.activity) {
                    return self.print_batched(line);
                }
                started = Some((
                    task.to_string(),
                    TextTask {
                        verb: verb.to_lowercase(),
                        id: known_by,
                    },
                ));
                line
            }
            Event::Completed { task, .. } | Event::Failed { task, .. }
                if reports_only_start(task.activity) =>
            {
                return;
            }
            Event::Completed {
                task,
                known_by,
                elapsed_ms,
            } => {
                let id = id_suffix(known_by.as_ref());
                let completion = completion(task.activity);
                let seconds = elapsed_ms / 1000;
                ended = Some(task.to_string());
                match task.activity {
                    Activity::Import => format!("{task}: {completion}{id}"),
                    _ => format!("{task}: {completion} after {seconds}s{id}"),
                }
            }
            Event::Failed { task, elapsed_ms } => {
                ended = Some(task.to_string());
                format!(
                    "{task}: {} failed after {}s",
                    verb(task.activity),
                    elapsed_ms / 1000
                )
            }
            Event::ActionStarted(invoked) => {
                started = Some((
                    invoked.to_string(),
                    TextTask {
                        verb: "invoking".to_owned(),
                        id: None,
                    },
                ));
                format!("{invoked}: Invoking...")
            }
            Event::ActionSays(invoked, text) => format!("{invoked}: {}", sanitize(&text)),
            Event::ActionEnded {
                invoked,
                failed,
                elapsed_ms,
            } => {
                ended = Some(invoked.to_string());
                let verdict = if failed { "Invoking failed" } else { "Invoked" };
                format!("{invoked}: {verdict} after {}s", elapsed_ms / 1000)
            }
            Event::Provisioning { address, provisioner } => {
                format!("{address}: Provisioning with '{provisioner}'...")
            }
            Event::ProvisionerSays {
                address,
                provisioner,
                line,
            } => format!("{address} ({provisioner}): {}", sanitize(&line)),
            // The completion of the resource's change is reported instead.
            Event::Provisioned { .. } => return,
        };

        let mut running = self.running.tasks.lock();
        if let Some(name) = ended {
            running.remove(&name);
        }
        if let Some((name, task)) = started {
            running.insert(name, (Instant::now(), task));
        }
        self.batch.write(&self.printer);
        self.printer.note(&line);
    }
}

fn reports_only_start(activity: Activity) -> bool {
    matches!(activity, Activity::Refresh | Activity::Find)
}

fn id_suffix(id: Option<&DisplayId>) -> String {
    id.map_or_else(String::new, |id| {
        [" [", id.key, "=", &sanitize(&id.value), "]"].concat()
    })
}

/// Formats the ID that precedes the elapsed time in a periodic progress line.
fn id_prefix(id: &DisplayId) -> String {
    let value = sanitize(&id.value);
    let count = value.chars().count();
    if count <= MAX_ID_LENGTH {
        return format!("{}={value}, ", id.key);
    }

    let half = MAX_ID_LENGTH / 2 - 1;
    let start: String = value.chars().take(half).collect();
    let end: String = value.chars().skip(count - half).collect();
    format!("{}={start}...{end}, ", id.key)
}

/// Replaces control characters, so that text from a provider cannot control the terminal or start a new line.
fn sanitize(text: &str) -> String {
    let text = text.trim_end();
    if text.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
        return text.to_owned();
    }
    text.replace(char::is_control, " ")
}

fn verb(activity: Activity) -> &'static str {
    match activity {
        Activity::Refresh => "Refreshing state",
        Activity::Read => "Reading",
        Activity::Create => "Creating",
        Activity::Update => "Modifying",
        Activity::Delete => "Destroying",
        Activity::Open => "Opening",
        Activity::Renew => "Renewing",
        Activity::Close => "Closing",
        Activity::Find => "Preparing import",
        Activity::Import => "Importing",
    }
}

fn completion(activity: Activity) -> &'static str {
    match activity {
        Activity::Refresh => "Refresh complete",
        Activity::Read => "Read complete",
        Activity::Create => "Creation complete",
        Activity::Update => "Modifications complete",
        Activity::Delete => "Destruction complete",
        Activity::Open => "Opening complete",
        Activity::Renew => "Renewal complete",
        Activity::Close => "Closing complete",
        Activity::Find => "Import prepared",
        Activity::Import => "Import complete",
    }
}
