//! Reads and writes the comments on a pull request, which GitLab calls notes.

use ashlar_api::GitProvider;
use http::Method;
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::json;

use crate::{
    action::{Access, Action},
    error::Result,
    model::Comment,
    secret::Identity,
    session::Session,
};

/// The author of Ashlar's own comments.
pub(crate) enum OwnUser {
    Id(i64),
    /// The login of an App's bot user. No other user can register a name with brackets.
    Bot(String),
}

#[derive(Deserialize)]
struct WireComment {
    id: i64,
    body: Option<String>,
    #[serde(alias = "author")]
    user: Option<Author>,
    updated_at: Timestamp,
    /// Whether GitLab generated this note for an event. Its author is then the user who caused the event.
    #[serde(default)]
    system: bool,
}

#[derive(Deserialize)]
struct Author {
    id: i64,
    login: Option<String>,
}

impl From<WireComment> for Comment {
    fn from(comment: WireComment) -> Self {
        Self::new(comment.id, comment.body.unwrap_or_default(), comment.updated_at)
    }
}

pub(crate) async fn own_user(session: &Session) -> Result<OwnUser> {
    #[derive(Deserialize)]
    struct App {
        slug: String,
    }

    match &session.secret.identity {
        Identity::Token(_) => {
            let action = session.action(Access::OwnUser, "identify the token's user for");
            let user: Author = session.get_own_user(&action).await?.json()?;
            Ok(OwnUser::Id(user.id))
        }
        Identity::App(app) => {
            let action = session.action(Access::App, "identify the GitHub App for");
            let App { slug } = session.get_app(&action, app).await?.json()?;
            Ok(OwnUser::Bot(format!("{slug}[bot]")))
        }
    }
}

/// The oldest comment by `own` that starts with `marker`.
pub(crate) async fn find(
    session: &Session,
    number: i64,
    own: &OwnUser,
    marker: &str,
) -> Result<Option<Comment>> {
    let action = action(session, "list the comments", number);
    let path = collection_path(session, number);
    let path = match session.provider {
        // Gitea returns all comments in one response.
        GitProvider::Gitea => path,
        GitProvider::GitLab => session.with_page_size(&format!("{path}?order_by=created_at&sort=asc")),
        GitProvider::GitHub | GitProvider::Bitbucket => session.with_page_size(&path),
    };
    Ok(oldest_own(session.list(&action, &path).await?, own, marker))
}

pub(crate) async fn get(session: &Session, number: i64, id: i64) -> Result<Option<Comment>> {
    let action = action(session, "read the comment", number);
    let reply = session.get(&action, &item_path(session, number, id)).await?;
    Ok(reply.optional::<WireComment>()?.map(Comment::from))
}

pub(crate) async fn create(session: &Session, number: i64, text: &str) -> Result<Comment> {
    let action = action(session, "comment", number);
    let path = collection_path(session, number);
    let body = json!({"body": text});
    let reply = session.write(&action, Method::POST, &path, &body).await?;
    reply.json::<WireComment>().map(Comment::from)
}

pub(crate) async fn edit(session: &Session, number: i64, id: i64, text: &str) -> Result<Option<Comment>> {
    let action = action(session, "edit the comment", number);
    let method = if session.provider == GitProvider::GitLab {
        Method::PUT
    } else {
        Method::PATCH
    };
    let path = item_path(session, number, id);
    let body = json!({"body": text});
    let reply = session.write(&action, method, &path, &body).await?;

    Ok(reply.optional::<WireComment>()?.map(|mut comment| {
        // Gitea and GitLab do not advance `updated_at` if the text is unchanged, so use the time of the response.
        comment.updated_at = comment.updated_at.max(reply.host_time());
        comment.into()
    }))
}

fn action(session: &Session, verb: &str, number: i64) -> Action {
    session.action(Access::Comments, &format!("{verb} on pull request {number} of"))
}

fn collection_path(session: &Session, number: i64) -> String {
    if session.provider == GitProvider::GitLab {
        format!("/merge_requests/{number}/notes")
    } else {
        format!("/issues/{number}/comments")
    }
}

fn item_path(session: &Session, number: i64, id: i64) -> String {
    if session.provider == GitProvider::GitLab {
        format!("/merge_requests/{number}/notes/{id}")
    } else {
        format!("/issues/comments/{id}")
    }
}

/// The oldest comment by `own` that starts with `marker`. Anyone can post the marker, so the author must match too.
fn oldest_own(comments: Vec<WireComment>, own: &OwnUser, marker: &str) -> Option<Comment> {
    let is_own = |author: &Author| match own {
        OwnUser::Id(id) => author.id == *id,
        OwnUser::Bot(login) => author.login.as_ref() == Some(login),
    };

    comments
        .into_iter()
        .filter(|comment| !comment.system && comment.user.as_ref().is_some_and(is_own))
        .map(Comment::from)
        .filter(|comment| comment.text.starts_with(marker))
        .min_by_key(|comment| comment.id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_our_own_marked_comments_are_found() {
        let time = "2026-01-02T04:04:05.678+01:00";
        let comments = json!([
            {"id": 1, "body": "<!-- m -->", "user": {"id": 8, "login": "app"}, "updated_at": time},
            {"id": 2, "body": "<!-- m -->", "user": null, "updated_at": time},
            {"id": 3, "body": "> <!-- m -->", "user": {"id": 7}, "updated_at": time},
            {"id": 4, "body": "<!-- m -->", "author": {"id": 7}, "system": true, "updated_at": time},
            {"id": 6, "body": "<!-- m -->", "user": {"id": 7, "login": "app[bot]"}, "updated_at": time},
            {"id": 5, "body": "<!-- m --> a", "author": {"id": 7}, "updated_at": time},
        ]);
        let find = |own: OwnUser| {
            let comments = serde_json::from_str(&comments.to_string()).unwrap();
            oldest_own(comments, &own, "<!-- m -->")
        };
        let comment = find(OwnUser::Id(7)).unwrap();
        assert_eq!(comment.id, 5);
        assert_eq!(comment.updated_at.to_string(), "2026-01-02T03:04:05Z");
        assert_eq!(find(OwnUser::Bot("app[bot]".to_owned())).unwrap().id, 6);
        assert!(find(OwnUser::Id(9)).is_none());
    }
}
