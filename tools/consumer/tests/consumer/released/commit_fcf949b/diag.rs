//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_diag::Diag as _;
use ashlar_diag::Diags as _;
use ashlar_diag::FileId as _;
use ashlar_diag::LineColumn as _;
use ashlar_diag::Named as _;
use ashlar_diag::Place as _;
use ashlar_diag::Severity as _;
use ashlar_diag::Severity::{Error as _, Warning as _};
use ashlar_diag::Source as _;
use ashlar_diag::Sources as _;
use ashlar_diag::Span as _;
use ashlar_diag::Style as _;
use ashlar_diag::Style::{Colour as _, Plain as _};
use ashlar_diag::broken_byte as _;
use ashlar_diag::decode as _;
use ashlar_diag::is_broken as _;
use ashlar_diag::json as _;
use ashlar_diag::json::Escape as _;
use ashlar_diag::json::Unquoted as _;
use ashlar_diag::json::string_length as _;
use ashlar_diag::json::unquote as _;
use ashlar_diag::render as _;
use ashlar_diag::shown as _;

// ashlar_diag::Diag
const _: () = {
    fn fields(value: ashlar_diag::Diag) {
        let _ = &value.severity;
        let _ = &value.summary;
        let _ = &value.detail;
        let _ = &value.subject;
        let _ = &value.context;
        let _ = &value.address;
        let _ = &value.attribute;
        let _ = &value.values;
    }
    fn call_error(a0: impl Into<std::borrow::Cow<'static, str>>, a1: impl Into<String>) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::error(a0, a1)
    }
    fn call_warning(
        a0: impl Into<std::borrow::Cow<'static, str>>,
        a1: impl Into<String>,
    ) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::warning(a0, a1)
    }
    fn name_at() {
        let _ = <ashlar_diag::Diag>::at;
    }
    fn name_or_at() {
        let _ = <ashlar_diag::Diag>::or_at;
    }
    fn name_naming() {
        let _ = <ashlar_diag::Diag>::naming;
    }
    fn name_within() {
        let _ = <ashlar_diag::Diag>::within;
    }
    fn name_place() {
        let _ = <ashlar_diag::Diag>::place;
    }
    fn call_about(a0: ashlar_diag::Diag, a1: impl std::fmt::Display) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::about(a0, a1)
    }
    fn name_is_error() {
        let _ = <ashlar_diag::Diag>::is_error;
    }
};

// ashlar_diag::Diags
const _: () = {
    fn name_new() {
        let _ = <ashlar_diag::Diags>::new;
    }
    fn name_push() {
        let _ = <ashlar_diag::Diags>::push;
    }
    fn call_extend(a0: &mut ashlar_diag::Diags, a1: impl IntoIterator<Item = ashlar_diag::Diag>) {
        <ashlar_diag::Diags>::extend(a0, a1)
    }
    fn name_has_errors() {
        let _ = <ashlar_diag::Diags>::has_errors;
    }
    fn name_is_empty() {
        let _ = <ashlar_diag::Diags>::is_empty;
    }
    fn name_len() {
        let _ = <ashlar_diag::Diags>::len;
    }
    fn name_since() {
        let _ = <ashlar_diag::Diags>::since;
    }
    fn name_iter() {
        let _ = <ashlar_diag::Diags>::iter;
    }
    fn call_take<T>(a0: &mut ashlar_diag::Diags, a1: Result<T, ashlar_diag::Diags>) -> Option<T> {
        <ashlar_diag::Diags>::take::<T>(a0, a1)
    }
    fn call_map(
        a0: ashlar_diag::Diags,
        a1: impl FnMut(ashlar_diag::Diag) -> ashlar_diag::Diag,
    ) -> ashlar_diag::Diags {
        <ashlar_diag::Diags>::map(a0, a1)
    }
};

// ashlar_diag::FileId
const _: () = {
    fn fields(value: ashlar_diag::FileId) {
        let _ = &value.0;
    }
};

// ashlar_diag::LineColumn
const _: () = {
    fn fields(value: ashlar_diag::LineColumn) {
        let _ = &value.line;
        let _ = &value.column;
        let _ = &value.byte;
    }
};

// ashlar_diag::Named
const _: () = {
    fn fields(value: ashlar_diag::Named) {
        let _ = &value.name;
        let _ = &value.is;
    }
};

// ashlar_diag::Place
const _: () = {
    fn fields(value: ashlar_diag::Place) {
        let _ = &value.file;
        let _ = &value.start;
        let _ = &value.end;
    }
};

// ashlar_diag::Severity
const _: () = {
    fn variants(value: &ashlar_diag::Severity) {
        match value {
            ashlar_diag::Severity::Error => {}
            ashlar_diag::Severity::Warning => {}
            _ => {}
        }
    }
};

// ashlar_diag::Source
const _: () = {
    fn fields(value: ashlar_diag::Source) {
        let _ = &value.name;
        let _ = &value.text;
    }
    fn name_set_seams() {
        let _ = <ashlar_diag::Source>::set_seams;
    }
    fn name_line_starts() {
        let _ = <ashlar_diag::Source>::line_starts;
    }
    fn name_line() {
        let _ = <ashlar_diag::Source>::line;
    }
    fn name_is_json() {
        let _ = <ashlar_diag::Source>::is_json;
    }
    fn name_byte_in_file() {
        let _ = <ashlar_diag::Source>::byte_in_file;
    }
    fn name_line_of() {
        let _ = <ashlar_diag::Source>::line_of;
    }
    fn name_locate() {
        let _ = <ashlar_diag::Source>::locate;
    }
};

// ashlar_diag::Sources
const _: () = {
    fn name_new() {
        let _ = <ashlar_diag::Sources>::new;
    }
    fn call_add(
        a0: &mut ashlar_diag::Sources,
        a1: impl Into<std::sync::Arc<str>>,
        a2: impl Into<std::sync::Arc<str>>,
    ) -> ashlar_diag::FileId {
        <ashlar_diag::Sources>::add(a0, a1, a2)
    }
    fn name_get() {
        let _ = <ashlar_diag::Sources>::get;
    }
    fn name_iter() {
        let _ = <ashlar_diag::Sources>::iter;
    }
    fn name_text() {
        let _ = <ashlar_diag::Sources>::text;
    }
    fn name_place() {
        let _ = <ashlar_diag::Sources>::place;
    }
};

// ashlar_diag::Span
const _: () = {
    fn fields(value: ashlar_diag::Span) {
        let _ = &value.file;
        let _ = &value.start;
        let _ = &value.end;
    }
    fn name_new() {
        let _ = <ashlar_diag::Span>::new;
    }
    fn name_to() {
        let _ = <ashlar_diag::Span>::to;
    }
    fn name_end_point() {
        let _ = <ashlar_diag::Span>::end_point;
    }
};

// ashlar_diag::Style
const _: () = {
    fn variants(value: &ashlar_diag::Style) {
        match value {
            ashlar_diag::Style::Plain => {}
            ashlar_diag::Style::Colour => {}
            _ => {}
        }
    }
};

// ashlar_diag::json::Escape
const _: () = {
    fn fields(value: ashlar_diag::json::Escape) {
        let _ = &value.end;
        let _ = &value.shift;
    }
};

// ashlar_diag::json::Unquoted
const _: () = {
    fn fields(value: ashlar_diag::json::Unquoted) {
        let _ = &value.text;
        let _ = &value.escapes;
    }
};
