//! Builds the histories for the tests of the database's rules.
//!
//! A *script* has steps like `EVENT: FACT FACT`, separated by semicolons. It follows a `create` that applied
//! everything. The real objects last from step to step, and the Workspace is ready unless a step has `is=REASON`.

use ashlar_testkit::testbed::kiln::Role;
use clap::ValueEnum as _;

use crate::stories::mixed::event::{Line, Object};
use crate::stories::mixed::history::{Call, Database, Operation, Real, Response, Step};
use crate::stories::mixed::judge::judge;
use crate::stories::mixed::manifest::database::COMMENT;
use crate::stories::mixed::setup::Setup;
use crate::stories::verdict::{Verdict, assert};

/// Asserts that the first script keeps the promise, and that the second one breaks it.
#[track_caller]
pub(super) fn check(promise: usize, summary: &str, options: &str, keeping: &str, breaking: &str) {
    kept(promise, options, keeping);
    assert::broken(&verdicts(options, breaking), promise, summary, breaking);
}

#[track_caller]
pub(super) fn kept(promise: usize, options: &str, script: &str) {
    assert::kept(&verdicts(options, script), promise, script);
}

/// `options` are those of `create`. Unless they name a stack, `app` has the database.
pub(super) fn verdicts(options: &str, script: &str) -> Vec<Verdict> {
    let stack = if options.contains("--database") {
        ""
    } else {
        "--database app"
    };
    let (mut database, mut setup, mut steps) = (applied(), Setup::default(), Vec::new());

    for text in format!("create {stack} {options}; {script}").split(';') {
        let (event, facts) = text.split_once(':').unwrap_or((text, ""));
        let mut step = Step::new(Line::parse(event).unwrap());
        setup = setup.after(&step.line.event).expect(event);

        database = Database {
            reason: "Applied".to_owned(),
            is_ready: true,
            objects: database.objects,
            roles: database.roles,
            is_cert_due: database.is_cert_due,
            ..Database::default()
        };
        facts.split_whitespace().for_each(|fact| add(&mut database, fact));
        (step.original.database, step.replay.database) = (database.clone(), database.clone());
        steps.push(step);
    }
    judge(&steps)
}

/// Its roles are `owner`, `login` and `copy`, in this order.
fn applied() -> Database {
    let role = |(name, password): (&str, &str)| Role {
        name: name.to_owned(),
        password: password.to_owned(),
        comment: COMMENT.to_owned(),
        connection_limit: 0,
    };
    let roles = [
        ("owner-0", "password-0"),
        ("login", "stored-shared-0"),
        ("copy", "stored-shared-0"),
    ];
    Database {
        objects: Object::value_variants()
            .iter()
            .map(|object| real(*object, 1))
            .collect(),
        roles: roles.map(role).into(),
        ..Database::default()
    }
}

fn real(object: Object, serial: usize) -> Real {
    Real {
        object,
        id: format!("{}-{serial}", object.name()),
        is_recorded: true,
    }
}

fn add(database: &mut Database, fact: &str) {
    let (kind, value) = match fact.split_at(1) {
        parts @ ("+" | "-", _) => parts,
        _ => fact.split_once('=').unwrap_or((fact, "")),
    };
    let object = || Object::of_name(value).expect(fact);
    let call = |operation, response| Call {
        object: object(),
        operation,
        response,
    };

    match kind {
        "is" => (database.reason, database.is_ready) = (value.to_owned(), false),
        "needs" => database.obstacles = [value.to_owned()].into(),
        "pending" => database.pending = [format!("kilnv5_role.{value}")].into(),
        "since" => database.problem_since = Some(value.to_owned()),
        "approved" => database.is_approved = true,
        "blocked" => database.has_waiting_dependent = true,

        "name" => database.roles[0].name = format!("owner-{value}"),
        "password" => database.roles[0].password = format!("password-{value}"),
        "limit" => database.roles[0].connection_limit = value.parse().unwrap(),
        "comment" => value.clone_into(&mut database.roles[0].comment),
        "login" => value.clone_into(&mut database.roles[1].password),
        "copy" => value.clone_into(&mut database.roles[2].password),
        "due" => database.is_cert_due = true,
        "+" => database.objects.push(real(object(), 2)),
        "-" => database.objects.retain(|real| real.object != object()),
        "drop" => {
            let mut objects = database.objects.iter_mut();
            objects.find(|real| real.object == object()).unwrap().is_recorded = false;
        }

        "update" => database.calls.push(call(Operation::Update, Response::Success)),
        "delete" => database.calls.push(call(Operation::Delete, Response::Success)),
        "fail" => database.calls.push(call(Operation::Update, Response::Error)),
        "lie" => database.calls.push(call(Operation::Read, Response::Lie)),
        _ => panic!("unknown fact {fact}"),
    }
}
