//! Sessions of `kubectl ashlar ui`. Other users of the computer can also connect to the loopback address, so a browser must
//! sign in by opening a one-time link that the command prints.

use std::sync::Arc;

use ashlar_client::user::current_user;
use axum::{
    extract::{Query, State},
    http::{HeaderMap, StatusCode, header::SET_COOKIE},
    response::{IntoResponse, Redirect, Response},
};
use kube::Client;
use parking_lot::Mutex;
use serde::Deserialize;

use super::{
    Visitor,
    cookies::{self, is_same_token, random_token},
};
use crate::{
    cluster::{access::Access, user::User},
    problem::{Problem, Result},
};

pub(super) const LINK_PATH: &str = "/auth/link";

pub(crate) struct Local {
    pub(super) origin: String,
    /// The name of the session cookie. It includes the port, because all ports of a host share their cookies.
    cookie_name: String,
    /// The random value of that cookie, which is the same for every browser that signs in.
    session: String,
    /// The token of the latest link, until a browser opens it.
    unused_link: Mutex<Option<String>>,
    visitor: Visitor,
}

#[derive(Deserialize)]
pub(super) struct Link {
    token: String,
}

impl Local {
    pub(crate) async fn new(client: Client, port: u16) -> anyhow::Result<Self> {
        let user = User::from(current_user(&client).await?);
        Ok(Self {
            origin: match port {
                80 => "http://127.0.0.1".to_owned(),
                _ => format!("http://127.0.0.1:{port}"),
            },
            cookie_name: format!("ashlar-{port}"),
            session: random_token(),
            unused_link: Mutex::default(),
            visitor: Visitor {
                access: Access::with_kubeconfig(client, user),
                csrf: random_token(),
                expires_at: None,
            },
        })
    }

    pub(crate) fn new_link(&self) -> String {
        let token = random_token();
        *self.unused_link.lock() = Some(token.clone());
        format!("{}{LINK_PATH}?token={token}", self.origin)
    }

    pub(super) fn visitor(&self, headers: &HeaderMap) -> Result<Visitor> {
        let mut own = cookies::all(headers).filter(|(name, _)| *name == self.cookie_name);
        if !own.any(|(_, value)| is_same_token(value, &self.session)) {
            return Err(Problem::new(
                StatusCode::UNAUTHORIZED,
                "This browser is not signed in",
                "Press Enter in the terminal that runs kubectl ashlar ui, and open the link that it prints.",
            ));
        }
        Ok(self.visitor.clone())
    }
}

/// Handles a one-time link: consumes its token, and sets the session cookie.
pub(super) async fn redeem(
    State(local): State<Arc<Local>>,
    Query(link): Query<Link>,
    headers: HeaderMap,
) -> Result<Response> {
    let redeemed = local
        .unused_link
        .lock()
        .take_if(|token| is_same_token(token, &link.token));
    // A browser that is already signed in may open a used link again.
    if redeemed.is_none() {
        local.visitor(&headers)?;
    }

    let cookie = format!(
        "{}={}; Path=/; HttpOnly; SameSite=Lax",
        local.cookie_name, local.session
    );
    Ok(([(SET_COOKIE, cookie)], Redirect::to("/")).into_response())
}
