//! Functions on RFC 3339 timestamps. The current time comes only from [`crate::FunctionContext`].

mod format;
pub(crate) mod rfc3339;

use ashlar_value::{Type, Value, parse_duration};

use crate::{
    Args, Builtin, Code, FuncError, Purity, Ty, TypeRule,
    builtin::{RETURNS_STRING, text},
};

use self::rfc3339::{Strictness, Time};

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "formatdate",
        doc: "Renders an RFC 3339 timestamp with a layout such as `YYYY/MM/DD hh.mm`. Text in single \
              quotes is literal.",
        params: &[text("format"), text("time")],
        examples: &[
            r#"formatdate("YYYY/MM/DD hh.mm ZZZ", "2031-08-09T17:45:30Z") == "2031/08/09 17.45 UTC""#,
            r#"formatdate("EEEE 'from' H aa", "2031-08-09T17:45:30Z") == "Saturday from 5 pm""#,
        ],
        code: Code::Run(format_date),
        ..RETURNS_STRING
    },
    Builtin {
        name: "plantimestamp",
        doc: "Returns the time at which the plan was created, in RFC 3339 format.",
        purity: Purity::PlanTime,
        not_null: false,
        examples: &["plantimestamp() == plantimestamp()"],
        code: Code::Run(|args| Ok(string_or_unknown(args.context().plan_timestamp()))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "timeadd",
        doc: "Adds a duration, such as `1h30m` or `-10s`, to an RFC 3339 timestamp.",
        params: &[text("timestamp"), text("duration")],
        not_null: false,
        examples: &[r#"timeadd("2031-08-09T17:45:30Z", "36h15m") == "2031-08-11T06:00:30Z""#],
        code: Code::Run(add),
        ..RETURNS_STRING
    },
    Builtin {
        name: "timecmp",
        doc: "Returns -1, 0 or 1 if the first timestamp is before, equal to or after the second.",
        params: &[text("timestamp_a"), text("timestamp_b")],
        result: TypeRule::Is(Ty::Number),
        examples: &[r#"timecmp("2031-08-09T17:45:00+05:30", "2031-08-09T12:15:00Z") == 0"#],
        code: Code::Run(compare),
        ..RETURNS_STRING
    },
    Builtin {
        name: "timestamp",
        doc: "Returns the current UTC time in RFC 3339 format. The result is unknown until apply.",
        purity: Purity::Impure,
        examples: &["timestamp() != null"],
        code: Code::Run(|args| Ok(string_or_unknown(args.context().timestamp()))),
        ..RETURNS_STRING
    },
];

fn string_or_unknown(text: Option<String>) -> Value {
    text.map_or_else(|| Value::unknown(Type::String), Value::string)
}

fn format_date(args: &Args<'_>) -> Result<Value, FuncError> {
    let layout = args.text(0)?;
    let time =
        Time::parse(args.text(1)?, Strictness::Exact).map_err(|reason| FuncError::argument(1, reason))?;

    let text =
        format::format(layout, &time).map_err(|reason| FuncError::argument(0, args.redact(0, reason)))?;
    Ok(Value::string(text))
}

fn add(args: &Args<'_>) -> Result<Value, FuncError> {
    let time = Time::parse(args.text(0)?, Strictness::Exact).map_err(FuncError::call)?;
    let duration = args.text(1)?;

    let Some(nanoseconds) = parse_duration(duration).and_then(|total| i64::try_from(total).ok()) else {
        return Err(FuncError::call(format!(
            "{} is not a valid duration; use the units h, m, s, ms, us or ns, as in 1h30m",
            args.quote(1, duration)
        )));
    };
    Ok(Value::string(time.plus(nanoseconds).to_string()))
}

fn compare(args: &Args<'_>) -> Result<Value, FuncError> {
    let time = |index: usize| {
        Time::parse(args.text(index)?, Strictness::Lenient)
            .map_err(|reason| FuncError::argument(index, reason))
    };
    let ordering = time(0)?.instant().cmp(&time(1)?.instant());
    Ok(Value::number(ordering as i64))
}
