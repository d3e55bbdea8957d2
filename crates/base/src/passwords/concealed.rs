//! Replaces the known passwords in a value's strings as it's serialized.
//!
//! This can't be done to the finished JSON, where a variant such as `"login"` looks like any other
//! string. A password that happened to match one would make the lab unreadable.

use serde::{Serialize, Serializer, ser};

use super::PasswordMemory;

/// The fields and newtypes that describe where and how a process runs, and never hold a password.
const SETTINGS: [&str; 6] = [
    "Path",
    "environment",
    "hashed",
    "named_options",
    "options",
    "user",
];

/// A value, or a serializer, with the passwords to leave out of its strings.
pub struct Concealed<'a, T>(pub T, pub Option<&'a PasswordMemory>);

impl<'a, T> Concealed<'a, T> {
    fn wrap<U>(&self, name: &str, inner: U) -> Concealed<'a, U> {
        Concealed(inner, self.1.filter(|_| !SETTINGS.contains(&name)))
    }
}

impl<T: Serialize + ?Sized> Serialize for Concealed<'_, &T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(Concealed(serializer, self.1))
    }
}

macro_rules! forward {
    ($($method:ident($($name:ident: $type:ty),*);)*) => {$(
        fn $method(self, $($name: $type),*) -> Result<S::Ok, S::Error> {
            self.0.$method($($name),*)
        }
    )*};
}

macro_rules! forward_compound {
    ($($kind:ident, $method:ident($($name:ident: $type:ty),*);)*) => {$(
        type $kind = Concealed<'a, S::$kind>;

        fn $method(self, $($name: $type),*) -> Result<Self::$kind, S::Error> {
            Ok(Concealed(self.0.$method($($name),*)?, self.1))
        }
    )*};
}

type Name = &'static str;

impl<'a, S: Serializer> Serializer for Concealed<'a, S> {
    type Ok = S::Ok;
    type Error = S::Error;

    forward! {
        serialize_bool(value: bool);
        serialize_i8(value: i8);
        serialize_i16(value: i16);
        serialize_i32(value: i32);
        serialize_i64(value: i64);
        serialize_i128(value: i128);
        serialize_u8(value: u8);
        serialize_u16(value: u16);
        serialize_u32(value: u32);
        serialize_u64(value: u64);
        serialize_u128(value: u128);
        serialize_f32(value: f32);
        serialize_f64(value: f64);
        serialize_char(value: char);
        serialize_bytes(value: &[u8]);
        serialize_none();
        serialize_unit();
        serialize_unit_struct(name: Name);
        serialize_unit_variant(name: Name, index: u32, variant: Name);
    }

    forward_compound! {
        SerializeSeq, serialize_seq(len: Option<usize>);
        SerializeTuple, serialize_tuple(len: usize);
        SerializeTupleStruct, serialize_tuple_struct(name: Name, len: usize);
        SerializeTupleVariant, serialize_tuple_variant(name: Name, index: u32, variant: Name, len: usize);
        SerializeMap, serialize_map(len: Option<usize>);
        SerializeStruct, serialize_struct(name: Name, len: usize);
        SerializeStructVariant, serialize_struct_variant(name: Name, index: u32, variant: Name, len: usize);
    }

    fn serialize_str(self, text: &str) -> Result<S::Ok, S::Error> {
        let concealed = self.1.map(|memory| memory.conceal(text));
        self.0.serialize_str(concealed.as_deref().unwrap_or(text))
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<S::Ok, S::Error> {
        self.0.serialize_some(&Concealed(value, self.1))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: Name,
        value: &T,
    ) -> Result<S::Ok, S::Error> {
        let value = self.wrap(name, value);
        self.0.serialize_newtype_struct(name, &value)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: Name,
        index: u32,
        variant: Name,
        value: &T,
    ) -> Result<S::Ok, S::Error> {
        let value = Concealed(value, self.1);
        self.0
            .serialize_newtype_variant(name, index, variant, &value)
    }
}

macro_rules! compound {
    ($($kind:ident: $method:ident($($name:ident)?) $({ $($extra:tt)* })?;)*) => {$(
        impl<S: ser::$kind> ser::$kind for Concealed<'_, S> {
            type Ok = S::Ok;
            type Error = S::Error;

            fn $method<T: Serialize + ?Sized>(
                &mut self,
                $($name: Name,)?
                value: &T,
            ) -> Result<(), S::Error> {
                let value = Concealed(value, self.1);
                $(let value = value.wrap($name, value.0);)?
                self.0.$method($($name,)? &value)
            }

            $($($extra)*)?

            fn end(self) -> Result<S::Ok, S::Error> {
                self.0.end()
            }
        }
    )*};
}

compound! {
    SerializeSeq: serialize_element();
    SerializeTuple: serialize_element();
    SerializeTupleStruct: serialize_field();
    SerializeTupleVariant: serialize_field();
    SerializeStruct: serialize_field(name);
    SerializeStructVariant: serialize_field(name);
    SerializeMap: serialize_value() {
        fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), S::Error> {
            self.0.serialize_key(key)
        }
    };
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::{passwords::StandIn, saved};

    #[derive(Serialize)]
    #[serde(rename_all = "lowercase")]
    enum Mode {
        Login,
        Script(String),
    }

    #[derive(Serialize)]
    struct Shell {
        modes: [Mode; 2],
        user: &'static str,
        variables: BTreeMap<&'static str, Option<&'static str>>,
    }

    #[test]
    fn only_text_is_concealed() {
        let memory = PasswordMemory::default();
        let stand_in = StandIn::write("login", "ab");
        memory.insert(&stand_in, "login");
        let shell = Shell {
            modes: [Mode::Login, Mode::Script("login.sh".to_owned())],
            user: "login",
            variables: [("login", Some("a login"))].into(),
        };
        assert_eq!(
            saved::write(&Concealed(&shell, Some(&memory))).replace(&stand_in, "*"),
            r#"{"modes":["login",{"script":"*.sh"}],"user":"login","variables":{"login":"a *"}}"#
        );
    }
}
