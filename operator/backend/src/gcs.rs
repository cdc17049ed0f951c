//! Decodes the `config` of the `gcs` backend.

use ashlar_port::{GcsBackend, ProviderDiag};
use ashlar_value::Dialect;

use super::arguments::Arguments;

const SETTINGS: [&str; 6] = [
    "access_token",
    "credentials",
    "encryption_key",
    "impersonate_service_account",
    "kms_encryption_key",
    "storage_custom_endpoint",
];

pub(super) fn decode(mut arguments: Arguments<'_>, dialect: Dialect) -> Result<GcsBackend, ProviderDiag> {
    let mut backend = GcsBackend::default();
    backend.bucket = arguments.required("bucket")?;
    backend.prefix = arguments.string("prefix")?.unwrap_or_default();
    backend.delegates = arguments.list("impersonate_service_account_delegates")?;
    backend.settings = arguments.secrets(&SETTINGS)?;
    if dialect == Dialect::OpenTofu {
        backend.settings.extend(arguments.secrets(&["universe_domain"])?);
    }
    arguments.finish().map(|()| backend)
}
