//! Seeded property tests: generated values, addresses, states and plans survive encoding and decoding.
//!
//! The fuzz targets start from bytes, so they only see what a decoder can produce. These tests start from the data
//! structures. Set `ASHLAR_TEST_SEED` to a number to generate other cases.
#![cfg(test)]

mod addresses;
mod plans;
mod random;
mod states;
mod values;
