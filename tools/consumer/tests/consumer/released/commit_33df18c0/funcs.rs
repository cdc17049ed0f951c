//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_funcs::Args as _;
use ashlar_funcs::Budget as _;
use ashlar_funcs::Builtin as _;
use ashlar_funcs::Caps as _;
use ashlar_funcs::CapsError as _;
use ashlar_funcs::CapsError::{Absent as _, Failed as _, Refused as _};
use ashlar_funcs::Code as _;
use ashlar_funcs::Code::{Form as _, Run as _};
use ashlar_funcs::EmptyContext as _;
use ashlar_funcs::EvaluationLimits as _;
use ashlar_funcs::Evictable as _;
use ashlar_funcs::Exhausted as _;
use ashlar_funcs::Family as _;
use ashlar_funcs::Fault as _;
use ashlar_funcs::Fault::{Argument as _, Call as _, Memory as _, TooFew as _, TooMany as _};
use ashlar_funcs::FileAccess as _;
use ashlar_funcs::FileAccess::{Exists as _, Read as _, Search as _};
use ashlar_funcs::FileCall as _;
use ashlar_funcs::FileError as _;
use ashlar_funcs::FileError::{Absent as _, Failed as _, Refused as _};
use ashlar_funcs::FileKind as _;
use ashlar_funcs::FileKind::{Directory as _, Other as _, Regular as _};
use ashlar_funcs::FileVersion as _;
use ashlar_funcs::FileWatch as _;
use ashlar_funcs::FuncError as _;
use ashlar_funcs::FuncErrorKind as _;
use ashlar_funcs::FuncErrorKind::{Argument as _, Call as _, Memory as _, TooFew as _, TooMany as _};
use ashlar_funcs::FunctionContext as _;
use ashlar_funcs::NoCaps as _;
use ashlar_funcs::Param as _;
use ashlar_funcs::Purity as _;
use ashlar_funcs::Purity::{Files as _, Impure as _, PlanTime as _, Pure as _};
use ashlar_funcs::Reservations as _;
use ashlar_funcs::Rule as _;
use ashlar_funcs::Rule::{By as _, Is as _};
use ashlar_funcs::RunMonitor as _;
use ashlar_funcs::Timer as _;
use ashlar_funcs::Ty as _;
use ashlar_funcs::Ty::{Any as _, Bool as _, List as _, Map as _, Number as _, Set as _, String as _};
use ashlar_funcs::TypeRule as _;
use ashlar_funcs::TypeRule::{By as _, Is as _};
use ashlar_funcs::all as _;
use ashlar_funcs::call as _;
use ashlar_funcs::call_redacted as _;
use ashlar_funcs::clean_path as _;
use ashlar_funcs::families as _;
use ashlar_funcs::find as _;
use ashlar_funcs::is_cancellation as _;
use ashlar_funcs::is_limit_error as _;
use ashlar_funcs::is_memory_shortage as _;

// ashlar_funcs::Args
const _: () = {
    fn traits_0<'a>(value: ashlar_funcs::Args<'a>) -> impl Send + Unpin {
        value
    }
};

// ashlar_funcs::Budget
const _: () = {
    fn call_new(
        a0: ashlar_funcs::EvaluationLimits,
        a1: impl ashlar_funcs::RunMonitor + 'static,
    ) -> ashlar_funcs::Budget {
        <ashlar_funcs::Budget>::new(a0, a1)
    }
    fn call_without_clock(a0: ashlar_funcs::EvaluationLimits) -> ashlar_funcs::Budget {
        <ashlar_funcs::Budget>::without_clock(a0)
    }
    fn call_limits<'this>(a0: &'this ashlar_funcs::Budget) -> &'this ashlar_funcs::EvaluationLimits {
        <ashlar_funcs::Budget>::limits(a0)
    }
    fn call_check(a0: &ashlar_funcs::Budget) -> Result<(), ashlar_funcs::Exhausted> {
        <ashlar_funcs::Budget>::check(a0)
    }
    fn call_add_instances(
        a0: &ashlar_funcs::Budget,
        a1: u64,
        a2: &dyn std::fmt::Display,
    ) -> Result<(), ashlar_funcs::Exhausted> {
        <ashlar_funcs::Budget>::add_instances(a0, a1, a2)
    }
    fn call_add_planned(
        a0: &ashlar_funcs::Budget,
        a1: u64,
        a2: &dyn std::fmt::Display,
    ) -> Result<(), ashlar_funcs::Exhausted> {
        <ashlar_funcs::Budget>::add_planned(a0, a1, a2)
    }
    fn call_reserve(a0: &ashlar_funcs::Budget, a1: u64) -> Result<(), ashlar_funcs::Exhausted> {
        <ashlar_funcs::Budget>::reserve(a0, a1)
    }
    fn call_reservations<'this>(a0: &'this ashlar_funcs::Budget) -> ashlar_funcs::Reservations<'this> {
        <ashlar_funcs::Budget>::reservations(a0)
    }
    fn call_add_cache(a0: &ashlar_funcs::Budget, a1: std::sync::Weak<dyn ashlar_funcs::Evictable>) {
        <ashlar_funcs::Budget>::add_cache(a0, a1)
    }
    fn call_grow_cache(a0: &ashlar_funcs::Budget, a1: u64) {
        <ashlar_funcs::Budget>::grow_cache(a0, a1)
    }
    fn call_check_memory(a0: &ashlar_funcs::Budget, a1: u64) -> Result<(), ashlar_funcs::Exhausted> {
        <ashlar_funcs::Budget>::check_memory(a0, a1)
    }
    fn call_check_value(a0: &ashlar_funcs::Budget, a1: u64, a2: u32) -> Result<(), ashlar_funcs::Exhausted> {
        <ashlar_funcs::Budget>::check_value(a0, a1, a2)
    }
    fn call_check_time(
        a0: &ashlar_funcs::Budget,
        a1: std::time::Duration,
    ) -> Result<(), ashlar_funcs::Exhausted> {
        <ashlar_funcs::Budget>::check_time(a0, a1)
    }
    fn call_start_timer(a0: std::sync::Arc<ashlar_funcs::Budget>) -> ashlar_funcs::Timer {
        <ashlar_funcs::Budget>::start_timer(a0)
    }
    fn call_exclude<T>(a0: &ashlar_funcs::Budget, a1: impl FnOnce() -> T) -> T {
        <ashlar_funcs::Budget>::exclude::<T>(a0, a1)
    }
    fn call_start_walk(a0: &ashlar_funcs::Budget) {
        <ashlar_funcs::Budget>::start_walk(a0)
    }
    fn call_resume(a0: &ashlar_funcs::Budget) {
        <ashlar_funcs::Budget>::resume(a0)
    }
    fn call_error(a0: &ashlar_funcs::Budget) -> Option<ashlar_diag::Diag> {
        <ashlar_funcs::Budget>::error(a0)
    }
    fn call_error_at(a0: &ashlar_funcs::Budget, a1: ashlar_diag::Span) -> Option<ashlar_diag::Diag> {
        <ashlar_funcs::Budget>::error_at(a0, a1)
    }
    fn traits_0(value: ashlar_funcs::Budget) -> impl Send + Sync + Unpin + Default + std::fmt::Debug {
        value
    }
};

// ashlar_funcs::Builtin
const _: () = {
    fn fields(value: ashlar_funcs::Builtin) {
        let _: *const &'static str = &value.name;
        let _: *const &'static str = &value.doc;
        let _: *const Option<ashlar_value::Dialect> = &value.only;
        let _: *const &'static [ashlar_funcs::Param] = &value.params;
        let _: *const Option<ashlar_funcs::Param> = &value.variadic;
        let _: *const ashlar_funcs::TypeRule = &value.result;
        let _: *const bool = &value.not_null;
        let _: *const ashlar_funcs::Purity = &value.purity;
        let _: *const &'static [&'static str] = &value.examples;
        let _: *const ashlar_funcs::Code = &value.code;
        let _ = ashlar_funcs::Builtin {
            name: value.name,
            doc: value.doc,
            only: value.only,
            params: value.params,
            variadic: value.variadic,
            result: value.result,
            not_null: value.not_null,
            purity: value.purity,
            examples: value.examples,
            code: value.code,
        };
    }
    fn call_is_in(a0: &ashlar_funcs::Builtin, a1: ashlar_value::Dialect) -> bool {
        <ashlar_funcs::Builtin>::is_in(a0, a1)
    }
    fn call_result_type(a0: &ashlar_funcs::Builtin) -> ashlar_value::Type {
        <ashlar_funcs::Builtin>::result_type(a0)
    }
    fn call_param<'this>(a0: &'this ashlar_funcs::Builtin, a1: usize) -> Option<&'this ashlar_funcs::Param> {
        <ashlar_funcs::Builtin>::param(a0, a1)
    }
    fn traits_0(value: ashlar_funcs::Builtin) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_funcs::Caps
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_funcs::Caps for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn read_file(self: &Self, _: &str) -> Result<Vec<u8>, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn file_kind(self: &Self, _: &str) -> Result<ashlar_funcs::FileKind, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn list_dir(
            self: &Self,
            _: &str,
        ) -> Result<Vec<(String, ashlar_funcs::FileKind)>, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn file_version(self: &Self, _: &str) -> Option<ashlar_funcs::FileVersion> {
            unreachable!()
        }
        fn list_links(self: &Self, _: &str) -> Option<Vec<String>> {
            unreachable!()
        }
        fn check_available(self: &Self, _: ashlar_funcs::FileAccess<'_>) -> Result<(), String> {
            unreachable!()
        }
        fn cwd(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn original_cwd(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn is_consistent(self: &Self, _: ashlar_funcs::FileCall<'_>) -> bool {
            unreachable!()
        }
        fn home(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn timestamp(self: &Self) -> Option<String> {
            unreachable!()
        }
        fn plan_timestamp(self: &Self) -> Option<String> {
            unreachable!()
        }
        fn random(self: &Self) -> Option<[u8; 16]> {
            unreachable!()
        }
        fn call_provider(
            self: &Self,
            _: &ashlar_addr::Provider,
            _: &str,
            _: &[ashlar_value::Value],
        ) -> Result<ashlar_value::Value, ashlar_funcs::FuncError> {
            unreachable!()
        }
        fn grant(self: &Self, _: usize) -> bool {
            unreachable!()
        }
        fn largest(self: &Self) -> u64 {
            unreachable!()
        }
        fn budget(self: &Self) -> Option<std::sync::Arc<ashlar_funcs::Budget>> {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_funcs::Caps for RequiredMethods<T>
    where
        Self: Send + Sync,
    {
        fn read_file(self: &Self, _: &str) -> Result<Vec<u8>, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn file_kind(self: &Self, _: &str) -> Result<ashlar_funcs::FileKind, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn list_dir(
            self: &Self,
            _: &str,
        ) -> Result<Vec<(String, ashlar_funcs::FileKind)>, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn cwd(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn home(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn timestamp(self: &Self) -> Option<String> {
            unreachable!()
        }
        fn plan_timestamp(self: &Self) -> Option<String> {
            unreachable!()
        }
        fn random(self: &Self) -> Option<[u8; 16]> {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_funcs::Caps) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_funcs::Caps) {}
    fn traits_0(value: ashlar_funcs::EmptyContext) -> impl ashlar_funcs::FunctionContext {
        value
    }
};

// ashlar_funcs::CapsError
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_funcs::CapsError>) {
        let _: std::marker::PhantomData<ashlar_funcs::FileError> = value;
    }
};

// ashlar_funcs::Code
const _: () = {
    fn variants(value: &ashlar_funcs::Code) {
        match value {
            ashlar_funcs::Code::Run(f_0) => {
                let _: *const fn(
                    &ashlar_funcs::Args<'_>,
                ) -> Result<ashlar_value::Value, ashlar_funcs::FuncError> = f_0;
            }
            ashlar_funcs::Code::Form => {}
        }
    }
    fn traits_0(value: ashlar_funcs::Code) -> impl Send + Sync + Unpin + Clone + Copy {
        value
    }
};

// ashlar_funcs::EmptyContext
const _: () = {
    fn fields(value: ashlar_funcs::EmptyContext) {
        let _ = ashlar_funcs::EmptyContext;
    }
    fn traits_0(
        value: ashlar_funcs::EmptyContext,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default + ashlar_funcs::FunctionContext
    {
        value
    }
};

// ashlar_funcs::EvaluationLimits
const _: () = {
    fn fields(value: ashlar_funcs::EvaluationLimits) {
        let _: *const u64 = &value.instances;
        let _: *const u64 = &value.planned_bytes;
        let _: *const u64 = &value.memory_bytes;
        let _: *const u32 = &value.depth;
        let _: *const std::time::Duration = &value.time;
        let _ = ashlar_funcs::EvaluationLimits {
            instances: value.instances,
            planned_bytes: value.planned_bytes,
            memory_bytes: value.memory_bytes,
            depth: value.depth,
            time: value.time,
        };
    }
    fn call_for_memory(a0: u64) -> ashlar_funcs::EvaluationLimits {
        <ashlar_funcs::EvaluationLimits>::for_memory(a0)
    }
    fn call_value_bytes(a0: &ashlar_funcs::EvaluationLimits) -> u64 {
        <ashlar_funcs::EvaluationLimits>::value_bytes(a0)
    }
    fn traits_0(
        value: ashlar_funcs::EvaluationLimits,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq + Default {
        value
    }
};

// ashlar_funcs::Evictable
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_funcs::Evictable for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn overhead(self: &Self) -> u64 {
            unreachable!()
        }
        fn evict(self: &Self) {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_funcs::Evictable) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_funcs::Evictable) {}
};

// ashlar_funcs::Exhausted
const _: () = {
    fn fields(value: ashlar_funcs::Exhausted) {
        let _ = ashlar_funcs::Exhausted;
    }
    fn traits_0(
        value: ashlar_funcs::Exhausted,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_funcs::Family
const _: () = {
    fn fields(value: ashlar_funcs::Family) {
        let _: *const &'static str = &value.title;
        let _: *const &'static [ashlar_funcs::Builtin] = &value.table;
        let _ = ashlar_funcs::Family {
            title: value.title,
            table: value.table,
        };
    }
    fn traits_0(value: ashlar_funcs::Family) -> impl Send + Sync + Unpin + Clone + Copy {
        value
    }
};

// ashlar_funcs::Fault
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_funcs::Fault>) {
        let _: std::marker::PhantomData<ashlar_funcs::FuncErrorKind> = value;
    }
};

// ashlar_funcs::FileAccess
const _: () = {
    fn variants<'a>(value: &ashlar_funcs::FileAccess<'a>) {
        match value {
            ashlar_funcs::FileAccess::Read(f_0) => {
                let _: *const &'a str = f_0;
            }
            ashlar_funcs::FileAccess::Exists(f_0) => {
                let _: *const &'a str = f_0;
            }
            ashlar_funcs::FileAccess::Search(f_0) => {
                let _: *const &'a str = f_0;
            }
            _ => {}
        }
    }
    fn traits_0<'a>(
        value: ashlar_funcs::FileAccess<'a>,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_funcs::FileCall
const _: () = {
    fn fields<'a>(value: ashlar_funcs::FileCall<'a>) {
        let _: *const &'static str = &value.function;
        let _: *const &'a [std::sync::Arc<str>] = &value.args;
        let _: *const Option<&'a ashlar_value::Value> = &value.result;
        let _: *const bool = &value.is_early;
        let _: *const bool = &value.is_sensitive;
        let _: *const Option<ashlar_diag::Span> = &value.span;
        let _ = ashlar_funcs::FileCall {
            function: value.function,
            args: value.args,
            result: value.result,
            is_early: value.is_early,
            is_sensitive: value.is_sensitive,
            span: value.span,
        };
    }
    fn traits_0<'a>(value: ashlar_funcs::FileCall<'a>) -> impl Send + Sync + Unpin + Clone + Copy {
        value
    }
};

// ashlar_funcs::FileError
const _: () = {
    fn variants(value: &ashlar_funcs::FileError) {
        match value {
            ashlar_funcs::FileError::Absent => {}
            ashlar_funcs::FileError::Failed(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_funcs::FileError::Refused(f_0) => {
                let _: *const String = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_funcs::FileError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display {
        value
    }
};

// ashlar_funcs::FileKind
const _: () = {
    fn variants(value: &ashlar_funcs::FileKind) {
        match value {
            ashlar_funcs::FileKind::Regular => {}
            ashlar_funcs::FileKind::Directory => {}
            ashlar_funcs::FileKind::Other => {}
        }
    }
    fn traits_0(
        value: ashlar_funcs::FileKind,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_funcs::FileVersion
const _: () = {
    fn call_new(a0: [u64; 5]) -> ashlar_funcs::FileVersion {
        <ashlar_funcs::FileVersion>::new(a0)
    }
    fn traits_0(
        value: ashlar_funcs::FileVersion,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_funcs::FileWatch
const _: () = {
    fn call_call(
        a0: &ashlar_funcs::Builtin,
        a1: &[ashlar_value::Value],
        a2: &dyn ashlar_funcs::FunctionContext,
        a3: ashlar_value::Marks,
    ) -> (
        Result<ashlar_value::Value, Vec<ashlar_funcs::FuncError>>,
        Option<ashlar_funcs::FileWatch>,
    ) {
        <ashlar_funcs::FileWatch>::call(a0, a1, a2, a3)
    }
    fn call_is_unchanged(a0: &ashlar_funcs::FileWatch, a1: &dyn ashlar_funcs::FunctionContext) -> bool {
        <ashlar_funcs::FileWatch>::is_unchanged(a0, a1)
    }
    fn call_size(a0: &ashlar_funcs::FileWatch) -> u64 {
        <ashlar_funcs::FileWatch>::size(a0)
    }
    fn traits_0(value: ashlar_funcs::FileWatch) -> impl Send + Sync + Unpin + std::fmt::Debug + Default {
        value
    }
};

// ashlar_funcs::FuncError
const _: () = {
    fn fields(value: ashlar_funcs::FuncError) {
        let _: *const ashlar_funcs::FuncErrorKind = &value.fault;
        let _: *const Option<usize> = &value.arg;
        let _: *const String = &value.message;
        let _ = ashlar_funcs::FuncError {
            fault: value.fault,
            arg: value.arg,
            message: value.message,
        };
    }
    fn traits_0(
        value: ashlar_funcs::FuncError,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + std::fmt::Display
    + std::error::Error
    + From<ashlar_value::ops::OpError>
    + From<ashlar_value::convert::ConvertError> {
        value
    }
};

// ashlar_funcs::FuncErrorKind
const _: () = {
    fn variants(value: &ashlar_funcs::FuncErrorKind) {
        match value {
            ashlar_funcs::FuncErrorKind::TooFew => {}
            ashlar_funcs::FuncErrorKind::TooMany => {}
            ashlar_funcs::FuncErrorKind::Argument => {}
            ashlar_funcs::FuncErrorKind::Call => {}
            ashlar_funcs::FuncErrorKind::Memory => {}
        }
    }
    fn call_summary(a0: ashlar_funcs::FuncErrorKind) -> &'static str {
        <ashlar_funcs::FuncErrorKind>::summary(a0)
    }
    fn traits_0(
        value: ashlar_funcs::FuncErrorKind,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_funcs::FunctionContext
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_funcs::FunctionContext for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn read_file(self: &Self, _: &str) -> Result<Vec<u8>, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn file_kind(self: &Self, _: &str) -> Result<ashlar_funcs::FileKind, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn list_dir(
            self: &Self,
            _: &str,
        ) -> Result<Vec<(String, ashlar_funcs::FileKind)>, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn file_version(self: &Self, _: &str) -> Option<ashlar_funcs::FileVersion> {
            unreachable!()
        }
        fn list_links(self: &Self, _: &str) -> Option<Vec<String>> {
            unreachable!()
        }
        fn check_available(self: &Self, _: ashlar_funcs::FileAccess<'_>) -> Result<(), String> {
            unreachable!()
        }
        fn cwd(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn original_cwd(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn is_consistent(self: &Self, _: ashlar_funcs::FileCall<'_>) -> bool {
            unreachable!()
        }
        fn home(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn timestamp(self: &Self) -> Option<String> {
            unreachable!()
        }
        fn plan_timestamp(self: &Self) -> Option<String> {
            unreachable!()
        }
        fn random(self: &Self) -> Option<[u8; 16]> {
            unreachable!()
        }
        fn call_provider(
            self: &Self,
            _: &ashlar_addr::Provider,
            _: &str,
            _: &[ashlar_value::Value],
        ) -> Result<ashlar_value::Value, ashlar_funcs::FuncError> {
            unreachable!()
        }
        fn grant(self: &Self, _: usize) -> bool {
            unreachable!()
        }
        fn largest(self: &Self) -> u64 {
            unreachable!()
        }
        fn budget(self: &Self) -> Option<std::sync::Arc<ashlar_funcs::Budget>> {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_funcs::FunctionContext for RequiredMethods<T>
    where
        Self: Send + Sync,
    {
        fn read_file(self: &Self, _: &str) -> Result<Vec<u8>, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn file_kind(self: &Self, _: &str) -> Result<ashlar_funcs::FileKind, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn list_dir(
            self: &Self,
            _: &str,
        ) -> Result<Vec<(String, ashlar_funcs::FileKind)>, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn cwd(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn home(self: &Self) -> Result<String, ashlar_funcs::FileError> {
            unreachable!()
        }
        fn timestamp(self: &Self) -> Option<String> {
            unreachable!()
        }
        fn plan_timestamp(self: &Self) -> Option<String> {
            unreachable!()
        }
        fn random(self: &Self) -> Option<[u8; 16]> {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_funcs::FunctionContext) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_funcs::FunctionContext) {}
    fn traits_0(value: ashlar_funcs::EmptyContext) -> impl ashlar_funcs::FunctionContext {
        value
    }
};

// ashlar_funcs::NoCaps
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_funcs::NoCaps>) {
        let _: std::marker::PhantomData<ashlar_funcs::EmptyContext> = value;
    }
};

// ashlar_funcs::Param
const _: () = {
    fn fields(value: ashlar_funcs::Param) {
        let _: *const &'static str = &value.name;
        let _: *const ashlar_funcs::Ty = &value.ty;
        let _: *const bool = &value.null;
        let _: *const bool = &value.unknown;
        let _: *const bool = &value.dynamic;
        let _: *const bool = &value.marked;
        let _ = ashlar_funcs::Param {
            name: value.name,
            ty: value.ty,
            null: value.null,
            unknown: value.unknown,
            dynamic: value.dynamic,
            marked: value.marked,
        };
    }
    fn traits_0(
        value: ashlar_funcs::Param,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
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
        }
    }
    fn traits_0(
        value: ashlar_funcs::Purity,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_funcs::Reservations
const _: () = {
    fn call_assign<'outer>(
        a0: ashlar_funcs::Reservations<'outer>,
        a1: Option<&ashlar_value::Value>,
        a2: u64,
    ) {
        <ashlar_funcs::Reservations<'outer>>::assign(a0, a1, a2)
    }
    fn traits_0<'a>(value: ashlar_funcs::Reservations<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_funcs::Rule
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_funcs::Rule>) {
        let _: std::marker::PhantomData<ashlar_funcs::TypeRule> = value;
    }
};

// ashlar_funcs::RunMonitor
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_funcs::RunMonitor for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn now(self: &Self) -> std::time::Duration {
            unreachable!()
        }
        fn cancellation_grace(self: &Self) -> Option<std::time::Duration> {
            unreachable!()
        }
        fn admit_large(self: &Self) -> bool {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_funcs::RunMonitor for RequiredMethods<T>
    where
        Self: Send + Sync,
    {
        fn now(self: &Self) -> std::time::Duration {
            unreachable!()
        }
        fn cancellation_grace(self: &Self) -> Option<std::time::Duration> {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_funcs::RunMonitor) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_funcs::RunMonitor) {}
};

// ashlar_funcs::Timer
const _: () = {
    fn call_budget<'this>(a0: &'this ashlar_funcs::Timer) -> &'this ashlar_funcs::Budget {
        <ashlar_funcs::Timer>::budget(a0)
    }
    fn traits_0(value: ashlar_funcs::Timer) -> impl Send + Sync + Unpin {
        value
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
            ashlar_funcs::Ty::List(f_0) => {
                let _: *const &'static ashlar_funcs::Ty = f_0;
            }
            ashlar_funcs::Ty::Set(f_0) => {
                let _: *const &'static ashlar_funcs::Ty = f_0;
            }
            ashlar_funcs::Ty::Map(f_0) => {
                let _: *const &'static ashlar_funcs::Ty = f_0;
            }
        }
    }
    fn call_to_type(a0: ashlar_funcs::Ty) -> ashlar_value::Type {
        <ashlar_funcs::Ty>::to_type(a0)
    }
    fn traits_0(
        value: ashlar_funcs::Ty,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_funcs::TypeRule
const _: () = {
    fn variants(value: &ashlar_funcs::TypeRule) {
        match value {
            ashlar_funcs::TypeRule::Is(f_0) => {
                let _: *const ashlar_funcs::Ty = f_0;
            }
            ashlar_funcs::TypeRule::By(f_0) => {
                let _: *const fn(
                    &ashlar_funcs::Args<'_>,
                ) -> Result<ashlar_value::Type, ashlar_funcs::FuncError> = f_0;
            }
        }
    }
    fn traits_0(value: ashlar_funcs::TypeRule) -> impl Send + Sync + Unpin + Clone + Copy {
        value
    }
};

// ashlar_funcs::all
const _: () = {
    fn call_all() -> impl Iterator<Item = &'static ashlar_funcs::Builtin> {
        ashlar_funcs::all()
    }
};

// ashlar_funcs::call
const _: () = {
    fn call_call(
        a0: &ashlar_funcs::Builtin,
        a1: &[ashlar_value::Value],
        a2: &dyn ashlar_funcs::FunctionContext,
    ) -> Result<ashlar_value::Value, Vec<ashlar_funcs::FuncError>> {
        ashlar_funcs::call(a0, a1, a2)
    }
};

// ashlar_funcs::call_redacted
const _: () = {
    fn call_call_redacted(
        a0: &ashlar_funcs::Builtin,
        a1: &[ashlar_value::Value],
        a2: &dyn ashlar_funcs::FunctionContext,
        a3: ashlar_value::Marks,
    ) -> Result<ashlar_value::Value, Vec<ashlar_funcs::FuncError>> {
        ashlar_funcs::call_redacted(a0, a1, a2, a3)
    }
};

// ashlar_funcs::clean_path
const _: () = {
    fn call_clean_path(a0: &str) -> String {
        ashlar_funcs::clean_path(a0)
    }
};

// ashlar_funcs::families
const _: () = {
    fn call_families() -> &'static [ashlar_funcs::Family] {
        ashlar_funcs::families()
    }
};

// ashlar_funcs::find
const _: () = {
    fn call_find(a0: &str, a1: ashlar_value::Dialect) -> Option<&'static ashlar_funcs::Builtin> {
        ashlar_funcs::find(a0, a1)
    }
};

// ashlar_funcs::is_cancellation
const _: () = {
    fn call_is_cancellation(a0: &ashlar_diag::Diag) -> bool {
        ashlar_funcs::is_cancellation(a0)
    }
};

// ashlar_funcs::is_limit_error
const _: () = {
    fn call_is_limit_error(a0: &ashlar_diag::Diag) -> bool {
        ashlar_funcs::is_limit_error(a0)
    }
};

// ashlar_funcs::is_memory_shortage
const _: () = {
    fn call_is_memory_shortage(a0: &ashlar_diag::Diag) -> bool {
        ashlar_funcs::is_memory_shortage(a0)
    }
};
