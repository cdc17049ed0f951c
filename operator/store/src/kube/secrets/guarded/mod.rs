//! A Secret that only the current lock holder can write.
//!
//! A holder can be paused, lose its lock, and then continue to write. Each acquisition of the lock therefore has a higher
//! *fencing number* than the previous one, and each write records that number and is conditional on the resource version.
//!
//! A new holder *claims* the Secret by writing its own number before it uses the data. An earlier holder's next write then
//! conflicts, and that holder stops when it reads the higher number.
//!
//! If the response to a write is lost, the writer reads the Secret, whose content shows whether the write succeeded.

mod fencing;
#[cfg(test)]
mod model;

use ::kube::{
    Api, Client, ResourceExt,
    api::{DeleteParams, ObjectMeta, Preconditions},
};
use k8s_openapi::api::core::v1::Secret;

use self::fencing::{FailedWrite, Writer};
use crate::kube::{
    api::request::{RETRY_DELAYS, StoreError, StoreResult, Verb, get_optional, put, send, with_retries},
    names::FENCE,
};

/// A lock holder that is about to claim a Secret.
#[derive(Clone, Copy)]
pub(crate) struct Claimant {
    /// The fencing number of its lock.
    pub(crate) fence: u64,
    /// Whether nothing has been written under this lock yet. If the Secret then already has this fencing number,
    /// another holder got the same number, and the claim fails.
    pub(crate) is_new: bool,
}

/// A claimed Secret, as it was last seen.
pub(crate) struct GuardedSecret {
    api: Api<Secret>,
    name: String,
    /// Names the Secret in errors.
    object: String,
    writer: Writer,
}

/// The fencing number of the Secret's last writer, or 0 if it has none.
pub(crate) fn fence_of(secret: &Secret) -> u64 {
    annotation(secret, FENCE)
        .and_then(|text| text.parse().ok())
        .unwrap_or(0)
}

pub(crate) fn annotation<'a>(secret: &'a Secret, key: &str) -> Option<&'a str> {
    secret.metadata.annotations.as_ref()?.get(key).map(String::as_str)
}

pub(crate) fn annotate(secret: &mut Secret, key: &str, value: impl ToString) {
    secret
        .metadata
        .annotations
        .get_or_insert_default()
        .insert(key.to_owned(), value.to_string());
}

/// The value of one entry in the Secret's data. Empty if it is missing.
pub(crate) fn into_entry(secret: Secret, key: &str) -> Vec<u8> {
    let value = secret.data.and_then(|mut data| data.remove(key));
    value.unwrap_or_default().0
}

/// Deletes a Secret, and fails if it no longer has this resource version.
pub(crate) async fn remove_version(
    api: &Api<Secret>,
    name: &str,
    resource_version: Option<String>,
) -> StoreResult<()> {
    let params = DeleteParams::default().preconditions(Preconditions {
        uid: None,
        resource_version,
    });
    let object = format!("Secret {}/{name}", api.namespace().unwrap_or_default());
    match with_retries(Verb::Delete, &object, || api.delete(name, &params)).await {
        Err(error) if !error.is_not_found() => Err(error),
        _ => Ok(()),
    }
}

impl GuardedSecret {
    /// Claims the Secret for a lock holder. If it does not exist, the first write creates it from `template`.
    pub(crate) async fn claim(
        client: &Client,
        namespace: &str,
        template: Secret,
        claimant: Claimant,
    ) -> StoreResult<Self> {
        let name = template.metadata.name.clone().unwrap_or_default();
        let mut claimed = Self {
            api: Api::namespaced(client.clone(), namespace),
            object: format!("Secret {namespace}/{name}"),
            name,
            writer: Writer::new(claimant.fence, template),
        };

        for (attempt, delay) in RETRY_DELAYS.into_iter().enumerate() {
            let Some(current) = get_optional(&claimed.api, &claimed.name).await? else {
                return Ok(claimed);
            };
            let desired = fencing::claim(current, claimant, attempt)
                .map_err(|rejection| rejection.into_error(&claimed.object))?;
            match put(&claimed.api, Verb::Write, &claimed.name, &desired).await {
                Ok(written) => {
                    claimed.writer.record_success(written);
                    return Ok(claimed);
                }
                // Read again, because the content may have changed.
                Err(error) if error.is_retryable() => tokio::time::sleep(delay).await,
                Err(error) => return Err(error),
            }
        }
        Err(StoreError::Timeout {
            verb: Verb::Claim,
            object: claimed.object,
        })
    }

    /// The Secret as last seen, or its template if it does not exist.
    pub(crate) fn secret(&self) -> &Secret {
        &self.writer.last
    }

    pub(crate) fn fence(&self) -> u64 {
        self.writer.fence
    }

    pub(crate) fn exists(&self) -> bool {
        self.writer.last.metadata.resource_version.is_some()
    }

    /// Changes or creates the Secret. After an error, the change may or may not have been stored. The caller can still
    /// call `update` again.
    ///
    /// `still_held` fails if the lock is lost. It is called before each attempt, and again after a successful write,
    /// because the lock can be taken over while the API server's response is delayed. Without the second call, the
    /// caller could then call a provider without the lock.
    pub(crate) async fn update(
        &mut self,
        still_held: impl Fn() -> StoreResult<()>,
        change: impl Fn(&mut Secret),
    ) -> StoreResult<()> {
        let mut delays = RETRY_DELAYS.iter();
        loop {
            still_held()?;
            let desired = self.writer.prepare(&change);
            let error = match put(&self.api, Verb::Write, &self.name, &desired).await {
                Ok(written) => {
                    self.writer.record_success(written);
                    return still_held();
                }
                Err(error) => error,
            };

            if !error.is_retryable() {
                return Err(error);
            }
            self.writer.record_failure(&desired);
            let Some(delay) = delays.next() else {
                return Err(error);
            };
            if error.is_transient() {
                tokio::time::sleep(*delay).await;
            }

            // The write may have succeeded although it reported an error. The Secret's content shows whether it did.
            match send(Verb::Read, &self.object, self.api.get_opt(&self.name)).await {
                Ok(current) => match self.writer.resolve(current, &desired) {
                    Ok(FailedWrite::Stored) => return still_held(),
                    Ok(FailedWrite::Repeatable) => {}
                    Err(rejection) => return Err(rejection.into_error(&self.object)),
                },
                // Retrying is safe, because the write is still conditional on the last known version.
                Err(error) if error.is_transient() => {}
                Err(error) => return Err(error),
            }
        }
    }

    /// Checks that no later holder has claimed the Secret. It must still have this writer's fencing number or, if it did not
    /// exist before, be absent.
    pub(crate) async fn confirm_claim(&self) -> StoreResult<()> {
        match self.read_claimed().await? {
            None if self.exists() => Err(self.fenced()),
            _ => Ok(()),
        }
    }

    /// The current metadata, if the Secret exists. Fails if it lacks this writer's fencing number.
    async fn read_claimed(&self) -> StoreResult<Option<ObjectMeta>> {
        let current =
            with_retries(Verb::Read, &self.object, || self.api.get_metadata_opt(&self.name)).await?;
        match current {
            Some(secret) if secret.annotations().get(FENCE) != Some(&self.fence().to_string()) => {
                Err(self.fenced())
            }
            current => Ok(current.map(|secret| secret.metadata)),
        }
    }

    fn fenced(&self) -> StoreError {
        StoreError::Fenced {
            object: self.object.clone(),
        }
    }

    /// Deletes the Secret, unless a later holder has claimed it.
    pub(crate) async fn delete(&mut self) -> StoreResult<()> {
        if self.exists()
            && let Some(current) = self.read_claimed().await?
        {
            remove_version(&self.api, &self.name, current.resource_version).await?;
        }
        self.writer.record_deletion();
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
        let mut guarded = GuardedSecret {
            api: Api::namespaced(Client::new(server, "ns"), "ns"),
            name: "journal".to_owned(),
            object: String::new(),
            writer: Writer::new(1, Secret::default()),
        };
        let still_held = || match is_lost.load(Ordering::SeqCst) {
            true => Err(StoreError::LockLost {
                object: String::new(),
            }),
            false => Ok(()),
        };
        let result = guarded.update(still_held, |_| {}).await;
        assert!(matches!(result, Err(StoreError::LockLost { .. })), "{result:?}");
        assert_eq!(fence_of(guarded.secret()), 1, "the write was sent");
    }
}
