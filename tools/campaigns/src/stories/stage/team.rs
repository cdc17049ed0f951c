//! Gives each user the chart's roles, and a connection to the API server in their own name.

use std::collections::BTreeMap;

use anyhow::Result;
use serde_json::json;

use crate::stories::team::User;
use ashlar_testkit::testbed::{Api, Testbed};

const BINDINGS: &str = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";
const ROLES: [&str; 3] = ["ashlar-editor", "ashlar-approver", "ashlar-state-admin"];

pub(in crate::stories) fn connect_users(testbed: &Testbed) -> Result<BTreeMap<User, Api>> {
    let subjects = User::TEAM.map(|user| json!({"kind": "User", "name": user.username()}));
    for role in ROLES {
        let binding = json!({
            "metadata": {"name": format!("stories-{role}")},
            "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role},
            "subjects": subjects,
        });
        testbed.api.post(BINDINGS, &binding)?;
    }
    let mut users = BTreeMap::from([(User::Admin, testbed.api.clone())]);
    for user in User::TEAM {
        users.insert(user, testbed.connect_as(user.username())?);
    }
    Ok(users)
}
