//! An SSH server on the loopback interface that runs real shell commands, and can act as a bastion.

use std::{
    net::SocketAddr,
    os::unix::fs::PermissionsExt,
    process::Stdio,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

use russh::{
    Channel, ChannelId, ChannelMsg,
    keys::{Certificate, PublicKey},
    server::{Auth, ChannelOpenHandle, Config, Handler, Msg, Session, VerifiedPublicKey},
};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    process::Command,
};

/// A running server.
pub(crate) struct SshServer {
    pub(crate) address: SocketAddr,
    /// The value for a connection's `host_key` argument.
    pub(crate) host_key: String,
    tunnels: Arc<AtomicUsize>,
    task: tokio::task::JoinHandle<()>,
}

impl Drop for SshServer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Generates a key pair with `ssh-keygen`.
pub(crate) fn key(kind: &str) -> (String, PublicKey) {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("key");
    let status = std::process::Command::new("ssh-keygen")
        .args(["-q", "-t", kind, "-N", "", "-f"])
        .arg(&path)
        .status();
    assert!(status.unwrap().success());
    let public = std::fs::read_to_string(path.with_extension("pub")).unwrap();
    (
        std::fs::read_to_string(path).unwrap(),
        PublicKey::from_openssh(&public).unwrap(),
    )
}

/// Signs a host certificate for `name` with a new CA. Also returns the CA's public key.
fn host_certificate(public: &PublicKey, name: &str) -> (Certificate, String) {
    let directory = tempfile::tempdir().unwrap();
    let (authority, host) = (directory.path().join("ca"), directory.path().join("host.pub"));
    let (private, signer) = key("ecdsa");
    std::fs::write(&authority, private).unwrap();
    std::fs::set_permissions(&authority, std::fs::Permissions::from_mode(0o600)).unwrap();
    std::fs::write(&host, public.to_openssh().unwrap()).unwrap();
    let signed = std::process::Command::new("ssh-keygen")
        .args(["-q", "-h", "-I", "host", "-V", "-1h:+1h", "-n", name, "-s"])
        .args([&authority, &host])
        .status();
    assert!(signed.unwrap().success());
    let certificate = std::fs::read_to_string(directory.path().join("host-cert.pub")).unwrap();
    (
        Certificate::from_openssh(&certificate).unwrap(),
        signer.to_openssh().unwrap(),
    )
}

/// How the server responds to a command.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Behavior {
    Normal,
    RejectsCommands,
    /// Sends a large amount of unsolicited data, and then closes the channel.
    Floods,
    /// Reports success and end of output, but leaves the channel open.
    NeverCloses,
}

impl SshServer {
    /// Starts a server that accepts the `user` key or the password `right`.
    pub(crate) async fn start(user: PublicKey) -> Self {
        Self::start_as(user, Behavior::Normal, None).await
    }

    /// Starts a server with a host certificate for `name`. Its `host_key` is the CA's key.
    pub(crate) async fn start_certified(user: PublicKey, name: &str) -> Self {
        Self::start_as(user, Behavior::Normal, Some(name)).await
    }

    pub(crate) async fn start_as(user: PublicKey, behavior: Behavior, name: Option<&str>) -> Self {
        Self::with_host_key(user, "ed25519", behavior, name).await
    }

    pub(crate) async fn with_host_key(
        user: PublicKey,
        kind: &str,
        behavior: Behavior,
        name: Option<&str>,
    ) -> Self {
        let (host, public) = key(kind);
        let certificate = name.map(|name| host_certificate(&public, name));
        let (certificates, host_key) = match certificate {
            Some((certificate, signer)) => (vec![certificate], signer),
            None => (Vec::new(), public.to_openssh().unwrap()),
        };
        let mut config = Config::default();
        config.keys = vec![russh::keys::decode_secret_key(&host, None).unwrap()];
        config.certificates = certificates;
        config.auth_rejection_time = std::time::Duration::ZERO;
        let config = Arc::new(config);
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let tunnels = Arc::new(AtomicUsize::new(0));
        let counted = tunnels.clone();
        let task = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let guest = ClientHandler {
                    user: user.clone(),
                    behavior,
                    channel: None,
                    tunnels: counted.clone(),
                };
                let session = russh::server::run_stream(config.clone(), stream, guest);
                tokio::spawn(async move {
                    if let Ok(session) = session.await {
                        let _ = session.await;
                    }
                });
            }
        });
        Self {
            address,
            host_key,
            tunnels,
            task,
        }
    }

    /// The number of connections that the server has forwarded.
    pub(crate) fn tunnels(&self) -> usize {
        self.tunnels.load(Ordering::SeqCst)
    }
}

struct ClientHandler {
    user: PublicKey,
    behavior: Behavior,
    channel: Option<Channel<Msg>>,
    tunnels: Arc<AtomicUsize>,
}

impl Handler for ClientHandler {
    type Error = russh::Error;

    async fn auth_password(&mut self, _: &str, password: &str) -> Result<Auth, Self::Error> {
        Ok(if password == "right" {
            Auth::Accept
        } else {
            Auth::reject()
        })
    }

    async fn auth_publickey(&mut self, _: &str, key: VerifiedPublicKey<'_>) -> Result<Auth, Self::Error> {
        let same = key.public_key.key_data() == self.user.key_data();
        Ok(if same { Auth::Accept } else { Auth::reject() })
    }

    async fn channel_open_session(
        &mut self,
        channel: Channel<Msg>,
        reply: ChannelOpenHandle,
        _: &mut Session,
    ) -> Result<(), Self::Error> {
        self.channel = Some(channel);
        reply.accept().await;
        Ok(())
    }

    async fn channel_open_direct_tcpip(
        &mut self,
        channel: Channel<Msg>,
        host: &str,
        port: u32,
        _: &str,
        _: u32,
        reply: ChannelOpenHandle,
        _: &mut Session,
    ) -> Result<(), Self::Error> {
        let stream = TcpStream::connect((host, u16::try_from(port).unwrap())).await;
        let mut stream = stream.unwrap();
        self.tunnels.fetch_add(1, Ordering::SeqCst);
        reply.accept().await;
        tokio::spawn(async move {
            let mut channel = channel.into_stream();
            let _ = tokio::io::copy_bidirectional(&mut channel, &mut stream).await;
        });
        Ok(())
    }

    async fn exec_request(
        &mut self,
        id: ChannelId,
        command: &[u8],
        session: &mut Session,
    ) -> Result<(), Self::Error> {
        let command = String::from_utf8(command.to_vec()).unwrap();
        let channel = self.channel.take().unwrap();
        if self.behavior == Behavior::RejectsCommands {
            return session.channel_failure(id);
        }
        session.channel_success(id)?;
        if self.behavior != Behavior::Normal {
            let floods = self.behavior == Behavior::Floods;
            tokio::spawn(async move {
                let (mut read, write) = channel.split();
                tokio::spawn(async move { while read.wait().await.is_some() {} });
                let chunk = [0; 32 << 10];
                let chunks = if floods { 1000 } else { 1 };
                for _ in 0..chunks {
                    let _ = write.data(&chunk[..if floods { chunk.len() } else { 3 }]).await;
                }
                if floods {
                    let _ = write.close().await;
                } else {
                    let _ = write.exit_status(0).await;
                    let _ = write.eof().await;
                    std::future::pending::<()>().await;
                }
            });
            return Ok(());
        }
        let child = Command::new("sh")
            .args(["-c", &command])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn();
        let mut child = child.unwrap();
        tokio::spawn(async move {
            let (mut input, mut output) = (child.stdin.take().unwrap(), child.stdout.take().unwrap());
            let mut errors = child.stderr.take().unwrap();
            let (mut read, write) = channel.split();
            let feed = tokio::spawn(async move {
                while let Some(message) = read.wait().await {
                    match message {
                        // The command may already have closed its input.
                        ChannelMsg::Data { data } => drop(input.write_all(&data).await),
                        ChannelMsg::Eof | ChannelMsg::Close => break,
                        _ => {}
                    }
                }
            });
            let mut chunk = [0; 4096];
            while let Ok(count) = output.read(&mut chunk).await
                && count > 0
            {
                let _ = write.data(&chunk[..count]).await;
            }
            let mut stderr = Vec::new();
            let _ = errors.read_to_end(&mut stderr).await;
            if !stderr.is_empty() {
                let _ = write.extended_data(1, &stderr[..]).await;
            }
            let status = child.wait().await.unwrap().code().unwrap_or(255);
            let _ = write.exit_status(u32::try_from(status).unwrap()).await;
            let _ = write.eof().await;
            let _ = write.close().await;
            feed.abort();
        });
        Ok(())
    }
}
