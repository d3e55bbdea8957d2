//! Tracks whether a stream of JSON is inside an array or object, without parsing it.

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Nesting {
    depth: usize,
    is_in_string: bool,
    is_escaped: bool,
}

impl Nesting {
    /// Advances past `bytes`. Returns `true` if they're all inside a value that was already open.
    pub(super) fn scan(&mut self, bytes: &[u8]) -> bool {
        let mut stayed_open = self.depth > 0;
        for byte in bytes {
            match byte {
                _ if self.is_escaped => self.is_escaped = false,
                b'"' => self.is_in_string = !self.is_in_string,
                _ if self.is_in_string => self.is_escaped = *byte == b'\\',
                b'[' | b'{' => self.depth += 1,
                b']' | b'}' => self.depth = self.depth.saturating_sub(1),
                _ => {}
            }
            stayed_open &= self.depth > 0;
        }
        stayed_open
    }
}
