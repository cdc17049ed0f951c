//! Reads the formats in which the operator stores data in Secrets. It shares no code with the store. Pure.

use std::io::Read as _;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::read::GzDecoder;
use serde_json::Value;

use super::spec::{CANARY, KEY_SECRET};

const ENCRYPTED: &[u8] = b"ashlar-encrypted-v1\n";
const FINGERPRINT_BYTES: usize = 8;
const GZIP: &[u8] = &[0x1f, 0x8b];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Role {
    State,
    Journal,
    /// An earlier version of the state.
    History,
    /// A part of one of those three.
    Chunk,
    /// The manifest or a chunk of a stored plan, or of the operator's copy of the keys.
    Plan,
    Job,
    JobRequest,
    Keys,
    #[default]
    Other,
}

impl Role {
    pub(super) fn of(name: &str) -> Self {
        match name.split('-').collect::<Vec<_>>().as_slice() {
            ["tfstate", _, ..] => Self::State,
            ["ashlar", "journal", ..] => Self::Journal,
            ["ashlar", "history", ..] => Self::History,
            ["ashlar", "chunk", ..] => Self::Chunk,
            ["ashlar", "plan", ..] => Self::Plan,
            ["ashlar", "job", _] => Self::Job,
            ["ashlar", "job", ..] => Self::JobRequest,
            _ if name == KEY_SECRET => Self::Keys,
            _ => Self::Other,
        }
    }

    /// The role's part in the name of a request.
    pub(super) fn label(self) -> Option<&'static str> {
        Some(match self {
            Self::State => "state",
            Self::Journal => "journal",
            Self::History => "history",
            Self::Chunk => "chunk",
            Self::Plan => "plan",
            Self::Job => "job",
            Self::JobRequest => "job-request",
            Self::Keys => "keys",
            Self::Other => return None,
        })
    }

    /// Whether the state's key encrypts the Secret's data or its chunks.
    pub(super) fn uses_state_key(self) -> bool {
        matches!(self, Self::State | Self::Journal | Self::History)
    }
}

/// The properties of a Secret that the checks use.
#[derive(Clone, Debug, Default)]
pub(super) struct Secret {
    pub(super) name: String,
    pub(super) role: Role,
    /// For a chunk, the start of the names of all chunks of the same object.
    pub(super) group: Option<String>,
    pub(super) has_owner: bool,
    pub(super) annotations: Value,
    /// The chunks that its manifest lists.
    pub(super) chunks: Vec<String>,
    /// The fingerprint of the key, if the data starts with the header of an encrypted value.
    pub(super) fingerprint: Option<String>,
    /// The state file, if it is neither encrypted nor in chunks.
    pub(super) state: Value,
    /// Whether the data contains [`CANARY`] after it is decompressed.
    pub(super) has_canary: bool,
}

impl Secret {
    pub(super) fn parse(object: &Value) -> Self {
        let metadata = &object["metadata"];
        let name = metadata["name"].as_str().unwrap_or_default();
        let mut secret = Self {
            name: name.to_owned(),
            role: Role::of(name),
            group: metadata["labels"]["ashlar.dev/chunks-of"]
                .as_str()
                .map(str::to_owned),
            has_owner: metadata["ownerReferences"][0].is_object(),
            annotations: metadata["annotations"].clone(),
            ..Self::default()
        };
        for (_, value) in object["data"].as_object().into_iter().flatten() {
            let bytes = BASE64_STANDARD.decode(value.as_str().unwrap_or_default());
            secret.read(&bytes.unwrap_or_default());
        }
        secret
    }

    fn read(&mut self, bytes: &[u8]) {
        if let Some(rest) = bytes.strip_prefix(ENCRYPTED) {
            self.fingerprint = rest.get(..FINGERPRINT_BYTES).map(hex::encode);
        }
        let mut decompressed = Vec::new();
        let bytes = if bytes.starts_with(GZIP) {
            // A first chunk ends with an error, after the data that it contains.
            let _ = GzDecoder::new(bytes).read_to_end(&mut decompressed);
            decompressed.as_slice()
        } else {
            bytes
        };
        self.has_canary |= String::from_utf8_lossy(bytes).contains(CANARY);
        let json: Value = serde_json::from_slice(bytes).unwrap_or_default();
        let chunks = json["manifest"]["chunks"].as_array().into_iter().flatten();
        self.chunks
            .extend(chunks.filter_map(|chunk| chunk["name"].as_str().map(str::to_owned)));
        if self.role == Role::State && json["serial"].is_number() {
            self.state = json;
        }
    }

    /// The annotation `ashlar.dev/NAME`.
    pub(super) fn annotation(&self, name: &str) -> Option<&str> {
        self.annotations[format!("ashlar.dev/{name}")].as_str()
    }

    /// An annotation that contains JSON, or null.
    pub(super) fn json_annotation(&self, name: &str) -> Value {
        serde_json::from_str(self.annotation(name).unwrap_or_default()).unwrap_or_default()
    }

    /// The fencing number of the lock holder that wrote the Secret.
    pub(super) fn fence(&self) -> Option<u64> {
        self.annotation("fence")?.parse().ok()
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use flate2::{Compression, write::GzEncoder};
    use serde_json::json;

    use super::*;

    fn parse(bytes: &[u8]) -> Secret {
        let data = BASE64_STANDARD.encode(bytes);
        Secret::parse(&json!({"metadata": {"name": "tfstate-default-a"}, "data": {"tfstate": data}}))
    }

    #[test]
    fn each_stored_format_is_recognized() {
        let mut gzip = GzEncoder::new(Vec::new(), Compression::default());
        write!(gzip, "{}", json!({"serial": 3, "secret": CANARY})).unwrap();
        let gzip = gzip.finish().unwrap();
        let plain = parse(&gzip);
        assert!(plain.has_canary && plain.fingerprint.is_none() && plain.state["serial"] == 3);
        assert!(parse(&gzip[..gzip.len() - 8]).has_canary);

        let encrypted = parse(&[ENCRYPTED, &[0xab; 40][..]].concat());
        assert_eq!(encrypted.fingerprint, Some("ab".repeat(8)));
        assert!(!encrypted.has_canary);

        let pointer = parse(br#"{"manifest": {"chunks": [{"name": "a"}, {"name": "b"}]}}"#);
        assert_eq!(pointer.chunks, ["a", "b"]);
    }
}
