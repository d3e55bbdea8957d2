//! The stand-ins that replace a password outside an HSM tool, such as in a shell variable.

use dojo_base::{
    bytes::{from_hex, to_hex},
    passwords::{self, PasswordMemory, StandIn},
};

use super::{Hex, Salt, Secret, recorded::MISTAKE_SUFFIXES};
use crate::migrate;

impl Salt {
    /// Returns the [stand-in](passwords) for `password`, and remembers the password. Text that
    /// is published or already has a stand-in is returned unchanged.
    pub fn conceal(&self, password: &str) -> String {
        let Some(memory) = self.memory_for(password) else {
            return password.to_owned();
        };
        let stand_in = self.stand_in(password);
        memory.insert(&stand_in, password);
        stand_in
    }

    /// Keeps a password that a program has accepted out of what's saved from now on.
    pub fn remember(&self, password: &str) {
        if let Some(memory) = self.memory_for(password) {
            memory.insert_accepted(&self.stand_in(password), password);
        }
    }

    /// Notes a password that an HSM tool was given. If it turns out to be a user's, the lab
    /// [remembers](Self::remember) it.
    pub fn offer(&self, password: &str) {
        if let Some(memory) = self.memory_for(password)
            && Secret::from_stand_in(password).is_none()
        {
            memory.offer(password);
        }
    }

    /// Returns `None` if there's no need or no way to conceal `password`.
    fn memory_for(&self, password: &str) -> Option<&PasswordMemory> {
        let is_plain = !password.is_empty() && !passwords::has_stand_in(password);
        (self.memory.as_ref()).filter(|memory| is_plain && !memory.is_published(password))
    }

    /// Like [`Self::conceal`], without remembering the password.
    pub fn stand_in(&self, password: &str) -> String {
        let secret = Secret::from_password(self, password);
        let mistake = MISTAKE_SUFFIXES
            .iter()
            .position(|(mistake, _)| Some(*mistake) == secret.copy_mistake);
        let properties = u8::from(secret.printable)
            | u8::from(secret.placeholder) << 1
            | u8::from(secret.has_colon) << 2
            | mistake.map_or(0, |index| index as u8 + 1) << 3;
        let fields = [&secret.digest.0[..], &[properties]].concat();
        StandIn::write(password, &self.with_check(&fields))
    }

    /// Returns the key under which a password that's made of `parts` is recorded.
    fn joined_key(&self, parts: &str) -> String {
        to_hex(&self.random_bytes(parts))
    }

    /// Encodes a stand-in's fields with check digits, so that a digest that's copied from a saved
    /// lab isn't enough to log in.
    fn with_check(&self, fields: &[u8]) -> String {
        let fields = to_hex(fields);
        let check = to_hex(&self.random_bytes(&fields)[..4]);
        fields + &check
    }
}

impl Secret {
    /// Hashes text that may be made of stand-ins from [`Salt::conceal`].
    pub(super) fn from_shell_text(salt: &Salt, text: &str) -> Self {
        let Some(memory) = &salt.memory else {
            return Self::from_concealed(salt, text)
                .unwrap_or_else(|| Self::from_password(salt, text));
        };
        if !passwords::has_stand_in(text) {
            // A replay will have the stand-ins for its parts instead.
            let parts = memory.conceal_parts(text);
            if parts != text {
                memory.insert_joined(salt.joined_key(&parts), salt.stand_in(text));
            }
            return Self::from_password(salt, text);
        }
        let joined = || {
            let current = memory.joined(&salt.joined_key(text));
            current.or_else(|| migrate::joined_password(memory, text))
        };
        Self::from_concealed(salt, text)
            .or_else(|| Self::from_concealed(salt, &joined()?))
            .unwrap_or_else(|| {
                memory.examine(text);
                Self::from_password(salt, text)
            })
    }

    /// Decodes `text` if all of it is one stand-in from [`Salt::conceal`].
    pub(super) fn from_concealed(salt: &Salt, text: &str) -> Option<Self> {
        let (_, found) = passwords::stand_ins(text).find(|(_, found)| found.word == text)?;
        let hash = from_hex(found.hash)?;
        let (digest, &[properties, ..]) = hash.split_first_chunk::<32>()? else {
            return None;
        };
        let mistake = usize::from(properties >> 3).checked_sub(1);
        (salt.with_check(&hash[..=digest.len()]) == found.hash).then_some(Self {
            digest: Hex(*digest),
            length: found.characters,
            printable: properties & 1 != 0,
            placeholder: properties & 2 != 0,
            has_colon: properties & 4 != 0,
            copy_mistake: mistake.and_then(|index| Some(MISTAKE_SUFFIXES.get(index)?.0)),
        })
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;

    #[test]
    fn concealed_password_is_the_same_secret_even_after_a_reload() {
        let reloaded = Salt::from_seed(1);
        let live = Salt {
            memory: Some(PasswordMemory::default()),
            ..reloaded.clone()
        };
        for password in [
            "horse",
            "<horse>",
            "two horses",
            "a:hörse",
            "“horse”",
            "'horse'",
        ] {
            let word = live.conceal(password);
            assert!(!word.contains("rse"), "{word}");
            let (_, found) = passwords::stand_ins(&word).next().unwrap();
            assert_eq!(found.may_have_space(), password.contains(' '));
            assert_eq!(
                saved::write(&Secret::new(&reloaded, &word)),
                saved::write(&Secret::new(&reloaded, password)),
            );
        }

        let joined = format!("{}-{}", live.conceal("sea"), live.conceal("horse"));
        let whole = Secret::new(&live, "sea-horse");
        assert_eq!(Secret::new(&live, &joined), whole);
    }

    #[test]
    fn digest_from_a_saved_lab_is_not_a_password() {
        let salt = Salt::from_seed(1);
        let secret = Secret::new(&salt, "horse");
        let forged = StandIn::write("horse", &format!("{}0100000000", secret.digest_hex()));
        assert_ne!(Secret::new(&salt, &forged), secret);
    }
}
