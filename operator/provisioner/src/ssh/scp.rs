//! The sending side of the SCP protocol.

use std::collections::VecDeque;

use russh::{ChannelMsg, ChannelReadHalf, ChannelWriteHalf, client::Msg};
use tokio::time::{Instant, timeout, timeout_at};

use super::session::{COMMAND_REJECTED, RESPONSE_TIMEOUT, Session, Terminal, timeout_message};

/// Maximum length of an error message from the remote `scp`.
const MAX_ERROR_BYTES: usize = 1000;
/// Maximum size of the buffered responses. A well-behaved server never sends more, so the excess is dropped.
const MAX_RESPONSE_BYTES: usize = 2 * MAX_ERROR_BYTES;
/// Files are sent in chunks of this size, each with its own timeout.
const CHUNK_BYTES: usize = 64 << 10;
/// The exit status with which a shell reports a missing command.
const COMMAND_NOT_FOUND: u32 = 127;

/// What a remote `scp` accepts.
#[derive(Clone, Copy)]
pub(crate) enum Transfer {
    Files,
    /// Files and subdirectories.
    Recursive,
}

/// The channel to a remote `scp` process that receives files.
pub(crate) struct Scp {
    read: ChannelReadHalf,
    write: ChannelWriteHalf<Msg>,
    /// The bytes from the standard output of `scp` that have not been read yet.
    responses: VecDeque<u8>,
    stderr: String,
    /// The exit status of `scp`, once it has exited.
    status: Option<u32>,
    /// Whether the server refused to run the command.
    is_rejected: bool,
    saw_eof: bool,
}

#[derive(PartialEq, Eq)]
enum ChannelState {
    Open,
    Closed,
}

impl Scp {
    /// Starts a remote `scp` that writes into `directory`.
    pub(crate) async fn start(
        session: &Session,
        directory: &str,
        transfer: Transfer,
    ) -> Result<Self, String> {
        let flag = match transfer {
            Transfer::Files => "-t",
            Transfer::Recursive => "-rt",
        };
        let command = format!("scp {flag} {}", shell_quote(directory));
        let (read, write) = session.command(&command, Terminal::None).await?.split();

        let mut scp = Self {
            read,
            write,
            responses: VecDeque::new(),
            stderr: String::new(),
            status: None,
            is_rejected: false,
            saw_eof: false,
        };
        scp.read_ack().await?;
        Ok(scp)
    }

    /// Sends one file.
    pub(crate) async fn file(&mut self, name: &str, content: &[u8]) -> Result<(), String> {
        let header = format!("C0644 {} {}\n", content.len(), validate_name(name)?);
        self.send(header.as_bytes()).await?;
        self.read_ack().await?;

        // A zero byte ends the content.
        self.send(content).await?;
        self.send(&[0]).await?;
        self.read_ack().await
    }

    /// Creates a subdirectory, and makes it the target of the following uploads.
    pub(crate) async fn enter(&mut self, name: &str) -> Result<(), String> {
        let header = format!("D0755 0 {}\n", validate_name(name)?);
        self.send(header.as_bytes()).await?;
        self.read_ack().await
    }

    /// Returns to the parent directory.
    pub(crate) async fn leave(&mut self) -> Result<(), String> {
        self.send(b"E\n").await?;
        self.read_ack().await
    }

    /// Ends the transfer, and checks the exit status of `scp`.
    pub(crate) async fn finish(mut self) -> Result<(), String> {
        // If `scp` has already exited, its status reports the failure.
        let _ = self.write.eof().await;

        let deadline = Instant::now() + RESPONSE_TIMEOUT;
        while !self.has_ended() {
            // No further responses are expected.
            self.responses.clear();
            match timeout_at(deadline, self.receive()).await {
                Ok(ChannelState::Open) => {}
                Ok(ChannelState::Closed) => break,
                Err(_) if self.status.is_some() => break,
                Err(_) => return Err(self.with_stderr(&timeout_message())),
            }
        }

        match self.status {
            Some(0) => Ok(()),
            Some(COMMAND_NOT_FOUND) => Err("scp is not installed on the remote host".to_owned()),
            Some(status) => Err(self.with_stderr(&format!("scp exited with status {status}"))),
            None => Err(self.with_stderr("the connection was lost")),
        }
    }

    /// Whether `scp` has exited, and all of its output has arrived.
    fn has_ended(&self) -> bool {
        self.saw_eof && self.status.is_some()
    }

    async fn send(&mut self, bytes: &[u8]) -> Result<(), String> {
        for chunk in bytes.chunks(CHUNK_BYTES) {
            match timeout(RESPONSE_TIMEOUT, self.write.data(chunk)).await {
                Ok(Ok(())) => {}
                Ok(Err(_)) => return Err(self.with_stderr("the connection was lost")),
                Err(_) => return Err(self.with_stderr(&timeout_message())),
            }
        }
        Ok(())
    }

    /// Reads a status byte. A nonzero status is followed by an error message.
    async fn read_ack(&mut self) -> Result<(), String> {
        let deadline = Instant::now() + RESPONSE_TIMEOUT;
        if self.read_byte(deadline).await? == 0 {
            return Ok(());
        }

        let mut message = Vec::new();
        while let Ok(byte) = self.read_byte(deadline).await {
            if byte == b'\n' || message.len() > MAX_ERROR_BYTES {
                break;
            }
            message.push(byte);
        }
        Err(String::from_utf8_lossy(&message).trim().to_owned())
    }

    async fn read_byte(&mut self, deadline: Instant) -> Result<u8, String> {
        loop {
            if let Some(byte) = self.responses.pop_front() {
                return Ok(byte);
            }
            match timeout_at(deadline, self.receive()).await {
                Ok(ChannelState::Open) if !self.has_ended() => {}
                Ok(_) => {
                    return Err(match (self.is_rejected, self.status) {
                        (true, _) => COMMAND_REJECTED.to_owned(),
                        (false, Some(COMMAND_NOT_FOUND)) => {
                            "scp is not installed on the remote host".to_owned()
                        }
                        (false, _) => self.with_stderr("scp exited before the transfer finished"),
                    });
                }
                Err(_) => return Err(self.with_stderr(&timeout_message())),
            }
        }
    }

    /// Processes one channel message.
    async fn receive(&mut self) -> ChannelState {
        match self.read.wait().await {
            Some(ChannelMsg::Data { data }) => {
                let capacity = MAX_RESPONSE_BYTES.saturating_sub(self.responses.len());
                self.responses.extend(data.iter().take(capacity));
            }
            Some(ChannelMsg::ExtendedData { data, .. }) => {
                let capacity = MAX_ERROR_BYTES.saturating_sub(self.stderr.len());
                let data = data.get(..capacity.min(data.len())).unwrap_or_default();
                self.stderr.push_str(&String::from_utf8_lossy(data));
            }
            Some(ChannelMsg::ExitStatus { exit_status }) => self.status = Some(exit_status),
            Some(ChannelMsg::Eof) => self.saw_eof = true,
            Some(ChannelMsg::Failure) => {
                self.is_rejected = true;
                return ChannelState::Closed;
            }
            Some(ChannelMsg::Close) | None => return ChannelState::Closed,
            Some(_) => {}
        }
        ChannelState::Open
    }

    /// Appends the standard error of the remote `scp`, if any, to an error message.
    fn with_stderr(&self, message: &str) -> String {
        match self.stderr.trim() {
            "" => message.to_owned(),
            stderr => format!("{message}: {stderr}"),
        }
    }
}

/// Rejects names that could escape the target directory or inject a protocol command.
fn validate_name(name: &str) -> Result<&str, String> {
    if name.is_empty() || name == "." || name == ".." || name.contains(['/', '\n', '\0']) {
        return Err(format!("{name:?} is not a valid file name for scp"));
    }
    Ok(name)
}

/// Quotes one argument for a POSIX shell.
pub(crate) fn shell_quote(word: &str) -> String {
    format!("'{}'", word.replace('\'', "'\\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_arguments_and_rejects_unsafe_names() {
        assert_eq!(shell_quote("a b'c"), "'a b'\\''c'");
        assert!(validate_name("a b").is_ok());
        for name in ["", ".", "..", "a/b", "a\nC0644 1 b"] {
            assert!(validate_name(name).is_err(), "{name:?}");
        }
    }
}
