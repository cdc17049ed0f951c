//! The messages and clients generated from `proto/`. They are private to this crate.

macro_rules! generated {
    ($($name:ident = $package:literal, $doc:literal;)*) => {$(
        #[doc = $doc]
        #[allow(dead_code, unreachable_pub, missing_docs, clippy::all, reason = "generated code")]
        pub(crate) mod $name {
            tonic::include_proto!($package);
        }
    )*};
}

generated! {
    tfplugin = "tfplugin", "The messages that protocols 5 and 6 share.";
    tfplugin5 = "tfplugin5", "The service and schema messages of protocol 5.";
    tfplugin6 = "tfplugin6", "The service and schema messages of protocol 6.";
    goplugin = "plugin", "The shutdown and stdio services of go-plugin.";
}
