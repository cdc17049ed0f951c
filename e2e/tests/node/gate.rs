//! A create that runs in a Pod until the test releases it.

use std::io::Write;
use std::net::{TcpListener, TcpStream};

use anyhow::Result;

use crate::environment::{variable, wait_for};

/// The port on the node to which the create's provisioner connects.
pub(crate) struct Gate(TcpListener);

/// A create that has started.
pub(crate) struct Create(TcpStream);

impl Gate {
    pub(crate) fn new() -> Result<Self> {
        let listener = TcpListener::bind((variable("ASHLAR_NODE_ADDRESS")?, 0))?;
        listener.set_nonblocking(true)?;
        Ok(Self(listener))
    }

    /// A module with one resource, whose create ends `seconds` after its release. It needs the image with a shell.
    pub(crate) fn module(&self, seconds: u32) -> Result<String> {
        let address = self.0.local_addr()?;
        Ok(format!(
            r#"resource "terraform_data" "slow" {{
                provisioner "local-exec" {{
                    interpreter = ["bash", "-c"]
                    command     = "read < /dev/tcp/{}/{} && sleep {seconds}"
                }}
            }}"#,
            address.ip(),
            address.port()
        ))
    }

    pub(crate) fn wait_for_create(&self) -> Result<Create> {
        let (stream, _) = wait_for("the provisioner", || Ok(self.0.accept().ok()))?;
        Ok(Create(stream))
    }
}

impl Create {
    pub(crate) fn release(mut self) -> Result<()> {
        Ok(self.0.write_all(b"\n")?)
    }
}
