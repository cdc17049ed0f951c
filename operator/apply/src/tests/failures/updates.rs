//! Updates that fail, before or after they take effect.

use ashlar_plan::Mode;

use super::{
    server::{Account, Failure, Response},
    *,
};

/// A name, a size and a secret.
type Version = [&'static str; 3];

const FIRST: Version = ["a", "1", "old"];

fn module([name, size, secret]: Version) -> String {
    format!(r#"resource "f_box" "a" {{;name = "{name}";size = "{size}";secret = sensitive("{secret}");}}"#)
}

fn accounts([name, size, secret]: Version) -> BTreeMap<String, Account> {
    let account = [("size", size.to_owned()), ("secret", secret.to_owned())];
    [(name.to_owned(), account.into())].into()
}

/// Every version with one of two values in each argument.
fn versions() -> impl Iterator<Item = Version> + Clone {
    (0..8).map(|bits| {
        [
            ["a", "b"][bits & 1],
            ["1", "2"][(bits >> 1) & 1],
            ["old", "new"][bits >> 2],
        ]
    })
}

fn failures() -> impl Iterator<Item = Failure> {
    (0..=3).flat_map(|writes| Response::ALL.map(|response| Failure { writes, response }))
}

/// A stack in which the update from [`FIRST`] to `edit` has failed.
fn after_failure(edit: Version, failure: Failure) -> Stack {
    let mut stack = Stack::applied(&module(FIRST));
    stack.server().failure = Some(failure);
    assert!(!stack.converge(&module(edit)));
    stack
}

const NO_EFFECT: Failure = Failure {
    writes: 0,
    response: Response::Planned,
};

// Guards: guarantee a-failed-update-is-not-done
#[test]
fn one_apply_repairs_any_failed_update_whatever_the_configuration_is_by_then() {
    for (edit, failure) in versions()
        .skip(1)
        .flat_map(|edit| failures().map(move |failure| (edit, failure)))
    {
        for (wanted, reads_by_name) in [
            (edit, false),
            (edit, true),
            (FIRST, false),
            (FIRST, true),
            (["c", "1", "new"], false),
        ] {
            let case = format!("{edit:?} {failure:?} {wanted:?} {reads_by_name}");
            let mut stack = after_failure(edit, failure);
            stack.server().reads_by_name = reads_by_name;

            let plan = stack.planned(&module(wanted));
            assert!(
                matches!(actions(&plan)[..], [Action::Update | Action::NoOp]),
                "{case}"
            );
            assert!(stack.converge(&module(wanted)), "{case}");
            assert_eq!(stack.server().accounts, accounts(wanted), "{case}");
            assert!(!stack.has_unconfirmed_update(), "{case}");
            assert!(!stack.planned(&module(wanted)).has_changes(), "{case}");
        }
    }
}

#[test]
fn a_second_failure_keeps_the_doubts_of_the_first() {
    for first in failures() {
        for (second, wanted) in failures().zip(versions().cycle()) {
            let mut stack = after_failure(["b", "1", "new"], first);
            stack.server().failure = Some(second);
            assert!(!stack.converge(&module(["b", "2", "new"])));

            assert!(stack.converge(&module(wanted)));
            assert_eq!(stack.server().accounts, accounts(wanted), "{first:?} {second:?}");
        }
    }
}

#[test]
fn the_repeated_change_is_not_drift_and_is_planned_without_a_refresh_too() {
    let edit = ["a", "2", "new"];
    for refresh in [true, false] {
        let mut stack = after_failure(edit, NO_EFFECT);
        stack.options.refresh = refresh;

        let result = stack.plan_with(&module(edit), &Unattended);
        let plan = result.plan.unwrap();
        assert_eq!((actions(&plan), plan.drift.len()), (vec![Action::Update], 0));
        assert!(
            result
                .diags
                .to_string()
                .contains("cannot read these attributes: secret"),
            "{}",
            result.diags
        );
    }
}

#[test]
fn a_read_only_attribute_that_the_failed_update_has_changed_is_not_drift() {
    let edit = ["b", "1", "new"];
    for refresh in [true, false] {
        let failure = Failure {
            writes: 3,
            response: Response::Prior,
        };
        let mut stack = after_failure(edit, failure);
        stack.server().reads_by_name = true;
        stack.options.refresh = refresh;

        let plan = stack.planned(&module(edit));
        assert_eq!(plan.drift.len(), 0);
        assert_eq!(plan.changes[0].before.attr("status"), Some(Value::string("b")));
    }
}

#[test]
fn a_rename_to_a_name_that_is_taken_never_adopts_the_other_object() {
    for (response, reads_by_name) in Response::ALL
        .into_iter()
        .flat_map(|response| [(response, false), (response, true)])
    {
        let mut stack = Stack::applied(&module(FIRST));
        let mut all = accounts(["b", "9", "foreign"]);
        stack.server().accounts.extend(all.clone());
        stack.server().reads_by_name = reads_by_name;

        for _ in 0..2 {
            stack.server().failure = Some(Failure { writes: 0, response });
            assert!(!stack.converge(&module(["b", "1", "old"])));
        }

        // Nor does that happen while the object itself is missing.
        let own = stack.server().accounts.remove("a").unwrap();
        assert_eq!(
            actions(&stack.planned(&module(["b", "1", "old"]))),
            [Action::Create]
        );
        stack.server().accounts.insert("a".to_owned(), own);

        assert!(stack.converge(&module(FIRST)));
        all.extend(accounts(FIRST));
        assert_eq!(stack.server().accounts, all);
    }
}

#[test]
fn a_failed_read_does_not_lead_to_the_object_that_has_the_new_name() {
    let edit = module(["b", "1", "old"]);
    let rolled_back = Failure {
        writes: 0,
        response: Response::PlannedWithNewId,
    };
    let stack = after_failure(["b", "1", "old"], rolled_back);
    stack.server().accounts.extend(accounts(["b", "1", "foreign"]));

    stack.server().drops_read = true;
    assert_eq!(actions(&stack.planned(&edit)), [Action::Update]);
}

#[test]
fn an_object_is_destroyed_under_the_name_that_it_really_has() {
    for (failure, mode) in failures().flat_map(|failure| [(failure, Mode::Destroy), (failure, Mode::Normal)])
    {
        let mut stack = after_failure(["b", "1", "old"], failure);
        stack.options.mode = mode;
        let text = if mode == Mode::Destroy {
            module(["b", "1", "old"])
        } else {
            String::new()
        };

        assert!(stack.converge(&text));
        assert_eq!(
            (stack.server().accounts.len(), stack.addresses().len()),
            (0, 0),
            "{failure:?}"
        );
    }
}

#[test]
fn a_doubt_outlasts_a_refresh_only_apply_and_an_outage() {
    let edit = ["a", "1", "new"];
    let mut stack = after_failure(edit, NO_EFFECT);

    stack.options.mode = Mode::RefreshOnly;
    assert!(stack.converge(&module(edit)) && stack.has_unconfirmed_update());
    assert!(!stack.planned(&module(edit)).wants_approval());

    stack.options.mode = Mode::Normal;
    stack.server().is_down = true;
    assert!(!stack.converge(&module(edit)));
    stack.server().is_down = false;
    assert!(stack.converge(&module(edit)));
    assert_eq!(stack.server().accounts, accounts(edit));
}

#[test]
fn a_doubt_does_not_replace_the_object_and_ends_if_the_attribute_is_ignored() {
    let module = |pin: u8, lifecycle: &str| {
        format!(r#"resource "f_box" "a" {{;name = "a";pin = "{pin}";{lifecycle};}}"#)
    };
    let mut stack = Stack::applied(&module(1, ""));
    stack.server().failure = Some(NO_EFFECT);
    assert!(!stack.converge(&module(2, "")));

    assert_eq!(actions(&stack.planned(&module(1, ""))), [Action::NoOp]);
    assert!(stack.converge(&module(1, "")) && stack.has_unconfirmed_update());

    assert!(stack.converge(&module(1, "lifecycle { ignore_changes = [pin] }")));
    assert!(!stack.has_unconfirmed_update());
}

#[test]
fn a_crash_during_an_update_leaves_its_record_in_the_journal() {
    let mut stack = Stack::applied(&module(FIRST));
    let (before, edit) = (stack.state.clone(), ["b", "1", "new"]);
    let store = Recording::default();
    let plan = stack.planned(&module(edit));
    stack.apply_with(&module(edit), &plan, &Unattended, &store, &StopFlag::new());

    let mut records = store.0.into_inner();
    records.pop();
    let (recovered, pending) = ashlar_state::replay(before, &records).unwrap();
    assert_eq!(pending.len(), 1);

    stack.state = recovered;
    assert!(stack.converge(&module(FIRST)));
    assert_eq!(stack.server().accounts, accounts(FIRST));
}

#[derive(Default)]
struct Recording(parking_lot::Mutex<Vec<Record>>);

#[async_trait]
impl RunStore for Recording {
    async fn journal(&self, records: Vec<Record>) -> Result<(), Diags> {
        self.0.lock().extend(records);
        Ok(())
    }

    async fn save(&self, _: Vec<u8>, _: usize) -> Result<(), Diags> {
        Ok(())
    }
}

#[test]
fn without_the_hook_a_failed_update_counts_as_done_as_in_terraform() {
    let edit = ["a", "1", "new"];
    let mut stack = Stack::applied(&module(FIRST));
    stack.server().failure = Some(NO_EFFECT);
    assert!(!stack.converge_with(&module(edit), &NoHooks) && !stack.has_unconfirmed_update());

    for stack in [stack, after_failure(edit, NO_EFFECT)] {
        assert!(
            !stack
                .plan_with(&module(edit), &NoHooks)
                .plan
                .unwrap()
                .has_changes()
        );
    }
}
