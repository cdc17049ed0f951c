//! Forwards a plugin's output to the log. Each line is redacted and becomes one event, at the plugin's level.
//!
//! Plugins write plain text or JSON entries of hclog, HashiCorp's logging library, to standard error. The output is
//! untrusted: lines are limited in length and rate, and the number of dropped lines is logged.

mod pipe;

use std::{collections::VecDeque, io, os::fd::OwnedFd, sync::Arc, time::Instant};

use parking_lot::Mutex;
use serde_json::{Map, Value};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, BufReader};
use tracing::Level;

/// Removes secrets, such as sensitive variable values and tokens, from a text.
pub type Redactor = Arc<dyn Fn(&str) -> String + Send + Sync>;

/// Longer lines are logged in pieces.
const LINE_LIMIT: usize = 64 << 10;
/// The burst size of the rate limit. Even a provider that traces its requests stays far below the limit.
const BURST_BYTES: u64 = 16 << 20;
const BYTES_PER_SECOND: u64 = 1 << 20;
/// The bytes that the rate limit charges for each line in addition to its length.
const LINE_OVERHEAD: u64 = 64;
/// The number of lines retained from the start of a Go panic.
const MAX_CRASH_LINES: usize = 12;
const CRASH_LINE_WIDTH: usize = 300;
/// Maximum length of the last line, which can be a launch error with a path and a remedy.
const LAST_LINE_WIDTH: usize = 1000;

/// The log of one plugin process.
#[derive(Clone)]
pub(crate) struct PluginLog {
    name: Arc<str>,
    redact: Redactor,
    /// The first lines of the most recent crash report.
    panic: Arc<Mutex<VecDeque<String>>>,
    /// The last line that was not an hclog entry. It often explains why a plugin exited before its handshake.
    last_line: Arc<Mutex<Option<String>>>,
    limiter: Arc<Mutex<RateLimiter>>,
    /// Whether entries above the debug level are lowered to it.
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
            last_line: Arc::default(),
            limiter: Arc::new(Mutex::new(RateLimiter {
                available: BURST_BYTES,
                since: Instant::now(),
                dropped: 0,
            })),
            debug_only: false,
            span: Arc::new(Mutex::new(tracing::Span::current())),
        }
    }

    /// Creates the log of a provider that runs as a sidecar. It logs nothing above the debug level, because the
    /// sidecar's stdio stream can carry output of other runs, whose secrets this run's redactor does not know.
    pub(crate) fn for_sidecar(name: Arc<str>, redact: Redactor) -> Self {
        Self {
            debug_only: true,
            ..Self::new(name, redact)
        }
    }

    /// Attributes later lines to the run that reuses the process.
    pub(crate) fn use_current_span(&self) {
        *self.span.lock() = tracing::Span::current();
    }

    /// Logs the lines of `stream` until it ends.
    pub(crate) async fn follow(self, stream: impl AsyncRead + Unpin) {
        let mut reader = BufReader::new(stream);
        let mut line = Vec::new();
        loop {
            line.clear();
            let limit = LINE_LIMIT as u64;
            match (&mut reader).take(limit).read_until(b'\n', &mut line).await {
                Ok(0) | Err(_) => return self.flush_dropped(),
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
        self.flush_dropped();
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
        let span = self.span.lock().clone();
        let _span = span.enter();

        let line = line.get(..line.floor_char_boundary(LINE_LIMIT)).unwrap_or(line);
        let line = line.trim_end();
        // Skip an entry whose level is disabled before it is parsed or counts against the rate limit.
        if line.is_empty() || entry_level(line).is_some_and(|level| !is_enabled(self.level(level))) {
            return;
        }

        let cost = line.len() as u64 + LINE_OVERHEAD;
        match self.limiter.lock().spend(cost, Instant::now()) {
            Some(dropped) => self.report_dropped(dropped),
            // The start of a crash report is exempt from the rate limit.
            None if is_crash(line) => {}
            None => return,
        }

        match parse_entry(line) {
            Some(entry) => self.event(&entry),
            None => {
                let line = (self.redact)(line);
                self.record_crash_line(&line);
                *self.last_line.lock() = Some(line.chars().take(LAST_LINE_WIDTH).collect());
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

    /// Logs an hclog entry, with its message and fields redacted.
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

        let provider = &self.name;
        let module = text("@module");
        match self.level(text("@level")) {
            Level::ERROR => tracing::error!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
            Level::WARN => tracing::warn!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
            Level::INFO => tracing::info!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
            Level::TRACE => tracing::trace!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
            _ => tracing::debug!(target: "ashlar::plugin", %provider, module, "{message}{fields}"),
        }
    }

    /// Retains the first lines of the most recent crash report.
    fn record_crash_line(&self, line: &str) {
        let mut lines = self.panic.lock();
        if is_crash(line) {
            lines.clear();
        } else if lines.is_empty() || lines.len() >= MAX_CRASH_LINES {
            return;
        }
        lines.push_back(line.chars().take(CRASH_LINE_WIDTH).collect());
    }

    /// Returns the last plain-text line, redacted and truncated.
    pub(crate) fn last_line(&self) -> Option<String> {
        self.last_line.lock().clone()
    }

    fn flush_dropped(&self) {
        self.report_dropped(std::mem::take(&mut self.limiter.lock().dropped));
    }

    fn report_dropped(&self, count: u64) {
        if count == 0 {
            return;
        }
        tracing::warn!(
            target: "ashlar::plugin",
            provider = %self.name,
            "{count} provider log lines were dropped by the rate limit"
        );
    }

    /// Returns the redacted start of the crash report, if the plugin printed one.
    pub(crate) fn panic(&self) -> Option<String> {
        let lines = self.panic.lock();
        (!lines.is_empty()).then(|| lines.iter().cloned().collect::<Vec<_>>().join("\n"))
    }
}

/// Whether the line starts a Go crash report.
pub(crate) fn is_crash(line: &str) -> bool {
    line.starts_with("panic:") || line.starts_with("fatal error:") || is_thread_failure(line)
}

/// Whether a Go crash report is about a thread that could not be created, without or with cgo.
pub(crate) fn is_thread_failure(report: &str) -> bool {
    report.starts_with("fatal error: newosproc") || report.starts_with("runtime/cgo: pthread_create failed")
}

/// A token bucket for log bytes.
struct RateLimiter {
    available: u64,
    since: Instant,
    /// The number of dropped lines that have not been reported yet.
    dropped: u64,
}

impl RateLimiter {
    /// Returns `None` if the line must be dropped. Otherwise, returns the number of lines dropped before it.
    fn spend(&mut self, cost: u64, now: Instant) -> Option<u64> {
        let elapsed =
            u64::try_from(now.saturating_duration_since(self.since).as_millis()).unwrap_or(u64::MAX);
        if elapsed > 0 {
            let refill = elapsed.saturating_mul(BYTES_PER_SECOND) / 1000;
            self.available = BURST_BYTES.min(self.available.saturating_add(refill));
            self.since = now;
        }

        let Some(available) = self.available.checked_sub(cost) else {
            self.dropped += 1;
            return None;
        };
        self.available = available;
        Some(std::mem::take(&mut self.dropped))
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

/// The variables that set the log levels of HashiCorp's SDKs and of the provider's own code. Without them, both log at
/// the trace level, which can take more than half of a provider's CPU time. `name` ends with the provider's type.
pub(crate) fn level_variables(name: &str) -> [String; 2] {
    let provider_type = name.rsplit('/').next().unwrap_or(name);
    let suffix = provider_type.to_uppercase().replace('-', "_");
    ["TF_LOG_SDK".to_owned(), format!("TF_LOG_PROVIDER_{suffix}")]
}

/// Returns the most verbose hclog level that the subscriber records.
pub(crate) fn sdk_level() -> &'static str {
    [Level::TRACE, Level::DEBUG, Level::INFO, Level::WARN, Level::ERROR]
        .into_iter()
        .find(|level| is_enabled(*level))
        .map_or("OFF", |level| level.as_str())
}

/// Finds the level of an hclog entry without parsing it. hclog sorts its keys, so `@level` precedes any nested object
/// that could have the same key.
fn entry_level(line: &str) -> Option<&str> {
    let (_, rest) = line.strip_prefix('{')?.split_once(r#""@level":""#)?;
    Some(rest.split_once('"')?.0)
}

/// Parses a line as an hclog entry.
fn parse_entry(line: &str) -> Option<Map<String, Value>> {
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
    fn each_provider_has_its_own_level_variable() {
        let expected = ["TF_LOG_SDK", "TF_LOG_PROVIDER_GOOGLE_BETA"];
        assert_eq!(level_variables("hashicorp/google-beta"), expected);
    }

    #[test]
    fn crash_report_is_redacted_and_bounded() {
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
        assert_eq!(panic.lines().count(), MAX_CRASH_LINES);
        assert!(panic.len() < MAX_CRASH_LINES * (CRASH_LINE_WIDTH + 1));
    }

    #[test]
    fn rate_limiter_drops_and_counts_lines() {
        let start = Instant::now();
        let at = |ms: u64| start + std::time::Duration::from_millis(ms);
        let mut limiter = RateLimiter {
            available: 100,
            since: start,
            dropped: 0,
        };
        assert_eq!(limiter.spend(90, at(0)), Some(0));
        assert_eq!(limiter.spend(90, at(0)), None);
        assert_eq!(limiter.spend(11, at(0)), None);
        assert_eq!(limiter.spend(90, at(1)), Some(2));
        assert_eq!(limiter.spend(90, at(2)), Some(0));
        // A long pause refills the bucket only up to the burst size.
        assert_eq!(limiter.spend(BURST_BYTES + 1, at(1_000_000)), None);
        assert_eq!(limiter.spend(BURST_BYTES, at(1_000_000)), Some(1));
    }

    #[test]
    fn last_line_is_plain_text_and_truncated() {
        let log = log();
        log.line("a secret came out");
        log.line(r#"{"@level":"error","@message":"no words"}"#);
        assert_eq!(log.last_line().as_deref(), Some("a *** came out"));
        log.line(&"x".repeat(3 * LINE_LIMIT));
        assert_eq!(
            log.last_line().map(|last_line| last_line.len()),
            Some(LAST_LINE_WIDTH)
        );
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
            texts.lock().push(text.to_owned());
            String::new()
        };
        let log = PluginLog::new("test".into(), Arc::new(redact));
        let subscriber = tracing_subscriber::fmt()
            .with_max_level(Level::INFO)
            .with_writer(std::io::sink);
        tracing::subscriber::with_default(subscriber.finish(), || {
            log.line(r#"{"@caller":"a.go:1","@level":"trace","@message":"one"}"#);
            log.line(r#"{"@level":"debug","@message":"two"}"#);
            assert_eq!(log.limiter.lock().available, BURST_BYTES);
            assert_eq!(sdk_level(), "INFO");
            log.line(r#"{"@level":"info","@message":"three"}"#);
        });
        assert_eq!(*redacted.lock(), ["three"]);
    }

    #[test]
    fn parses_only_hclog_entries() {
        assert!(parse_entry(r#"{"@level":"info","@message":"m","a":1}"#).is_some());
        for plain in ["{", "{}", "[1]", "text", r#"{"message":"m"}"#] {
            assert!(parse_entry(plain).is_none(), "{plain}");
        }
    }
}
