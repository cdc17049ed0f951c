//! What plugins print, into our log: one event a line, at the level the plugin gave it, every text through the redactor.
//!
//! Plugins write hclog JSON or plain text on standard error. A line is never trusted to be short or to be text, nor a
//! plugin to stop: of one that floods, most is left out, and how much is told.

mod pipe;

use std::{
    collections::VecDeque,
    io,
    os::fd::OwnedFd,
    sync::{Arc, Mutex, PoisonError},
    time::Instant,
};

use serde_json::{Map, Value};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, BufReader};
use tracing::Level;

/// Takes out of a text what must not be shown (the values of sensitive variables, tokens).
pub type Redactor = Arc<dyn Fn(&str) -> String + Send + Sync>;

/// Longest line kept whole; longer ones are logged in pieces.
const LINE_LIMIT: usize = 64 << 10;
/// So many bytes may come at once, and so many a second from then on; the rest is left out. A provider that traces its
/// requests stays far below.
const BURST: u64 = 16 << 20;
const PER_SECOND: u64 = 1 << 20;
/// What a line costs beside its bytes.
const LINE_COST: u64 = 64;
/// Plain lines remembered, to tell of a crash: the head of a Go panic.
const TAIL_LINES: usize = 12;
/// Longest remembered line.
const TAIL_WIDTH: usize = 300;
/// Maximum length of the last line, which can be a launch error with a path and a remedy.
const LAST_LINE_WIDTH: usize = 1000;

/// The log of one plugin process.
#[derive(Clone)]
pub(crate) struct PluginLog {
    name: Arc<str>,
    redact: Redactor,
    panic: Arc<Mutex<VecDeque<String>>>,
    words: Arc<Mutex<Option<String>>>,
    budget: Arc<Mutex<Budget>>,
    debug_only: bool,
    /// The span of the run that last used the process. In the operator, it names the Workspace and the run.
    span: Arc<Mutex<tracing::Span>>,
}

impl PluginLog {
    pub(crate) fn new(name: Arc<str>, redact: Redactor) -> Self {
        Self {
            name,
            redact,
            panic: Arc::default(),
            words: Arc::default(),
            budget: Arc::new(Mutex::new(Budget {
                left: BURST,
                since: Instant::now(),
                left_out: 0,
            })),
            debug_only: false,
            span: Arc::new(Mutex::new(tracing::Span::current())),
        }
    }

    /// Logs nothing above the debug level. A sidecar's stdio stream can carry output of other runs, whose secrets this
    /// run's redactor does not know.
    pub(crate) fn for_sidecar(name: Arc<str>, redact: Redactor) -> Self {
        Self {
            debug_only: true,
            ..Self::new(name, redact)
        }
    }

    /// Attributes later lines to the run that reuses the process.
    pub(crate) fn use_current_span(&self) {
        *self.span.lock().unwrap_or_else(PoisonError::into_inner) = tracing::Span::current();
    }

    /// Logs what comes from `stream` until it ends.
    pub(crate) async fn follow(self, stream: impl AsyncRead + Unpin) {
        let mut reader = BufReader::new(stream);
        let mut line = Vec::new();
        loop {
            line.clear();
            let limit = LINE_LIMIT as u64;
            match (&mut reader).take(limit).read_until(b'\n', &mut line).await {
                Ok(0) | Err(_) => return self.settle(),
                Ok(_) => self.raw_line(&line),
            }
        }
    }

    /// Like `follow`, but cheaper for a pipe that receives many small writes.
    pub(crate) async fn follow_pipe(self, pipe: io::Result<OwnedFd>) {
        let read = async { pipe::read_lines(pipe?, LINE_LIMIT, |line| self.raw_line(line)).await };
        if let Err(error) = read.await {
            tracing::warn!(provider = %self.name, %error, "failed to read the provider's log");
        }
        self.settle();
    }

    fn raw_line(&self, line: &[u8]) {
        // The strict conversion is several times faster.
        match str::from_utf8(line) {
            Ok(line) => self.line(line),
            Err(_) => self.line(&String::from_utf8_lossy(line)),
        }
    }

    /// Logs one line.
    pub(crate) fn line(&self, line: &str) {
        let span = self.span.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let _span = span.enter();
        let line = line.get(..line.floor_char_boundary(LINE_LIMIT)).unwrap_or(line);
        let line = line.trim_end();
        if line.is_empty() || entry_level(line).is_some_and(|level| !is_enabled(self.level(level))) {
            return;
        }
        match lock(&self.budget).spend(line.len() as u64 + LINE_COST, Instant::now()) {
            None if !is_crash(line) => return,
            None | Some(0) => {}
            Some(count) => self.left_out(count),
        }
        match structured(line) {
            Some(entry) => self.event(&entry),
            None => {
                let line = (self.redact)(line);
                self.remember(&line);
                *lock(&self.words) = Some(line.chars().take(LAST_LINE_WIDTH).collect());
                tracing::debug!(target: "ashlar::plugin", provider = %self.name, "{line}");
            }
        }
    }

    /// Returns the level at which an entry with this hclog level is logged.
    fn level(&self, name: &str) -> Level {
        match name {
            "trace" => Level::TRACE,
            _ if self.debug_only => Level::DEBUG,
            "error" => Level::ERROR,
            "warn" => Level::WARN,
            "info" => Level::INFO,
            _ => Level::DEBUG,
        }
    }

    fn event(&self, entry: &Map<String, Value>) {
        let text = |key: &str| entry.get(key).and_then(Value::as_str).unwrap_or_default();
        let message = (self.redact)(text("@message"));
        let mut fields = String::new();
        for (key, value) in entry.iter().filter(|(key, _)| !key.starts_with('@')) {
            let value = match value {
                Value::String(value) => (self.redact)(value),
                other => (self.redact)(&other.to_string()),
            };
            fields.push_str(&format!(" {key}={value:?}"));
        }
        let (provider, module) = (&self.name, text("@module"));
        match self.level(text("@level")) {
            Level::ERROR => tracing::error!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
            Level::WARN => tracing::warn!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
            Level::INFO => tracing::info!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
            Level::TRACE => tracing::trace!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
            _ => tracing::debug!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
        }
    }

    /// Keeps the first lines from the last `panic:` or `fatal error:` on.
    fn remember(&self, line: &str) {
        let mut kept = lock(&self.panic);
        if is_crash(line) {
            kept.clear();
        } else if kept.is_empty() || kept.len() >= TAIL_LINES {
            return;
        }
        kept.push_back(line.chars().take(TAIL_WIDTH).collect());
    }

    /// The last line that was plain text, redacted and cut.
    pub(crate) fn last_words(&self) -> Option<String> {
        lock(&self.words).clone()
    }

    /// Tells what was left out to the end.
    fn settle(&self) {
        match std::mem::take(&mut lock(&self.budget).left_out) {
            0 => {}
            count => self.left_out(count),
        }
    }

    fn left_out(&self, count: u64) {
        tracing::warn!(
            target: "ashlar::plugin",
            provider = %self.name,
            "{count} provider log lines were dropped by the rate limit"
        );
    }

    /// The head of a crash report, if the plugin printed one; redacted.
    pub(crate) fn panic(&self) -> Option<String> {
        let kept = lock(&self.panic);
        (!kept.is_empty()).then(|| kept.iter().cloned().collect::<Vec<_>>().join("\n"))
    }
}

fn lock<T>(kept: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    kept.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Does a crash report begin here?
pub(crate) fn is_crash(line: &str) -> bool {
    line.starts_with("panic:") || line.starts_with("fatal error:")
}

/// How much may still be logged.
struct Budget {
    left: u64,
    since: Instant,
    /// Lines that were not logged, and not told of yet.
    left_out: u64,
}

impl Budget {
    /// May a line of this cost be logged? Then how many were left out before it.
    fn spend(&mut self, cost: u64, now: Instant) -> Option<u64> {
        let passed = u64::try_from(now.saturating_duration_since(self.since).as_millis()).unwrap_or(u64::MAX);
        if passed > 0 {
            self.left = BURST.min(self.left.saturating_add(passed.saturating_mul(PER_SECOND) / 1000));
            self.since = now;
        }
        match self.left.checked_sub(cost) {
            Some(left) => {
                self.left = left;
                Some(std::mem::take(&mut self.left_out))
            }
            None => {
                self.left_out += 1;
                None
            }
        }
    }
}

/// Whether the subscriber records provider output at this level.
fn is_enabled(level: Level) -> bool {
    match level {
        Level::ERROR => tracing::event_enabled!(target: "ashlar::plugin", Level::ERROR, provider, module),
        Level::WARN => tracing::event_enabled!(target: "ashlar::plugin", Level::WARN, provider, module),
        Level::INFO => tracing::event_enabled!(target: "ashlar::plugin", Level::INFO, provider, module),
        Level::DEBUG => tracing::event_enabled!(target: "ashlar::plugin", Level::DEBUG, provider, module),
        _ => tracing::event_enabled!(target: "ashlar::plugin", Level::TRACE, provider, module),
    }
}

/// The variable that sets the log level of HashiCorp's provider SDKs. Without it they log at the trace level, which
/// can take more than half of a provider's CPU time.
pub(crate) const SDK_LEVEL_VARIABLE: &str = "TF_LOG_SDK";

/// Returns the most verbose hclog level that the subscriber records.
pub(crate) fn sdk_level() -> &'static str {
    [Level::TRACE, Level::DEBUG, Level::INFO, Level::WARN, Level::ERROR]
        .into_iter()
        .find(|level| is_enabled(*level))
        .map_or("OFF", |level| level.as_str())
}

/// Finds the level of an hclog entry without parsing it. hclog sorts its keys, so the first match is not a nested one.
fn entry_level(line: &str) -> Option<&str> {
    let (_, rest) = line.strip_prefix('{')?.split_once(r#""@level":""#)?;
    Some(rest.split_once('"')?.0)
}

/// An hclog entry.
fn structured(line: &str) -> Option<Map<String, Value>> {
    if !line.starts_with('{') {
        return None;
    }
    match serde_json::from_str(line) {
        Ok(Value::Object(entry)) if entry.contains_key("@message") => Some(entry),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log() -> PluginLog {
        PluginLog::new("test".into(), Arc::new(|text| text.replace("secret", "***")))
    }

    #[test]
    fn a_panic_is_kept_redacted_and_bounded() {
        let log = log();
        log.line("some text");
        assert_eq!(log.panic(), None);
        log.line("panic: secret [recovered]\n");
        log.line(r#"{"@level":"error","@message":"not kept"}"#);
        for at in 0..100 {
            log.line(&format!("goroutine {at} {}", "x".repeat(1000)));
        }
        let panic = log.panic().unwrap();
        assert!(
            panic.starts_with("panic: *** [recovered]\ngoroutine 0 x"),
            "{panic}"
        );
        assert_eq!(panic.lines().count(), TAIL_LINES);
        assert!(panic.len() < TAIL_LINES * (TAIL_WIDTH + 1));
    }

    #[test]
    fn a_flood_is_left_out_and_told() {
        let start = Instant::now();
        let at = |ms: u64| start + std::time::Duration::from_millis(ms);
        let mut budget = Budget {
            left: 100,
            since: start,
            left_out: 0,
        };
        assert_eq!(budget.spend(90, at(0)), Some(0));
        assert_eq!(budget.spend(90, at(0)), None);
        assert_eq!(budget.spend(11, at(0)), None);
        assert_eq!(budget.spend(90, at(1)), Some(2));
        assert_eq!(budget.spend(90, at(2)), Some(0));
        // Patience does not buy more than the burst.
        assert_eq!(budget.spend(BURST + 1, at(1_000_000)), None);
        assert_eq!(budget.spend(BURST, at(1_000_000)), Some(1));
    }

    #[test]
    fn the_last_words_are_plain_and_cut() {
        let log = log();
        log.line("a secret came out");
        log.line(r#"{"@level":"error","@message":"no words"}"#);
        assert_eq!(log.last_words().as_deref(), Some("a *** came out"));
        log.line(&"x".repeat(3 * LINE_LIMIT));
        assert_eq!(log.last_words().map(|words| words.len()), Some(LAST_LINE_WIDTH));
    }

    #[test]
    fn sidecar_output_is_logged_only_at_the_debug_level() {
        let output = |log: PluginLog, level| {
            let file = tempfile::NamedTempFile::new().unwrap();
            let subscriber = tracing_subscriber::fmt()
                .with_max_level(level)
                .with_writer(file.reopen().unwrap());
            tracing::subscriber::with_default(subscriber.finish(), || {
                log.line(r#"{"@level":"warn","@message":"hunter2"}"#);
            });
            std::fs::read_to_string(file.path()).unwrap()
        };
        let sidecar = || PluginLog::for_sidecar("test".into(), Arc::new(str::to_owned));
        assert!(output(log(), tracing::Level::INFO).contains("hunter2"));
        assert_eq!(output(sidecar(), tracing::Level::INFO), "");
        assert!(output(sidecar(), tracing::Level::DEBUG).contains("hunter2"));
    }

    #[test]
    fn disabled_entries_are_neither_redacted_nor_counted() {
        let redacted = Arc::new(Mutex::new(Vec::new()));
        let texts = redacted.clone();
        let redact = move |text: &str| {
            lock(&texts).push(text.to_owned());
            String::new()
        };
        let log = PluginLog::new("test".into(), Arc::new(redact));
        let subscriber = tracing_subscriber::fmt()
            .with_max_level(Level::INFO)
            .with_writer(std::io::sink);
        tracing::subscriber::with_default(subscriber.finish(), || {
            log.line(r#"{"@caller":"a.go:1","@level":"trace","@message":"one"}"#);
            log.line(r#"{"@level":"debug","@message":"two"}"#);
            assert_eq!(lock(&log.budget).left, BURST);
            assert_eq!(sdk_level(), "INFO");
            log.line(r#"{"@level":"info","@message":"three"}"#);
        });
        assert_eq!(*lock(&redacted), ["three"]);
    }

    #[test]
    fn entries() {
        assert!(structured(r#"{"@level":"info","@message":"m","a":1}"#).is_some());
        for plain in ["{", "{}", "[1]", "text", r#"{"message":"m"}"#] {
            assert!(structured(plain).is_none(), "{plain}");
        }
    }
}
