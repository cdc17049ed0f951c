//! Resolves the settings of the `gcs` backend from its arguments, environment variables and files. Sends no requests.

use ashlar_net::address::Address;
use ashlar_port::{GcsBackend, SecretString};
use base64::{Engine, engine::general_purpose::STANDARD};
use http::HeaderMap;
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::{
    backend::{BackendEnvironment, Setting, connection::set_header, parse_url},
    error::{FetchError, Result},
};

pub(super) const DEFAULT_DOMAIN: &str = "googleapis.com";
const GCLOUD_CREDENTIALS: &str = "~/.config/gcloud/application_default_credentials.json";
const MAX_PATH_BYTES: usize = 1024;

pub(super) struct Settings<'a> {
    pub(super) backend: &'a GcsBackend,
    pub(super) environment: &'a dyn BackendEnvironment,
}

impl Settings<'_> {
    fn get(&self, name: &str) -> Option<Setting> {
        let variables: &[&str] = match name {
            "access_token" => &["GOOGLE_OAUTH_ACCESS_TOKEN"],
            "credentials" => &[
                "GOOGLE_BACKEND_CREDENTIALS",
                "GOOGLE_CREDENTIALS",
                "GOOGLE_APPLICATION_CREDENTIALS",
            ],
            "encryption_key" => &["GOOGLE_ENCRYPTION_KEY"],
            "impersonate_service_account" => &[
                "GOOGLE_BACKEND_IMPERSONATE_SERVICE_ACCOUNT",
                "GOOGLE_IMPERSONATE_SERVICE_ACCOUNT",
            ],
            "kms_encryption_key" => &["GOOGLE_KMS_ENCRYPTION_KEY"],
            "storage_custom_endpoint" => &[
                "GOOGLE_BACKEND_STORAGE_CUSTOM_ENDPOINT",
                "GOOGLE_STORAGE_CUSTOM_ENDPOINT",
            ],
            "universe_domain" => &["GOOGLE_BACKEND_UNIVERSE_DOMAIN", "GOOGLE_CLOUD_UNIVERSE_DOMAIN"],
            _ => &[],
        };
        Setting::find(self.backend.settings.get(name), variables, self.environment)
    }

    pub(super) fn text(&self, name: &str) -> Option<String> {
        self.get(name).map(|setting| setting.value)
    }

    pub(super) fn domain(&self) -> String {
        self.text("universe_domain")
            .unwrap_or_else(|| DEFAULT_DOMAIN.to_owned())
    }

    pub(super) fn emulator(&self) -> Option<String> {
        let host = self.environment.variable("STORAGE_EMULATOR_HOST")?;
        let scheme = if host.contains("://") { "" } else { "http://" };
        Some(format!("{scheme}{}/storage/v1/", host.trim_end_matches('/')))
    }

    /// The URL against which `b/BUCKET` is resolved.
    pub(super) fn endpoint(&self) -> Result<Address> {
        let url = self.text("storage_custom_endpoint").or_else(|| self.emulator());
        let url = url.unwrap_or_else(|| format!("https://storage.{}/storage/v1/", self.domain()));
        parse_url(&SecretString(url), "endpoint of the gcs backend")
    }

    /// The credentials in JSON, and the name of the environment variable that supplied them, if any.
    pub(super) fn credentials(&self) -> Result<Option<(Value, Option<String>)>> {
        let (text, variable) = match self.get("credentials") {
            Some(setting) if setting.value.starts_with('{') => (Some(setting.value), setting.variable),
            Some(setting) => (self.read_path(&setting), setting.variable),
            None if self.environment.has_home() => {
                let text = self.environment.read_file(GCLOUD_CREDENTIALS, None);
                match text.map_err(FetchError::invalid)? {
                    None => return Ok(None),
                    text => (text, None),
                }
            }
            None => return Ok(None),
        };

        match text.and_then(|text| serde_json::from_str(&text).ok()) {
            Some(document) => Ok(Some((document, variable))),
            None => Err(FetchError::invalid(format!(
                "{} must be Google credentials in JSON, or the path of a readable file that contains them.",
                variable
                    .as_deref()
                    .unwrap_or("The credentials of the gcs backend")
            ))),
        }
    }

    /// The headers for a customer-supplied encryption key. Empty if there is no such key.
    pub(super) fn customer_key(&self) -> Result<HeaderMap> {
        let mut headers = HeaderMap::new();
        let Some(setting) = self.get("encryption_key") else {
            return Ok(headers);
        };
        if self.get("kms_encryption_key").is_some() {
            return Err(FetchError::invalid(
                "The gcs backend has both encryption_key and kms_encryption_key. Remove one of them.",
            ));
        }

        let decode = |text: &str| {
            let key = STANDARD.decode(text.split_whitespace().collect::<String>()).ok();
            key.filter(|key| key.len() == 32)
        };
        let key = decode(&setting.value).or_else(|| decode(&self.read_path(&setting)?)).ok_or_else(|| {
            FetchError::invalid(
                "The encryption key of the gcs backend must be 32 bytes in base64, or the path of a readable file \
                 that contains them.",
            )
        })?;

        set_header(&mut headers, "x-goog-encryption-algorithm", "AES256")?;
        set_header(&mut headers, "x-goog-encryption-key", &STANDARD.encode(&key))?;
        let digest = STANDARD.encode(Sha256::digest(&key));
        set_header(&mut headers, "x-goog-encryption-key-sha256", &digest)?;
        Ok(headers)
    }

    /// Reads the file that a setting names. The setting may be a malformed secret instead of a path. Errors quote the
    /// path, so they are discarded.
    fn read_path(&self, Setting { value, variable }: &Setting) -> Option<String> {
        let looks_like_content =
            value.len() > MAX_PATH_BYTES || value.contains(['"', '\n']) || value.ends_with('=');
        if looks_like_content {
            return None;
        }
        self.environment.read_file(value, variable.as_deref()).ok()?
    }
}
