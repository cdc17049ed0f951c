//! Stores a diff in Plan objects and reads it back. The operator and the kubectl plugin share this format.
//!
//! A small diff is stored as plain text in one Plan object. A larger one is compressed and split into *parts*, each of
//! which is a Plan object. The *digest* identifies the plan, whereas the *checksum* covers the content of the parts.

use std::io::{self, Read, Write};

use base64::{Engine, prelude::BASE64_STANDARD};
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use sha2::{Digest, Sha256};

use crate::{
    plan::object::{PlanRef, PlanSpec},
    text::escape::escape_controls,
};

/// The size limit of an uncompressed diff. JSON escaping can turn one byte into six, and etcd allows 1.5 MiB.
const MAX_PLAIN_BYTES: usize = 192 << 10;
/// The compressed bytes in one Plan object.
const PART_BYTES: usize = 512 << 10;
/// The maximum number of Plan objects for one diff.
const MAX_PARTS: usize = 32;
const MAX_DIFF_BYTES: usize = 256 << 20;
/// A Plan's name starts with at most this many characters of the Workspace's name. That leaves space for a checksum and
/// a part number within the limit of 253 characters.
const MAX_NAME_PREFIX: usize = 230;

/// The changes of a plan, with sensitive values masked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlanDiff {
    /// Terraform's text format.
    pub text: String,
    /// A JSON document on one line.
    pub json: String,
}

/// Why a diff cannot be stored or read.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum PlanDiffError {
    /// The diff exceeds a size limit.
    #[error("the diff exceeds 256 MiB, or 16 MiB after compression")]
    TooLarge,
    /// The objects are not the ones that the operator created.
    #[error("its content does not match the checksum in the Workspace's status")]
    Modified,
    /// Compression or decompression failed.
    #[error("the compressed diff is invalid")]
    Encoding(#[from] io::Error),
}

impl PlanDiff {
    /// Divides the diff among Plan objects. Returns the reference to them, and their specs in the order of [`PlanRef::names`].
    /// The names derive from a checksum, so equal content gets equal names.
    pub fn pack(
        &self,
        workspace: &str,
        digest: &str,
        summary: &str,
    ) -> Result<(PlanRef, Vec<PlanSpec>), PlanDiffError> {
        let text = escape_controls(&self.text);
        let json = escape_controls(&self.json);
        let header = PlanSpec {
            workspace: workspace.to_owned(),
            digest: digest.to_owned(),
            summary: summary.to_owned(),
            ..PlanSpec::default()
        };

        let parts = if text.len() + json.len() <= MAX_PLAIN_BYTES {
            vec![PlanSpec {
                text,
                json: Some(json),
                ..header
            }]
        } else {
            let part = |bytes| PlanSpec {
                text: format!(
                    "Compressed. While it is the latest, run this command with the namespace of this Plan: \
                     kubectl ashlar plan {workspace} -n NAMESPACE\n"
                ),
                compressed: Some(BASE64_STANDARD.encode(bytes)),
                ..header.clone()
            };
            compress(&json, &text)?.chunks(PART_BYTES).map(part).collect()
        };

        let checksum = checksum(&parts);
        let prefix: String = workspace.chars().take(MAX_NAME_PREFIX).collect();
        let reference = PlanRef {
            name: format!("{}-{checksum:.12}", prefix.trim_end_matches(['.', '-'])),
            parts: parts.len().try_into().map_err(|_| PlanDiffError::TooLarge)?,
            checksum,
        };
        Ok((reference, parts))
    }

    /// Decodes `parts`. Fails unless they have the checksum in `reference` and belong to the plan with this digest.
    pub fn unpack(reference: &PlanRef, digest: &str, parts: &[PlanSpec]) -> Result<Self, PlanDiffError> {
        Self::unpack_within(reference, digest, parts, MAX_DIFF_BYTES)
    }

    /// Like [`Self::unpack`], but decompresses at most `max_bytes`.
    pub fn unpack_within(
        reference: &PlanRef,
        digest: &str,
        parts: &[PlanSpec],
        max_bytes: usize,
    ) -> Result<Self, PlanDiffError> {
        if checksum(parts) != reference.checksum || parts.iter().any(|part| part.digest != digest) {
            return Err(PlanDiffError::Modified);
        }

        if let [part] = parts
            && let Some(json) = &part.json
        {
            return Ok(Self {
                text: part.text.clone(),
                json: json.clone(),
            });
        }
        decompress(parts, max_bytes)
    }
}

impl PlanRef {
    /// Rebuilds the reference to the diff that was published under `name`. That name ends with the start of the diff's
    /// checksum, and the result is `None` unless `parts` have that checksum.
    pub fn of(name: &str, parts: &[PlanSpec]) -> Option<Self> {
        let checksum = checksum(parts);
        if !name.ends_with(&format!("-{checksum:.12}")) {
            return None;
        }

        Some(Self {
            name: name.to_owned(),
            parts: parts.len().try_into().ok()?,
            checksum,
        })
    }

    /// The names of the Plan objects, in order.
    pub fn names(&self) -> impl Iterator<Item = String> {
        (1..=self.parts).take(MAX_PARTS).map(|part| match part {
            1 => self.name.clone(),
            _ => format!("{}-{part}", self.name),
        })
    }
}

/// Compresses a diff with gzip. The first line of the content is the JSON document, and the rest is the text.
fn compress(json: &str, text: &str) -> Result<Vec<u8>, PlanDiffError> {
    if json.len() + text.len() >= MAX_DIFF_BYTES {
        return Err(PlanDiffError::TooLarge);
    }

    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    write!(encoder, "{json}\n{text}")?;
    let bytes = encoder.finish()?;
    if bytes.len() > MAX_PARTS * PART_BYTES {
        return Err(PlanDiffError::TooLarge);
    }
    Ok(bytes)
}

/// Reverses [`compress`] for content that is divided among `parts`. Fails if it exceeds `max_bytes`.
fn decompress(parts: &[PlanSpec], max_bytes: usize) -> Result<PlanDiff, PlanDiffError> {
    let mut compressed = Vec::new();
    for part in parts.iter().filter_map(|part| part.compressed.as_ref()) {
        BASE64_STANDARD
            .decode_vec(part, &mut compressed)
            .map_err(io::Error::other)?;
    }

    // Reading one more byte shows whether the limit is exceeded.
    let mut decoder = GzDecoder::new(&*compressed).take((max_bytes as u64).saturating_add(1));
    let mut content = String::new();
    if decoder.read_to_string(&mut content)? > max_bytes {
        return Err(PlanDiffError::TooLarge);
    }

    let end = content
        .find('\n')
        .ok_or(io::Error::from(io::ErrorKind::InvalidData))?;
    let text = content.split_off(end + 1);
    content.truncate(end);
    content.shrink_to_fit();
    Ok(PlanDiff { text, json: content })
}

/// The SHA-256 of every field of every part. Each field is preceded by its length, or by `u64::MAX` if it is absent.
fn checksum(parts: &[PlanSpec]) -> String {
    let mut hash = Sha256::new();
    for part in parts {
        let PlanSpec {
            workspace,
            digest,
            summary,
            text,
            json,
            compressed,
        } = part;
        let fields = [
            Some(workspace),
            Some(digest),
            Some(summary),
            Some(text),
            json.as_ref(),
            compressed.as_ref(),
        ];

        for field in fields {
            let length = field.map_or(u64::MAX, |field| field.len() as u64);
            hash.update(length.to_be_bytes());
            hash.update(field.map_or("", String::as_str));
        }
    }
    hex::encode(hash.finalize())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn diff(lines: u32) -> PlanDiff {
        PlanDiff {
            text: (0..lines)
                .map(|line| format!("é {}\n", hex::encode(Sha256::digest(line.to_be_bytes()))))
                .collect(),
            json: "{}".to_owned(),
        }
    }

    #[test]
    fn a_diff_of_any_size_round_trips() {
        for (lines, objects, plain) in [(1, 1, true), (5_000, 1, false), (20_000, 2, false)] {
            let (reference, parts) = diff(lines).pack(&"a.".repeat(126), "d", "+1").unwrap();
            assert_eq!(
                (parts.len(), reference.names().count(), parts[0].json.is_some()),
                (objects, objects, plain)
            );
            assert!(
                reference
                    .names()
                    .all(|name| name.len() <= 253 && !name.contains(".-"))
            );
            assert!(PlanDiff::unpack(&reference, "d", &parts).unwrap() == diff(lines));
            assert_eq!(PlanRef::of(&reference.name, &parts[1..]), None);
            assert_eq!(PlanRef::of(&reference.name, &parts), Some(reference));
        }
    }

    #[test]
    fn modified_parts_are_rejected() {
        let (reference, parts) = diff(20_000).pack("w", "d", "+1").unwrap();
        let is_rejected = |digest, parts: &[PlanSpec]| {
            matches!(
                PlanDiff::unpack(&reference, digest, parts),
                Err(PlanDiffError::Modified)
            )
        };
        assert!(is_rejected("other", &parts));
        let edits: [fn(&mut Vec<PlanSpec>); 5] = [
            |parts| parts.swap(0, 1),
            |parts| parts.truncate(1),
            |parts| parts[0].text.push(' '),
            |parts| parts[1].summary.clear(),
            |parts| parts[0].json = Some(String::new()),
        ];
        for edit in edits {
            let mut edited = parts.clone();
            edit(&mut edited);
            assert!(is_rejected("d", &edited));
        }
    }

    #[test]
    fn terminal_controls_are_escaped() {
        let text = "a\u{1b}[2K\r\u{9b}\u{202e}\n";
        assert_eq!(escape_controls(text), "a\\u001b[2K\\u000d\\u009b\\u202e\n");
        let json = escape_controls(&serde_json::to_string(text).unwrap());
        assert_eq!(serde_json::from_str::<String>(&json).unwrap(), text);
    }

    #[test]
    fn the_command_in_a_compressed_diff_selects_a_namespace() {
        let (_, parts) = diff(5_000).pack("app", "d", "+1").unwrap();
        assert!(
            parts[0]
                .text
                .ends_with(": kubectl ashlar plan app -n NAMESPACE\n")
        );
    }
}
