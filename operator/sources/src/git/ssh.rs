//! The SSH transport: runs `git-upload-pack` on the server and connects its streams to `gix`.

use std::io::{self, Read, Write};

use ashlar_net::address::{Address, decode};
use bytes::{Buf, Bytes};
use gix_transport::{
    Protocol,
    client::{
        blocking_io::Transport,
        git::{ConnectMode, blocking_io::Connection},
    },
};
use russh::{
    Channel, ChannelMsg, ChannelReadHalf, ChannelWriteHalf,
    client::{self, Msg},
};

use super::monitor::TransferMonitor;
use crate::{
    auth::{CredentialScope, Credentials},
    error::{FetchError, Result, quoted},
    http::HttpClient,
    ssh::{self, HostKeyVerifier},
};

/// The server's error output is no longer collected after this many bytes.
const MAX_STDERR_BYTES: usize = 1000;

pub(crate) fn transport(
    http: &HttpClient,
    auth: &CredentialScope,
    address: &Address,
    monitor: &TransferMonitor,
) -> Result<Box<dyn Transport + Send>> {
    let credentials = auth.for_address(address).with_url_userinfo(address);
    let (session, channel) = monitor.wait(start_upload_pack(http, &credentials, address))??;

    let (read, write) = channel.split();
    let reader = Reader {
        monitor: monitor.clone(),
        channel: read,
        chunk: Bytes::new(),
        stderr: String::new(),
        received_data: false,
        address: address.to_string(),
    };
    let writer = Writer {
        monitor: monitor.clone(),
        _session: session,
        channel: write,
    };

    let trace_packets = false;
    let connection = Connection::new(
        reader,
        writer,
        Protocol::V2,
        address.path.as_str(),
        None::<(String, Option<u16>)>,
        ConnectMode::Process,
        trace_packets,
    );
    Ok(Box::new(connection))
}

async fn start_upload_pack(
    http: &HttpClient,
    credentials: &Credentials,
    address: &Address,
) -> Result<(client::Handle<HostKeyVerifier>, Channel<Msg>)> {
    let session = ssh::connect(&http.egress, credentials, address).await?;
    let connection_error = |error: russh::Error| ssh::connection_failed(address, &error);
    let channel = session.channel_open_session().await.map_err(connection_error)?;

    let want_reply = false;
    // A server that ignores this variable uses an older protocol version.
    channel
        .set_env(want_reply, "GIT_PROTOCOL", "version=2")
        .await
        .map_err(connection_error)?;
    channel
        .exec(want_reply, upload_pack_command(address))
        .await
        .map_err(connection_error)?;
    Ok((session, channel))
}

/// The shell command that serves the repository, with its path quoted as git quotes it.
fn upload_pack_command(address: &Address) -> String {
    let path = decode(&address.path);
    // `/~USER/…` is relative to a home directory.
    let path = if path.starts_with("/~") {
        path.trim_start_matches('/')
    } else {
        &path
    };
    let escaped = path.replace('\'', "'\\''").replace('!', "'\\!'");
    format!("git-upload-pack '{escaped}'")
}

/// Reads the output of `git-upload-pack`.
struct Reader {
    monitor: TransferMonitor,
    channel: ChannelReadHalf,
    chunk: Bytes,
    stderr: String,
    received_data: bool,
    address: String,
}

impl Read for Reader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.chunk.is_empty() {
            let message = self.monitor.wait(self.channel.wait());
            match message.map_err(|error| self.monitor.fail(error))? {
                Some(ChannelMsg::Data { data }) => {
                    self.chunk = data;
                    self.received_data = true;
                    self.monitor.count(self.chunk.len() as u64)?;
                }
                Some(ChannelMsg::ExtendedData { data, .. }) => {
                    self.monitor.count(data.len() as u64)?;
                    if self.stderr.len() < MAX_STDERR_BYTES {
                        self.stderr.push_str(&String::from_utf8_lossy(&data));
                    }
                }
                None if !self.received_data && self.stderr.is_empty() => {
                    return Err(self.monitor.fail(FetchError::unreachable(format!(
                        "{} closed the connection unexpectedly.",
                        self.address
                    ))));
                }
                // Wait for the channel to close, because error output can arrive after EOF.
                Some(ChannelMsg::Close) | None => {
                    if self.received_data {
                        return Ok(0);
                    }
                    let message = quoted(self.stderr.trim());
                    return Err(self.monitor.fail(FetchError::absent(format!(
                        "Failed to open the repository {}. The server reported: {message}.",
                        self.address
                    ))));
                }
                Some(_) => {}
            }
        }

        let count = self.chunk.as_ref().read(buffer)?;
        self.chunk.advance(count);
        Ok(count)
    }
}

/// Writes the input of `git-upload-pack`.
struct Writer {
    monitor: TransferMonitor,
    /// Dropping this closes the connection. `gix` drops the reader and the writer together.
    _session: client::Handle<HostKeyVerifier>,
    channel: ChannelWriteHalf<Msg>,
}

impl Write for Writer {
    fn write(&mut self, data: &[u8]) -> io::Result<usize> {
        let sent = self.monitor.wait(self.channel.data(data));
        sent.map_err(|error| self.monitor.fail(error))?
            .map_err(|error| io::Error::new(io::ErrorKind::BrokenPipe, error.to_string()))?;
        Ok(data.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
