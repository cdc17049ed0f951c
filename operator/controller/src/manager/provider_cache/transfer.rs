//! Sends the files of a package to a socket.

use std::{
    fs::File,
    io,
    net::{Shutdown, TcpStream},
    path::PathBuf,
    time::Duration,
};

use super::channel::{IDLE_TIMEOUT, within};

/// The server handles a limited number of requests concurrently. This limits how long a slow receiver can delay others.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(600);

/// Ends a blocked transfer when it is dropped.
struct Interrupter(TcpStream);

impl Drop for Interrupter {
    fn drop(&mut self) {
        let _ = self.0.shutdown(Shutdown::Both);
    }
}

/// Sends exactly the given number of bytes of each file. Dropping the future ends the transfer.
pub(super) async fn send_files(stream: tokio::net::TcpStream, files: Vec<(PathBuf, u64)>) -> io::Result<()> {
    let stream = stream.into_std()?;
    stream.set_nonblocking(false)?;
    stream.set_write_timeout(Some(IDLE_TIMEOUT))?;
    let _interrupter = Interrupter(stream.try_clone()?);

    // Reading a file that is not in the page cache blocks.
    let sending = tokio::task::spawn_blocking(move || {
        for (path, mut remaining) in files {
            let file = File::open(path)?;
            while remaining > 0 {
                match send_part(&stream, &file, remaining) {
                    Ok(0) => return Err(io::ErrorKind::UnexpectedEof.into()),
                    Ok(sent) => remaining -= sent,
                    Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                    Err(error) => return Err(error),
                }
            }
        }
        Ok(())
    });
    within(TRANSFER_TIMEOUT, async { sending.await? }).await
}

/// Sends up to `limit` bytes with `sendfile`. `io::copy` would copy them through this process, because
/// the target is a socket.
#[cfg(target_os = "linux")]
fn send_part(stream: &TcpStream, file: &File, limit: u64) -> io::Result<u64> {
    const MAX_BYTES_PER_CALL: u64 = 1 << 30;

    let sent = rustix::fs::sendfile(stream, file, None, limit.min(MAX_BYTES_PER_CALL) as usize)?;
    Ok(sent as u64)
}

#[cfg(not(target_os = "linux"))]
fn send_part(mut stream: &TcpStream, file: &File, limit: u64) -> io::Result<u64> {
    io::copy(&mut io::Read::take(file, limit), &mut stream)
}
