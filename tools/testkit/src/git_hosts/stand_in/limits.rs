//! Rate limits. Each counts in a fixed window that starts with its first request, and all users share it.

use std::time::Duration;

use crate::clock;

const MINUTE: Duration = Duration::from_secs(60);
const HOUR: Duration = Duration::from_secs(3600);

/// A number of requests for each period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quota {
    /// The number of requests.
    pub count: u32,
    /// The length of the window.
    pub period: Duration,
}

/// The rate limits of a stand-in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The primary limit, on all authenticated requests. On GitHub, a 304 response is free.
    pub requests: Quota,
    /// The limits on creating content: comments, edits and statuses on GitHub, and new notes on GitLab.
    pub writes: Vec<Quota>,
}

impl Limits {
    /// The limits of GitHub.com.
    pub fn github() -> Self {
        Self {
            requests: Quota {
                count: 5000,
                period: HOUR,
            },
            writes: vec![
                Quota {
                    count: 80,
                    period: MINUTE,
                },
                Quota {
                    count: 500,
                    period: HOUR,
                },
            ],
        }
    }

    /// The limits of GitLab.com.
    pub fn gitlab() -> Self {
        Self {
            requests: Quota {
                count: 2000,
                period: MINUTE,
            },
            writes: vec![Quota {
                count: 60,
                period: MINUTE,
            }],
        }
    }
}

/// The reason for which a request is rejected, with the seconds until it may be repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Exceeded {
    Requests(u64),
    Writes(u64),
    Forced(u64),
}

pub(super) struct Window {
    pub(super) quota: Quota,
    pub(super) used: u32,
    pub(super) end: Duration,
}

impl Window {
    fn new(quota: Quota) -> Self {
        Self {
            quota,
            used: 0,
            end: Duration::ZERO,
        }
    }

    pub(super) fn remaining(&self) -> u32 {
        self.quota.count - self.used
    }

    /// Starts a new window if necessary. Returns the seconds until its end if it is full.
    fn wait(&mut self, now: Duration) -> Option<u64> {
        if now >= self.end {
            (self.used, self.end) = (0, now + self.quota.period);
        }
        (self.remaining() == 0).then(|| clock::seconds(self.end - now))
    }
}

pub(super) struct Limiter {
    pub(super) requests: Window,
    writes: Vec<Window>,
    blocked_until: Duration,
}

impl Limiter {
    pub(super) fn new(limits: Limits) -> Self {
        Self {
            requests: Window::new(limits.requests),
            writes: limits.writes.into_iter().map(Window::new).collect(),
            blocked_until: Duration::ZERO,
        }
    }

    pub(super) fn block_until(&mut self, end: Duration) {
        self.blocked_until = end;
    }

    /// Counts a request, unless it exceeds a limit.
    pub(super) fn admit(&mut self, now: Duration, is_write: bool) -> Result<(), Exceeded> {
        if let Some(wait) = self.requests.wait(now) {
            return Err(Exceeded::Requests(wait));
        }
        if now < self.blocked_until {
            return Err(Exceeded::Forced(clock::seconds(self.blocked_until - now)));
        }
        if is_write {
            if let Some(wait) = self.writes.iter_mut().filter_map(|window| window.wait(now)).max() {
                return Err(Exceeded::Writes(wait));
            }
            for window in &mut self.writes {
                window.used += 1;
            }
        }
        self.requests.used += 1;
        Ok(())
    }

    /// Returns the primary quota that the last admitted request used.
    pub(super) fn refund(&mut self) {
        self.requests.used -= 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_limit_rejects_until_its_window_ends() {
        let mut limiter = Limiter::new(Limits {
            requests: Quota {
                count: 3,
                period: HOUR,
            },
            writes: vec![Quota {
                count: 1,
                period: MINUTE,
            }],
        });
        for (second, is_write, expected) in [
            (0, true, Ok(())),
            (10, true, Err(Exceeded::Writes(50))),
            (10, false, Ok(())),
            (60, true, Ok(())),
            (600, false, Err(Exceeded::Requests(3000))),
            (3600, true, Ok(())),
        ] {
            assert_eq!(
                limiter.admit(Duration::from_secs(second), is_write),
                expected,
                "{second}"
            );
        }
        limiter.block_until(HOUR + Duration::from_millis(1500));
        assert_eq!(limiter.admit(HOUR, false), Err(Exceeded::Forced(2)));
    }
}
