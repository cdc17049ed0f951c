//! A Secret that only the holder of a lock writes.
//!
//! Two guards: each write names the version it replaces, or that there is none, and the Secret tells the fencing number of
//! its writer. A new holder claims the Secret before it reads it; from then on every write of an earlier holder meets
//! another version, looks, finds the higher number and gives up. A write whose answer was lost is recognised by what the
//! Secret holds, however long ago it was.

mod fencing;
#[cfg(test)]
mod model;

use ::kube::{
    Api, Client, ResourceExt,
    api::{DeleteParams, ObjectMeta, Preconditions},
};
use k8s_openapi::api::core::v1::Secret;

use self::fencing::Writer;
use super::{
    call::{Fault, RETRY_AFTER, as_ashlar, call, persist},
    names::FENCE,
};

/// The fencing number with which a Secret is claimed.
#[derive(Clone, Copy)]
pub(super) struct Claimant {
    pub(super) fence: u64,
    /// Whether nothing has been written under this lock yet.
    pub(super) is_new: bool,
}

/// A claimed Secret, as it was last seen.
pub(super) struct Guarded {
    api: Api<Secret>,
    name: String,
    what: String,
    writer: Writer,
}

/// The fencing number a Secret tells.
pub(super) fn fence_of(secret: &Secret) -> u64 {
    annotation(secret, FENCE)
        .and_then(|text| text.parse().ok())
        .unwrap_or(0)
}

/// One annotation.
pub(super) fn annotation<'a>(secret: &'a Secret, key: &str) -> Option<&'a str> {
    secret.metadata.annotations.as_ref()?.get(key).map(String::as_str)
}

/// Sets an annotation.
pub(super) fn annotate(secret: &mut Secret, key: &str, value: impl ToString) {
    secret
        .metadata
        .annotations
        .get_or_insert_default()
        .insert(key.to_owned(), value.to_string());
}

/// Deletes a Secret, and fails if it no longer has this resource version.
pub(super) async fn remove_version(
    api: &Api<Secret>,
    name: &str,
    resource_version: Option<String>,
) -> Result<(), Fault> {
    let params = DeleteParams::default().preconditions(Preconditions {
        uid: None,
        resource_version,
    });
    let what = format!("Secret {}/{name}", api.namespace().unwrap_or_default());
    match persist("delete", &what, || api.delete(name, &params)).await {
        Err(fault) if !fault.is_not_found() => Err(fault),
        _ => Ok(()),
    }
}

impl Guarded {
    /// Claims the Secret for the holder with this fencing number. If there is none, the first write makes it from
    /// `template`.
    pub(super) async fn claim(
        client: &Client,
        namespace: &str,
        template: Secret,
        claimant: Claimant,
    ) -> Result<Self, Fault> {
        let name = template.metadata.name.clone().unwrap_or_default();
        let mut claimed = Self {
            api: Api::namespaced(client.clone(), namespace),
            what: format!("Secret {namespace}/{name}"),
            name,
            writer: Writer::new(claimant.fence, template),
        };
        let (api, what) = (claimed.api.clone(), claimed.what.clone());
        for (attempt, pause) in RETRY_AFTER.into_iter().enumerate() {
            match persist("read", &what, || api.get_opt(&claimed.name)).await? {
                Some(found) => {
                    let wanted = fencing::claim(found, claimant, attempt)
                        .map_err(|rejection| rejection.fault(&what))?;
                    match claimed.put(&wanted).await {
                        Ok(last) => {
                            claimed.writer.record_success(last);
                            return Ok(claimed);
                        }
                        // Read again: the content may be another now.
                        Err(fault) if fault.may_pass() => tokio::time::sleep(pause).await,
                        Err(fault) => return Err(fault),
                    }
                }
                None => return Ok(claimed),
            }
        }
        Err(Fault::Silent {
            action: "claim",
            what,
        })
    }

    /// The Secret as last seen, or as it would be made.
    pub(super) fn secret(&self) -> &Secret {
        &self.writer.last
    }

    /// The fencing number of this writer.
    pub(super) fn fence(&self) -> u64 {
        self.writer.fence
    }

    /// Is there such a Secret?
    pub(super) fn exists(&self) -> bool {
        self.writer.last.metadata.resource_version.is_some()
    }

    /// Changes or creates the Secret. After an error the change may have been stored, and another one can be tried.
    ///
    /// `still_held` is called before each attempt, and again after a successful one. The caller may act on the response, for
    /// example by calling a provider, and the lock can be taken over while that response is delayed.
    pub(super) async fn update(
        &mut self,
        still_held: impl Fn() -> Result<(), Fault>,
        change: impl Fn(&mut Secret),
    ) -> Result<(), Fault> {
        let mut pauses = RETRY_AFTER.iter();
        loop {
            still_held()?;
            let wanted = self.writer.prepare(&change);
            let fault = match self.put(&wanted).await {
                Ok(written) => {
                    self.writer.record_success(written);
                    return still_held();
                }
                Err(fault) => fault,
            };
            if !fault.may_pass() {
                return Err(fault);
            }
            self.writer.record_failure(&wanted);
            let Some(pause) = pauses.next() else {
                return Err(fault);
            };
            if fault.is_passing() {
                tokio::time::sleep(*pause).await;
            }
            match call("read", &self.what, self.api.get_opt(&self.name)).await {
                Ok(found) => {
                    let resolved = self.writer.resolve(found, &wanted);
                    if resolved.map_err(|rejection| rejection.fault(&self.what))? {
                        return still_held();
                    }
                }
                // The next attempt still names the version it replaces.
                Err(fault) if fault.is_passing() => {}
                Err(fault) => return Err(fault),
            }
        }
    }

    /// Fails unless the Secret still has this writer's fencing number, or is still absent, so that no later holder has claimed it.
    pub(super) async fn confirm_claim(&self) -> Result<(), Fault> {
        match self.read_claimed().await? {
            None if self.exists() => Err(self.fenced()),
            _ => Ok(()),
        }
    }

    /// The current metadata, if the Secret exists. Fails if it lacks this writer's fencing number.
    async fn read_claimed(&self) -> Result<Option<ObjectMeta>, Fault> {
        let found = persist("read", &self.what, || self.api.get_metadata_opt(&self.name)).await?;
        match found {
            Some(secret) if secret.annotations().get(FENCE) != Some(&self.fence().to_string()) => {
                Err(self.fenced())
            }
            found => Ok(found.map(|secret| secret.metadata)),
        }
    }

    fn fenced(&self) -> Fault {
        Fault::Fenced {
            what: self.what.clone(),
        }
    }

    /// Writes over the version last seen, or makes the Secret where none was.
    async fn put(&self, wanted: &Secret) -> Result<Secret, Fault> {
        let params = as_ashlar();
        if wanted.metadata.resource_version.is_some() {
            call("write", &self.what, self.api.replace(&self.name, &params, wanted)).await
        } else {
            call("create", &self.what, self.api.create(&params, wanted)).await
        }
    }

    /// Deletes the Secret, unless a later holder has claimed it.
    pub(super) async fn delete(&mut self) -> Result<(), Fault> {
        if self.exists()
            && let Some(current) = self.read_claimed().await?
        {
            remove_version(&self.api, &self.name, current.resource_version).await?;
        }
        self.writer.last.metadata.resource_version = None;
        self.writer.last.metadata.uid = None;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    };

    use ::kube::client::Body;
    use http::{Request, Response};

    use super::*;

    #[tokio::test]
    async fn a_write_fails_if_the_lock_is_lost_before_its_response_arrives() {
        let is_lost = Arc::new(AtomicBool::new(false));
        let takeover = is_lost.clone();
        let server = tower::service_fn(move |request: Request<Body>| {
            takeover.store(true, Ordering::SeqCst);
            std::future::ready(Ok::<_, std::io::Error>(Response::new(request.into_body())))
        });
        let mut guarded = Guarded {
            api: Api::namespaced(Client::new(server, "ns"), "ns"),
            name: "journal".to_owned(),
            what: String::new(),
            writer: Writer::new(1, Secret::default()),
        };
        let still_held = || match is_lost.load(Ordering::SeqCst) {
            true => Err(Fault::LockLost { what: String::new() }),
            false => Ok(()),
        };
        let result = guarded.update(still_held, |_| {}).await;
        assert!(matches!(result, Err(Fault::LockLost { .. })), "{result:?}");
        assert_eq!(fence_of(guarded.secret()), 1, "the write was sent");
    }
}
