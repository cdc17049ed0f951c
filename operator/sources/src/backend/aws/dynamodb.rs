//! The lock and the digest of a state in DynamoDB.
//!
//! Terraform stores the MD5 digest of a state in the lock table. It rejects a state that does not match the stored
//! digest, but accepts any state if no digest is stored.
//!
//! Ashlar holds no lock when it writes, so it must not leave a digest that belongs to another version. It therefore
//! deletes the digest before the upload. Afterwards, it adds the new digest only if no other writer has added one.

use http::{Method, header};
use md5::{Digest, Md5};
use serde_json::{Value, json};

use super::{S3Object, send_signed};
use crate::{
    backend::{
        connection::{MAX_DOCUMENT_BYTES, invalid_response, service_error, set_header},
        lock::BackendLock,
    },
    error::{FetchErrorKind, Result},
};

/// The table has one item for the lock and one for the digest. The ID of each is the state's path plus its suffix.
const LOCK_SUFFIX: &str = "";
const DIGEST_SUFFIX: &str = "-md5";

/// The DynamoDB table of one state.
pub(super) struct Table<'a> {
    pub(super) object: &'a S3Object,
    pub(super) name: &'a str,
}

impl Table<'_> {
    pub(super) async fn lock(&self) -> Result<Option<BackendLock>> {
        let item = self.get(LOCK_SUFFIX).await?;
        let record = item["Info"]["S"].as_str().unwrap_or_default();
        Ok(item.get("LockID").map(|_| BackendLock::parse(record.as_bytes())))
    }

    pub(super) async fn has_digest_of(&self, state: &[u8]) -> Result<bool> {
        Ok(self.get(DIGEST_SUFFIX).await?["Digest"] == digest(state))
    }

    pub(super) async fn delete_digest(&self) -> Result<()> {
        self.call("DeleteItem", json!({"Key": self.key(DIGEST_SUFFIX)}))
            .await
            .map(drop)
    }

    /// Stores the digest of `state`, unless the table already has a digest.
    pub(super) async fn add_digest(&self, state: &[u8]) -> Result<()> {
        let mut item = self.key(DIGEST_SUFFIX);
        item["Digest"] = digest(state);
        let parameters = json!({"Item": item, "ConditionExpression": "attribute_not_exists(LockID)"});
        self.call("PutItem", parameters).await.map(drop)
    }

    /// Adds the digest of the object's current content, after the digest was deleted.
    pub(super) async fn restore_digest(&self) -> Result<()> {
        match self.object.read().await? {
            Some(state) if !state.bytes.is_empty() => self.add_digest(&state.bytes).await,
            _ => Ok(()),
        }
    }

    fn key(&self, suffix: &str) -> Value {
        json!({"LockID": {"S": format!("{}{suffix}", self.object.path)}})
    }

    async fn get(&self, suffix: &str) -> Result<Value> {
        let parameters = json!({"Key": self.key(suffix), "ConsistentRead": true});
        Ok(self.call("GetItem", parameters).await?["Item"].clone())
    }

    /// Calls an operation on the table. A failed condition is not an error, and returns null.
    async fn call(&self, operation: &str, mut parameters: Value) -> Result<Value> {
        let S3Object {
            connection,
            endpoints,
            key,
            ..
        } = self.object;
        parameters["TableName"] = self.name.into();
        let mut request = connection
            .request(Method::POST, parameters.to_string())
            .with(header::CONTENT_TYPE, "application/x-amz-json-1.0");
        let target = format!("DynamoDB_20120810.{operation}");
        set_header(&mut request.headers, "x-amz-target", &target)?;
        let address = endpoints.dynamodb.clone()?;
        let mut response = send_signed(
            connection,
            &address,
            request,
            "dynamodb",
            &endpoints.region,
            Some(key),
        )
        .await?;

        let body = response.read_limited(MAX_DOCUMENT_BYTES).await?;
        let document: Value = serde_json::from_slice(&body).unwrap_or_default();
        if response.status == 200 {
            if !document.is_object() {
                return Err(invalid_response(&address, "Check the DynamoDB endpoint."));
            }
            return Ok(document);
        }

        // An error's type has the form `NAMESPACE#CODE`.
        let code = document["__type"]
            .as_str()
            .and_then(|name| name.rsplit('#').next());
        if code == Some("ConditionalCheckFailedException") {
            return Ok(Value::Null);
        }
        let advice = format!("Check dynamodb_table, its capacity, and the permission dynamodb:{operation}.");
        let mut error = service_error(&response, code, &advice);
        if let Some("ThrottlingException" | "ProvisionedThroughputExceededException") = code {
            error.kind = FetchErrorKind::Unreachable;
        }
        Err(error)
    }
}

fn digest(state: &[u8]) -> Value {
    json!({"S": hex::encode(Md5::digest(state))})
}
