//! What programs report while they run. Events are not saved, and never hold the password of a command that was
//! understood.
//!
//! `crates/lesson/src/events.rs` lists every event with its fields. A debug build of a lab checks each against it.

/// Something that happened in a program: a name with fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ToolEvent {
    name: &'static str,
    fields: Vec<(&'static str, String)>,
}

impl ToolEvent {
    /// Returns an event without fields.
    pub fn new(name: &'static str) -> Self {
        Self { name, fields: Vec::new() }
    }

    /// Returns the refusal of a command that has no user and no password.
    pub fn refused(program: &str, command: &str, reason: &str) -> Self {
        let refused = Self::new("command-refused").with("program", program).with("command", command);
        refused.with("reason", reason).with("placeholder", false).with("right-password", false)
    }

    /// Returns the event for what was printed on the terminal.
    pub fn printed(text: &str) -> Self {
        Self::new("printed").with("line", text).with("lines", text).with("result", text)
    }

    /// Adds a field.
    #[must_use]
    pub fn with(mut self, field: &'static str, value: impl ToString) -> Self {
        self.fields.push((field, value.to_string()));
        self
    }

    /// Adds a field if it has a value.
    #[must_use]
    pub fn with_some(self, field: &'static str, value: Option<String>) -> Self {
        self.with_all(value.map(|value| (field, value)))
    }

    /// Adds several fields.
    #[must_use]
    pub fn with_all(mut self, fields: impl IntoIterator<Item = (&'static str, String)>) -> Self {
        self.fields.extend(fields);
        self
    }

    /// Returns the name.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Returns the names and values of the fields.
    pub fn fields(&self) -> &[(&'static str, String)] {
        &self.fields
    }

    /// Returns the value of a field.
    pub fn field(&self, name: &str) -> Option<&str> {
        self.fields.iter().find(|(field, _)| *field == name).map(|(_, value)| value.as_str())
    }
}
