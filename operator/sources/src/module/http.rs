//! HTTP module sources: archives, and pages that redirect to a package with `X-Terraform-Get`.

use ashlar_net::address::Address;
use http::header::CONTENT_TYPE;
use quick_xml::{
    events::attributes::Attributes,
    parser::{ElementParser, Parser},
};

use super::{checksum::Checksum, package::PackageFetch};
use crate::{
    archive::ArchiveFormat,
    cache::Content,
    context::run_blocking,
    error::{FetchError, Result, quoted},
    hash::file_digest,
    http::{Request, Response},
};

/// Size limit for a redirect page or a checksum list.
const MAX_PAGE_BYTES: usize = 1 << 20;

/// These formats compress a single file, so they cannot contain a package.
const SINGLE_FILE_EXTENSIONS: [&str; 5] = ["gz", "bz2", "xz", "zst", "zstd"];

impl PackageFetch<'_> {
    pub(crate) async fn fetch_http(&mut self, mut address: Address) -> Result<Content> {
        let requested = address.take_parameter("archive");
        let checksum = address.take_parameter("checksum");
        let format = select_format(requested.as_deref(), &address)?;
        match format {
            Some(format) => self.fetch_archive(address, format, checksum.as_deref()).await,
            None if checksum.is_some() => Err(FetchError::invalid(format!(
                "{address} has a checksum parameter but is not an archive. Remove the checksum, or set the \
                 format, such as ?archive=zip."
            ))),
            None => self.follow_page(address).await,
        }
    }

    async fn fetch_archive(
        &self,
        address: Address,
        format: ArchiveFormat,
        checksum: Option<&str>,
    ) -> Result<Content> {
        let checksum = match checksum {
            Some(text) => Some(self.resolve_checksum(text, &address).await?),
            None => None,
        };

        let staging = self.context.cache.staging()?;
        let mut file = staging.temp_file()?;
        self.get(&address).await?.save(&mut file).await?;

        run_blocking(&self.context, move |context| {
            if let Some(checksum) = checksum {
                checksum.verify(&mut file, &address)?;
            }
            let revision = file_digest(&mut file)?;
            context.store_archive(&staging, file, format, &revision)
        })
        .await
    }

    async fn get(&self, address: &Address) -> Result<Response> {
        let request = Request::get(self.context.deadline);
        let response = self.context.http.send(address, &self.auth(), request).await?;
        response.error_for_status()
    }

    /// Parses the `checksum` parameter of the archive at `address`, and downloads the list that it may refer to.
    async fn resolve_checksum(&self, text: &str, address: &Address) -> Result<Checksum> {
        let Some(list) = text.strip_prefix("file:") else {
            return Checksum::parse(text);
        };

        let list_url = address.join(list)?;
        let mut response = self.get(&list_url).await?;
        let text = read_text(&mut response).await?;
        let name = address.path.rsplit('/').next().unwrap_or_default();
        Checksum::from_list(&text, name).ok_or_else(|| {
            FetchError::absent(format!(
                "The checksum file at {list_url} has no entry for {}.",
                quoted(name)
            ))
        })
    }

    /// Fetches the package that a page refers to in a header or a `meta` element.
    async fn follow_page(&mut self, address: Address) -> Result<Content> {
        let mut url = address.clone();
        url.query = Some(match &address.query {
            Some(query) => format!("{query}&terraform-get=1"),
            None => "terraform-get=1".to_owned(),
        });

        let mut response = self.get(&url).await?;
        let location = match response.header("x-terraform-get") {
            Some(location) => Some(location.to_owned()),
            None => meta_location(&read_text(&mut response).await?),
        };
        let location = location.filter(|location| !location.is_empty()).ok_or_else(|| {
            let content_type = response.header(CONTENT_TYPE);
            FetchError::absent(format!(
                "{address} has no archive extension and returned no module location (content type {}). If \
                 it is an archive, add its format, such as ?archive=zip.",
                quoted(content_type.unwrap_or("unknown"))
            ))
        })?;
        self.follow(&location, &response.address).await
    }
}

async fn read_text(response: &mut Response) -> Result<String> {
    let bytes = response.read_limited(MAX_PAGE_BYTES).await?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// The archive format from the `archive` parameter, or else from the URL's extension. `None` if it is not an archive.
fn select_format(requested: Option<&str>, address: &Address) -> Result<Option<ArchiveFormat>> {
    let reject_single_file = |extension: &str| {
        Err(FetchError::invalid(format!(
            "{address} is a single compressed file (.{extension}). Package the module as a zip or tar archive."
        )))
    };
    match requested {
        Some("false" | "0" | "f" | "F" | "FALSE" | "False") => Ok(None),
        Some(name) if SINGLE_FILE_EXTENSIONS.contains(&name) => reject_single_file(name),
        Some(name) => ArchiveFormat::parse(name).map(Some),
        None => {
            if let Some(format) = ArchiveFormat::from_path(&address.path) {
                return Ok(Some(format));
            }
            let extension = SINGLE_FILE_EXTENSIONS
                .iter()
                .find(|extension| address.path.ends_with(&format!(".{extension}")));
            match extension {
                Some(extension) => reject_single_file(extension),
                None => Ok(None),
            }
        }
    }
}

/// The content of `<meta name="terraform-get" content="…">`.
fn meta_location(page: &str) -> Option<String> {
    // Each element is parsed separately, so malformed markup elsewhere cannot hide it.
    page.split("<meta").skip(1).find_map(|rest| {
        let rest = rest.strip_prefix(char::is_whitespace)?;
        // An apostrophe in an unquoted value looks like an open quotation to the XML parser, which then finds no end of the
        // element. In that case, the next `>` ends it.
        let end = ElementParser::default()
            .feed(rest.as_bytes())
            .or_else(|| rest.find('>'))?;
        let tag = rest.get(..end)?;

        let attribute = |name: &str| {
            let mut all = Attributes::html(tag.strip_suffix('/').unwrap_or(tag), 0);
            all.with_checks(false)
                .flatten()
                .find(|found| found.key.0.eq_ignore_ascii_case(name))
        };
        if attribute("name")?.value != "terraform-get" {
            return None;
        }
        Some(attribute("content")?.value.replace("&amp;", "&"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unquoted_location_can_contain_an_apostrophe() {
        let page = "<meta name=terraform-get content=it's.zip>";
        assert_eq!(meta_location(page).as_deref(), Some("it's.zip"));
    }

    #[test]
    fn a_meta_element_gives_the_package_location() {
        let check =
            |page: &str, want: Option<&str>| assert_eq!(meta_location(page).as_deref(), want, "{page}");
        check(
            "<html><head><meta charset=utf-8>\n<meta name=\"terraform-get\" content=\"git::https://h/r?a=1&amp;b\" /></head>",
            Some("git::https://h/r?a=1&b"),
        );
        check("<meta content='./m.zip' name='terraform-get'>", Some("./m.zip"));
        check("<meta name=terraform-get content=m.zip>", Some("m.zip"));
        check("<meta name=\"go-import\" content=\"x\">", None);
        check(
            "<p '<meta é><meta NAME = terraform-get x Content=é?a&b/>",
            Some("é?a&b"),
        );
        check("<meta name='terraform-get'content='a>b'>", Some("a>b"));
        check("<meta =é é= ><meta a'b='é><meta name=>", None);
        check("<meta name=", None);
        check("", None);
    }

    #[test]
    fn the_format_comes_from_the_parameter_or_the_extension() {
        let check = |requested: Option<&str>, path: &str, want: Result<Option<ArchiveFormat>, ()>| {
            let address = Address::parse(&format!("https://h.test/{path}")).unwrap();
            assert_eq!(
                select_format(requested, &address).map_err(drop),
                want,
                "{requested:?} {path}"
            );
        };
        use crate::archive::Compression::{Bzip2, Gzip, Xz, Zstd};
        check(None, "a.zip", Ok(Some(ArchiveFormat::Zip)));
        check(None, "a.tar.gz", Ok(Some(ArchiveFormat::Tar(Gzip))));
        check(None, "a.TGZ", Ok(Some(ArchiveFormat::Tar(Gzip))));
        check(None, "a.tar.zst", Ok(Some(ArchiveFormat::Tar(Zstd))));
        check(None, "a.gz", Err(()));
        check(None, "a", Ok(None));
        check(Some("false"), "a.zip", Ok(None));
        check(Some("tar.xz"), "a", Ok(Some(ArchiveFormat::Tar(Xz))));
        check(Some("tbz2"), "a.zip", Ok(Some(ArchiveFormat::Tar(Bzip2))));
        check(Some("rar"), "a", Err(()));
    }
}
