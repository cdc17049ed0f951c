//! Checks that no string in a status or a diff is interpreted by a Git host, on random comments.

use ashlar_api::{
    CheckPhase, CheckResult, MaskedAttributes, MergeOutcome, MergePhase, PlanReview, PreviewPhase,
    PreviewPlan, PullRequestState, RuleEffect, RuleResult, WorkspacePreview, escape_controls,
};
use serde_json::json;

use super::{
    super::{MAX_BYTES, summarize},
    Fixture, MARKER, resource,
};
use crate::omissions::Following;

/// Separated by commas.
const FRAGMENTS: &str = "`,``,```,\n```\n,\n   ````\n,\n~~~\n,\n/merge\n,\r/close,/,|,\\|,\\,</details>,<details>,</code>,\
    <img src=x>,<!--,-->,<,!--,@all,#1,!2,GH-3,a/b#4,https://example.com,www.example.com,www.,a@example.com,[a](b),\
    ![a](b),&#64;all,:smile:,$$,\n>>>\n,*,_,~,(,),\",kubectl ,. , ,\t,\n,\n\n,\n\n  # a\n  - ,\n  ~ ,<<-EOT\n,\0,\
    \u{1b}[2K,\u{85},\u{a0},\u{2028},\u{202e},é,word";
const DIAGNOSTIC: &str = "DIAGNOSTIC";

/// A linear congruential generator, so that a seed reproduces a failure.
struct Random {
    state: u64,
    fragments: Vec<&'static str>,
}

impl Random {
    fn new(seed: u64) -> Self {
        Self {
            state: seed,
            fragments: FRAGMENTS.split(',').chain([MARKER]).collect(),
        }
    }

    fn below(&mut self, limit: usize) -> usize {
        self.state = self.state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.state >> 33) as usize % limit
    }

    fn pick<T: Copy>(&mut self, values: &[T]) -> T {
        values[self.below(values.len())]
    }

    fn text(&mut self) -> String {
        let limit = self.pick(&[3, 10, 10, 10, 10, 10, 30, 600]);
        let mut text = String::new();
        for _ in 0..self.below(limit) {
            let index = self.below(self.fragments.len());
            text += self.fragments[index];
        }
        text
    }

    fn texts(&mut self, limit: usize) -> Vec<String> {
        (0..self.below(limit)).map(|_| self.text()).collect()
    }

    fn entry(&mut self) -> WorkspacePreview {
        use PreviewPhase::{Denied, Failed, NoChanges, Pending, Planned, Skipped, Unaffected, Waiting};
        let phase = self.pick(&[
            Pending, Waiting, Unaffected, Skipped, NoChanges, Planned, Planned, Denied, Failed,
        ]);
        let plan = PreviewPlan {
            digest: self.text(),
            summary: self.text(),
            destroys: self.pick(&[i64::MIN, 0, 1, i64::MAX]),
            outputs: self.pick(&[-1, 0, 2]),
            ..PreviewPlan::default()
        };
        let rule = RuleResult {
            policy: Some(self.text()),
            rule: self.text(),
            effect: self.pick(&[RuleEffect::Deny, RuleEffect::RequireApproval, RuleEffect::Warn]),
            inconclusive: false,
            message: self.text(),
        };
        let outcome = MergeOutcome {
            phase: self.pick(&[
                MergePhase::AwaitingApproval,
                MergePhase::Failed,
                MergePhase::Applied,
            ]),
            message: self.text(),
        };
        let prefix = if phase == Failed { DIAGNOSTIC } else { "" };
        WorkspacePreview {
            name: self.text(),
            phase,
            reason: Some(self.text()),
            message: Some(format!("{prefix}{}", self.text())),
            plan: matches!(phase, Planned | Denied).then_some(plan),
            destructions: self.texts(12),
            rules: vec![rule],
            notes: self.texts(3),
            outcome: self.pick(&[true, false]).then_some(outcome),
            ..WorkspacePreview::default()
        }
    }

    fn check(&mut self, fixture: &mut Fixture) -> CheckResult {
        use CheckPhase::{Inconclusive, Matched, Passed, Pending};
        let phase = self.pick(&[Pending, Passed, Matched, Inconclusive]);
        let prefix = if phase == Matched { "" } else { DIAGNOSTIC };
        CheckResult {
            rule: self.text(),
            phase,
            message: format!("{prefix}{}", self.text()),
            masked: Some(MaskedAttributes {
                count: self.pick(&[-1, 2, 20]),
                attributes: vec![self.text(), DIAGNOSTIC.to_owned()],
            }),
            output: Some(fixture.add_output(self.texts(50).concat() + DIAGNOSTIC)),
            ..CheckResult::default()
        }
    }

    fn fixture(&mut self) -> Fixture {
        use PullRequestState::{Closed, Merged, Open};
        let length: usize = self.pick(&[1, 2, 3, 5, 10, 100]);
        let mut fixture = Fixture::new((0..length).map(|_| self.entry()));
        fixture.status.state = self.pick(&[Open, Open, Open, Merged, Merged, Closed]);
        fixture.status.head_commit = self.text();
        fixture.status.merge_commit = Some(self.text());
        fixture.omissions.dependents = self.texts(30);
        fixture.omissions.unpreviewed = self.texts(3);
        fixture.omissions.namespaces = self.texts(3);
        let entries = fixture.status.workspaces.iter().take(10);
        let names = Vec::from_iter(entries.map(|entry| entry.name.clone()));
        for name in names {
            let review: PlanReview = serde_json::from_value(json!({
                "provisioners": [{"type": self.text(), "addresses": self.texts(3), "arguments": self.texts(3)}],
                "actions": self.texts(3),
            }))
            .unwrap();
            let changes = ashlar_api::ChangeSet::from([(self.text(), self.texts(12).into_iter().collect())]);
            let forecast = super::Forecast {
                held: changes.clone(),
                pending: changes,
                ..Default::default()
            };
            fixture.forecasts.insert(name.clone(), forecast);
            let (mut diff, usual) = (String::new(), self.text());
            for index in 0..self.pick(&[0, 0, 0, 0, 1, 12]) {
                let address = format!("pot.a[{:?}]", format!("{index}{}", self.text()));
                let attribute = if index % 6 == 0 {
                    self.text()
                } else {
                    usual.clone()
                };
                let sign = self.pick(&['~', '~', '~', '-']);
                diff += &resource(&address, sign, &[&format!("{attribute:?} = {DIAGNOSTIC}")]);
            }
            fixture.add_diff(&name, &review, &(diff + &self.texts(200).concat()));
        }
        for index in 0..length.min(10) {
            let check = self.check(&mut fixture);
            fixture.status.workspaces[index].checks.push(check);
        }
        fixture.is_detailed = self.pick(&[true, true, false]);
        fixture
    }
}

#[test]
fn untrusted_text_is_inert_and_bounded() {
    for seed in 0..200 {
        let fixture = Random::new(seed).fixture();
        let text = fixture.render();
        if let Err(violation) = check(&text) {
            panic!("seed {seed}: {violation}");
        }
        assert!(fixture.is_detailed || !text.contains(DIAGNOSTIC), "seed {seed}");
        let message = summarize(
            Vec::from_iter(&fixture.status.workspaces),
            &fixture.omissions,
            Following::Target,
        );
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b" ,;()._-".contains(&byte);
        assert!(
            message.len() <= 140 && message.bytes().all(is_plain),
            "seed {seed}: {message}"
        );
    }
}

fn require(condition: bool, violation: &str, text: &str) -> Result<(), String> {
    match condition {
        true => Ok(()),
        false => Err(format!("{violation}: {text:?}")),
    }
}

fn check(text: &str) -> Result<(), String> {
    require(text.len() <= MAX_BYTES, "too long", "")?;
    require(escape_controls(text) == text, "control character", text)?;
    let body = text.strip_prefix(MARKER).ok_or("no marker")?;
    let (mut in_fence, mut in_details, mut columns) = (false, false, None);
    for line in body.lines() {
        require(!line.starts_with('/'), "quick action", line)?;
        require(!line.contains("<!--"), "HTML comment", line)?;
        let summary = line.strip_prefix("<details><summary>");
        let summary = summary.and_then(|rest| rest.strip_suffix("</summary>"));
        match (line, summary) {
            ("```", _) if in_fence => in_fence = false,
            _ if in_fence => {
                let is_fence = ["```", "~~~"]
                    .iter()
                    .any(|fence| line.trim_start().starts_with(fence));
                require(!is_fence && !line.starts_with(['`', '~']), "fence", line)?;
            }
            ("```diff" | "```text" | "```shell", _) => in_fence = true,
            ("</details>", _) if in_details => in_details = false,
            (_, Some(name)) if !in_details => {
                let name = name.replacen("Diff of <code>", "", 1).replacen("</code>", "", 1);
                require(!name.contains(['<', '>', '&', '@', '#']), "HTML", line)?;
                in_details = true;
            }
            _ if line.starts_with('|') => {
                let pipes = line.matches('|').count();
                require(*columns.get_or_insert(pipes) == pipes, "table cell", line)?;
                line.split('|').try_for_each(check_inline)?;
            }
            _ => {
                columns = None;
                check_inline(line.trim_start_matches('#'))?;
            }
        }
    }
    require(!in_fence && !in_details, "unclosed block", text)
}

/// Outside code spans, there are only words and punctuation that no host interprets.
fn check_inline(text: &str) -> Result<(), String> {
    let parts = Vec::from_iter(text.split('`'));
    require(parts.len() % 2 == 1 && !text.contains("``"), "code span", text)?;
    for outside in parts.iter().step_by(2) {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b" .,:;()'-*_".contains(&byte);
        require(outside.bytes().all(is_plain), "markup", text)?;
        let is_active = ["www", "example", "GH-3", ":smile:"]
            .iter()
            .any(|word| outside.contains(word));
        require(!is_active, "link or reference", text)?;
    }
    Ok(())
}
