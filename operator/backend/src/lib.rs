//! Decodes the arguments of a backend into the location of a state. It has no I/O.
//!
//! `terraform_remote_state`, the operator and `kubectl ashlar create` all use it, so they accept the same arguments.
//!
//! | Module (imports only those below it) | Responsibility |
//! |---|---|
//! | `decode` | Selects the decoder for a backend type |
//! | `basic`, `http`, `s3`, `gcs`, `azure`, `hcp` | Those decoders. `basic` has `local` and `kubernetes`, and `hcp` has `remote` and `cloud` |
//! | `arguments` | Reads typed arguments |
//!
//! Behavior reference: Terraform 1.15.5 `internal/backend/local` and `internal/backend/remote-state`.

mod arguments;
mod azure;
mod basic;
mod decode;
mod gcs;
mod hcp;
mod http;
mod s3;

pub use arguments::{INVALID, attribute_error};
pub use decode::{decode, decode_backend};
