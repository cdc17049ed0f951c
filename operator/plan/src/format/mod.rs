//! The stored form of a plan ([`wire`]) and the digest that identifies it ([`digest`]).

pub mod digest;
pub mod wire;
