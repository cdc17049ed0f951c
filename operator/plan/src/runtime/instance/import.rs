//! Imports the remote object of one instance.
//!
//! Behavior reference: Terraform `node_resource_plan_instance.go`.

use ashlar_diag::{Diag, Diags};
use ashlar_port::{Activity, ImportKey, ImportRequest, ImportedObject, Provider};
use ashlar_value::Value;

use super::{
    DecodedObject, Instance,
    refresh::{refresh, unexpected_deferral},
};
use crate::{
    model::{DeferredReason, Importing},
    objchange::{mark_sensitive, non_null_write_only},
    runtime::locate_all,
};

impl Instance<'_, '_> {
    /// Imports and refreshes the remote object.
    pub(crate) async fn import(
        &self,
        provider: &dyn Provider,
        importing: &Importing,
    ) -> Result<(DecodedObject, Diags), Diags> {
        let mut diags = Diags::new();
        let imported = self.request_import(provider, importing, &mut diags).await?;
        let imported = imported.ok_or_else(|| unexpected_deferral(&self.address))?;

        let (decoded, new_diags) = self.read_imported(provider, &imported).await?;
        diags.extend(new_diags);
        Ok((decoded.ok_or_else(|| self.not_found_error())?, diags))
    }

    /// Calls `ImportResourceState`. Returns `None` if the import is deferred.
    pub(crate) async fn request_import(
        &self,
        provider: &dyn Provider,
        importing: &Importing,
        warnings: &mut Diags,
    ) -> Result<Option<DecodedObject>, Diags> {
        if !importing.is_known() {
            self.engine
                .deferrals
                .lock()
                .defer(&self.address, DeferredReason::ResourceConfigUnknown);
            return Ok(None);
        }
        if self.engine.deferrals.lock().is_unreadable(&self.address) {
            return Ok(None);
        }

        let kind = self.kind();
        let request = ImportRequest {
            kind,
            of: match importing {
                Importing::Id(id) => ImportKey::Id(id.as_str().map_or("", |id| &**id)),
                Importing::Identity(identity) => ImportKey::Identity(identity),
            },
            deferral_allowed: self.engine.may_defer,
        };
        let response = {
            let _permit = self.engine.permit().await;
            let reporter =
                self.engine
                    .start_progress(&self.address, None, Activity::Find, importing.display_id());
            let response = provider.import(request).await;
            if !response.has_errors() {
                reporter.completed(None);
            }
            response
        };

        // Import diagnostics do not refer to an argument of the resource block.
        let diags = locate_all(response.diags, &self.config.body, &self.address).map(|mut diag| {
            diag.subject = None;
            diag.address = None;
            let space = if diag.detail.is_empty() { "" } else { " " };
            diag.detail = format!("{}{space}(Importing into {}.)", diag.detail, self.address);
            diag
        });
        if diags.has_errors() {
            return Err(diags);
        }

        let (objects, deferred) = response.value;
        warnings.extend(diags);
        if self.engine.record_deferral(provider, &self.address, deferred)? {
            return Ok(None);
        }
        self.accept_import(importing, &objects).map(Some)
    }

    /// Checks that the provider returned exactly one valid object of the instance's type.
    fn accept_import(
        &self,
        importing: &Importing,
        objects: &[ImportedObject],
    ) -> Result<DecodedObject, Diags> {
        let fail = |summary: &'static str, problem: &str| -> Diags {
            let detail = format!(
                "Provider {} was asked to import {} and returned {problem}.",
                self.provider.provider.for_display(),
                self.address
            );
            Diag::error(summary, detail).into()
        };

        let object = match objects {
            [] => return Err(fail("Import returned no resources", "no object")),
            [object] => object,
            [..] => return Err(fail("Multiple import states not supported", "several")),
        };
        if object.kind != self.kind() {
            let problem = format!("an object of type {:?}", object.kind);
            return Err(fail("Import returned an object of another type", &problem));
        }
        let Some(state) = object.state.clone().filter(|state| !state.is_null()) else {
            return Err(fail("Import returned null resource", "a null object"));
        };
        let lacks_identity = object.identity.as_ref().is_none_or(Value::is_null);
        if matches!(importing, Importing::Identity(_)) && lacks_identity {
            let problem = "an object without an identity";
            return Err(fail("Import returned no identity", problem));
        }

        let leaked = non_null_write_only(&self.schema.block, &state);
        if !leaked.is_empty() {
            let error = |path| {
                let problem = format!("a value for the write-only attribute {path}");
                fail(
                    "Import returned a non-null value for a write-only attribute",
                    &problem,
                )
            };
            return Err(leaked.iter().flat_map(error).collect());
        }

        Ok(DecodedObject {
            private: object.private.clone().into(),
            identity: object.identity.clone().filter(|identity| !identity.is_null()),
            ..DecodedObject::new(mark_sensitive(&self.schema.block, state))
        })
    }

    /// Refreshes a newly imported object. Returns `None` if it does not exist.
    pub(crate) async fn read_imported(
        &self,
        provider: &dyn Provider,
        imported: &DecodedObject,
    ) -> Result<(Option<DecodedObject>, Diags), Diags> {
        let (decoded, diags) =
            refresh(self.engine, provider, &self.address, self.schema, imported, None).await?;
        Ok((decoded.present(), diags))
    }

    pub(crate) fn not_found_error(&self) -> Diags {
        let detail = format!(
            "Check the id or identity given for {}, and the provider's region or endpoint: the lookup found \
             nothing to import.",
            self.address
        );
        Diag::error("Cannot import non-existent remote object", detail).into()
    }
}
