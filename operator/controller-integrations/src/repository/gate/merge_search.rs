//! Searches for a *foreign merge* that a Workspace has not applied yet. A merge is foreign if it may have been allowed
//! by a successful commit status that was posted for another target branch.
//!
//! A commit status belongs to a commit. A pull request can therefore pass its preview for one branch, be retargeted to
//! another, and be merged before it is previewed again.
//!
//! Git hosts list pull requests by their last update, not by their merge. A comment is an update, so an old, applied
//! merge can be listed before a new one. However, a pull request's last update is never earlier than its merge. So the
//! search can end at the first pull request whose last update is earlier than an applied merge.
//!
//! [`Search`] reads the closed pull requests page by page, latest update first, and checks the merges of each page. If
//! it needed several pages, it finally reads the first one again, because an update during the search moves a pull
//! request there.

use ashlar_api::PullRequestState;
use ashlar_clock::Instant;
use ashlar_githost::{HostError, Request};
use async_trait::async_trait;
use jiff::Timestamp;

/// A longer listing is assumed to contain a foreign merge.
const MAX_PAGES: usize = 100;

/// The closed pull requests into one branch.
#[async_trait]
pub(super) trait Listing: Sync {
    /// Also returns whether another page may follow. Page 1 has the latest updates.
    async fn page(&self, number: usize) -> Result<(Vec<Request>, bool), HostError>;

    /// Whether the Workspace has applied this merge.
    async fn is_applied(&self, request: &Request) -> Result<bool, HostError>;

    /// Whether a commit status for another target branch may have allowed this merge.
    async fn is_foreign(&self, request: &Request) -> Result<bool, HostError>;
}

/// The progress of a search. It can continue after a pause, an error or a cancelled request.
#[derive(Default)]
pub(super) struct Search {
    /// Without a revision that the Workspace has applied, no merge can end the search, so it reads only the first page.
    has_applied_revision: bool,
    pages_read: usize,
    /// The remaining merges of the current page. The latest is last.
    unchecked: Vec<Request>,
    /// The time of the latest merge that is known to be applied.
    applied_until: Option<Timestamp>,
    /// The latest update when the search began.
    newest_update: Option<Timestamp>,
    /// The earliest update on the current page.
    oldest_update: Option<Timestamp>,
    /// Whether another page may follow the current one.
    has_more: bool,
    is_first_page_reread: bool,
}

/// Whether both times are known, and the first is earlier.
fn precedes(first: Option<Timestamp>, second: Option<Timestamp>) -> bool {
    first.zip(second).is_some_and(|(first, second)| first < second)
}

impl Search {
    pub(super) fn new(has_applied_revision: bool) -> Self {
        Self {
            has_applied_revision,
            ..Self::default()
        }
    }

    /// Returns whether a foreign merge exists, or `None` if the search is not finished at `pause_at`.
    pub(super) async fn run(
        &mut self,
        listing: &dyn Listing,
        pause_at: Instant,
    ) -> Result<Option<bool>, HostError> {
        loop {
            let answer = self.step(listing).await?;
            if answer.is_some() || Instant::now() >= pause_at {
                return Ok(answer);
            }
        }
    }

    /// Checks one merge, or reads one page.
    async fn step(&mut self, listing: &dyn Listing) -> Result<Option<bool>, HostError> {
        if let Some(request) = self.unchecked.last() {
            // A merge that is earlier than an applied one is applied too. Times have a resolution of one second, so a
            // merge with an equal time may be the later one, and must be checked.
            if !precedes(request.merged_at, self.applied_until) {
                if listing.is_applied(request).await? {
                    self.applied_until = self.applied_until.max(request.merged_at);
                } else if listing.is_foreign(request).await? {
                    return Ok(Some(true));
                }
            }
            self.unchecked.pop();
            return Ok(None);
        }

        // All merges of the current page are checked. Later pages have only older updates. If this page already has an
        // update from before the latest applied merge, they cannot contain an unapplied merge.
        let needs_next_page =
            self.has_applied_revision && self.has_more && !precedes(self.oldest_update, self.applied_until);
        if self.is_first_page_reread || (self.pages_read == 1 && !needs_next_page) {
            return Ok(Some(false));
        }
        if self.pages_read > 0 && !needs_next_page {
            self.reread_first_page(listing).await?;
            return Ok(None);
        }
        if self.pages_read >= MAX_PAGES {
            return Ok(Some(true));
        }

        let newest = self.read(listing, self.pages_read + 1).await?;
        self.newest_update = self.newest_update.or(newest);
        self.pages_read += 1;
        Ok(None)
    }

    /// Reads the first page again. An update during the search may have moved a pull request there from an unread page.
    async fn reread_first_page(&mut self, listing: &dyn Listing) -> Result<(), HostError> {
        self.read(listing, 1).await?;
        self.is_first_page_reread = true;

        // If every pull request on this page was updated after the search began, more such pull requests may be on the
        // next pages. The search then starts again.
        if self.has_more && precedes(self.newest_update, self.oldest_update) {
            *self = Self::new(self.has_applied_revision);
        }
        Ok(())
    }

    /// Makes a page the current one, and returns its latest update.
    async fn read(&mut self, listing: &dyn Listing, number: usize) -> Result<Option<Timestamp>, HostError> {
        let (mut requests, has_more) = listing.page(number).await?;
        let updates: Vec<_> = requests.iter().filter_map(|request| request.updated_at).collect();
        requests.retain(|request| request.state == PullRequestState::Merged);
        requests.sort_by_key(|request| request.merged_at);

        self.unchecked = requests;
        self.has_more = has_more;
        self.oldest_update = updates.iter().copied().min();
        Ok(updates.into_iter().max())
    }
}

#[cfg(test)]
mod tests {
    use std::cmp::Reverse;

    use parking_lot::Mutex;

    use super::*;

    const PAGE_SIZE: usize = 2;

    /// A pull request's kind, the time of its merge, and the time of its last update.
    type Row = (&'static str, i64, i64);

    struct Rows {
        rows: Mutex<Vec<Row>>,
        /// The numbers of the pages that were read.
        pages: Mutex<Vec<usize>>,
    }

    #[async_trait]
    impl Listing for Rows {
        async fn page(&self, number: usize) -> Result<(Vec<Request>, bool), HostError> {
            self.pages.lock().push(number);
            let mut rows = self.rows.lock().clone();
            rows.sort_by_key(|(_, _, updated)| Reverse(*updated));
            let page = rows.iter().skip((number - 1) * PAGE_SIZE).take(PAGE_SIZE);
            Ok((
                page.copied().map(request).collect(),
                number * PAGE_SIZE < rows.len(),
            ))
        }

        async fn is_applied(&self, request: &Request) -> Result<bool, HostError> {
            Ok(request.title == "applied")
        }

        async fn is_foreign(&self, request: &Request) -> Result<bool, HostError> {
            Ok(request.title != "previewed")
        }
    }

    fn request((kind, merged, updated): Row) -> Request {
        let mut request = Request::default();
        (request.title, request.updated_at) = (kind.to_owned(), Timestamp::from_second(updated).ok());
        (request.state, request.merged_at) = match kind {
            "closed" => (PullRequestState::Closed, None),
            _ => (PullRequestState::Merged, Timestamp::from_second(merged).ok()),
        };
        request
    }

    /// Pauses after every step. `later` replaces the `rows` once the first page is read. Also returns the pages that were read.
    async fn check(rows: &[Row], later: &[Row], has_applied_revision: bool) -> (bool, Vec<usize>) {
        let listing = Rows {
            rows: Mutex::new(rows.to_vec()),
            pages: Mutex::default(),
        };
        let mut search = Search::new(has_applied_revision);
        loop {
            let answer = search.run(&listing, Instant::now()).await.unwrap();
            if let Some(answer) = answer {
                return (answer, listing.pages.into_inner());
            }
            *listing.rows.lock() = later.to_vec();
        }
    }

    #[tokio::test]
    async fn the_search_ends_only_at_an_update_before_an_applied_merge() {
        let old = [
            ("applied", 3, 3),
            ("applied", 2, 2),
            ("applied", 1, 1),
            ("applied", 0, 0),
        ];
        let (commented, closed) = (("applied", 4, 90), ("closed", 0, 80));
        for (recent, expected) in [
            (vec![], (false, vec![1])),
            (vec![("foreign", 10, 10)], (true, vec![1])),
            (vec![commented, closed, ("foreign", 10, 10)], (true, vec![1, 2])),
            (
                vec![commented, closed, ("previewed", 10, 10)],
                (false, vec![1, 2, 1]),
            ),
            (vec![("foreign", 10, 10), ("applied", 10, 10)], (true, vec![1])),
            (
                vec![("applied", 10, 11), ("closed", 0, 10), ("foreign", 10, 10)],
                (true, vec![1, 2]),
            ),
        ] {
            let rows = [recent.as_slice(), old.as_slice()].concat();
            assert_eq!(check(&rows, &rows, true).await, expected, "{recent:?}");
        }
    }

    #[tokio::test]
    async fn an_update_between_two_pages_hides_no_merge() {
        let rows = |foreign: i64| {
            [
                ("closed", 0, 21),
                ("closed", 0, 20),
                ("foreign", 10, foreign),
                ("applied", 2, 2),
                ("applied", 1, 1),
            ]
        };
        assert_eq!(check(&rows(10), &rows(30), true).await, (true, vec![1, 2, 3, 1]));
    }

    #[tokio::test]
    async fn the_number_of_pages_is_limited() {
        let rows = [("previewed", 1, 1); MAX_PAGES * PAGE_SIZE + 1];
        assert!(check(&rows, &rows, true).await.0);
        assert_eq!(check(&rows, &rows, false).await, (false, vec![1]));
    }
}
