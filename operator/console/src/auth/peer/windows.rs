//! Finds the process of a socket in the TCP table of Windows, and compares its user with that of this process.

use std::net::Ipv4Addr;

use netstat2::{AddressFamilyFlags, ProtocolFlags, ProtocolSocketInfo, SocketInfo, get_sockets_info};
use sysinfo::{Pid, ProcessRefreshKind, ProcessesToUpdate, System, Uid, UpdateKind};

/// Whether a process of this user has the peer's socket. `ports` has the peer's port, and then the console's.
pub(super) fn is_own(ports: [u16; 2]) -> bool {
    let is_peer = |socket: &&SocketInfo| {
        matches!(&socket.protocol_socket_info, ProtocolSocketInfo::Tcp(tcp)
            if [tcp.local_port, tcp.remote_port] == ports && tcp.remote_addr == Ipv4Addr::LOCALHOST)
    };
    let sockets = get_sockets_info(AddressFamilyFlags::IPV4, ProtocolFlags::TCP).unwrap_or_default();
    let owners = sockets
        .iter()
        .filter(is_peer)
        .flat_map(|socket| &socket.associated_pids);
    let users = Vec::from_iter(owners.map(|pid| user_of(*pid)));

    let own = user_of(std::process::id());
    own.is_some() && !users.is_empty() && users.iter().all(|user| *user == own)
}

/// `None` if the process has ended, or if this user may not inspect it.
fn user_of(pid: u32) -> Option<Uid> {
    let pid = Pid::from_u32(pid);
    let mut system = System::new().ok()?;
    let facts = ProcessRefreshKind::nothing().with_user(UpdateKind::Always);
    system.refresh_processes_specifics(ProcessesToUpdate::Some(&[pid]), false, facts);
    system.process(pid)?.user_id().cloned()
}
