//! Amazon S3 and compatible stores. Requests are signed with the caller's access key, or sent anonymously.

use serde::Deserialize;

use crate::{
    address::{Address, encode},
    bucket::{encode_path, split},
    credentials::{Credentials, Wallet},
    fault::Fault,
    http::{Request, Response},
    package::Package,
    sigv4::sign,
};

/// A bucket and what is meant in it.
pub(crate) struct Bucket {
    /// Scheme, host and port.
    endpoint: Address,
    region: String,
    pub(crate) name: String,
    pub(crate) key: String,
    version: Option<String>,
    credentials: Credentials,
}

impl Bucket {
    /// Reads an address; with the kind of archive that it names.
    pub(crate) fn open(package: &Package<'_>, mut address: Address) -> Result<(Self, Option<String>), Fault> {
        let mut credentials = package.ring.of(&address);
        let archive = address.take_parameter("archive");
        let given = ["aws_access_key_id", "aws_access_key_secret", "aws_access_token"]
            .map(|name| address.take_parameter(name).filter(|value| !value.is_empty()));
        if let [Some(key), Some(secret), token] = given {
            credentials.access_key = Some((key, secret, token));
        }
        if address.take_parameter("aws_profile").is_some() {
            return Err(Fault::asked(format!(
                "The aws_profile parameter of {address} is not supported. Provide an access key instead."
            )));
        }
        let version = address.take_parameter("version");
        let region = address.take_parameter("region");
        let place = place(&address.host, &address.path).ok_or_else(|| {
            Fault::asked(format!(
                "{address} is not an S3 URL. Use a URL such as \
                 https://s3.eu-central-1.amazonaws.com/BUCKET/KEY."
            ))
        })?;
        let endpoint = Address {
            host: place.host.unwrap_or_else(|| address.host.clone()),
            path: "/".to_owned(),
            user: None,
            password: None,
            query: None,
            ..address
        };
        let bucket = Self {
            endpoint,
            region: region.or(place.region).unwrap_or_else(|| "us-east-1".to_owned()),
            name: place.bucket,
            key: place.key,
            version,
            credentials,
        };
        Ok((bucket, archive))
    }

    pub(crate) async fn get(&self, package: &Package<'_>, key: &str, named: bool) -> Result<Response, Fault> {
        let path = format!("/{}/{}", encode(&self.name), encode_path(key));
        let query = match self.version.as_ref().filter(|_| named) {
            Some(version) => vec![("versionId", version.clone())],
            None => Vec::new(),
        };
        self.ask(package, path, query).await
    }

    pub(crate) async fn page(
        &self,
        package: &Package<'_>,
        prefix: &str,
        next: Option<&str>,
    ) -> Result<Response, Fault> {
        let mut query = vec![("list-type", "2".to_owned()), ("prefix", prefix.to_owned())];
        if let Some(next) = next {
            query.push(("continuation-token", next.to_owned()));
        }
        self.ask(package, format!("/{}", encode(&self.name)), query).await
    }

    async fn ask(
        &self,
        package: &Package<'_>,
        path: String,
        query: Vec<(&str, String)>,
    ) -> Result<Response, Fault> {
        let mut pairs: Vec<String> = query
            .iter()
            .map(|(name, value)| format!("{}={}", encode(name), encode(value)))
            .collect();
        pairs.sort();
        let address = Address {
            path,
            query: Some(pairs.join("&")).filter(|query| !query.is_empty()),
            ..self.endpoint.clone()
        };
        let mut ask = Request::get(package.deadline);
        if let Some(account) = &self.credentials.access_key {
            sign(&mut ask, &address, "s3", &self.region, account.clone()).await?;
        }
        let wallet = Wallet::place(
            &address,
            Credentials {
                authorities: self.credentials.authorities.clone(),
                ..Credentials::default()
            },
        );
        // A signature is for one address alone, so no redirect is followed.
        let answer = package
            .fetcher
            .web
            .send_without_redirects(&address, &wallet, &ask)
            .await?;
        if answer.status.is_redirection() {
            let region = answer
                .headers
                .get("x-amz-bucket-region")
                .and_then(|region| region.to_str().ok());
            let region = region.map_or(String::new(), |region| format!(" (S3 reports {region})"));
            return Err(Fault::asked(format!(
                "Bucket {} is not in region {}{region}. Set the correct region in the URL.",
                self.name, self.region
            )));
        }
        Ok(answer)
    }
}

struct Place {
    /// Where another host than the address' own is asked.
    host: Option<String>,
    region: Option<String>,
    bucket: String,
    key: String,
}

/// Which bucket and key an address means: Amazon's hosts name region and maybe bucket, others have the bucket in the path.
fn place(host: &str, path: &str) -> Option<Place> {
    let suffix = ["amazonaws.com", "amazonaws.com.cn"]
        .into_iter()
        .find(|suffix| host.strip_suffix(suffix).is_some_and(|rest| rest.ends_with('.')));
    let in_path = |region: Option<String>, host: Option<String>| {
        let mut parts = split(path, 2).into_iter();
        let (bucket, key) = (parts.next()?, parts.next()?);
        (!bucket.is_empty()).then_some(Place {
            host,
            region,
            bucket,
            key,
        })
    };
    let Some(suffix) = suffix else {
        return in_path(None, None);
    };
    let parts: Vec<&str> = host
        .strip_suffix(suffix)?
        .trim_end_matches('.')
        .split('.')
        .collect();
    let regional = |part: &str| {
        let region = part.strip_prefix("s3")?.trim_start_matches('-');
        Some(if region.is_empty() {
            "us-east-1".to_owned()
        } else {
            region.to_owned()
        })
    };
    let endpoint = |region: &str| Some(format!("s3.{region}.{suffix}"));
    match &*parts {
        [service] => {
            let region = regional(service)?;
            in_path(Some(region.clone()), endpoint(&region))
        }
        ["s3", region] => in_path(Some((*region).to_owned()), endpoint(region)),
        [.., "s3", region] => {
            let bucket = parts.get(..parts.len() - 2)?.join(".");
            let host = endpoint(region);
            let key = split(path, 1).into_iter().next()?;
            let region = Some((*region).to_owned());
            Some(Place {
                host,
                region,
                bucket,
                key,
            })
        }
        [.., service] => {
            let region = regional(service)?;
            let bucket = parts.get(..parts.len() - 1)?.join(".");
            let host = endpoint(&region);
            let key = split(path, 1).into_iter().next()?;
            let region = Some(region);
            Some(Place {
                host,
                region,
                bucket,
                key,
            })
        }
        [] => None,
    }
}

/// Parses a `ListObjectsV2` response into its keys and continuation token.
pub(crate) fn read_page(xml: &[u8]) -> Result<(Vec<String>, Option<String>), Fault> {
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
        Fault::refused("The server returned an invalid S3 object listing. Check the endpoint URL.")
    })?;
    let keys = page.contents.into_iter().map(|object| object.key).collect();
    Ok((keys, page.next_continuation_token.filter(|_| page.is_truncated)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_mean_buckets() {
        let check = |host: &str, path: &str, want: Option<(&str, &str, &str)>| {
            let got =
                place(host, path).map(|place| (place.region.unwrap_or_default(), place.bucket, place.key));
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
    fn lists_are_read() {
        let xml = "<?xml version='1.0'?>\
                   <ListBucketResult><IsTruncated>true</IsTruncated><Contents><Key>a/b&amp;c.tf</Key></Contents>\
                   <Contents><Key>a/&#x64; </Key></Contents>\
                   <NextContinuationToken>t</NextContinuationToken></ListBucketResult>";
        let want = vec!["a/b&c.tf".to_owned(), "a/d ".to_owned()];
        assert_eq!(read_page(xml.as_bytes()).unwrap(), (want, Some("t".to_owned())));
        assert!(read_page(b"<ListBucketResult><Contents><Key>open").is_err());
    }
}
