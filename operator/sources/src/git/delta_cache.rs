//! Holds decoded objects of a pack, so that each file in a chain of deltas does not decode the whole chain again.

use std::collections::HashMap;

use gix_object::Kind;
use gix_pack::cache::DecodeEntry;

const MAX_BYTES: usize = 8 << 20;
/// The approximate size of an entry without its data.
const ENTRY_BYTES: usize = 128;

/// Decoded objects. The cache is emptied whenever it is full.
#[derive(Default)]
pub(super) struct DeltaCache {
    /// By pack and offset.
    objects: HashMap<(u32, u64), DecodedObject>,
    bytes: usize,
}

struct DecodedObject {
    data: Vec<u8>,
    kind: Kind,
    packed_size: usize,
}

impl DecodeEntry for DeltaCache {
    fn put(&mut self, pack: u32, offset: u64, data: &[u8], kind: Kind, packed_size: usize) {
        let size = data.len() + ENTRY_BYTES;
        if size > MAX_BYTES {
            return;
        }
        if self.bytes + size > MAX_BYTES {
            *self = Self::default();
        }

        self.bytes += size;
        let object = DecodedObject {
            data: data.to_vec(),
            kind,
            packed_size,
        };
        self.objects.insert((pack, offset), object);
    }

    fn get(&mut self, pack: u32, offset: u64, out: &mut Vec<u8>) -> Option<(Kind, usize)> {
        let object = self.objects.get(&(pack, offset))?;
        out.clone_from(&object.data);
        Some((object.kind, object.packed_size))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_size_is_limited() {
        let (mut cache, mut out) = (DeltaCache::default(), vec![9]);
        for (offset, size) in [(0, MAX_BYTES / 2), (1, MAX_BYTES / 2), (2, MAX_BYTES), (3, 2)] {
            cache.put(0, offset, &vec![0; size], Kind::Blob, 1);
        }
        let found = [0, 1, 2, 3].map(|offset| cache.get(0, offset, &mut out).is_some());
        assert_eq!((found, out), ([false, true, false, true], vec![0; 2]));
    }
}
