//! The released names of renamed exports.

#[doc(hidden)]
pub use crate::{
    ActionInvocation as Invoked, AppliedObject as Applied, CallFailure as CallFault,
    DeposedKeyChange as Moved, DisplayId as KnownBy, HostServices as Outside, ImportKey as Imported,
    ListedObject as Listed, NoProgress as Unwatched, OpenedResource as Opened, OutputSink as Told,
    OutputSink as Hearer, PlannedObject as Planned, ProviderFunctionError as FunctionFault,
    ProviderResponse as Answer, RefreshedObject as Read, RemoteStateLocation as StatePlace,
    RemoteStateReader as States, RenewedResource as Renewed, is_outcome_known as was_heard,
};

#[doc(hidden)]
impl crate::StopFlag {
    pub fn is_ended(&self) -> bool {
        self.is_kill_requested()
    }
}
