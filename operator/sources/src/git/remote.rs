//! The client side of the git protocol, over any transport: lists references and downloads a pack.

use std::{
    io::{self, BufRead, Read},
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use gix_hash::ObjectId;
use gix_protocol::{
    Handshake, LsRefsCommand,
    fetch::{self, Arguments, Negotiate, Shallow, Tags, UnrequestedShallowUpdates, negotiate},
    handshake::Ref as AdvertisedRef,
    ls_refs::RefPrefixes,
};
use gix_transport::{Protocol, Service, client::blocking_io::Transport};
use gix_utils::progress::Discard;

use super::{
    monitor::TransferMonitor,
    refs::{Depth, Ref, Refs},
};
use crate::{
    error::{FetchError, Result},
    limits::format_bytes,
};

/// Whether `gix` logs each packet.
const TRACE_PACKETS: bool = false;

/// An open connection to a git server.
pub(crate) struct Remote {
    transport: Box<dyn Transport + Send>,
    handshake: Handshake,
    monitor: TransferMonitor,
    /// The redacted URL for error messages.
    repository: String,
}

fn agent() -> (&'static str, Option<String>) {
    ("agent", Some("git/ashlar".to_owned()))
}

impl Remote {
    pub(crate) fn handshake(
        mut transport: Box<dyn Transport + Send>,
        monitor: TransferMonitor,
        repository: String,
    ) -> Result<Self> {
        let handshake = gix_protocol::handshake(
            &mut transport,
            Service::UploadPack,
            // No credential helper is needed, because the transport authenticates by itself.
            |_| Ok(None),
            Vec::new(),
            &mut Discard,
        );
        let handshake = handshake.map_err(|error| monitor.to_fetch_error(&repository, &error))?;

        let format = handshake.capabilities.capability("object-format");
        match format.and_then(|format| format.value().map(ToString::to_string)) {
            Some(format) if format != "sha1" => Err(FetchError::invalid(format!(
                "The repository {repository} uses the object format {format}. Only SHA-1 repositories are supported."
            ))),
            _ => Ok(Self {
                transport,
                handshake,
                monitor,
                repository,
            }),
        }
    }

    /// Lists the references with these prefixes. Servers older than protocol version 2 return all references.
    pub(crate) fn refs(&mut self, prefixes: &[String]) -> Result<Refs> {
        let advertised = match self.handshake.refs.clone() {
            Some(refs) => refs,
            None => {
                let mut filter = RefPrefixes::new();
                filter.extend(prefixes.iter().map(|prefix| prefix.as_str().into()));
                LsRefsCommand::new(Some(filter), &self.handshake.capabilities, agent())
                    .invoke_blocking(&mut self.transport, &mut Discard, TRACE_PACKETS)
                    .map_err(|error| self.monitor.to_fetch_error(&self.repository, &error))?
            }
        };
        Ok(Refs(advertised.into_iter().filter_map(convert_ref).collect()))
    }

    fn supports_shallow(&self) -> bool {
        let capabilities = &self.handshake.capabilities;
        match self.handshake.server_protocol_version {
            Protocol::V2 => capabilities
                .capability("fetch")
                .is_some_and(|fetch| fetch.supports("shallow") == Some(true)),
            Protocol::V0 | Protocol::V1 => capabilities.contains("shallow"),
        }
    }

    /// Downloads a pack into `dir` and indexes it.
    pub(crate) fn fetch_pack(
        mut self,
        wants: &[ObjectId],
        depth: Depth,
        dir: &Path,
    ) -> Result<gix_pack::Bundle> {
        let shallow = if depth == Depth::Shallow && self.supports_shallow() {
            Shallow::DepthAtRemote(std::num::NonZeroU32::MIN)
        } else {
            Shallow::NoChange
        };

        let monitor = &self.monitor;
        monitor
            .remaining
            .store(monitor.limits.git_bytes, Ordering::Relaxed);
        // A small pack can expand enormously, so the deadline also applies to indexing.
        let interrupt = Arc::new(AtomicBool::new(false));
        let guard = monitor.start_watchdog(interrupt.clone());

        let mut bundle = None;
        let fetched = gix_protocol::fetch(
            &mut WantsOnly(wants.to_vec()),
            |pack, _, interrupt| {
                bundle = write_pack(pack, dir, monitor, interrupt)?;
                Ok(true)
            },
            Discard,
            &|| interrupt.load(Ordering::Relaxed),
            fetch::Context {
                handshake: &mut self.handshake,
                transport: &mut self.transport,
                user_agent: agent(),
                trace_packetlines: TRACE_PACKETS,
            },
            fetch::Options {
                shallow_file: dir.join("shallow"),
                shallow: &shallow,
                tags: Tags::None,
                unrequested_shallow_updates: UnrequestedShallowUpdates::Accept,
                shared_repository_permissions: Default::default(),
            },
        );
        drop(guard);
        fetched.map_err(|error| self.monitor.to_fetch_error(&self.repository, &error))?;

        // The pack is complete, so a failure to close the session does not matter.
        let _ = gix_protocol::indicate_end_of_interaction(&mut self.transport, TRACE_PACKETS);
        bundle.ok_or_else(|| {
            FetchError::absent(format!(
                "The git repository {} returned no objects.",
                self.repository
            ))
        })
    }
}

/// Writes an incoming pack and its index. Indexing decodes every object, which bounds the size of each.
fn write_pack(
    pack: &mut dyn BufRead,
    dir: &Path,
    monitor: &TransferMonitor,
    interrupt: &(dyn Fn() -> bool + Sync),
) -> gix_error::Result<Option<gix_pack::Bundle>> {
    use gix_error::ErrorExt;
    let limits = &monitor.limits;
    let raise = |error: io::Error| -> gix_error::Error { error.raise() };

    // The last four bytes of the header are the number of objects.
    let mut header = [0; 12];
    pack.read_exact(&mut header).map_err(raise)?;
    let [.., a, b, c, d] = header;
    let objects = u64::from(u32::from_be_bytes([a, b, c, d]));
    if objects > limits.git_objects {
        let limit = limits.git_objects;
        return Err(raise(monitor.fail(FetchError::refused(format!(
            "The git download contains {objects} objects; the limit is {limit}."
        )))));
    }

    let options = gix_pack::bundle::write::Options {
        thread_limit: Some(1),
        decode_limits: gix_pack::data::DecodeLimits {
            max_entry_bytes: Some(limits.file_bytes),
            // A delta needs room for its base, its instructions and its result.
            max_decode_workspace_bytes: Some(limits.file_bytes.saturating_mul(3)),
        },
        ..Default::default()
    };
    let written = gix_pack::Bundle::write_to_directory(
        &mut (&header[..]).chain(pack),
        Some(dir),
        &mut Discard,
        interrupt,
        None::<gix_object::find::Never>,
        gix_hash::Kind::Sha1,
        options,
    );
    let written = written.inspect_err(|error| {
        if error.is_resource_exhausted() {
            let limit = format_bytes(limits.file_bytes);
            monitor.fail(FetchError::refused(format!(
                "A git object exceeds the limit of {limit} for one file."
            )));
        }
    })?;
    written.to_bundle().transpose()
}

/// Requests objects without announcing any local ones.
struct WantsOnly(Vec<ObjectId>);

impl Negotiate for WantsOnly {
    fn mark_complete_and_common_ref(&mut self) -> gix_error::Result<negotiate::Action> {
        Ok(negotiate::Action::MustNegotiate {
            remote_ref_target_known: Vec::new(),
        })
    }

    fn add_wants(&mut self, arguments: &mut Arguments, _: &[bool]) -> bool {
        for id in &self.0 {
            arguments.want(id);
        }
        !self.0.is_empty()
    }

    fn one_round(
        &mut self,
        _: &mut negotiate::one_round::State,
        _: &mut Arguments,
        _: Option<&fetch::Response>,
    ) -> gix_error::Result<(negotiate::Round, bool)> {
        let round = negotiate::Round {
            haves_sent: 0,
            in_vain: 0,
            haves_to_send: 0,
            previous_response_had_at_least_one_in_common: false,
        };
        // `true` ends the negotiation after this round.
        Ok((round, true))
    }
}

fn convert_ref(advertised: AdvertisedRef) -> Option<Ref> {
    let (name, id, peeled) = advertised.unpack();
    let symbolic_target = match &advertised {
        AdvertisedRef::Symbolic { target, .. } => Some(target.to_string()),
        _ => None,
    };

    Some(Ref {
        name: name.to_string(),
        id: id?.to_owned(),
        peeled: peeled.map(ToOwned::to_owned),
        symbolic_target,
    })
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, Instant};

    use sha1::{Digest, Sha1};

    use super::*;
    use crate::Limits;

    /// Builds a small pack that expands enormously: one blob, then deltas that each copy the whole previous object.
    fn delta_bomb(deltas: u32) -> Vec<u8> {
        const SIZE: usize = 0xf_ffff;
        let deflated = |bytes: &[u8]| {
            let mut packed = flate2::write::ZlibEncoder::new(Vec::new(), flate2::Compression::fast());
            io::Write::write_all(&mut packed, bytes).unwrap();
            packed.finish().unwrap()
        };
        let mut pack = b"PACK\0\0\0\x02".to_vec();
        pack.extend((deltas + 1).to_be_bytes());
        let mut last = pack.len();
        // The object type and size. The first byte has four bits of the size, and the others have seven each.
        pack.extend([0xbf, 0xff, 0xff, 0x03]);
        pack.extend(deflated(&vec![0; SIZE]));
        // The source size, the target size, and one instruction that copies everything.
        let delta = deflated(&[0xff, 0xff, 0x3f, 0xff, 0xff, 0x3f, 0xf0, 0xff, 0xff, 0x0f]);
        for _ in 0..deltas {
            let at = pack.len();
            pack.push(0x6a);
            let mut back = at - last;
            let mut digits = vec![(back & 0x7f) as u8];
            while back > 0x7f {
                back = (back >> 7) - 1;
                digits.insert(0, 0x80 | (back & 0x7f) as u8);
            }
            pack.extend(digits);
            pack.extend(&delta);
            last = at;
        }
        let sum = Sha1::digest(&pack);
        pack.extend(sum);
        pack
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn indexing_a_delta_bomb_stops_at_the_deadline() {
        let write_pack = |deltas: u32, time: Duration| {
            let pack = delta_bomb(deltas);
            let monitor = TransferMonitor::new(&Limits::default(), Instant::now() + time);
            let dir = tempfile::tempdir().unwrap();
            let flag = Arc::<AtomicBool>::default();
            let _guard = monitor.start_watchdog(flag.clone());
            let interrupt = || flag.load(Ordering::Relaxed);
            let result =
                tokio::task::block_in_place(|| write_pack(&mut &pack[..], dir.path(), &monitor, &interrupt));
            result
                .map(|bundle| bundle.is_some())
                .map_err(|error| monitor.to_fetch_error("r", &error).text)
        };
        // The pack is valid, so a short delta chain succeeds.
        assert_eq!(write_pack(2, Duration::from_secs(86_400)), Ok(true));
        let message = write_pack(10_000, Duration::from_millis(500)).unwrap_err();
        assert!(message.contains("took longer"), "{message}");
    }

    #[tokio::test(start_paused = true)]
    async fn the_watchdog_fires_at_the_deadline_unless_dropped() {
        let fires_after = |wait: Duration| {
            let deadline = tokio::time::Instant::now().into_std() + Duration::from_millis(20);
            let (flag, monitor) = (
                Arc::new(AtomicBool::new(false)),
                TransferMonitor::new(&Limits::default(), deadline),
            );
            let guard = monitor.start_watchdog(flag.clone());
            async move {
                tokio::time::sleep(wait).await;
                drop(guard);
                tokio::time::sleep(Duration::from_millis(60)).await;
                let error = monitor.to_fetch_error("r", &io::Error::other("x"));
                (flag.load(Ordering::Relaxed), error.text.contains("took longer"))
            }
        };
        assert_eq!(fires_after(Duration::ZERO).await, (false, false));
        assert_eq!(fires_after(Duration::from_millis(60)).await, (true, true));
    }
}
