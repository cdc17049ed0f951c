//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_funcs::Args as _;
use ashlar_funcs::Builtin as _;
use ashlar_funcs::Caps as _;
use ashlar_funcs::CapsError as _;
use ashlar_funcs::CapsError::{Absent as _, Failed as _, Refused as _};
use ashlar_funcs::Code as _;
use ashlar_funcs::Code::{Form as _, Run as _};
use ashlar_funcs::Family as _;
use ashlar_funcs::Fault as _;
use ashlar_funcs::Fault::{Argument as _, Call as _, Memory as _, TooFew as _, TooMany as _};
use ashlar_funcs::FileKind as _;
use ashlar_funcs::FileKind::{Directory as _, Other as _, Regular as _};
use ashlar_funcs::FuncError as _;
use ashlar_funcs::NoCaps as _;
use ashlar_funcs::Param as _;
use ashlar_funcs::Purity as _;
use ashlar_funcs::Purity::{Files as _, Impure as _, PlanTime as _, Pure as _};
use ashlar_funcs::Rule as _;
use ashlar_funcs::Rule::{By as _, Is as _};
use ashlar_funcs::Ty as _;
use ashlar_funcs::Ty::{Any as _, Bool as _, List as _, Map as _, Number as _, Set as _, String as _};
use ashlar_funcs::all as _;
use ashlar_funcs::call as _;
use ashlar_funcs::clean_path as _;
use ashlar_funcs::families as _;
use ashlar_funcs::find as _;

// ashlar_funcs::Builtin
const _: () = {
    fn fields(value: ashlar_funcs::Builtin) {
        let _ = &value.name;
        let _ = &value.doc;
        let _ = &value.only;
        let _ = &value.params;
        let _ = &value.variadic;
        let _ = &value.result;
        let _ = &value.not_null;
        let _ = &value.purity;
        let _ = &value.examples;
        let _ = &value.code;
    }
    fn name_is_in() {
        let _ = <ashlar_funcs::Builtin>::is_in;
    }
    fn name_result_type() {
        let _ = <ashlar_funcs::Builtin>::result_type;
    }
    fn name_param() {
        let _ = <ashlar_funcs::Builtin>::param;
    }
};

// ashlar_funcs::Caps
const _: () = {
    fn methods<This>()
    where
        This: ashlar_funcs::Caps,
    {
        let _ = This::read_file;
        let _ = This::file_kind;
        let _ = This::list_dir;
        let _ = This::cwd;
        let _ = This::home;
        let _ = This::timestamp;
        let _ = This::plan_timestamp;
        let _ = This::random;
        let _ = This::call_provider;
        let _ = This::grant;
        let _ = This::largest;
    }
};

// ashlar_funcs::CapsError
const _: () = {
    fn variants(value: &ashlar_funcs::CapsError) {
        match value {
            ashlar_funcs::CapsError::Absent => {}
            ashlar_funcs::CapsError::Failed { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_funcs::CapsError::Refused { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_funcs::Code
const _: () = {
    fn variants(value: &ashlar_funcs::Code) {
        match value {
            ashlar_funcs::Code::Run { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_funcs::Code::Form => {}
            _ => {}
        }
    }
};

// ashlar_funcs::Family
const _: () = {
    fn fields(value: ashlar_funcs::Family) {
        let _ = &value.title;
        let _ = &value.table;
    }
};

// ashlar_funcs::Fault
const _: () = {
    fn variants(value: &ashlar_funcs::Fault) {
        match value {
            ashlar_funcs::Fault::TooFew => {}
            ashlar_funcs::Fault::TooMany => {}
            ashlar_funcs::Fault::Argument => {}
            ashlar_funcs::Fault::Call => {}
            ashlar_funcs::Fault::Memory => {}
            _ => {}
        }
    }
    fn name_summary() {
        let _ = <ashlar_funcs::Fault>::summary;
    }
};

// ashlar_funcs::FileKind
const _: () = {
    fn variants(value: &ashlar_funcs::FileKind) {
        match value {
            ashlar_funcs::FileKind::Regular => {}
            ashlar_funcs::FileKind::Directory => {}
            ashlar_funcs::FileKind::Other => {}
            _ => {}
        }
    }
};

// ashlar_funcs::FuncError
const _: () = {
    fn fields(value: ashlar_funcs::FuncError) {
        let _ = &value.fault;
        let _ = &value.arg;
        let _ = &value.message;
    }
};

// ashlar_funcs::Param
const _: () = {
    fn fields(value: ashlar_funcs::Param) {
        let _ = &value.name;
        let _ = &value.ty;
        let _ = &value.null;
        let _ = &value.unknown;
        let _ = &value.dynamic;
        let _ = &value.marked;
    }
};

// ashlar_funcs::Purity
const _: () = {
    fn variants(value: &ashlar_funcs::Purity) {
        match value {
            ashlar_funcs::Purity::Pure => {}
            ashlar_funcs::Purity::Files => {}
            ashlar_funcs::Purity::PlanTime => {}
            ashlar_funcs::Purity::Impure => {}
            _ => {}
        }
    }
};

// ashlar_funcs::Rule
const _: () = {
    fn variants(value: &ashlar_funcs::Rule) {
        match value {
            ashlar_funcs::Rule::Is { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_funcs::Rule::By { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_funcs::Ty
const _: () = {
    fn variants(value: &ashlar_funcs::Ty) {
        match value {
            ashlar_funcs::Ty::Any => {}
            ashlar_funcs::Ty::Bool => {}
            ashlar_funcs::Ty::Number => {}
            ashlar_funcs::Ty::String => {}
            ashlar_funcs::Ty::List { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_funcs::Ty::Set { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_funcs::Ty::Map { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
    fn name_to_type() {
        let _ = <ashlar_funcs::Ty>::to_type;
    }
};
