//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_diag::Diag as _;
use ashlar_diag::DiagKind as _;
use ashlar_diag::DiagKind::{
    AssertionFailed as _, AssertionUnknown as _, Canceled as _, Cycle as _, DeprecatedValue as _,
    DepthLimit as _, FileUnavailable as _, FunctionFailed as _, InstanceLimit as _, InvalidCaller as _,
    InvalidCount as _, InvalidExpandingArgument as _, InvalidForEach as _, InvalidFunctionArgument as _,
    InvalidSelf as _, MemoryLimit as _, MemoryShortage as _, MissingMoveSource as _, MissingVariable as _,
    OutputPreconditionFailed as _, PlannedSizeLimit as _, PostconditionFailed as _, PreconditionFailed as _,
    TargetingInEffect as _, TimeLimit as _, TooFewArguments as _, TooManyArguments as _,
    UndeclaredImportTarget as _, UnknownFunction as _, UnknownProviderFunction as _, UnusedBackend as _,
    UnusedCloud as _, VariableValidationFailed as _,
};
use ashlar_diag::Diags as _;
use ashlar_diag::FileId as _;
use ashlar_diag::LineColumn as _;
use ashlar_diag::Named as _;
use ashlar_diag::Place as _;
use ashlar_diag::ReferencedValue as _;
use ashlar_diag::Severity as _;
use ashlar_diag::Severity::{Error as _, Warning as _};
use ashlar_diag::Source as _;
use ashlar_diag::SourceRange as _;
use ashlar_diag::Sources as _;
use ashlar_diag::Span as _;
use ashlar_diag::Style as _;
use ashlar_diag::Style::{Colour as _, Plain as _};
use ashlar_diag::broken_byte as _;
use ashlar_diag::decode as _;
use ashlar_diag::display_text as _;
use ashlar_diag::invalid_byte as _;
use ashlar_diag::is_broken as _;
use ashlar_diag::is_invalid_byte as _;
use ashlar_diag::json as _;
use ashlar_diag::json::Escape as _;
use ashlar_diag::json::Unquoted as _;
use ashlar_diag::json::string_length as _;
use ashlar_diag::json::unquote as _;
use ashlar_diag::render as _;
use ashlar_diag::render_unframed as _;
use ashlar_diag::shown as _;

// ashlar_diag::Diag
const _: () = {
    fn fields(value: ashlar_diag::Diag) {
        let _: *const ashlar_diag::Severity = &value.severity;
        let _: *const std::borrow::Cow<'static, str> = &value.summary;
        let _: *const String = &value.detail;
        let _: *const Option<ashlar_diag::Span> = &value.subject;
        let _: *const Option<ashlar_diag::Span> = &value.context;
        let _: *const Option<String> = &value.address;
        let _: *const Option<String> = &value.attribute;
        let _: *const Option<Box<[ashlar_diag::ReferencedValue]>> = &value.values;
        let _ = ashlar_diag::Diag {
            severity: value.severity,
            summary: value.summary,
            detail: value.detail,
            subject: value.subject,
            context: value.context,
            address: value.address,
            attribute: value.attribute,
            values: value.values,
        };
    }
    fn call_naming(a0: ashlar_diag::Diag, a1: Vec<ashlar_diag::ReferencedValue>) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::naming(a0, a1)
    }
    fn call_within(a0: ashlar_diag::Diag, a1: ashlar_diag::Span) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::within(a0, a1)
    }
    fn call_place(a0: &ashlar_diag::Diag) -> Option<ashlar_diag::Span> {
        <ashlar_diag::Diag>::place(a0)
    }
    fn call_about(a0: ashlar_diag::Diag, a1: impl std::fmt::Display) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::about(a0, a1)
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
    fn call_at(a0: ashlar_diag::Diag, a1: ashlar_diag::Span) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::at(a0, a1)
    }
    fn call_or_at(a0: ashlar_diag::Diag, a1: ashlar_diag::Span) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::or_at(a0, a1)
    }
    fn call_with_values(a0: ashlar_diag::Diag, a1: Vec<ashlar_diag::ReferencedValue>) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::with_values(a0, a1)
    }
    fn call_with_context(a0: ashlar_diag::Diag, a1: ashlar_diag::Span) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::with_context(a0, a1)
    }
    fn call_primary_span(a0: &ashlar_diag::Diag) -> Option<ashlar_diag::Span> {
        <ashlar_diag::Diag>::primary_span(a0)
    }
    fn call_or_address(a0: ashlar_diag::Diag, a1: impl std::fmt::Display) -> ashlar_diag::Diag {
        <ashlar_diag::Diag>::or_address(a0, a1)
    }
    fn call_kind(a0: &ashlar_diag::Diag) -> Option<ashlar_diag::DiagKind> {
        <ashlar_diag::Diag>::kind(a0)
    }
    fn call_is_error(a0: &ashlar_diag::Diag) -> bool {
        <ashlar_diag::Diag>::is_error(a0)
    }
    fn traits_0(
        value: ashlar_diag::Diag,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display {
        value
    }
    fn traits_1(value: ashlar_diag::Diags) -> impl From<ashlar_diag::Diag> + FromIterator<ashlar_diag::Diag> {
        value
    }
};

// ashlar_diag::DiagKind
const _: () = {
    fn variants(value: &ashlar_diag::DiagKind) {
        match value {
            ashlar_diag::DiagKind::MemoryLimit => {}
            ashlar_diag::DiagKind::InstanceLimit => {}
            ashlar_diag::DiagKind::PlannedSizeLimit => {}
            ashlar_diag::DiagKind::DepthLimit => {}
            ashlar_diag::DiagKind::TimeLimit => {}
            ashlar_diag::DiagKind::FileUnavailable => {}
            ashlar_diag::DiagKind::MemoryShortage => {}
            ashlar_diag::DiagKind::Canceled => {}
            ashlar_diag::DiagKind::UnknownFunction => {}
            ashlar_diag::DiagKind::UnknownProviderFunction => {}
            ashlar_diag::DiagKind::TooFewArguments => {}
            ashlar_diag::DiagKind::TooManyArguments => {}
            ashlar_diag::DiagKind::InvalidFunctionArgument => {}
            ashlar_diag::DiagKind::InvalidExpandingArgument => {}
            ashlar_diag::DiagKind::FunctionFailed => {}
            ashlar_diag::DiagKind::AssertionFailed => {}
            ashlar_diag::DiagKind::AssertionUnknown => {}
            ashlar_diag::DiagKind::VariableValidationFailed => {}
            ashlar_diag::DiagKind::OutputPreconditionFailed => {}
            ashlar_diag::DiagKind::PreconditionFailed => {}
            ashlar_diag::DiagKind::PostconditionFailed => {}
            ashlar_diag::DiagKind::Cycle => {}
            ashlar_diag::DiagKind::DeprecatedValue => {}
            ashlar_diag::DiagKind::InvalidCount => {}
            ashlar_diag::DiagKind::InvalidForEach => {}
            ashlar_diag::DiagKind::InvalidSelf => {}
            ashlar_diag::DiagKind::InvalidCaller => {}
            ashlar_diag::DiagKind::UndeclaredImportTarget => {}
            ashlar_diag::DiagKind::UnusedBackend => {}
            ashlar_diag::DiagKind::UnusedCloud => {}
            ashlar_diag::DiagKind::TargetingInEffect => {}
            ashlar_diag::DiagKind::MissingMoveSource => {}
            ashlar_diag::DiagKind::MissingVariable => {}
            _ => {}
        }
    }
    const fn call_summary(a0: ashlar_diag::DiagKind) -> &'static str {
        <ashlar_diag::DiagKind>::summary(a0)
    }
    fn traits_0(
        value: ashlar_diag::DiagKind,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
    fn traits_1(value: std::borrow::Cow<'static, str>) -> impl From<ashlar_diag::DiagKind> {
        value
    }
};

// ashlar_diag::Diags
const _: () = {
    fn call_new() -> ashlar_diag::Diags {
        <ashlar_diag::Diags>::new()
    }
    fn call_push(a0: &mut ashlar_diag::Diags, a1: ashlar_diag::Diag) {
        <ashlar_diag::Diags>::push(a0, a1)
    }
    fn call_extend(a0: &mut ashlar_diag::Diags, a1: impl IntoIterator<Item = ashlar_diag::Diag>) {
        <ashlar_diag::Diags>::extend(a0, a1)
    }
    fn call_has_errors(a0: &ashlar_diag::Diags) -> bool {
        <ashlar_diag::Diags>::has_errors(a0)
    }
    fn call_is_empty(a0: &ashlar_diag::Diags) -> bool {
        <ashlar_diag::Diags>::is_empty(a0)
    }
    fn call_len(a0: &ashlar_diag::Diags) -> usize {
        <ashlar_diag::Diags>::len(a0)
    }
    fn call_since<'this>(
        a0: &'this mut ashlar_diag::Diags,
        a1: usize,
    ) -> impl Iterator<Item = &'this mut ashlar_diag::Diag> {
        <ashlar_diag::Diags>::since(a0, a1)
    }
    fn call_iter<'this>(a0: &'this ashlar_diag::Diags) -> std::slice::Iter<'this, ashlar_diag::Diag> {
        <ashlar_diag::Diags>::iter(a0)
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
    fn traits_0(
        value: ashlar_diag::Diags,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + From<ashlar_diag::Diag>
    + FromIterator<ashlar_diag::Diag>
    + IntoIterator<Item = ashlar_diag::Diag, IntoIter = std::vec::IntoIter<ashlar_diag::Diag>>
    + std::fmt::Display {
        value
    }
    fn traits_1<'a>(
        value: &'a ashlar_diag::Diags,
    ) -> impl IntoIterator<Item = &'a ashlar_diag::Diag, IntoIter = std::slice::Iter<'a, ashlar_diag::Diag>>
    {
        value
    }
};

// ashlar_diag::FileId
const _: () = {
    fn fields(value: ashlar_diag::FileId) {
        let _: *const u32 = &value.0;
        let _ = ashlar_diag::FileId(value.0);
    }
    fn traits_0(
        value: ashlar_diag::FileId,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash {
        value
    }
};

// ashlar_diag::LineColumn
const _: () = {
    fn fields(value: ashlar_diag::LineColumn) {
        let _: *const usize = &value.line;
        let _: *const usize = &value.column;
        let _: *const usize = &value.byte;
        let _ = ashlar_diag::LineColumn {
            line: value.line,
            column: value.column,
            byte: value.byte,
        };
    }
    fn traits_0(
        value: ashlar_diag::LineColumn,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_diag::Named
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_diag::Named>) {
        let _: std::marker::PhantomData<ashlar_diag::ReferencedValue> = value;
    }
};

// ashlar_diag::Place
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_diag::Place>) {
        let _: std::marker::PhantomData<ashlar_diag::SourceRange> = value;
    }
};

// ashlar_diag::ReferencedValue
const _: () = {
    fn fields(value: ashlar_diag::ReferencedValue) {
        let _: *const String = &value.name;
        let _: *const String = &value.is;
        let _ = ashlar_diag::ReferencedValue {
            name: value.name,
            is: value.is,
        };
    }
    fn traits_0(
        value: ashlar_diag::ReferencedValue,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq + PartialOrd + Ord + std::fmt::Debug {
        value
    }
};

// ashlar_diag::Severity
const _: () = {
    fn variants(value: &ashlar_diag::Severity) {
        match value {
            ashlar_diag::Severity::Error => {}
            ashlar_diag::Severity::Warning => {}
        }
    }
    fn traits_0(
        value: ashlar_diag::Severity,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash {
        value
    }
};

// ashlar_diag::Source
const _: () = {
    fn fields(value: ashlar_diag::Source) {
        let _: *const std::sync::Arc<str> = &value.name;
        let _: *const std::sync::Arc<str> = &value.text;
    }
    fn call_set_seams(a0: &ashlar_diag::Source, a1: Vec<u32>) {
        <ashlar_diag::Source>::set_seams(a0, a1)
    }
    fn call_set_column_breaks(a0: &ashlar_diag::Source, a1: Vec<u32>) {
        <ashlar_diag::Source>::set_column_breaks(a0, a1)
    }
    fn call_line_starts<'this>(a0: &'this ashlar_diag::Source) -> &'this [u32] {
        <ashlar_diag::Source>::line_starts(a0)
    }
    fn call_line<'this>(a0: &'this ashlar_diag::Source, a1: usize) -> &'this str {
        <ashlar_diag::Source>::line(a0, a1)
    }
    fn call_is_json(a0: &ashlar_diag::Source) -> bool {
        <ashlar_diag::Source>::is_json(a0)
    }
    fn call_byte_in_file(a0: &ashlar_diag::Source, a1: usize) -> usize {
        <ashlar_diag::Source>::byte_in_file(a0, a1)
    }
    fn call_line_of(a0: &ashlar_diag::Source, a1: usize) -> usize {
        <ashlar_diag::Source>::line_of(a0, a1)
    }
    fn call_locate(a0: &ashlar_diag::Source, a1: usize) -> ashlar_diag::LineColumn {
        <ashlar_diag::Source>::locate(a0, a1)
    }
    fn traits_0(value: ashlar_diag::Source) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_diag::SourceRange
const _: () = {
    fn fields(value: ashlar_diag::SourceRange) {
        let _: *const std::sync::Arc<str> = &value.file;
        let _: *const ashlar_diag::LineColumn = &value.start;
        let _: *const ashlar_diag::LineColumn = &value.end;
        let _ = ashlar_diag::SourceRange {
            file: value.file,
            start: value.start,
            end: value.end,
        };
    }
    fn traits_0(
        value: ashlar_diag::SourceRange,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_diag::Sources
const _: () = {
    fn call_place(a0: &ashlar_diag::Sources, a1: ashlar_diag::Span) -> Option<ashlar_diag::SourceRange> {
        <ashlar_diag::Sources>::place(a0, a1)
    }
    fn call_new() -> ashlar_diag::Sources {
        <ashlar_diag::Sources>::new()
    }
    fn call_add(
        a0: &mut ashlar_diag::Sources,
        a1: impl Into<std::sync::Arc<str>>,
        a2: impl Into<std::sync::Arc<str>>,
    ) -> ashlar_diag::FileId {
        <ashlar_diag::Sources>::add(a0, a1, a2)
    }
    fn call_get<'this>(
        a0: &'this ashlar_diag::Sources,
        a1: ashlar_diag::FileId,
    ) -> Option<&'this ashlar_diag::Source> {
        <ashlar_diag::Sources>::get(a0, a1)
    }
    fn call_iter<'this>(
        a0: &'this ashlar_diag::Sources,
    ) -> impl Iterator<Item = (ashlar_diag::FileId, &'this ashlar_diag::Source)> {
        <ashlar_diag::Sources>::iter(a0)
    }
    fn call_text<'this>(a0: &'this ashlar_diag::Sources, a1: ashlar_diag::Span) -> Option<&'this str> {
        <ashlar_diag::Sources>::text(a0, a1)
    }
    fn call_resolve(a0: &ashlar_diag::Sources, a1: ashlar_diag::Span) -> Option<ashlar_diag::SourceRange> {
        <ashlar_diag::Sources>::resolve(a0, a1)
    }
    fn traits_0(value: ashlar_diag::Sources) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_diag::Span
const _: () = {
    fn fields(value: ashlar_diag::Span) {
        let _: *const ashlar_diag::FileId = &value.file;
        let _: *const u32 = &value.start;
        let _: *const u32 = &value.end;
        let _ = ashlar_diag::Span {
            file: value.file,
            start: value.start,
            end: value.end,
        };
    }
    fn call_new(a0: ashlar_diag::FileId, a1: usize, a2: usize) -> ashlar_diag::Span {
        <ashlar_diag::Span>::new(a0, a1, a2)
    }
    fn call_to(a0: ashlar_diag::Span, a1: ashlar_diag::Span) -> ashlar_diag::Span {
        <ashlar_diag::Span>::to(a0, a1)
    }
    fn call_end_point(a0: ashlar_diag::Span) -> ashlar_diag::Span {
        <ashlar_diag::Span>::end_point(a0)
    }
    fn traits_0(
        value: ashlar_diag::Span,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash {
        value
    }
};

// ashlar_diag::Style
const _: () = {
    fn variants(value: &ashlar_diag::Style) {
        match value {
            ashlar_diag::Style::Plain => {}
            ashlar_diag::Style::Colour => {}
        }
    }
    fn traits_0(
        value: ashlar_diag::Style,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_diag::broken_byte
const _: () = {
    fn call_broken_byte(a0: char) -> Option<u8> {
        ashlar_diag::broken_byte(a0)
    }
};

// ashlar_diag::decode
const _: () = {
    fn call_decode(a0: &str, a1: Vec<u8>) -> String {
        ashlar_diag::decode(a0, a1)
    }
};

// ashlar_diag::display_text
const _: () = {
    fn call_display_text(a0: &str) -> std::borrow::Cow<'_, str> {
        ashlar_diag::display_text(a0)
    }
};

// ashlar_diag::invalid_byte
const _: () = {
    fn call_invalid_byte(a0: char) -> Option<u8> {
        ashlar_diag::invalid_byte(a0)
    }
};

// ashlar_diag::is_broken
const _: () = {
    fn call_is_broken(a0: char) -> bool {
        ashlar_diag::is_broken(a0)
    }
};

// ashlar_diag::is_invalid_byte
const _: () = {
    fn call_is_invalid_byte(a0: char) -> bool {
        ashlar_diag::is_invalid_byte(a0)
    }
};

// ashlar_diag::json::Escape
const _: () = {
    fn fields(value: ashlar_diag::json::Escape) {
        let _: *const u32 = &value.end;
        let _: *const u32 = &value.shift;
        let _ = ashlar_diag::json::Escape {
            end: value.end,
            shift: value.shift,
        };
    }
    fn traits_0(
        value: ashlar_diag::json::Escape,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_diag::json::Unquoted
const _: () = {
    fn fields(value: ashlar_diag::json::Unquoted) {
        let _: *const String = &value.text;
        let _: *const Vec<ashlar_diag::json::Escape> = &value.escapes;
        let _ = ashlar_diag::json::Unquoted {
            text: value.text,
            escapes: value.escapes,
        };
    }
    fn traits_0(
        value: ashlar_diag::json::Unquoted,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_diag::json::string_length
const _: () = {
    fn call_string_length(a0: &str) -> usize {
        ashlar_diag::json::string_length(a0)
    }
};

// ashlar_diag::json::unquote
const _: () = {
    fn call_unquote(a0: &str) -> Result<ashlar_diag::json::Unquoted, usize> {
        ashlar_diag::json::unquote(a0)
    }
};

// ashlar_diag::render
const _: () = {
    fn call_render(
        a0: &ashlar_diag::Diag,
        a1: &ashlar_diag::Sources,
        a2: ashlar_diag::Style,
        a3: Option<&str>,
    ) -> String {
        ashlar_diag::render(a0, a1, a2, a3)
    }
};

// ashlar_diag::render_unframed
const _: () = {
    fn call_render_unframed(a0: &ashlar_diag::Diag, a1: &ashlar_diag::Sources, a2: Option<&str>) -> String {
        ashlar_diag::render_unframed(a0, a1, a2)
    }
};

// ashlar_diag::shown
const _: () = {
    fn call_shown(a0: &str) -> std::borrow::Cow<'_, str> {
        ashlar_diag::shown(a0)
    }
};
