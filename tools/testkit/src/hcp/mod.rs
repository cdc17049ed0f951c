//! A stand-in for HCP Terraform on loopback, with which Terraform can initialize, lock and apply in local execution mode.
//!
//! The API is on `localhost`. States are downloaded from signed URLs on `127.0.0.1`, which is another host to a client.

mod api;
mod workspace;

use std::fs;
use std::net::TcpListener;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::Result;
use tempfile::TempDir;

pub use self::api::{OUTPUTS_TOKEN, Service, TOKEN};
pub use self::workspace::Workspace;
use crate::https;

/// Serves the organization `acme` until the process ends.
pub struct HcpServer {
    service: Arc<Mutex<Service>>,
    port: u16,
    directory: TempDir,
}

impl HcpServer {
    /// Listens on a free port, with empty workspaces of these names.
    pub fn start(workspaces: &[&str]) -> Result<Self> {
        let listener = TcpListener::bind(("127.0.0.1", 0))?;
        let port = listener.local_addr()?.port();
        let server = Self {
            service: Arc::new(Mutex::new(Service::new(port, workspaces))),
            port,
            directory: tempfile::tempdir()?,
        };
        let service = server.service.clone();
        let certificate = https::serve(listener, move |request| {
            service
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .respond(request)
        })?;
        fs::write(server.certificate(), certificate)?;
        Ok(server)
    }

    /// The value of the `hostname` argument.
    pub fn hostname(&self) -> String {
        format!("localhost:{}", self.port)
    }

    /// The value of `SSL_CERT_FILE`.
    pub fn certificate(&self) -> PathBuf {
        self.directory.path().join("ca.pem")
    }

    /// The server's data. Requests wait until the guard is dropped.
    pub fn service(&self) -> MutexGuard<'_, Service> {
        self.service.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
