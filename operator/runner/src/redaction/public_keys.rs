//! Prevents a public key or a certificate from being mistaken for a secret with which it shares some lines.
//!
//! Each line of a multi-line secret is searched for separately, and some of those lines also occur in public text. A
//! private key contains its public key, and certificates have their delimiters and issuers in common.
//!
//! `public_key_lines` finds these shared lines when a secret is registered. If a text matches only shared lines,
//! `are_in_public_keys` decides whether the text can be shown. The redactor uses both functions, and so does the
//! operator's search for secrets in outputs.

use std::{collections::BTreeSet, ops::Range, sync::LazyLock};

use regex::Regex;

use super::private_keys::public_lines;

const LABEL: &str = "(?:(?:RSA )?PUBLIC KEY|CERTIFICATE(?: REQUEST)?|X509 CRL)";

/// Matches a whole public key, certificate or revocation list: in PEM, in the OpenSSH format, or as plain Base64.
static PUBLIC: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let forms: [&str; 3] = [
        // Inside a document, the lines can be indented or escaped.
        &format!(r"-----BEGIN {LABEL}-----[A-Za-z0-9+/= \t\r\n\\]*-----END {LABEL}-----"),
        "(?:ssh|ecdsa-sha2)-[a-z0-9@.-]+ AAAA[A-Za-z0-9+/=]+",
        // An RSA public key without delimiters, as in a DKIM record.
        "MII[A-Za-z0-9+/]{3}ANBgkqhkiG9w0BAQEFAAOC[A-Za-z0-9+/=]+",
    ];
    Regex::new(&forms.join("|")).ok()
});

/// The lines of a secret that a public key or a certificate can share with it, and that hold no private data.
pub fn public_key_lines(secret: &str) -> BTreeSet<&str> {
    let lines: Vec<&str> = secret
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .collect();

    let in_same_block =
        |line: &&str, next: &&str| !line.contains("-----END ") && !next.contains("-----BEGIN ");
    let mut public = BTreeSet::new();
    for block in lines.chunk_by(in_same_block) {
        if let [begin, body @ .., end] = block
            && begin.starts_with("-----BEGIN ")
            && end.starts_with("-----END ")
        {
            let is_public = ["PUBLIC KEY", "CERTIFICATE", "CRL"]
                .iter()
                .any(|kind| begin.contains(*kind));
            let shared = if is_public {
                body.to_vec()
            } else {
                public_lines(body)
            };

            public.extend([*begin, *end]);
            // The first line of the body always counts as private, so that a whole copy of the secret is still
            // detected.
            public.extend(shared.into_iter().filter(|line| Some(line) != body.first()));
        }
    }
    public
}

/// Whether each of the `spans`, which are sorted by position, is inside a public key or a certificate.
pub fn are_in_public_keys(text: &str, spans: &[Range<usize>]) -> bool {
    let mut items = PUBLIC
        .iter()
        .flat_map(|pattern| pattern.find_iter(text))
        .peekable();

    spans.iter().all(|span| {
        // Only the first key that does not end before the span can contain it.
        while items.next_if(|item| item.end() < span.end).is_some() {}
        items.peek().is_some_and(|item| item.start() <= span.start)
    })
}
