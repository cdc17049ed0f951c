//! Checks the stored formats: states, plans and journals.

use ashlar_state::{Journal, State};
use sha2::{Digest as _, Sha256};

/// Checks that encoding a decoded state and decoding it again returns the same state.
pub(crate) fn state(input: &[u8]) -> bool {
    let Ok(state) = ashlar_state::read(input) else {
        return false;
    };
    let bytes = encode_state(&state);
    match ashlar_state::read(&bytes) {
        Ok(decoded) => {
            assert!(
                ashlar_state::same_content(&state, &decoded),
                "{state:?}\n{decoded:?}"
            );
            assert_eq!(
                encode_state(&decoded),
                bytes,
                "the encoding changed after a round trip"
            );
        }
        Err(diags) => panic!("failed to decode an encoded state: {diags}"),
    }
    true
}

fn encode_state(state: &State) -> Vec<u8> {
    match ashlar_state::write(state, "1.15.5") {
        Ok(bytes) => bytes,
        Err(diags) => panic!("failed to encode a decoded state: {diags}"),
    }
}

/// Checks the round trip of a stored plan by comparing its encoded bytes.
pub(crate) fn plan(input: &[u8]) -> bool {
    let Ok(plan) = ashlar_plan::wire::decode(input) else {
        return false;
    };
    let write = |plan| match ashlar_plan::wire::encode(plan, "1.15.5") {
        Ok(bytes) => bytes,
        Err(diags) => panic!("failed to encode a decoded plan: {diags}"),
    };
    let bytes = write(&plan);
    match ashlar_plan::wire::decode(&bytes) {
        Ok(decoded) => assert!(
            write(&decoded) == bytes,
            "the encoding changed after a round trip"
        ),
        Err(diags) => panic!("failed to decode an encoded plan: {diags}"),
    }
    true
}

/// Reads the input as a journal. Then wraps each line in a record with a valid sequence number and checksum, which a
/// fuzzer cannot guess, and reads the result.
pub(crate) fn journal(input: &[u8]) -> bool {
    read_journal(input);
    let mut number = 0;
    let mut framed = Vec::new();
    for line in input.split(|byte| *byte == b'\n') {
        let Ok(line) = std::str::from_utf8(line) else {
            return false;
        };
        if !line.starts_with("{\"basis\"") {
            number += 1;
        }
        let digest = Sha256::new()
            .chain_update(u64::to_be_bytes(number))
            .chain_update(line)
            .finalize();
        let sum = hex::encode(&digest[..8]);
        framed.extend(format!("{{\"n\":{number},\"sum\":\"{sum}\",\"line\":{line}}}\n").bytes());
    }
    read_journal(&framed)
}

fn read_journal(bytes: &[u8]) -> bool {
    let Ok((journal, valid_len)) = Journal::read(bytes) else {
        return false;
    };
    assert!(valid_len <= bytes.len());
    // Recovery truncates the journal to its valid prefix.
    match Journal::read(&bytes[..valid_len]) {
        Ok((decoded, decoded_len)) => assert!(decoded_len == valid_len && decoded.last() == journal.last()),
        Err(diags) => panic!("failed to decode the valid prefix of a journal: {diags}"),
    }
    let records = journal.since(0);
    drop(ashlar_state::uncertain_changes(&State::default(), &records));
    if let Ok((state, _)) = ashlar_state::replay(State::default(), &records) {
        drop(encode_state(&state));
    }
    let Ok(encoded) = journal.bytes() else { return true };
    match Journal::read(&encoded) {
        Ok((decoded, decoded_len)) => {
            assert_eq!(decoded_len, encoded.len());
            assert_eq!(decoded.last(), journal.last());
            assert_eq!(decoded.bytes().ok(), Some(encoded));
        }
        Err(diags) => panic!("failed to decode an encoded journal: {diags}"),
    }
    true
}
