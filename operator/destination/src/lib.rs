//! Separates the credentials in provider settings from the destination that they select. It has no I/O.
//!
//! A plan can wait for longer than its credentials last. Its apply may then use new credentials, but must reach the
//! same *destination*: the host, account, region or role that determines which objects a provider changes.
//!
//! Providers do not declare which arguments are credentials, and many do not mark them as sensitive. This crate
//! decides by names, and by the structure of URLs and documents. [`of_arguments`] and [`of_text`] split a setting
//! into [`Part`]s, each with a [`Kind`].
//!
//! | Module (imports only those below it) | Responsibility |
//! |---|---|
//! | `messages` | Finds escaped secrets and the passwords of URLs in a message |
//! | `arguments` | Splits the value of a `provider` block |
//! | `text` | Splits a string that is a URL, a connection string or a document |
//! | `name` | Classifies a name |

mod arguments;
mod messages;
mod name;
#[cfg(test)]
mod tests;
mod text;

pub use arguments::{Argument, of_arguments};
pub use messages::{decoded_forms, mask_url_passwords, redact_escaped};
pub use name::{Kind, is_selector};
pub use text::{Part, of_text};
