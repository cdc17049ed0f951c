//! A property test: if `may_match_destroy` predicts that a rule cannot match, the real evaluator must find no match
//! either. The rules and the destroy plans are random. `ASHLAR_TEST_SEED` selects other cases.

use ashlar_api::{Approval, PlanPolicySpec};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};

use super::*;
use crate::Rules;

const RULES: usize = 3000;
const PLANS_PER_RULE: usize = 8;
/// Expressions and plans draw their strings from this list, so that comparisons are often true.
const WORDS: [&str; 10] = [
    "app", "team", "aws_vpc", "create", "delete", "forget", "invoke", "managed", "Request", "",
];

/// The templates that can replace a placeholder in a random expression. A few have the wrong type, or fail.
///
/// - `$B` is a bool, `$N` a number, `$S` a string, `$T` a list of strings and `$L` a list of changes.
/// - `expand` replaces the others itself: `$C` is the current change, `$V` declares a loop variable that becomes the
///   current change, and `$W` is one of the `WORDS`.
#[rustfmt::skip]
fn templates(placeholder: char, is_leaf: bool) -> &'static [&'static str] {
    match (placeholder, is_leaf) {
        ('B', true) => &[
            "true", "false", "$W in $C.actions", "$W in $C.actions", "$C.actions == [$W]", "$S == $W", "$N > 0",
            "$N == 2", "$C.after != null", "$C.before == null", "$C.before.keep", "$C.after.keep",
            "has($C.before.keep)", "has($C.after.keep)", "has($C.typo)", "isUnknown($C.after)",
            "$C.before == $C.after", "$C.?after.?keep.orValue(false)", "$C[?'before'].hasValue()",
        ],
        ('B', false) => &[
            "($B && $B)", "($B && $B)", "($B || $B)", "!($B)", "($B ? $B : $B)", "($B ? false : false)",
            "(($B) == ($B))", "$L.exists($V, $B)", "$L.exists($V, $B)", "!$L.all($V, !($B))", "$L.all($V, $B)",
            "$L.exists_one($V, $B)", "$N > $N", "$N == $N", "$N <= 0.5", "$S < $S", "$S != $N",
            "$S.startsWith($S)", "$S.matches($S)", "$S.matches('^a')", "$S in $T", "$S in {'app': $N}",
            "$T.exists(s, s == $S)", "$T.all(s, s != $S && $B)", "$T == $T", "$L == []", "type($N) == string",
        ],
        ('N', true) => &[
            "0", "1", "plan.creates", "plan.updates", "plan.replaces", "plan.reads", "plan.imports",
            "plan.deletes", "plan.forgets", "plan.moves", "plan.invokes", "plan.drift", "plan.missing",
            "plan.outputs", "$C.before.port",
        ],
        ('N', false) => &[
            "size($L)", "size($T)", "$S.size()", "($N + $N)", "($N / $N)", "($B ? $N : $N)", "($B ? 1 : 1.0)",
            "int($S)",
        ],
        ('S', true) => &[
            "$W", "workspace.name", "workspace.namespace", "$C.type", "$C.module", "$C.mode", "$C.cause",
            "$C['name']", "$C.actions[0]", "$C.actions[1]", "$C.before.secret", "'('",
        ],
        ('S', false) => &["$S.lowerAscii()", "($S + $S)", "($B ? $S : $S)", "string($N)", "$T[0]"],
        ('T', true) => &["$C.actions", "[$W, $W]", "[]"],
        ('T', false) => &[
            "[$S, $S]", "$L.map($V, $S)", "$L.map($V, $B, $S)", "$T.filter(s, $B)", "($T + $T)",
            "($B ? $T : $T)", "$S.split('_')",
        ],
        (_, true) => &["plan.changes"],
        (_, false) => &["plan.changes", "$L.filter($V, $B)", "$L.filter($V, $B)", "($L + $L)", "[$C]"],
    }
}

fn expand(random: &mut StdRng, placeholder: char, depth: usize, change: &str) -> String {
    let is_leaf = depth == 0 || random.random_bool(0.25);
    let mut parts = templates(placeholder, is_leaf).choose(random).unwrap().split('$');
    let mut text = parts.next().unwrap().to_owned();
    let mut change = change;
    for part in parts {
        let (placeholder, rest) = part.split_at(1);
        match placeholder.chars().next().unwrap() {
            'C' => text += change,
            'V' => {
                change = ["c", "d"].choose(random).unwrap();
                text += change;
            }
            'W' => text += &format!("'{}'", WORDS.choose(random).unwrap()),
            inner => text += &expand(random, inner, depth.saturating_sub(1), change),
        }
        text += rest;
    }
    text
}

fn random_rule(random: &mut StdRng) -> PolicyRule {
    let selectors = [
        json!(null),
        json!(null),
        json!({}),
        json!({"actions": ["delete"]}),
        json!({"actions": ["forget", "move", "invoke"]}),
    ];
    let changes = selectors.choose(random).unwrap();
    let change = if changes.is_null() {
        "plan.changes[0]"
    } else {
        "change"
    };
    let depth = random.random_range(1..=4);
    let expression = expand(random, 'B', depth, change);
    let rule = json!({"name": "r", "effect": "Deny", "changes": changes, "expression": expression});
    serde_json::from_value(rule).unwrap()
}

fn random_destroy(random: &mut StdRng, further_actions: &[ChangeAction]) -> Json {
    let mut plan = json!({"resource_changes": [], "resource_drift": [], "action_invocations": []});
    if random.random() {
        plan["output_changes"] = json!({"id": {"actions": ["delete"]}});
    }

    for index in 0..random.random_range(0..=4) {
        let mut entry = json!({"address": format!("a.b[{index}]"), "mode": "managed", "cause": "Request"});
        for field in ["type", "name", "module_address"] {
            entry[field] = json!(WORDS.choose(random));
        }
        let values = [
            json!({}),
            json!({"keep": random.random::<bool>(), "port": index, "secret": "app"}),
        ];
        let values = values.choose(random).unwrap();
        let sensitive = json!({"secret": random.random::<bool>()});
        entry["change"] = json!({"actions": ["delete"], "before": values, "before_sensitive": sensitive});

        let list = match random.random_range(0..5) {
            0 => "resource_drift",
            1 if further_actions.contains(&ChangeAction::Invoke) => {
                entry["config_values"] = values.clone();
                entry["config_unknown"] = json!(random.random::<bool>());
                "action_invocations"
            }
            2 => {
                entry["change"]["actions"] = json!(["forget"]);
                "resource_changes"
            }
            _ => "resource_changes",
        };
        if further_actions.contains(&ChangeAction::Move) && random.random() {
            entry["previous_address"] = json!("a.old");
        }
        plan[list].as_array_mut().unwrap().push(entry);
    }
    plan
}

#[test]
#[expect(clippy::disallowed_methods, reason = "a test may read its seed")]
fn a_rule_that_is_predicted_not_to_match_has_no_result_for_any_destroy() {
    let first: u64 = std::env::var("ASHLAR_TEST_SEED").map_or(0, |seed| seed.parse().unwrap());
    let mut cleared = 0;
    for seed in (first..).take(RULES) {
        let random = &mut StdRng::seed_from_u64(seed);
        let rule = random_rule(random);
        let mut further_actions = vec![ChangeAction::Move, ChangeAction::Invoke];
        further_actions.retain(|_| random.random_bool(0.3));
        let known_name = random.random::<bool>().then_some("app");
        if may_match_destroy(&rule, "team", known_name, &further_actions) {
            continue;
        }
        cleared += 1;

        let policy = PlanPolicySpec {
            rules: vec![rule],
            ..PlanPolicySpec::default()
        };
        let rules = Rules::new([("p", &policy)], &Approval::default());
        for _ in 0..PLANS_PER_RULE {
            let plan = random_destroy(random, &further_actions);
            let name = known_name.unwrap_or(WORDS.choose(random).unwrap());
            let results = rules.evaluate(&plan, "team", name);
            assert_eq!(results, [], "seed {seed}: {:?}\n{plan}", policy.rules[0]);
        }
    }
    assert!(cleared > RULES / 10, "only {cleared} predictions were compared");
}
