//! Computes the URLs of the state object, STS and DynamoDB. Sends no requests.

use std::net::IpAddr;

use ashlar_net::address::{Address, encode, encode_path};
use ashlar_port::{S3Backend, S3Storage, SecretString};

use super::{is_identifier, profiles::Profile};
use crate::{
    backend::{BackendEnvironment, parse_url},
    error::{FetchError, Result, quoted},
};

pub(super) struct Endpoints {
    pub(super) object: Address,
    pub(super) region: String,
    pub(super) sts: Address,
    pub(super) sts_region: String,
    /// The URL of DynamoDB. An invalid one is reported only if the backend uses a table.
    pub(super) dynamodb: Result<Address>,
}

/// Selects one of AWS's own endpoints for a service.
#[derive(Clone, Copy)]
struct EndpointVariant {
    fips: bool,
    /// Whether the endpoint supports IPv6 in addition to IPv4.
    dualstack: bool,
}

impl Endpoints {
    pub(super) fn resolve(
        storage: &S3Storage,
        workspace: &str,
        environment: &dyn BackendEnvironment,
        profile: Option<&Profile>,
    ) -> Result<Self> {
        let backend = &storage.backend;
        let variable = |name: &str| environment.variable(name);
        let region = backend.region.clone().or_else(|| variable("AWS_REGION"));
        let region = region.or_else(|| variable("AWS_DEFAULT_REGION")).ok_or_else(|| {
            FetchError::invalid("The s3 backend has no region. Set the region argument or AWS_REGION.")
        })?;
        let sts_region = backend.sts_region.clone().unwrap_or_else(|| region.clone());
        if !is_identifier(&region) || !is_identifier(&sts_region) {
            return Err(FetchError::invalid(
                "The region of the s3 backend is invalid. Use a name such as eu-west-1.",
            ));
        }

        // An environment variable takes precedence over the profile: `AWS_ENDPOINT_URL` over `endpoint_url`, for
        // example.
        let setting = |name: &str| {
            variable(&format!("AWS_{}", name.to_ascii_uppercase())).or_else(|| profile?.get(name).cloned())
        };
        let is_enabled = |name: &str| setting(name).is_some_and(|value| value.eq_ignore_ascii_case("true"));
        let variant = EndpointVariant {
            fips: backend
                .use_fips_endpoint
                .unwrap_or_else(|| is_enabled("use_fips_endpoint")),
            dualstack: backend
                .use_dualstack_endpoint
                .unwrap_or_else(|| is_enabled("use_dualstack_endpoint")),
        };

        // The URL of a service, in order of precedence: its argument, its two variables, the setting for all services, and
        // AWS's own host.
        let endpoint = |configured: &Option<SecretString>, service: &str, region: &str| {
            let upper = service.to_ascii_uppercase();
            let url = configured.clone().map(|url| url.0);
            let url = url
                .or_else(|| variable(&format!("AWS_ENDPOINT_URL_{upper}")))
                .or_else(|| variable(&format!("AWS_{upper}_ENDPOINT")))
                .or_else(|| {
                    setting("endpoint_url").filter(|_| !is_enabled("ignore_configured_endpoint_urls"))
                })
                .unwrap_or_else(|| aws_host(service, region, variant));
            parse_endpoint(url, &upper)
        };

        let has_endpoint = backend.s3_endpoint.is_some() || variable("AWS_ENDPOINT_URL_S3").is_some();
        if !has_endpoint && profile.is_some_and(|profile| profile.contains_key("services")) {
            return Err(FetchError::invalid(
                "The services setting of an AWS profile is not supported. Set the endpoints argument instead.",
            ));
        }

        let s3 = endpoint(&backend.s3_endpoint, "s3", &region)?;
        Ok(Self {
            object: object_address(s3, backend, &object_key(storage, workspace)?),
            sts: endpoint(&backend.sts_endpoint, "sts", &sts_region)?,
            dynamodb: endpoint(&storage.dynamodb_endpoint, "dynamodb", &region),
            region,
            sts_region,
        })
    }
}

fn parse_endpoint(url: String, service: &str) -> Result<Address> {
    let url = if url.contains("://") {
        url
    } else {
        format!("https://{url}")
    };
    Ok(Address {
        user: None,
        password: None,
        query: None,
        ..parse_url(&SecretString(url), &format!("{service} endpoint"))?
    })
}

fn aws_host(service: &str, region: &str, variant: EndpointVariant) -> String {
    let EndpointVariant { fips, dualstack } = variant;
    let (domain, dualstack_domain) = match region {
        _ if region.starts_with("cn-") => ("amazonaws.com.cn", "api.amazonwebservices.com.cn"),
        _ if region.starts_with("eusc-") => ("amazonaws.eu", "api.amazonwebservices.eu"),
        _ => ("amazonaws.com", "api.aws"),
    };

    // The regular STS endpoints of GovCloud are its FIPS endpoints.
    let is_implied = service == "sts" && region.starts_with("us-gov-") && !dualstack;
    let fips = if fips && !is_implied { "-fips" } else { "" };
    match (service, dualstack) {
        ("s3", true) => format!("s3{fips}.dualstack.{region}.{domain}"),
        (_, true) => format!("{service}{fips}.{region}.{dualstack_domain}"),
        (_, false) => format!("{service}{fips}.{region}.{domain}"),
    }
}

fn object_key(storage: &S3Storage, workspace: &str) -> Result<String> {
    let key = storage.object_name(workspace);
    // These names are rejected, because URL normalization would make them select another object.
    let is_ambiguous = |segment: &str| matches!(segment, "" | "." | "..");
    if is_ambiguous(&storage.backend.bucket) || is_ambiguous(&key) {
        return Err(FetchError::invalid(format!(
            "The bucket or the object key {} is only an empty, \".\" or \"..\" segment. Check the bucket, key and \
             workspace arguments.",
            quoted(&key)
        )));
    }
    Ok(key)
}

/// The URL of an object at the endpoint `address`. The bucket is in the host name if possible, and otherwise in the
/// path.
fn object_address(mut address: Address, backend: &S3Backend, key: &str) -> Address {
    let bucket = &backend.bucket;
    // A wildcard certificate does not cover a bucket name with dots, so dots are allowed only without TLS.
    let is_host_byte = |byte: u8| {
        byte.is_ascii_lowercase()
            || byte.is_ascii_digit()
            || byte == b'-'
            || (byte == b'.' && address.scheme == "http")
    };
    let fits_host = (3..=63).contains(&bucket.len()) && bucket.bytes().all(is_host_byte);

    // URL normalization would remove the `.` segment of a key such as `./app`. With its slashes percent-encoded, the
    // key is a single segment and stays intact. S3 decodes the slashes again.
    let has_dot_segment = key.split('/').any(|segment| matches!(segment, "." | ".."));
    let key = if has_dot_segment {
        encode(key)
    } else {
        encode_path(key)
    };

    let base = address.path.trim_end_matches('/');
    if backend.use_path_style || !fits_host || address.host.parse::<IpAddr>().is_ok() {
        address.path = format!("{base}/{}/{key}", encode(bucket));
    } else {
        address.path = format!("{base}/{key}");
        address.host = format!("{bucket}.{}", address.host);
    }
    address
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn aws_hosts_depend_on_the_partition() {
        for (service, region, fips, dualstack, expected) in [
            ("s3", "eu-west-1", false, false, "s3.eu-west-1.amazonaws.com"),
            ("s3", "cn-north-1", false, false, "s3.cn-north-1.amazonaws.com.cn"),
            (
                "s3",
                "us-east-1",
                true,
                true,
                "s3-fips.dualstack.us-east-1.amazonaws.com",
            ),
            (
                "sts",
                "us-east-1",
                true,
                false,
                "sts-fips.us-east-1.amazonaws.com",
            ),
            ("sts", "us-east-1", false, true, "sts.us-east-1.api.aws"),
            (
                "sts",
                "us-gov-west-1",
                true,
                false,
                "sts.us-gov-west-1.amazonaws.com",
            ),
        ] {
            let variant = EndpointVariant { fips, dualstack };
            assert_eq!(aws_host(service, region, variant), expected);
        }
    }

    #[test]
    fn the_bucket_is_in_the_host_name_if_possible() {
        for (endpoint, bucket, use_path_style, expected) in [
            ("s3.test", "states", false, "https://states.s3.test/env%3A/a%20b"),
            ("s3.test", "states", true, "https://s3.test/states/env%3A/a%20b"),
            (
                "s3.test",
                "my.states",
                false,
                "https://s3.test/my.states/env%3A/a%20b",
            ),
            (
                "s3.test",
                "other.test/x",
                false,
                "https://s3.test/other.test%2Fx/env%3A/a%20b",
            ),
            (
                "http://u:p@s3.test:9000/base/",
                "my.states",
                false,
                "http://my.states.s3.test:9000/base/env%3A/a%20b",
            ),
            (
                "http://192.0.2.1",
                "states",
                false,
                "http://192.0.2.1/states/env%3A/a%20b",
            ),
        ] {
            let backend = S3Backend {
                bucket: bucket.to_owned(),
                use_path_style,
                ..S3Backend::default()
            };
            let endpoint = parse_endpoint(endpoint.to_owned(), "S3").unwrap();
            assert_eq!(
                object_address(endpoint, &backend, "env:/a b").with_userinfo(),
                expected
            );
        }
    }
}
