//! Reserves loopback ports for programs that a test starts.
//!
//! Binding port 0 and closing the socket is not enough. Until the program listens, and whenever it restarts, the kernel can give
//! that port to a concurrent test, or to any outgoing connection. So these ports are below the range that the kernel assigns.
//! To keep test processes from choosing the same one, each holds the UDP port with that number until it exits.

use std::{
    io,
    net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket},
    ops::Range,
    sync::{Mutex, PoisonError},
};

/// Ends below Kubernetes' node ports, which start at 30000, and Linux's ephemeral ports, which start at 32768.
const PORTS: Range<u16> = 20000..30000;

static RESERVATIONS: Mutex<Vec<UdpSocket>> = Mutex::new(Vec::new());

/// An address on which nothing listens, and which no other test gets while this process lives.
pub fn reserve() -> io::Result<SocketAddr> {
    // Processes start at different ports, so a port is rarely reused while clients of its last server still retry.
    let offset = std::process::id() as usize * 16 % PORTS.len();

    for port in PORTS.cycle().skip(offset).take(PORTS.len()) {
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        if let Ok(reservation) = UdpSocket::bind(address)
            && TcpListener::bind(address).is_ok()
        {
            let mut reservations = RESERVATIONS.lock().unwrap_or_else(PoisonError::into_inner);
            reservations.push(reservation);
            return Ok(address);
        }
    }
    Err(io::Error::other(format!(
        "all loopback ports in {PORTS:?} are in use"
    )))
}

/// Like [`reserve`], for several port numbers.
pub fn reserve_many<const N: usize>() -> io::Result<[u16; N]> {
    let mut ports = [0; N];
    for port in &mut ports {
        *port = reserve()?.port();
    }
    Ok(ports)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reserved_port_can_be_bound_and_is_not_reserved_again() {
        let [first, second] = reserve_many().unwrap();
        assert_ne!(first, second);
        TcpListener::bind((Ipv4Addr::LOCALHOST, first)).unwrap();
    }
}
