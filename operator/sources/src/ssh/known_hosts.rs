//! Looks up SSH host keys in OpenSSH's `known_hosts` format.

use hmac::{Hmac, KeyInit, Mac};
use russh::keys::{
    Algorithm, PublicKey,
    ssh_key::known_hosts::{HostPatterns, KnownHosts, Marker},
};
use sha1::Sha1;

use crate::error::{FetchError, Result};

/// Returns the keys of a server, or an error if it has no usable key.
pub(crate) fn host_keys(known_hosts: &str, host: &str, port: u16) -> Result<Vec<PublicKey>> {
    let mut names = vec![format!("[{host}]:{port}")];
    if port == 22 {
        names.push(host.to_owned());
    }

    let mut keys = Vec::new();
    let mut revoked = Vec::new();
    let mut has_dsa_key = false;
    // Skip lines that cannot be parsed, such as those with an unknown key type.
    for entry in KnownHosts::new(known_hosts).filter_map(Result::ok) {
        if !names.iter().any(|name| matches(entry.host_patterns(), name)) {
            continue;
        }
        let key = entry.public_key();
        match entry.marker() {
            Some(Marker::Revoked) => revoked.push(key.key_data().clone()),
            Some(Marker::CertAuthority) => {}
            None if key.algorithm() == Algorithm::Dsa => has_dsa_key = true,
            None => keys.push(key.clone()),
        }
    }

    keys.retain(|key| !revoked.contains(key.key_data()));
    if !keys.is_empty() {
        return Ok(keys);
    }

    let problem = if has_dsa_key {
        "only an unsupported DSA key"
    } else {
        "no key"
    };
    Err(FetchError::denied(format!(
        "known_hosts has {problem} for {host}, port {port}. Add the server's Ed25519, ECDSA or RSA host key, or use \
         an HTTPS URL."
    )))
}

fn matches(patterns: &HostPatterns, name: &str) -> bool {
    match patterns {
        HostPatterns::HashedName { salt, hash } => Hmac::<Sha1>::new_from_slice(salt)
            .is_ok_and(|mac| mac.chain_update(name).verify_slice(hash).is_ok()),
        HostPatterns::Patterns(list) => {
            let fits = |pattern: &str| glob_matches(pattern.as_bytes(), name.as_bytes());
            let mut included = list.iter().filter(|pattern| !pattern.starts_with('!'));
            let mut excluded = list.iter().filter_map(|pattern| pattern.strip_prefix('!'));
            included.any(|pattern| fits(&pattern.to_lowercase())) && !excluded.any(fits)
        }
    }
}

/// Matches `*` and `?` wildcards in O(pattern length × name length) time.
fn glob_matches(pattern: &[u8], name: &[u8]) -> bool {
    let mut in_pattern = 0;
    let mut in_name = 0;
    // The position of the last `*`, and the position in `name` at which its match ends.
    let mut last_star = None;
    while in_name < name.len() {
        match pattern.get(in_pattern) {
            Some(b'*') => {
                last_star = Some((in_pattern, in_name));
                in_pattern += 1;
            }
            Some(byte) if *byte == b'?' || name.get(in_name) == Some(byte) => {
                in_pattern += 1;
                in_name += 1;
            }
            // After a mismatch, the last `*` consumes one more byte.
            _ => {
                let Some((star, match_end)) = last_star else {
                    return false;
                };
                in_pattern = star + 1;
                in_name = match_end + 1;
                last_star = Some((star, in_name));
            }
        }
    }
    pattern.iter().skip(in_pattern).all(|byte| *byte == b'*')
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
    const TWO: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJDpGqfdsMCbxpWcxVhMfE9ipZkdeWlOaDnkUxFUyWfa";

    #[test]
    fn the_keys_of_a_host_are_found() {
        let check = |lines: &str, host: &str, port: u16, want: usize| {
            let got = host_keys(lines, host, port).map_or(0, |keys| keys.len());
            assert_eq!(got, want, "{lines} {host} {port}");
        };
        let both = format!("# text\na.test,b.test {ONE} comment\n[a.test]:2222 {TWO}\nbroken\n");
        check(&both, "a.test", 22, 1);
        check(&both, "b.test", 22, 1);
        check(&both, "a.test", 2222, 1);
        check(&both, "b.test", 2222, 0);
        check(&both, "c.test", 22, 0);
        check(&format!("*.test,!b.test {ONE}"), "a.test", 22, 1);
        check(&format!("*.test,!b.test {ONE}"), "b.test", 22, 0);
        check(
            &format!("a.test {ONE}\n@revoked * {ONE}\na.test {TWO}"),
            "a.test",
            22,
            1,
        );
        check(&format!("@cert-authority * {ONE}"), "a.test", 22, 0);
        // `ssh-keygen -H` of a.test.
        let salt = [7; 20];
        let hash = Hmac::<Sha1>::new_from_slice(&salt)
            .unwrap()
            .chain_update("a.test")
            .finalize()
            .into_bytes();
        use base64::{Engine, engine::general_purpose::STANDARD};
        let hashed = format!("|1|{}|{} {ONE}", STANDARD.encode(salt), STANDARD.encode(hash));
        check(&hashed, "a.test", 22, 1);
        check(&hashed, "b.test", 22, 0);
    }
}
