//! Mutual TLS with a plugin, as go-plugin's AutoMTLS does it.
//!
//! Each process receives a new client certificate, and sends its own certificate in the handshake. The client accepts
//! exactly that certificate, without checking its issuer, name or validity period.

use std::sync::Arc;

use p521::ecdsa::{DerSignature, Signature, VerifyingKey, signature::Verifier};
use rcgen::{BasicConstraints, CertificateParams, ExtendedKeyUsagePurpose, IsCa, KeyPair, KeyUsagePurpose};
use rustls::{
    ClientConfig, DigitallySignedStruct, Error as TlsError, SignatureScheme,
    client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
    crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature},
    pki_types::{
        AlgorithmIdentifier, CertificateDer, InvalidSignature, PrivateKeyDer, ServerName,
        SignatureVerificationAlgorithm, UnixTime, alg_id,
    },
};
use tokio_rustls::TlsConnector;

/// A failure to set up TLS. It contains no key material.
#[derive(Debug, thiserror::Error)]
pub(crate) enum IdentityError {
    #[error("failed to generate a client certificate for the provider connection")]
    Certificate(#[from] rcgen::Error),
    #[error("failed to configure TLS")]
    Tls(#[from] TlsError),
}

/// The client key and certificate for one plugin process.
pub(crate) struct ClientIdentity {
    pem: String,
    certificate: CertificateDer<'static>,
    key: PrivateKeyDer<'static>,
}

impl ClientIdentity {
    /// Generates a key, and a certificate that Go accepts for client authentication.
    pub(crate) fn new() -> Result<Self, IdentityError> {
        let key = KeyPair::generate()?;

        let mut params = CertificateParams::new(vec!["localhost".to_owned()])?;
        // The plugin uses the certificate as a trust root, so it must be a CA.
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature, KeyUsagePurpose::KeyCertSign];
        params.extended_key_usages = vec![
            ExtendedKeyUsagePurpose::ClientAuth,
            ExtendedKeyUsagePurpose::ServerAuth,
        ];

        let certificate = params.self_signed(&key)?;
        let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
        Ok(Self {
            pem: certificate.pem(),
            certificate: certificate.der().clone(),
            key,
        })
    }

    /// Returns the certificate as the value of `PLUGIN_CLIENT_CERT`.
    pub(crate) fn pem(&self) -> &str {
        &self.pem
    }

    /// Creates a connector that accepts only the `server` certificate.
    pub(crate) fn into_connector(
        self,
        server: CertificateDer<'static>,
    ) -> Result<TlsConnector, IdentityError> {
        let provider = Arc::new(ashlar_net::tls::crypto_provider());
        let verifier = PinnedVerifier {
            server,
            algorithms: provider.signature_verification_algorithms,
        };

        let mut config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier))
            .with_client_auth_cert(vec![self.certificate], self.key)?;
        config.alpn_protocols = vec![b"h2".to_vec()];
        Ok(TlsConnector::from(Arc::new(config)))
    }
}

/// Accepts exactly one server certificate.
#[derive(Debug)]
struct PinnedVerifier {
    server: CertificateDer<'static>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl PinnedVerifier {
    fn algorithms(&self, scheme: SignatureScheme) -> &WebPkiSupportedAlgorithms {
        if scheme == SignatureScheme::ECDSA_NISTP521_SHA512 {
            &P521_ALGORITHMS
        } else {
            &self.algorithms
        }
    }
}

impl ServerCertVerifier for PinnedVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _name: &ServerName<'_>,
        _ocsp: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, TlsError> {
        if *end_entity == self.server {
            Ok(ServerCertVerified::assertion())
        } else {
            Err(TlsError::General(
                "the provider's TLS certificate differs from the one in its handshake".to_owned(),
            ))
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, TlsError> {
        verify_tls12_signature(message, certificate, signed, self.algorithms(signed.scheme))
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, TlsError> {
        verify_tls13_signature(message, certificate, signed, self.algorithms(signed.scheme))
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        let mut schemes = self.algorithms.supported_schemes();
        schemes.push(SignatureScheme::ECDSA_NISTP521_SHA512);
        schemes
    }
}

/// The algorithms for verifying P-521 signatures. Plugins built with go-plugin sign with that curve, which the `ring`
/// crate lacks.
static P521_ALGORITHMS: WebPkiSupportedAlgorithms = WebPkiSupportedAlgorithms {
    all: &[&P521],
    mapping: &[(SignatureScheme::ECDSA_NISTP521_SHA512, &[&P521])],
};

/// ECDSA over P-521 with SHA-512.
#[derive(Debug)]
struct P521;

impl SignatureVerificationAlgorithm for P521 {
    fn verify_signature(
        &self,
        public_key: &[u8],
        message: &[u8],
        signature: &[u8],
    ) -> Result<(), InvalidSignature> {
        let key = VerifyingKey::from_sec1_bytes(public_key).map_err(|_| InvalidSignature)?;
        let signature = DerSignature::try_from(signature).map_err(|_| InvalidSignature)?;
        let signature = Signature::try_from(signature).map_err(|_| InvalidSignature)?;
        key.verify(message, &signature).map_err(|_| InvalidSignature)
    }

    fn public_key_alg_id(&self) -> AlgorithmIdentifier {
        alg_id::ECDSA_P521
    }

    fn signature_alg_id(&self) -> AlgorithmIdentifier {
        alg_id::ECDSA_SHA512
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accepts_only_the_pinned_certificate() {
        let (ours, other) = (ClientIdentity::new().unwrap(), ClientIdentity::new().unwrap());
        let verifier = PinnedVerifier {
            server: ours.certificate.clone(),
            algorithms: ashlar_net::tls::crypto_provider().signature_verification_algorithms,
        };
        let name = ServerName::try_from("localhost").unwrap();
        let now = UnixTime::since_unix_epoch(std::time::Duration::ZERO);
        let verify =
            |certificate: &CertificateDer<'_>| verifier.verify_server_cert(certificate, &[], &name, &[], now);
        assert!(verify(&ours.certificate).is_ok());
        assert!(verify(&other.certificate).is_err());
    }

    #[test]
    fn p521_rejects_malformed_input() {
        for (key, signature) in [(&[][..], &[][..]), (&[4; 133][..], &[0x30, 0][..])] {
            assert!(P521.verify_signature(key, b"m", signature).is_err());
        }
    }
}
