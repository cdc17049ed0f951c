//! The cryptography of all TLS connections.

use rustls::crypto::CryptoProvider;

#[expect(
    deprecated,
    reason = "ring has no post-quantum key exchange, but kube and russh already use it, and it cross-compiles easily"
)]
pub fn crypto_provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Makes [`crypto_provider`] the default of this process, which an HTTP client without its own TLS settings needs.
pub fn install_crypto_provider() {
    // It fails only if a provider is already installed.
    drop(crypto_provider().install_default());
}
