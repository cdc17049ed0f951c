//! Looks up the owner of a socket in `/proc`.

use std::{env, fs, os::unix::fs::MetadataExt};

const TABLES: [&str; 2] = ["/proc/net/tcp", "/proc/net/tcp6"];
/// Root is always accepted: it can read the kubeconfig anyway, and it runs the port forwarding of WSL and Docker.
const ROOT: u32 = 0;
/// The maximum number of times that the tables are read to find a socket. One read can skip rows while other sockets
/// open and close.
const MAX_READS: usize = 5;

/// Whether this user or root owns the peer's socket. `ports` has the peer's port, and then the console's.
pub(super) fn is_own(ports: [u16; 2]) -> bool {
    let own = fs::metadata("/proc/self").map_or(ROOT, |process| process.uid());
    for _ in 0..MAX_READS {
        let tables: String = TABLES
            .iter()
            .filter_map(|path| fs::read_to_string(path).ok())
            .collect();
        let users: Vec<_> = owners(&tables, ports).collect();
        if !users.is_empty() {
            return users.iter().all(|&uid| uid == own || uid == ROOT);
        }
    }

    // Accept an unknown owner on WSL, where the socket tables may omit a Windows browser.
    env::var_os("WSL_DISTRO_NAME").is_some()
}

/// The user IDs of the sockets with this local and this remote port. Closed sockets, whose inode is 0, are skipped, because
/// the table lists them as root's.
fn owners(table: &str, ports: [u16; 2]) -> impl Iterator<Item = u32> {
    let [from, to] = ports.map(|port| format!(":{port:04X}"));
    table.lines().filter_map(move |line| {
        let columns: Vec<_> = line.split_whitespace().collect();
        let [_, local, remote, _, _, _, _, uid, _, inode, ..] = columns[..] else {
            return None;
        };
        let is_wanted = inode != "0" && local.ends_with(&from) && remote.ends_with(&to);
        if is_wanted { uid.parse().ok() } else { None }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_owner_of_the_connecting_socket_is_found() {
        let table =
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:2116 0100007F:9C40 01 00000000:00000000 00:00000000 00000000  1000        0 1
   1: 0100007F:9C40 0100007F:2116 01 00000000:00000000 00:00000000 00000000  1001        0 2
   2: 0100007F:9C41 0100007F:2116 05 00000000:00000000 03:00001770 00000000     0        0 0";
        assert_eq!(Vec::from_iter(owners(table, [40000, 8470])), [1001]);
        assert_eq!(owners(table, [40001, 8470]).count(), 0);
    }
}
