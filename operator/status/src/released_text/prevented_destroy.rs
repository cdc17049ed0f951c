//! The failures with which operators up to 0.2.0, and their Jobs, reported that `prevent_destroy` stops a plan.

const PHRASES: [&str; 6] = [
    ", which sets lifecycle.prevent_destroy. Revert the change",
    "the last configuration set lifecycle.prevent_destroy on ",
    "the last applied configuration lacks prevent_destroy on ",
    "the last applied configuration lacks a use of prevent_destroy,",
    "Invalid value for prevent_destroy",
    "Invalid reference in prevent_destroy",
];

/// Whether `status.lastFailure.message` reports such a plan.
pub fn matches(message: &str) -> bool {
    PHRASES.iter().any(|phrase| message.contains(phrase))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_released_sentences_are_recognized() {
        for (message, expected) in [
            (
                "Instance cannot be destroyed (main.tf line 1): This plan would destroy a.b, which sets lifecycle.prevent_destroy. \
                 Revert the change that causes the destruction, or remove prevent_destroy.",
                true,
            ),
            (
                "The source or an input is unavailable, and the last configuration set lifecycle.prevent_destroy on a.b. \
                 Restore it, and remove prevent_destroy.",
                true,
            ),
            (
                "The source or an input is unavailable, and the last applied configuration lacks prevent_destroy on a.b, \
                 which was added later.",
                true,
            ),
            ("Timeout while reading bucket.prevent_destroy.", false),
        ] {
            assert_eq!(matches(message), expected, "{message}");
        }
    }
}
