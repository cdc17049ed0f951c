//! Verifies an SSH server against the connection's `host_key`.
//!
//! As in Terraform, that key is either the server's own or that of a CA that signs host certificates. If no key is
//! configured, every server is trusted.
//!
//! Behavior reference: Terraform `communicator/ssh/provisioner.go`, and golang.org/x/crypto/ssh `certs.go`.

use std::time::{SystemTime, UNIX_EPOCH};

use russh::{
    client,
    keys::{Certificate, HashAlg, PublicKey, PublicKeyOrCertificate, ssh_key::certificate::CertType},
};

/// A connection to a server whose host key was accepted.
pub(super) type Client = client::Handle<HostKeyVerifier>;

/// The SSH client handler, which only checks the server's key.
pub(crate) struct HostKeyVerifier {
    pub(super) host: String,
    pub(super) key: Option<PublicKey>,
}

impl HostKeyVerifier {
    /// Accepts a certificate in two cases: its public key is `trusted`, or `trusted` signed it and it is a valid host
    /// certificate for this host.
    fn accepts_certificate(&self, trusted: &PublicKey, presented: &Certificate, now: u64) -> bool {
        if presented.public_key() == trusted.key_data() {
            return true;
        }

        // A certificate without principals is valid for every host. No critical option is supported here, so a
        // certificate that has one is rejected.
        let principals = presented.valid_principals();
        presented.cert_type() == CertType::Host
            && (principals.is_empty() || principals.contains(&self.host))
            && presented.critical_options().is_empty()
            && presented.signature_key() == trusted.key_data()
            && presented
                .validate_at(now, [&trusted.fingerprint(HashAlg::Sha256)])
                .is_ok()
    }
}

impl client::Handler for HostKeyVerifier {
    type Error = russh::Error;

    async fn check_server_key(&mut self, presented: &PublicKeyOrCertificate) -> Result<bool, russh::Error> {
        let Some(trusted) = &self.key else {
            return Ok(true);
        };
        Ok(match presented {
            PublicKeyOrCertificate::PublicKey { key, .. } => trusted.key_data() == key.key_data(),
            PublicKeyOrCertificate::Certificate(presented) => {
                let now = SystemTime::now().duration_since(UNIX_EPOCH);
                now.is_ok_and(|now| self.accepts_certificate(trusted, presented, now.as_secs()))
            }
        })
    }
}
