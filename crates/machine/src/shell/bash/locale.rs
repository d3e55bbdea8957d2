//! How the locale affects patterns and comparisons. The shell uses its own locale variables, even
//! if they aren't exported.

use std::cmp::Ordering;

use super::{Expander, Version};
use crate::{
    shell::pattern::RangeOrder,
    support::collation::{collation_key, is_byte_order_locale, select_locale},
};

pub(super) const NON_ASCII_IN_C_LOCALE: &str = "non-ASCII text in the C locale";
pub(super) const NON_ASCII_IN_SET: &str = "matching non-ASCII text with a class or range";

impl Expander<'_, '_> {
    /// Returns `true` if real Bash would treat each byte as a character.
    pub(super) fn uses_single_bytes(&self) -> bool {
        matches!(self.locale("LC_CTYPE").as_str(), "C" | "POSIX")
    }

    /// Bash 5.2 ignores the locale here because `globasciiranges` is on by default.
    pub(super) fn range_order(&self) -> RangeOrder {
        if self.version() == Version::V5_2 || self.uses_byte_order() {
            RangeOrder::CodePoint
        } else {
            RangeOrder::Dictionary
        }
    }

    pub(super) fn warn_about_range(&mut self, (first, last): (char, char)) {
        self.warn(&format!(
            "the range [{first}-{last}], which depends on the locale"
        ));
    }

    /// Compares two strings for `<` and `>` in `[[ ... ]]`.
    pub(super) fn collate(&mut self, left: &str, right: &str) -> Ordering {
        if self.uses_byte_order() {
            return left.cmp(right);
        }
        self.check_order(left, right);
        collation_key(left).cmp(&collation_key(right))
    }

    pub(super) fn sort_paths(&mut self, paths: &mut [String]) {
        if self.uses_byte_order() {
            paths.sort_unstable();
            return;
        }
        paths.sort_by_cached_key(|path| collation_key(path));
        for pair in paths.windows(2) {
            self.check_order(&pair[0], &pair[1]);
        }
    }

    fn check_order(&mut self, left: &str, right: &str) {
        if !collation_key(left).compares_exactly_with(&collation_key(right)) {
            self.warn("the sort order of punctuation and non-ASCII text");
        }
    }

    pub(super) fn uses_byte_order(&self) -> bool {
        is_byte_order_locale(&self.locale("LC_COLLATE"))
    }

    fn locale(&self, category: &str) -> String {
        select_locale(category, |name| self.shell.variable(name, self.context))
    }
}
