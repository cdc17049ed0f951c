//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_state::Identity as _;
use ashlar_state::InstanceState as _;
use ashlar_state::Journal as _;
use ashlar_state::Object as _;
use ashlar_state::ObjectParts as _;
use ashlar_state::OutputState as _;
use ashlar_state::ResourceState as _;
use ashlar_state::State as _;
use ashlar_state::Status as _;
use ashlar_state::Status::{Ready as _, Tainted as _};
use ashlar_state::can_hold as _;
use ashlar_state::decode_identity as _;
use ashlar_state::decode_object as _;
use ashlar_state::doubts as _;
use ashlar_state::edit as _;
use ashlar_state::edit::Relocated as _;
use ashlar_state::edit::may_replace as _;
use ashlar_state::edit::relocate as _;
use ashlar_state::edit::remove as _;
use ashlar_state::edit::replace_provider as _;
use ashlar_state::edit::taint as _;
use ashlar_state::edit::untaint as _;
use ashlar_state::encode_object as _;
use ashlar_state::instances as _;
use ashlar_state::object_id as _;
use ashlar_state::outcome_object as _;
use ashlar_state::read as _;
use ashlar_state::read_outcome_object as _;
use ashlar_state::replay as _;
use ashlar_state::same_content as _;
use ashlar_state::select as _;
use ashlar_state::settled_as as _;
use ashlar_state::write as _;

// ashlar_state::Identity
const _: () = {
    fn fields(value: ashlar_state::Identity) {
        let _ = &value.version;
        let _ = &value.json;
    }
};

// ashlar_state::InstanceState
const _: () = {
    fn fields(value: ashlar_state::InstanceState) {
        let _ = &value.current;
        let _ = &value.deposed;
        let _ = &value.provider_key;
    }
};

// ashlar_state::Journal
const _: () = {
    fn name_read() {
        let _ = <ashlar_state::Journal>::read;
    }
    fn name_last() {
        let _ = <ashlar_state::Journal>::last;
    }
    fn name_is_empty() {
        let _ = <ashlar_state::Journal>::is_empty;
    }
    fn name_lines() {
        let _ = <ashlar_state::Journal>::lines;
    }
    fn name_push() {
        let _ = <ashlar_state::Journal>::push;
    }
    fn name_saving() {
        let _ = <ashlar_state::Journal>::saving;
    }
    fn name_covered_by() {
        let _ = <ashlar_state::Journal>::covered_by;
    }
    fn name_covered() {
        let _ = <ashlar_state::Journal>::covered;
    }
    fn name_since() {
        let _ = <ashlar_state::Journal>::since;
    }
    fn name_drop_covered() {
        let _ = <ashlar_state::Journal>::drop_covered;
    }
    fn name_rebase() {
        let _ = <ashlar_state::Journal>::rebase;
    }
    fn name_bytes() {
        let _ = <ashlar_state::Journal>::bytes;
    }
};

// ashlar_state::Object
const _: () = {
    fn fields(value: ashlar_state::Object) {
        let _ = &value.schema_version;
        let _ = &value.attributes;
        let _ = &value.sensitive;
        let _ = &value.private;
        let _ = &value.status;
        let _ = &value.dependencies;
        let _ = &value.create_before_destroy;
        let _ = &value.skip_destroy;
        let _ = &value.identity;
    }
};

// ashlar_state::ObjectParts
const _: () = {
    fn fields<'a>(value: ashlar_state::ObjectParts<'a>) {
        let _ = &value.identity;
        let _ = &value.private;
        let _ = &value.status;
        let _ = &value.dependencies;
        let _ = &value.create_before_destroy;
        let _ = &value.skip_destroy;
    }
};

// ashlar_state::OutputState
const _: () = {
    fn fields(value: ashlar_state::OutputState) {
        let _ = &value.value;
        let _ = &value.sensitive;
    }
};

// ashlar_state::ResourceState
const _: () = {
    fn fields(value: ashlar_state::ResourceState) {
        let _ = &value.provider;
        let _ = &value.instances;
    }
    fn name_provider_of() {
        let _ = <ashlar_state::ResourceState>::provider_of;
    }
};

// ashlar_state::State
const _: () = {
    fn fields(value: ashlar_state::State) {
        let _ = &value.lineage;
        let _ = &value.serial;
        let _ = &value.resources;
        let _ = &value.outputs;
        let _ = &value.check_results;
    }
    fn name_marked_outputs() {
        let _ = <ashlar_state::State>::marked_outputs;
    }
    fn name_instance() {
        let _ = <ashlar_state::State>::instance;
    }
    fn name_current() {
        let _ = <ashlar_state::State>::current;
    }
    fn name_object() {
        let _ = <ashlar_state::State>::object;
    }
    fn name_set() {
        let _ = <ashlar_state::State>::set;
    }
    fn name_relocate() {
        let _ = <ashlar_state::State>::relocate;
    }
    fn name_modules() {
        let _ = <ashlar_state::State>::modules;
    }
    fn name_move_resource() {
        let _ = <ashlar_state::State>::move_resource;
    }
    fn name_move_instance() {
        let _ = <ashlar_state::State>::move_instance;
    }
    fn name_objects() {
        let _ = <ashlar_state::State>::objects;
    }
    fn name_is_empty() {
        let _ = <ashlar_state::State>::is_empty;
    }
};

// ashlar_state::Status
const _: () = {
    fn variants(value: &ashlar_state::Status) {
        match value {
            ashlar_state::Status::Ready => {}
            ashlar_state::Status::Tainted => {}
            _ => {}
        }
    }
};

// ashlar_state::edit::Relocated
const _: () = {
    fn fields(value: ashlar_state::edit::Relocated) {
        let _ = &value.from;
        let _ = &value.to;
    }
};
