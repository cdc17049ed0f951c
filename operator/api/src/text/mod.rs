//! Text that users write or read: escaping, durations, and links to the console.

pub(crate) mod console_url;
pub(crate) mod escape;
pub(crate) mod interval;
