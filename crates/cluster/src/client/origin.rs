//! Where an event of a tool comes from.

/// Who did something on a server, and on which one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventOrigin {
    /// The program that did it.
    pub program: &'static str,
    /// Name of the user who was logged in; empty where nobody was.
    pub by: String,
    /// Address of the server.
    pub address: String,
    /// The command went to this server alone: in server mode.
    pub alone: bool,
    /// The program was started for this one command.
    pub single: bool,
}

impl EventOrigin {
    /// Returns it as fields of an event.
    pub fn fields(&self) -> [(&'static str, String); 5] {
        [
            ("program", self.program.to_owned()),
            ("by", self.by.clone()),
            ("address", self.address.clone()),
            ("alone", self.alone.to_string()),
            ("single", self.single.to_string()),
        ]
    }
}
