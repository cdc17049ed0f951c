//! Loads trusted certificates and verifies servers against them.

use std::sync::{Arc, OnceLock};

use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
    client::{
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
        verify_server_cert_signed_by_trust_anchor, verify_server_name,
    },
    crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature},
    pki_types::{CertificateDer, ServerName, UnixTime, pem::PemObject},
    server::ParsedCertificate,
};
use rustls_native_certs::load_native_certs;

use crate::error::{FetchError, Result};

/// Standard WebPKI verification, which also accepts a trusted CA certificate as the server's own certificate.
/// `openssl req -x509` creates such certificates by default.
#[derive(Clone, Debug)]
pub(super) struct TrustStore {
    /// Loaded on first use, because most commands make no TLS connection.
    authorities: OnceLock<Authorities>,
    algorithms: WebPkiSupportedAlgorithms,
}

#[derive(Clone, Debug)]
struct Authorities {
    certificates: Vec<CertificateDer<'static>>,
    roots: RootCertStore,
}

impl Authorities {
    fn new(certificates: Vec<CertificateDer<'static>>) -> Self {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates.iter().cloned());
        Self { certificates, roots }
    }

    fn from_env() -> Self {
        let loaded = load_native_certs();
        for error in &loaded.errors {
            tracing::warn!(%error, "failed to load CA certificates; check SSL_CERT_FILE and SSL_CERT_DIR");
        }
        Self::new(loaded.certs)
    }
}

impl TrustStore {
    /// Trusts `SSL_CERT_FILE` and `SSL_CERT_DIR`, or the system roots if neither is set.
    pub(super) fn from_env() -> Self {
        Self {
            authorities: OnceLock::new(),
            algorithms: ashlar_net::tls::crypto_provider().signature_verification_algorithms,
        }
    }

    fn new(authorities: Authorities) -> Self {
        Self {
            authorities: authorities.into(),
            ..Self::from_env()
        }
    }

    fn authorities(&self) -> &Authorities {
        self.authorities.get_or_init(Authorities::from_env)
    }

    /// Returns a copy that also trusts the certificates in `pem`.
    pub(super) fn with_pem(&self, pem: &[u8]) -> Result<Self> {
        let invalid =
            || FetchError::invalid("The credentials key ca.crt must contain valid PEM certificates.");
        let mut store = self.authorities().clone();
        for certificate in CertificateDer::pem_slice_iter(pem) {
            let certificate = certificate.map_err(|_| invalid())?;
            store.roots.add(certificate.clone()).map_err(|_| invalid())?;
            store.certificates.push(certificate);
        }

        let has_certificates = store.roots.len() > self.authorities().roots.len();
        if !has_certificates {
            return Err(invalid());
        }
        Ok(Self::new(store))
    }

    pub(super) fn client_config(self: Arc<Self>) -> Result<ClientConfig, Error> {
        let config = ClientConfig::builder_with_provider(Arc::new(ashlar_net::tls::crypto_provider()))
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(self)
            .with_no_client_auth();
        Ok(config)
    }
}

impl ServerCertVerifier for TrustStore {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let parsed = ParsedCertificate::try_from(certificate)?;
        match verify_server_cert_signed_by_trust_anchor(
            &parsed,
            &self.authorities().roots,
            intermediates,
            now,
            self.algorithms.all,
        ) {
            // webpki reports this only after it has checked the validity period; the test below relies on that order.
            Err(Error::InvalidCertificate(CertificateError::Other(error)))
                if matches!(error.0.downcast_ref(), Some(webpki::Error::CaUsedAsEndEntity)) =>
            {
                if !self.authorities().certificates.contains(certificate) {
                    return Err(CertificateError::UnknownIssuer.into());
                }
            }
            result => result?,
        }

        verify_server_name(&parsed, name)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair, date_time_ymd};

    use super::*;

    fn self_signed_ca(first_year: i32, last_year: i32) -> CertificateDer<'static> {
        let mut params = CertificateParams::new(["a.test".to_owned()]).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.not_before = date_time_ymd(first_year, 1, 1);
        params.not_after = date_time_ymd(last_year, 1, 1);
        params.self_signed(&KeyPair::generate().unwrap()).unwrap().into()
    }

    #[test]
    fn a_self_signed_ca_must_be_trusted_current_and_issued_for_the_host() {
        let [valid, expired, future] =
            [(2000, 3000), (2000, 2001), (2999, 3000)].map(|(from, to)| self_signed_ca(from, to));
        let store = TrustStore::new(Authorities::new(vec![
            valid.clone(),
            expired.clone(),
            future.clone(),
        ]));
        let accepts = |certificate: &CertificateDer<'_>, host: &str| {
            store
                .verify_server_cert(certificate, &[], &host.try_into().unwrap(), &[], UnixTime::now())
                .is_ok()
        };
        assert!(accepts(&valid, "a.test"));
        assert!(!accepts(&valid, "b.test"));
        assert!(!accepts(&expired, "a.test"));
        assert!(!accepts(&future, "a.test"));
        assert!(!accepts(&self_signed_ca(2000, 3000), "a.test"));
    }
}
