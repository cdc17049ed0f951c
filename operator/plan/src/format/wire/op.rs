//! The stored form of steps.

use ashlar_diag::Diags;
use serde::{Deserialize, Serialize};

use super::convert::{decode_module, encode_module, parse};
use crate::model::Op;

#[derive(Serialize, Deserialize)]
pub(super) enum OpWire {
    Configure(String),
    Call(Vec<String>),
    Variable(Vec<String>, String),
    Validate(Vec<String>, String),
    Local(Vec<String>, String),
    Write(usize),
    Read(usize),
    Delete(usize),
    Drop(usize),
    Forget(usize),
    Settle(String),
    Join(u32),
    Output(Vec<String>, String),
    Close(Vec<String>),
    Check(Vec<String>, String),
    Action(String),
    Invoke(usize),
    Open(String),
    Release(String),
    Assert(usize),
}

pub(super) fn encode_op(op: &Op) -> OpWire {
    match op {
        Op::Configure(provider) => OpWire::Configure(provider.to_string()),
        Op::Call(module) => OpWire::Call(encode_module(module)),
        Op::Variable(module, name) => OpWire::Variable(encode_module(module), name.to_string()),
        Op::Validate(module, name) => OpWire::Validate(encode_module(module), name.to_string()),
        Op::Local(module, name) => OpWire::Local(encode_module(module), name.to_string()),
        Op::Write(index) => OpWire::Write(*index),
        Op::Read(index) => OpWire::Read(*index),
        Op::Delete(index) => OpWire::Delete(*index),
        Op::Drop(index) => OpWire::Drop(*index),
        Op::Forget(index) => OpWire::Forget(*index),
        Op::Assert(index) => OpWire::Assert(*index),
        Op::Settle(resource) => OpWire::Settle(resource.to_string()),
        Op::Join(join) => OpWire::Join(*join),
        Op::Output(module, name) => OpWire::Output(encode_module(module), name.to_string()),
        Op::Close(module) => OpWire::Close(encode_module(module)),
        Op::Check(module, name) => OpWire::Check(encode_module(module), name.to_string()),
        Op::Action(action) => OpWire::Action(action.to_string()),
        Op::Invoke(index) => OpWire::Invoke(*index),
        Op::Open(resource) => OpWire::Open(resource.to_string()),
        Op::Release(resource) => OpWire::Release(resource.to_string()),
    }
}

pub(super) fn decode_op(wire: OpWire) -> Result<Op, Diags> {
    Ok(match wire {
        OpWire::Configure(provider) => Op::Configure(parse(&provider)?),
        OpWire::Call(module) => Op::Call(decode_module(module)),
        OpWire::Variable(module, name) => Op::Variable(decode_module(module), name.into()),
        OpWire::Validate(module, name) => Op::Validate(decode_module(module), name.into()),
        OpWire::Local(module, name) => Op::Local(decode_module(module), name.into()),
        OpWire::Write(index) => Op::Write(index),
        OpWire::Read(index) => Op::Read(index),
        OpWire::Delete(index) => Op::Delete(index),
        OpWire::Drop(index) => Op::Drop(index),
        OpWire::Forget(index) => Op::Forget(index),
        OpWire::Assert(index) => Op::Assert(index),
        OpWire::Settle(resource) => Op::Settle(parse(&resource)?),
        OpWire::Join(join) => Op::Join(join),
        OpWire::Output(module, name) => Op::Output(decode_module(module), name.into()),
        OpWire::Close(module) => Op::Close(decode_module(module)),
        OpWire::Check(module, name) => Op::Check(decode_module(module), name.into()),
        OpWire::Action(action) => Op::Action(parse(&action)?),
        OpWire::Invoke(index) => Op::Invoke(index),
        OpWire::Open(resource) => Op::Open(parse(&resource)?),
        OpWire::Release(resource) => Op::Release(parse(&resource)?),
    })
}
