//! Finds a socket with `lsof`, which is part of macOS.

use std::process::{Command, Stdio};

/// A user's `PATH` can lack the first directory.
const PROGRAMS: [&str; 2] = ["/usr/sbin/lsof", "/usr/bin/lsof"];

/// Whether a process of this user has the peer's socket. `ports` has the peer's port, and then the console's.
pub(super) fn is_own([peer, own]: [u16; 2]) -> bool {
    let user = rustix::process::getuid().as_raw();
    // Print only the numeric names of the sockets that match both selections.
    let options = format!("-n -P -w -Fn -a -u {user} -iTCP:{peer}");
    let output = PROGRAMS.iter().find_map(|program| {
        let mut lsof = Command::new(program);
        lsof.args(options.split(' ')).stdin(Stdio::null()).output().ok()
    });

    let name = format!("n127.0.0.1:{peer}->127.0.0.1:{own}");
    output.is_some_and(|output| {
        String::from_utf8_lossy(&output.stdout)
            .lines()
            .any(|line| line == name)
    })
}
