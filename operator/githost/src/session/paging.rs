//! Reads every page of a listing. Headers only show whether another page exists; its URL is built here.

use ashlar_api::GitProvider;
use ashlar_sources::ApiResponse;
use serde::de::DeserializeOwned;

use super::Session;
use crate::{
    action::Action,
    error::{HostError, HostErrorKind, Result},
};

const MAX_PAGES: usize = 100;
const PAGE_SIZE: usize = 100;
/// Gitea's default for `MAX_RESPONSE_ITEMS`.
const GITEA_PAGE_SIZE: usize = 50;

impl Session {
    /// Adds the largest page size to the query of `path`.
    pub(crate) fn with_page_size(&self, path: &str) -> String {
        if self.provider == GitProvider::Gitea {
            with_parameter(path, &format!("limit={GITEA_PAGE_SIZE}"))
        } else {
            with_parameter(path, &format!("per_page={PAGE_SIZE}"))
        }
    }

    /// Reads a listing whose pages are arrays.
    pub(crate) async fn list<T: DeserializeOwned>(&self, action: &Action, path: &str) -> Result<Vec<T>> {
        self.list_with(action, path, |page: Vec<T>| page).await
    }

    /// Reads one page of a listing whose pages are arrays. Also returns whether another page may follow.
    pub(crate) async fn page<T: DeserializeOwned>(
        &self,
        action: &Action,
        path: &str,
        number: usize,
    ) -> Result<(Vec<T>, bool)> {
        let path = with_parameter(&self.with_page_size(path), &format!("page={number}"));
        let reply = self.get(action, &path).await?;
        // Gitea returns null instead of an empty array.
        let items = reply.json::<Option<Vec<T>>>()?.unwrap_or_default();
        let has_more = has_next_page(&reply.response, number, items.len(), items.len());
        Ok((items, has_more))
    }

    /// Reads a listing whose headers do not announce the next page.
    pub(crate) async fn list_until_empty<T: DeserializeOwned>(
        &self,
        action: &Action,
        path: &str,
    ) -> Result<Vec<T>> {
        let mut all = Vec::new();
        for number in 1..=MAX_PAGES {
            let (items, _) = self.page::<T>(action, path, number).await?;
            if items.is_empty() {
                return Ok(all);
            }
            all.extend(items);
        }
        Err(too_long(action))
    }

    /// Reads a listing whose pages have the type `P`.
    pub(crate) async fn list_with<P: DeserializeOwned, T>(
        &self,
        action: &Action,
        path: &str,
        items_of: fn(P) -> Vec<T>,
    ) -> Result<Vec<T>> {
        let all = self.list_up_to(action, path, items_of, MAX_PAGES).await?;
        all.ok_or_else(|| too_long(action))
    }

    /// Like [`list_with`](Self::list_with), but returns `None` if the listing exceeds `max_pages`.
    pub(crate) async fn list_up_to<P: DeserializeOwned, T>(
        &self,
        action: &Action,
        path: &str,
        items_of: fn(P) -> Vec<T>,
        max_pages: usize,
    ) -> Result<Option<Vec<T>>> {
        let base = self.url(path);
        let mut all = Vec::new();
        for number in 1..=max_pages {
            // Without a page number, Gitea ignores the page size of some listings.
            let url = if number == 1 && self.provider != GitProvider::Gitea {
                base.clone()
            } else {
                with_parameter(&base, &format!("page={number}"))
            };
            let reply = self.get_url(action, &url).await?;
            let items = items_of(reply.json()?);
            let count = items.len();
            all.extend(items);

            if !has_next_page(&reply.response, number, count, all.len()) {
                // Do not cache a full last page. A new item would start another page, and change only the headers of
                // this one. An ETag covers only the body, so the host would answer "not modified", and the cached
                // headers would hide the new page.
                if count >= PAGE_SIZE {
                    self.forget(&url);
                }
                return Ok(Some(all));
            }
        }
        Ok(None)
    }
}

fn too_long(action: &Action) -> HostError {
    let reason = format!("The listing exceeds the limit of {MAX_PAGES} pages.");
    action.error(HostErrorKind::Unavailable, &reason)
}

fn with_parameter(url: &str, parameter: &str) -> String {
    let separator = if url.contains('?') { '&' } else { '?' };
    format!("{url}{separator}{parameter}")
}

/// Whether another page may follow. `count` is the number of items on page `number`, and `received` is
/// the number on all pages so far.
fn has_next_page(response: &ApiResponse, number: usize, count: usize, received: usize) -> bool {
    let has_link = response
        .headers
        .get_all("link")
        .iter()
        .any(|link| link.to_str().is_ok_and(|link| link.contains("rel=\"next\"")));
    let has_number = response
        .header("x-next-page")
        .is_some_and(|next| !next.trim().is_empty());

    // Some of Gitea's listings report only a total. The total includes hidden items, such as pending reviews, so
    // `received` may never reach it.
    let total = response
        .header("x-total-count")
        .and_then(|total| total.parse::<usize>().ok());
    // A page can be empty because all its items are hidden. An empty page therefore ends the listing only if the total
    // would fit in the pages read so far.
    let may_have_more = |total: usize| count > 0 || number * GITEA_PAGE_SIZE < total;
    let is_incomplete = total.is_some_and(|total| received < total && may_have_more(total));
    has_link || has_number || is_incomplete
}

#[cfg(test)]
mod tests {
    use http::{HeaderMap, HeaderValue};

    use super::*;

    #[test]
    fn each_host_announces_the_next_page_differently() {
        for (name, value, (number, count, received), expected) in [
            ("link", r#"<https://h.test>; rel="next""#, (1, 100, 100), true),
            ("link", r#"<https://h.test>; rel="prev""#, (2, 100, 200), false),
            ("x-next-page", "2", (1, 100, 100), true),
            ("x-next-page", "", (1, 20, 20), false),
            ("x-total-count", "20", (1, 20, 20), false),
            ("x-total-count", "70", (1, 70, 70), false),
            ("x-total-count", "20", (1, 10, 10), true),
            ("x-total-count", "51", (1, 0, 0), true),
            ("x-total-count", "3", (2, 0, 2), false),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(name, HeaderValue::from_static(value));
            let response = ApiResponse::new(200, headers, Vec::new());
            assert_eq!(
                has_next_page(&response, number, count, received),
                expected,
                "{name}: {value}"
            );
        }
    }
}
