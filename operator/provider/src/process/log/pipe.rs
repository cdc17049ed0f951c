//! Reads lines from a pipe in batches.
//!
//! Providers write each log line separately, and can write a dozen per request. While a pipe is registered with the
//! Tokio runtime, every write wakes a thread. This module therefore polls the pipe while lines arrive, and registers it
//! only to wait when it is empty.

use std::{
    fs::File,
    io::{self, BufRead, Read},
    os::fd::OwnedFd,
    time::Duration,
};

use tokio::net::unix::pipe::Receiver;

/// The default capacity of a pipe on Linux.
const CAPACITY: usize = 64 << 10;
/// How long lines accumulate between reads. A longer pause could fill the pipe and block the provider.
const PAUSE: Duration = Duration::from_millis(1);

/// Calls `on_line` for each line until the pipe is closed. Lines longer than `limit` arrive in pieces.
pub(super) async fn read_lines(
    pipe: OwnedFd,
    limit: usize,
    mut on_line: impl FnMut(&[u8]),
) -> io::Result<()> {
    rustix::io::ioctl_fionbio(&pipe, true)?;
    let mut pipe = File::from(pipe);
    let mut buffer = vec![0; CAPACITY];
    let mut line = Vec::new();

    loop {
        let length = match pipe.read(&mut buffer) {
            Ok(0) => break,
            Ok(length) => length,
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                let idle = Receiver::from_file_unchecked(pipe)?;
                idle.readable().await?;
                pipe = idle.into_nonblocking_fd()?.into();
                continue;
            }
            Err(error) => return Err(error),
        };
        split(&buffer[..length], &mut line, limit, &mut on_line)?;

        // Pause so that lines accumulate, unless the pipe is filling quickly.
        if length < CAPACITY / 2 {
            tokio::time::sleep(PAUSE).await;
        } else {
            tokio::task::yield_now().await;
        }
    }
    on_line(&line);
    Ok(())
}

/// Passes on the lines that `chunk` completes, and leaves the remainder in `line`.
fn split(
    mut chunk: &[u8],
    line: &mut Vec<u8>,
    limit: usize,
    mut on_line: impl FnMut(&[u8]),
) -> io::Result<()> {
    while !chunk.is_empty() {
        let remaining = (limit - line.len()) as u64;
        (&mut chunk).take(remaining).read_until(b'\n', line)?;
        if line.ends_with(b"\n") || line.len() == limit {
            on_line(line);
            line.clear();
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_joined_across_chunks_and_split_at_the_limit() {
        let (mut line, mut lines) = (Vec::new(), Vec::new());
        for chunk in ["a\nb", "c\n\n123", "456\nrest"] {
            let on_line = |line: &[u8]| lines.push(String::from_utf8_lossy(line).into_owned());
            split(chunk.as_bytes(), &mut line, 5, on_line).unwrap();
        }
        assert_eq!(lines, ["a\n", "bc\n", "\n", "12345", "6\n"]);
        assert_eq!(line, b"rest");
    }
}
