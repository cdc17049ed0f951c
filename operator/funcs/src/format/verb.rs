//! Parses and applies one formatting verb, such as `%-8s`.

use ashlar_value::{Number, Type, Value, convert, json};
use unicode_segmentation::UnicodeSegmentation;

use super::digits::{fixed, general, scientific};

/// The maximum width and precision, as in Go's `fmt`.
const MAX_WIDTH: usize = 1_000_000;

/// A verb with its options.
#[derive(Default)]
pub(super) struct Verb {
    zero: bool,
    sharp: bool,
    plus: bool,
    minus: bool,
    space: bool,
    width: Option<usize>,
    precision: Option<usize>,
    letter: char,
}

/// Parses the text after a percent sign. Returns the verb, its explicit argument index and the remaining text.
pub(super) fn parse(text: &str) -> Option<(Verb, Option<usize>, &str)> {
    let mut verb = Verb::default();
    let mut rest = text;
    loop {
        match rest.as_bytes().first()? {
            b'0' => verb.zero = true,
            b'#' => verb.sharp = true,
            b'-' => verb.minus = true,
            b'+' => verb.plus = true,
            b' ' => verb.space = true,
            _ => break,
        }
        rest = &rest[1..];
    }
    let digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();
    let count = digits(rest);
    if count > 0 {
        verb.width = Some(rest[..count].parse().unwrap_or(usize::MAX));
        rest = &rest[count..];
    }
    if let Some(after) = rest.strip_prefix('.') {
        let count = digits(after);
        verb.precision = Some(if count == 0 {
            0
        } else {
            after[..count].parse().unwrap_or(usize::MAX)
        });
        rest = &after[count..];
    }
    let mut index = None;
    if let Some(after) = rest.strip_prefix('[') {
        let count = digits(after);
        if count == 0 || after.starts_with('0') {
            return None;
        }
        index = Some(after[..count].parse().unwrap_or(usize::MAX));
        rest = after[count..].strip_prefix(']')?;
    }
    verb.letter = rest.chars().next().filter(char::is_ascii_alphabetic)?;
    Some((verb, index, &rest[1..]))
}

impl Verb {
    /// Appends the formatted value to `out`.
    pub(super) fn write(&self, out: &mut String, value: &Value) -> Result<(), String> {
        if self.width.unwrap_or(0).max(self.precision.unwrap_or(0)) > MAX_WIDTH {
            return Err(format!("a width or precision above {MAX_WIDTH} is not supported"));
        }
        if self.letter != 'v' && value.is_null() {
            return Err("the value is null".to_owned());
        }
        let number = || convert(value, &Type::Number).map_err(|error| error.message);
        match self.letter {
            'v' => self.write_default(out, value)?,
            't' => {
                let value = convert(value, &Type::Bool).map_err(|error| error.message)?;
                out.push_str(if value.as_bool() == Some(true) {
                    "true"
                } else {
                    "false"
                });
            }
            's' | 'q' => self.string(out, value)?,
            'b' | 'd' | 'o' | 'x' | 'X' => self.integer(out, number()?.as_number())?,
            'e' | 'E' | 'f' | 'g' | 'G' => self.float(out, number()?.as_number())?,
            _ => {
                return Err("unknown verb; use one of v, s, q, t, b, d, o, x, X, e, E, f, g or G".to_owned());
            }
        }
        Ok(())
    }

    fn write_default(&self, out: &mut String, value: &Value) -> Result<(), String> {
        match (value.as_str(), value.as_number()) {
            (Some(text), _) if !self.sharp => self.pad(out, text),
            (_, Some(number)) if !self.sharp => self.pad(out, &general(number, None, 'g')),
            _ => self.pad(out, &as_json(value)?),
        }
        Ok(())
    }

    fn string(&self, out: &mut String, value: &Value) -> Result<(), String> {
        let value = convert(value, &Type::String).map_err(|error| error.message)?;
        let mut text: &str = value.as_str().map(|text| &**text).unwrap_or_default();
        if let Some(limit) = self.precision.filter(|limit| *limit > 0) {
            let end = text
                .grapheme_indices(true)
                .nth(limit)
                .map_or(text.len(), |(offset, _)| offset);
            text = &text[..end];
        }
        if self.letter == 'q' {
            self.pad(out, &as_json(&Value::string(text))?);
        } else {
            self.pad(out, text);
        }
        Ok(())
    }

    /// Pads to the width, counted in grapheme clusters. As in go-cty, zero padding also applies on the right.
    fn pad(&self, out: &mut String, text: &str) {
        let missing = self
            .width
            .unwrap_or(0)
            .saturating_sub(text.graphemes(true).count());
        let padding = if self.zero { "0" } else { " " }.repeat(missing);
        if self.minus {
            out.push_str(text);
            out.push_str(&padding);
        } else {
            out.push_str(&padding);
            out.push_str(text);
        }
    }

    fn sign(&self, negative: bool) -> &'static str {
        if negative {
            "-"
        } else if self.plus {
            "+"
        } else if self.space {
            " "
        } else {
            ""
        }
    }

    fn integer(&self, out: &mut String, number: Option<&Number>) -> Result<(), String> {
        let integer = number
            .filter(|number| number.is_integer())
            .and_then(Number::to_big)
            .ok_or("a whole number is required")?;
        let negative = number.is_some_and(|number| number.sign() < 0);
        let (radix, marker) = match self.letter {
            'b' => (2, "0b"),
            'o' => (8, "0"),
            'x' => (16, "0x"),
            'X' => (16, "0X"),
            _ => (10, ""),
        };
        let mut digits = integer.in_radix(radix).to_string().replace('-', "");
        if self.letter == 'X' {
            digits.make_ascii_uppercase();
        }
        // Zero with a precision of zero produces no output, not even padding.
        if (self.precision, &*digits) != (Some(0), "0") {
            let prefix = [self.sign(negative), if self.sharp { marker } else { "" }].concat();
            let zeros = "0".repeat(self.precision.unwrap_or(0).saturating_sub(digits.len()));
            let zero_fill = self.zero && !self.minus && self.precision.is_none();
            out.push_str(&self.justify(&prefix, &(zeros + &digits), zero_fill));
        }
        Ok(())
    }

    /// Pads a number to the width: with zeros after its prefix, or with spaces on one side.
    fn justify(&self, prefix: &str, digits: &str, zero_fill: bool) -> String {
        let missing = self
            .width
            .unwrap_or(0)
            .saturating_sub(prefix.len() + digits.len());
        match (zero_fill, self.minus) {
            (true, _) => [prefix, &"0".repeat(missing), digits].concat(),
            (false, true) => [prefix, digits, &" ".repeat(missing)].concat(),
            (false, false) => [&" ".repeat(missing), prefix, digits].concat(),
        }
    }

    fn float(&self, out: &mut String, number: Option<&Number>) -> Result<(), String> {
        let number = number.ok_or("a number is required")?;
        let negative = number.sign() < 0 || number.is_negative_zero();
        let magnitude = number.abs();
        let text = match self.letter {
            _ if number.is_infinite() => "Inf".to_owned(),
            'f' => fixed(&magnitude, self.precision.unwrap_or(6)),
            'g' => general(&magnitude, self.precision, 'g'),
            'G' => general(&magnitude, self.precision, 'G'),
            letter => scientific(&magnitude, self.precision.unwrap_or(6), letter),
        };
        // Infinity always has its sign, as in Go.
        let sign = match self.sign(negative) {
            "" if number.is_infinite() => "+",
            sign => sign,
        };
        // Unlike for integers, the zero flag takes precedence over the minus flag.
        out.push_str(&self.justify(sign, &text, self.zero && !number.is_infinite()));
        Ok(())
    }
}

fn as_json(value: &Value) -> Result<String, String> {
    let bytes = json::encode(value, &value.ty()).map_err(|error| error.message)?;
    String::from_utf8(bytes).map_err(|_| "the value cannot be encoded as JSON".to_owned())
}
