//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_provisioner::LocalExecPolicy as _;
use ashlar_provisioner::LocalExecPolicy::{Allowed as _, Fenced as _, Refused as _};
use ashlar_provisioner::LocalPrograms as _;
use ashlar_provisioner::LocalPrograms::{Allowed as _, Fenced as _, Refused as _};
use ashlar_provisioner::ProvisionerPolicy as _;
use ashlar_provisioner::ProvisionerRunner as _;
use ashlar_provisioner::Rules as _;
use ashlar_provisioner::Runner as _;

// ashlar_provisioner::LocalExecPolicy
const _: () = {
    fn variants(value: &ashlar_provisioner::LocalExecPolicy) {
        match value {
            ashlar_provisioner::LocalExecPolicy::Allowed => {}
            ashlar_provisioner::LocalExecPolicy::Fenced => {}
            ashlar_provisioner::LocalExecPolicy::Refused(f_0) => {
                let _: *const &'static str = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_provisioner::LocalExecPolicy,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_provisioner::LocalPrograms
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provisioner::LocalPrograms>) {
        let _: std::marker::PhantomData<ashlar_provisioner::LocalExecPolicy> = value;
    }
};

// ashlar_provisioner::ProvisionerPolicy
const _: () = {
    fn fields(value: ashlar_provisioner::ProvisionerPolicy) {
        let _: *const ashlar_provisioner::LocalExecPolicy = &value.programs;
        let _: *const ashlar_sources::EgressPolicy = &value.reach;
        let _: *const Option<std::path::PathBuf> = &value.agent;
        let _ = ashlar_provisioner::ProvisionerPolicy {
            programs: value.programs,
            reach: value.reach,
            agent: value.agent,
        };
    }
    fn traits_0(
        value: ashlar_provisioner::ProvisionerPolicy,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_provisioner::ProvisionerRunner
const _: () = {
    fn call_new(
        a0: ashlar_provisioner::ProvisionerPolicy,
        a1: ashlar_provider::LaunchOptions,
        a2: std::path::PathBuf,
        a3: std::sync::Arc<dyn ashlar_funcs::FunctionContext>,
    ) -> ashlar_provisioner::ProvisionerRunner {
        <ashlar_provisioner::ProvisionerRunner>::new(a0, a1, a2, a3)
    }
    fn traits_0(
        value: ashlar_provisioner::ProvisionerRunner,
    ) -> impl Send + Sync + Unpin + ashlar_port::Provisioners {
        value
    }
};

// ashlar_provisioner::Rules
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provisioner::Rules>) {
        let _: std::marker::PhantomData<ashlar_provisioner::ProvisionerPolicy> = value;
    }
};

// ashlar_provisioner::Runner
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provisioner::Runner>) {
        let _: std::marker::PhantomData<ashlar_provisioner::ProvisionerRunner> = value;
    }
};
