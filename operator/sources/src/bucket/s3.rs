//! Amazon S3 and compatible stores. Requests are signed with the caller's access key, or sent anonymously.

use ashlar_net::address::{Address, encode, encode_path};
use serde::Deserialize;

use super::{KeyPage, VersionChoice, path_segments};
use crate::{
    auth::{CredentialScope, Credentials},
    context::FetchContext,
    error::{FetchError, Result},
    http::{Request, Response, sigv4::sign},
};

/// A bucket, with the key or prefix to download.
pub(crate) struct S3Bucket {
    context: FetchContext,
    /// Scheme, host and port.
    endpoint: Address,
    region: String,
    pub(crate) name: String,
    pub(crate) key: String,
    version: Option<String>,
    credentials: Credentials,
}

impl S3Bucket {
    /// Parses an S3 source URL. An access key in its query takes precedence over `credentials`.
    pub(crate) fn open(
        context: &FetchContext,
        mut address: Address,
        mut credentials: Credentials,
    ) -> Result<Self> {
        let from_url = ["aws_access_key_id", "aws_access_key_secret", "aws_access_token"]
            .map(|name| address.take_parameter(name).filter(|value| !value.is_empty()));
        if let [Some(key), Some(secret), token] = from_url {
            credentials.access_key = Some((key, secret, token));
        }
        if address.take_parameter("aws_profile").is_some() {
            return Err(FetchError::invalid(format!(
                "The aws_profile parameter of {address} is not supported. Provide an access key instead."
            )));
        }

        let version = address.take_parameter("version");
        let region = address.take_parameter("region");
        let location = parse_location(&address.host, &address.path).ok_or_else(|| {
            FetchError::invalid(format!(
                "{address} is not an S3 URL. Use a URL such as \
                 https://s3.eu-central-1.amazonaws.com/BUCKET/KEY."
            ))
        })?;
        let endpoint = Address {
            host: location.host.unwrap_or_else(|| address.host.clone()),
            ..address.root()
        };
        Ok(Self {
            context: context.clone(),
            endpoint,
            region: region
                .or(location.region)
                .unwrap_or_else(|| "us-east-1".to_owned()),
            name: location.bucket,
            key: location.key,
            version,
            credentials,
        })
    }

    pub(crate) async fn get(&self, key: &str, choice: VersionChoice) -> Result<Response> {
        let path = format!("/{}/{}", encode(&self.name), encode_path(key));
        let query = match (choice, &self.version) {
            (VersionChoice::FromUrl, Some(version)) => Some(format!("versionId={}", encode(version))),
            _ => None,
        };
        self.send(path, query).await
    }

    pub(crate) async fn list_page(&self, prefix: &str, page_token: Option<&str>) -> Result<Response> {
        let mut query = format!("list-type=2&prefix={}", encode(prefix));
        if let Some(page_token) = page_token {
            query = format!("continuation-token={}&{query}", encode(page_token));
        }
        self.send(format!("/{}", encode(&self.name)), Some(query)).await
    }

    async fn send(&self, path: String, query: Option<String>) -> Result<Response> {
        let address = Address {
            path,
            query,
            ..self.endpoint.clone()
        };
        let mut request = Request::get(self.context.deadline);
        if let Some(access_key) = &self.credentials.access_key {
            sign(&mut request, &address, "s3", &self.region, access_key.clone()).await?;
        }

        let auth = CredentialScope::for_origin(&address, self.credentials.ca_only());
        // The signature is valid only for this URL, so redirects are not followed.
        let http = &self.context.http;
        let response = http.send_without_redirects(&address, &auth, &request).await?;
        if response.status.is_redirection() {
            let region = response.header("x-amz-bucket-region");
            let region = region.map_or(String::new(), |region| format!(" (S3 reports {region})"));
            return Err(FetchError::invalid(format!(
                "Bucket {} is not in region {}{region}. Set the correct region in the URL.",
                self.name, self.region
            )));
        }
        Ok(response)
    }
}

struct ObjectLocation {
    /// The regional endpoint, if it replaces the host in the URL.
    host: Option<String>,
    region: Option<String>,
    bucket: String,
    key: String,
}

/// Splits an S3 URL into its region, bucket and key. An AWS host name contains the region and optionally the bucket, as in
/// `BUCKET.s3.REGION.amazonaws.com` or `s3-REGION.amazonaws.com`. Otherwise, the path starts with the bucket.
fn parse_location(host: &str, path: &str) -> Option<ObjectLocation> {
    let suffix = ["amazonaws.com", "amazonaws.com.cn"]
        .into_iter()
        .find(|suffix| host.strip_suffix(suffix).is_some_and(|rest| rest.ends_with('.')));
    let Some(suffix) = suffix else {
        return path_style(path, None, None);
    };

    let prefix = host.strip_suffix(suffix)?.trim_end_matches('.');
    let labels: Vec<&str> = prefix.split('.').collect();
    let (bucket, region) = match &*labels {
        [bucket @ .., "s3", region] => (bucket, *region),
        [bucket @ .., service] => match service.strip_prefix("s3")?.trim_start_matches('-') {
            "" => (bucket, "us-east-1"),
            region => (bucket, region),
        },
        [] => return None,
    };

    let host = Some(format!("s3.{region}.{suffix}"));
    let region = Some(region.to_owned());
    if bucket.is_empty() {
        return path_style(path, host, region);
    }
    Some(ObjectLocation {
        host,
        region,
        bucket: bucket.join("."),
        key: path_segments(path, 1).pop()?,
    })
}

/// The location for a path of the form `/BUCKET/KEY`.
fn path_style(path: &str, host: Option<String>, region: Option<String>) -> Option<ObjectLocation> {
    let [bucket, key] = <[String; 2]>::try_from(path_segments(path, 2)).ok()?;
    if bucket.is_empty() {
        return None;
    }
    Some(ObjectLocation {
        host,
        region,
        bucket,
        key,
    })
}

/// Parses a `ListObjectsV2` response.
pub(crate) fn parse_page(xml: &[u8]) -> Result<KeyPage> {
    #[derive(Default, Deserialize)]
    #[serde(default, rename_all = "PascalCase")]
    struct Page {
        contents: Vec<Object>,
        is_truncated: bool,
        next_continuation_token: Option<String>,
    }
    #[derive(Deserialize)]
    #[serde(rename_all = "PascalCase")]
    struct Object {
        key: String,
    }

    let page: Page = quick_xml::de::from_reader(xml).map_err(|_| {
        FetchError::refused("The server returned an invalid S3 object listing. Check the endpoint URL.")
    })?;
    Ok(KeyPage {
        keys: page.contents.into_iter().map(|object| object.key).collect(),
        next_token: page.next_continuation_token.filter(|_| page.is_truncated),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_resolve_to_a_region_bucket_and_key() {
        let check = |host: &str, path: &str, want: Option<(&str, &str, &str)>| {
            let got = parse_location(host, path)
                .map(|location| (location.region.unwrap_or_default(), location.bucket, location.key));
            let want =
                want.map(|(region, bucket, key)| (region.to_owned(), bucket.to_owned(), key.to_owned()));
            assert_eq!(got, want, "{host}{path}");
        };
        check(
            "s3.amazonaws.com",
            "/b/k/l.zip",
            Some(("us-east-1", "b", "k/l.zip")),
        );
        check(
            "s3-eu-west-1.amazonaws.com",
            "/b/k",
            Some(("eu-west-1", "b", "k")),
        );
        check(
            "s3.eu-west-1.amazonaws.com",
            "/b/k%20l",
            Some(("eu-west-1", "b", "k l")),
        );
        check("b.s3.amazonaws.com", "/k", Some(("us-east-1", "b", "k")));
        check(
            "b.s3-eu-west-1.amazonaws.com",
            "/k",
            Some(("eu-west-1", "b", "k")),
        );
        check(
            "b.c.s3.cn-north-1.amazonaws.com.cn",
            "/k/l",
            Some(("cn-north-1", "b.c", "k/l")),
        );
        check("minio.test", "/b/k/l", Some(("", "b", "k/l")));
        check("minio.test", "/b", None);
        check("ec2.amazonaws.com", "/b/k", None);
    }

    #[test]
    fn object_listings_are_parsed() {
        let xml = "<?xml version='1.0'?>\
                   <ListBucketResult><IsTruncated>true</IsTruncated><Contents><Key>a/b&amp;c.tf</Key></Contents>\
                   <Contents><Key>a/&#x64; </Key></Contents>\
                   <NextContinuationToken>t</NextContinuationToken></ListBucketResult>";
        let want = vec!["a/b&c.tf".to_owned(), "a/d ".to_owned()];
        let page = parse_page(xml.as_bytes()).unwrap();
        assert_eq!((page.keys, page.next_token), (want, Some("t".to_owned())));
        assert!(parse_page(b"<ListBucketResult><Contents><Key>open").is_err());
    }
}
