//! Switches a pooled process from the redactor of one run to that of the next.
//!
//! A *redactor* removes one run's secrets from a text, and the *secret listener* receives further secrets from provider
//! responses. A process receives both only once, when it starts. A pooled process outlives that run, so it receives
//! functions that forward to those of its current run.

use std::sync::Arc;

use ashlar_value::Value;
use parking_lot::Mutex;

use crate::{
    process::Redactor,
    rpc::{PluginOptions, SecretListener},
};

const WITHHELD_OUTPUT: &str = "(output of an idle or shared provider withheld)";

/// Refers to the redactor and secret listener of the run that currently uses a process.
#[derive(Clone)]
pub(crate) struct RedactionHandle(Arc<Mutex<RunRedaction>>);

#[derive(Clone)]
struct RunRedaction {
    redact: Redactor,
    secrets: SecretListener,
}

impl RedactionHandle {
    pub(crate) fn new(redact: Redactor, secrets: SecretListener) -> Self {
        Self(Arc::new(Mutex::new(RunRedaction { redact, secrets })))
    }

    fn current(&self) -> RunRedaction {
        self.0.lock().clone()
    }

    pub(crate) fn switch(&self, redact: Redactor, secrets: SecretListener) {
        *self.0.lock() = RunRedaction { redact, secrets };
    }

    /// Drops the last run's redactor and the secrets that it holds. Output can then no longer be redacted, so each text is
    /// replaced with a placeholder.
    pub(crate) fn mute(&self) {
        self.switch(Arc::new(|_| WITHHELD_OUTPUT.to_owned()), Arc::new(|_, _| {}));
    }

    /// Returns options whose redactor and listener forward to the current run.
    pub(crate) fn wrap(&self, options: &PluginOptions) -> PluginOptions {
        let mut options = options.clone();

        let redaction = self.clone();
        options.launch.redact = Arc::new(move |text: &str| (redaction.current().redact)(text));

        let redaction = self.clone();
        options.secrets =
            Arc::new(move |config: &Value, result: &Value| (redaction.current().secrets)(config, result));
        options
    }
}
