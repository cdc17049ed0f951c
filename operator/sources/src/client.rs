//! The public HTTP client for provider downloads. It has the address checks, limits and retries of `http`.

use std::{
    fmt,
    time::{Duration, Instant},
};

use http::header;

use crate::{
    address::Address,
    credentials::{Keyring, Wallet},
    discovery::{Service, discover},
    fault::Fault,
    http::{HttpClient, Request, Response},
    limits::Limits,
    public_registry::PublicRegistry,
    reach::Reach,
};

const PROVIDERS: Service = Service {
    id: "providers.v1",
    what: "provider registry",
};

/// An HTTP client with what it shows to whom. Cheap to clone; needs a Tokio runtime with IO and time.
#[derive(Clone)]
pub struct Client {
    pub(crate) web: HttpClient,
    pub(crate) ring: Keyring,
}

/// A place on a server, with what is shown there and nowhere else.
#[derive(Clone)]
pub struct Endpoint {
    address: Address,
    wallet: Wallet,
}

/// Without what may be a secret.
impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.address.fmt(f)
    }
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Endpoint({})", self.address)
    }
}

/// What a server answers.
pub struct Reply {
    answer: Response,
    wallet: Wallet,
    ring: Keyring,
}

impl Client {
    /// One that reaches what it may, within limits: those of size are for a package.
    pub fn new(limits: Limits, reach: Reach, ring: Keyring) -> Result<Self, Fault> {
        Ok(Self {
            web: HttpClient::new(reach, limits)?,
            ring,
        })
    }

    /// Sets how many times a request is repeated after transient failures. The default is 2.
    #[must_use]
    pub fn with_retries(mut self, retries: u32) -> Self {
        self.web.retries = retries;
        self
    }

    /// The same with another time for all that begins.
    #[must_use]
    pub fn with_time(&self, time: Duration) -> Self {
        let mut own = self.clone();
        own.web.limits.time = time.min(own.web.limits.time);
        own
    }

    /// Until when something that begins now must be done.
    pub fn deadline(&self) -> Instant {
        Instant::now() + self.web.limits.time
    }

    /// The host that serves the providers on `host`, given the choice of public registry.
    pub fn registry_host<'a>(&self, host: &'a str, public: PublicRegistry) -> &'a str {
        public.resolve(host, &self.ring)
    }

    /// Where a host has its registry of providers.
    pub async fn provider_registry(&self, host: &str, deadline: Instant) -> Result<Endpoint, Fault> {
        let (address, wallet) = discover(&self.web, &self.ring, host, PROVIDERS, deadline).await?;
        Ok(Endpoint { address, wallet })
    }

    /// An address at which the token of its host is shown.
    pub fn endpoint(&self, url: &str) -> Result<Endpoint, Fault> {
        let address = Address::parse(url)?;
        let wallet = Wallet::place(&address, self.ring.of_registry(&address));
        Ok(Endpoint { address, wallet })
    }

    /// Asks for what is there. Any status is an answer.
    pub async fn get(
        &self,
        endpoint: &Endpoint,
        accept: &'static str,
        deadline: Instant,
    ) -> Result<Reply, Fault> {
        let request = Request::get(deadline).with(header::ACCEPT, accept);
        Ok(Reply {
            answer: self
                .web
                .send(&endpoint.address, &endpoint.wallet, request)
                .await?,
            wallet: endpoint.wallet.clone(),
            ring: self.ring.clone(),
        })
    }
}

impl Endpoint {
    /// What lies below it.
    pub fn join(&self, path: &str) -> Result<Self, Fault> {
        Ok(Self {
            address: self.address.join(path)?,
            wallet: self.wallet.clone(),
        })
    }

    /// Is all that goes there encrypted?
    pub fn is_encrypted(&self) -> bool {
        self.address.scheme == "https"
    }
}

impl Reply {
    /// The status.
    pub fn status(&self) -> u16 {
        self.answer.status.as_u16()
    }

    /// Did it go well?
    pub fn is_success(&self) -> bool {
        self.answer.status.is_success()
    }

    /// Where it came from in the end, without what may be a secret.
    pub fn address(&self) -> String {
        self.answer.address.to_string()
    }

    /// What it calls its content, without parameters.
    pub fn content_type(&self) -> Option<&str> {
        let value = self.answer.headers.get(header::CONTENT_TYPE)?.to_str().ok()?;
        value.split(';').next().map(str::trim)
    }

    /// The place that the answer names. What was shown to the server that answers is shown there if it is the same one;
    /// elsewhere what a person has for that place, but no registry's token.
    pub fn names(&self, text: &str) -> Result<Endpoint, Fault> {
        let address = self.answer.address.join(text)?;
        if !matches!(&*address.scheme, "http" | "https") {
            return Err(Fault::refused(format!(
                "{} refers to {address}, which is not an HTTP or HTTPS URL.",
                self.answer.address
            )));
        }
        let wallet = if address.origin() == self.answer.address.origin() {
            self.wallet.clone()
        } else {
            Wallet::Ring(self.ring.clone())
        };
        Ok(Endpoint { address, wallet })
    }

    /// A small body as a whole.
    pub async fn small(&mut self, most: usize) -> Result<Vec<u8>, Fault> {
        self.answer.small(most).await
    }

    /// A package, into a file. Fewer bytes than were promised are a fault.
    pub async fn save(&mut self, file: &mut std::fs::File) -> Result<(), Fault> {
        self.answer.save(file).await
    }

    /// What a status that is no success means.
    pub fn failure(&self) -> Fault {
        self.answer.failure()
    }
}
