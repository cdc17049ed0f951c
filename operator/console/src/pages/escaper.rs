//! Escapes every value in a template. `askama.toml` selects it.

use std::fmt::{self, Write};

use ashlar_api::escape_controls;
use askama::filters::{self, Html};

/// Escapes HTML, and also makes visible the control characters that could hide or reorder text.
#[derive(Clone, Copy)]
pub(crate) struct Escaper;

impl filters::Escaper for Escaper {
    fn write_escaped_str<W: Write>(&self, destination: W, text: &str) -> fmt::Result {
        Html.write_escaped_str(destination, &escape_controls(text))
    }
}
