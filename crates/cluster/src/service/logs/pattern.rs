//! Filter patterns for unstructured log events (`docs/reference/logs.md` §2).

#[derive(Default)]
pub(super) struct FilterPattern<'a> {
    required: Vec<&'a str>,
    excluded: Vec<&'a str>,
    alternatives: Vec<&'a str>,
}

impl<'a> FilterPattern<'a> {
    /// Returns `None` for syntax that isn't simulated.
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let mut pattern = Self::default();
        let mut rest = text.trim();
        while !rest.is_empty() {
            let (list, body) = match rest.split_at_checked(1)? {
                ("-", body) => (&mut pattern.excluded, body),
                ("?", body) => (&mut pattern.alternatives, body),
                _ => (&mut pattern.required, rest),
            };
            let (term, after) = if let Some(quoted) = body.strip_prefix('"') {
                quoted.split_once('"')?
            } else {
                let length = body
                    .bytes()
                    .take_while(|byte| byte.is_ascii_alphanumeric() || *byte == b'_')
                    .count();
                (length > 0).then(|| body.split_at(length))?
            };
            if term.contains('\\') || !(after.is_empty() || after.starts_with(' ')) {
                return None;
            }
            list.push(term);
            rest = after.trim_start();
        }
        let has_only_alternatives = pattern.required.is_empty() && pattern.excluded.is_empty();
        (pattern.alternatives.is_empty() || has_only_alternatives).then_some(pattern)
    }

    pub(super) fn matches(&self, message: &str) -> bool {
        let has = |term: &&str| message.contains(term);
        self.required.iter().all(has)
            && !self.excluded.iter().any(has)
            && (self.alternatives.is_empty() || self.alternatives.iter().any(has))
    }
}
