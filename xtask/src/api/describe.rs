//! Turns each public item into snapshot entries: one for its declaration, and one for each field,
//! variant, method, and trait implementation.

use std::{cell::RefCell, collections::BTreeSet};

use rustdoc_types::{
    Attribute, Enum, Generics, Id, Impl, Item, ItemEnum, Struct, StructKind, Trait, Type,
    VariantKind, Visibility,
};

use super::{
    exports::{Export, Exports, is_hidden, keyword},
    names::{ShortNames, last_segment},
    signature::{Formatter, prefixed, qualifiers},
    snapshot::Snapshot,
};

/// The automatically implemented traits that callers are likely to depend on.
const AUTO_TRAITS: [&str; 2] = ["Send", "Sync"];

/// Unstable traits that derive macros implement. Programs can't name them.
const INTERNAL_TRAITS: [&str; 2] = ["StructuralPartialEq", "TrivialClone"];

/// Describes everything in `exports`.
pub(super) fn api(exports: &Exports<'_>, names: &ShortNames) -> Snapshot {
    let unnamed = RefCell::default();
    let formatter = |owner| Formatter {
        exports,
        names,
        owner,
        unnamed: &unnamed,
    };
    let mut snapshot = Snapshot::default();
    for (path, export) in &exports.paths {
        let owner = match export {
            Export::Item(id) => *id,
            Export::Foreign(name) => {
                snapshot.extend(path, [format!("= {name}")]);
                continue;
            }
        };
        let main_path = exports.main_path(owner).unwrap_or_default();
        if main_path != path {
            snapshot.extend(path, [format!("= {main_path}")]);
        } else if let Some(item) = exports.workspace.get(owner) {
            snapshot.extend(path, formatter(owner).entries(item));
        }
    }

    // Callers can use the fields of a type that they can't import, such as a component's
    // properties. Those fields can lead to more such types.
    let mut described = BTreeSet::new();
    let next_unnamed = || unnamed.borrow_mut().pop();
    while let Some(owner) = next_unnamed() {
        if let Some(item) = exports.workspace.get(owner)
            && let Some([library, .., name]) = exports.workspace.definition_path(owner)
            && described.insert(owner)
        {
            let path = format!("{library}::(unnamed)::{name}");
            snapshot.extend(&path, formatter(owner).unnamed_entries(item));
        }
    }
    snapshot
}

impl Formatter<'_> {
    fn entries(&self, item: &Item) -> Vec<String> {
        match &item.inner {
            ItemEnum::Struct(definition) => self.struct_entries(item, definition),
            ItemEnum::Enum(definition) => self.enum_entries(item, definition),
            ItemEnum::Trait(definition) => self.trait_entries(item, definition),
            _ => vec![self.declaration(item, "")],
        }
    }

    /// Describes a struct that has no public path. Callers can't construct it except through `html!`.
    fn unnamed_entries(&self, item: &Item) -> Vec<String> {
        let ItemEnum::Struct(Struct {
            kind: StructKind::Plain { fields, .. },
            ..
        }) = &item.inner
        else {
            return Vec::new();
        };
        let mut entries = self.field_entries("", fields);
        entries.extend(self.required_properties(item, fields));
        entries
    }

    /// Lists the fields that `html!` requires, if `item` holds a Yew component's properties.
    fn required_properties(&self, item: &Item, fields: &[Id]) -> Vec<String> {
        let is_default = |attribute: &Attribute| matches!(attribute, Attribute::Other(text) if text.starts_with("#[prop_or"));
        self.items(fields)
            .filter(|field| name(item).ends_with("Props") && !field.attrs.iter().any(is_default))
            .map(|field| format!("requires {}", name(field)))
            .collect()
    }

    fn struct_entries(&self, item: &Item, definition: &Struct) -> Vec<String> {
        let (mut fields, has_private_fields, shape) = match &definition.kind {
            StructKind::Unit => (Vec::new(), false, ";"),
            StructKind::Tuple(fields) => {
                let public: Vec<_> = fields.iter().flatten().copied().collect();
                let has_private_fields = public.len() < fields.len();
                (public, has_private_fields, "()")
            }
            StructKind::Plain {
                fields,
                has_stripped_fields,
            } => (fields.clone(), *has_stripped_fields, ""),
        };

        let mut entries = vec![self.header(item, &definition.generics)];
        if !has_private_fields && is_exhaustive(item) {
            // Only callers that can construct a struct depend on its shape.
            entries[0] += shape;
            entries.push(Snapshot::EXHAUSTIVE.to_owned());
        } else {
            fields = self.offered(&fields, false);
        }
        entries.extend(self.field_entries("", &fields));
        entries.extend(self.required_properties(item, &fields));
        entries.extend(self.impl_entries(&definition.impls));
        entries
    }

    fn enum_entries(&self, item: &Item, definition: &Enum) -> Vec<String> {
        let mut entries = vec![self.header(item, &definition.generics)];
        // Even a hidden variant would break an exhaustive match.
        let variants = if is_exhaustive(item) {
            entries.push(Snapshot::EXHAUSTIVE.to_owned());
            definition.variants.clone()
        } else {
            self.offered(&definition.variants, false)
        };
        for variant in self.items(&variants) {
            let ItemEnum::Variant(contents) = &variant.inner else {
                continue;
            };
            let name = name(variant);
            let payload = match &contents.kind {
                VariantKind::Plain => String::new(),
                VariantKind::Tuple(fields) => {
                    let fields: Vec<_> = fields.iter().flatten().copied().collect();
                    let types = self.fields(&fields).map(|(_, ty)| ty);
                    format!("({})", self.types(types))
                }
                VariantKind::Struct { fields, .. } => {
                    entries.extend(self.field_entries(&format!("{name}."), fields));
                    " {}".to_owned()
                }
            };
            let marker = if is_exhaustive(variant) { "" } else { " .." };
            entries.push(format!("variant {name}{payload}{marker}"));
        }
        entries.extend(self.impl_entries(&definition.impls));
        entries
    }

    fn trait_entries(&self, item: &Item, definition: &Trait) -> Vec<String> {
        let supertraits = prefixed(": ", &self.bounds(&definition.bounds));
        let mut entries = vec![self.header(item, &definition.generics) + &supertraits];
        if definition.is_dyn_compatible {
            entries.push("dyn-compatible".to_owned());
        }
        for member in self.items(&definition.items) {
            let has_default = match &member.inner {
                ItemEnum::Function(function) => function.has_body,
                ItemEnum::AssocConst { value, .. } => value.is_some(),
                _ => false,
            };
            if !has_default || self.exports.offers(self.owner, member, is_hidden(member)) {
                entries.push(self.declaration(member, name(member)));
            }
            if !has_default {
                entries.push(format!("requires {}", name(member)));
            }
        }
        // An implementation for one of the crate's own types is listed under that type.
        for (_, implementation) in self.impls(&definition.implementations) {
            let is_local = matches!(&implementation.for_, Type::ResolvedPath(path)
                if self.exports.workspace.get(self.owner.with(path.id)).is_some());
            if !is_local {
                entries.extend(self.trait_impl(implementation));
            }
        }
        entries
    }

    fn field_entries(&self, prefix: &str, ids: &[Id]) -> Vec<String> {
        self.fields(ids)
            .map(|(name, ty)| format!("field {prefix}{name}: {}", self.ty(ty)))
            .collect()
    }

    fn impl_entries(&self, ids: &[Id]) -> Vec<String> {
        let mut entries = Vec::new();
        for (block, implementation) in self.impls(ids) {
            if implementation.trait_.is_some() {
                entries.extend(self.trait_impl(implementation));
                continue;
            }
            // The methods of a generic type can depend on the bounds of their `impl` block.
            let context = if self.ty(&implementation.for_) == "Self" {
                String::new()
            } else {
                format!(" in {}", self.impl_header(implementation, ""))
            };
            let offered = self.offered(&implementation.items, is_hidden(block));
            let methods = self
                .items(&offered)
                .filter(|member| member.visibility == Visibility::Public);
            entries.extend(methods.map(|member| self.declaration(member, name(member)) + &context));
        }
        entries
    }

    /// Describes a trait implementation, unless it's one that callers can't or don't rely on.
    fn trait_impl(&self, implementation: &Impl) -> Option<String> {
        let path = implementation.trait_.as_ref()?;
        let trait_name = last_segment(&path.path);
        if implementation.is_negative || INTERNAL_TRAITS.contains(&trait_name) {
            return None;
        }
        if implementation.is_synthetic {
            return AUTO_TRAITS
                .contains(&trait_name)
                .then(|| format!("impl {trait_name}"));
        }
        // Its lifetime parameter is always the same, and would only make the entry longer.
        let is_for_self = self.ty(&implementation.for_) == "Self";
        if is_for_self && trait_name == "Deserialize" {
            return Some("impl Deserialize".to_owned());
        }

        let mut entry = if is_for_self && implementation.generics.params.is_empty() {
            format!("impl {}", self.path(path))
        } else {
            self.impl_header(implementation, &format!("{} for ", self.path(path)))
        };
        for member in self.items(&implementation.items) {
            if let ItemEnum::AssocType { type_, .. } = &member.inner {
                entry += &format!("; type {} = {}", name(member), self.types(type_));
            }
        }
        Some(entry)
    }

    fn impl_header(&self, implementation: &Impl, trait_prefix: &str) -> String {
        format!(
            "impl{} {trait_prefix}{}{}",
            self.generic_parameters(&implementation.generics),
            self.ty(&implementation.for_),
            self.where_clause(&implementation.generics)
        )
    }

    fn header(&self, item: &Item, generics: &Generics) -> String {
        let parameters = self.generic_parameters(generics);
        format!(
            "{}{parameters}{}",
            keyword(item),
            self.where_clause(generics)
        )
    }

    /// Describes an item that has no members. `name` is empty if the item's path already has it.
    fn declaration(&self, item: &Item, name: &str) -> String {
        let details = match &item.inner {
            ItemEnum::Function(function) => format!(
                "{}{}{}{}{}",
                self.generic_parameters(&function.generics),
                self.parameters(&function.sig),
                self.where_clause(&function.generics),
                prefixed(" ", qualifiers(&function.header).trim_end()),
                if function.header.is_const {
                    Snapshot::CONST_SUFFIX
                } else {
                    ""
                },
            ),
            ItemEnum::Constant { type_, .. } | ItemEnum::AssocConst { type_, .. } => {
                format!(": {}", self.ty(type_))
            }
            ItemEnum::Static(definition) => format!(": {}", self.ty(&definition.type_)),
            ItemEnum::TypeAlias(alias) => {
                let parameters = self.generic_parameters(&alias.generics);
                format!("{parameters} = {}", self.ty(&alias.type_))
            }
            ItemEnum::AssocType { bounds, .. } => prefixed(": ", &self.bounds(bounds)),
            _ => String::new(),
        };
        format!("{}{}{details}", keyword(item), prefixed(" ", name))
    }

    fn items(&self, ids: &[Id]) -> impl Iterator<Item = &Item> {
        let workspace = self.exports.workspace;
        ids.iter()
            .filter_map(|&id| workspace.get(self.owner.with(id)))
    }

    /// Returns the members in `ids` that callers can rely on.
    fn offered(&self, ids: &[Id], are_all_hidden: bool) -> Vec<Id> {
        let is_offered = |member: &&Item| {
            let is_hidden = are_all_hidden || is_hidden(member);
            self.exports.offers(self.owner, member, is_hidden)
        };
        let members = self.items(ids).filter(is_offered);
        members.map(|member| member.id).collect()
    }

    fn fields(&self, ids: &[Id]) -> impl Iterator<Item = (&str, &Type)> {
        self.items(ids).filter_map(|field| match &field.inner {
            ItemEnum::StructField(ty) => Some((name(field), ty)),
            _ => None,
        })
    }

    /// Iterates over `impl` blocks, without the copies of blanket implementations that rustdoc adds
    /// to every type.
    fn impls(&self, ids: &[Id]) -> impl Iterator<Item = (&Item, &Impl)> {
        self.items(ids).filter_map(|item| match &item.inner {
            ItemEnum::Impl(block) if block.blanket_impl.is_none() => Some((item, block)),
            _ => None,
        })
    }
}

fn name(item: &Item) -> &str {
    item.name.as_deref().unwrap_or_default()
}

fn is_exhaustive(item: &Item) -> bool {
    !item.attrs.contains(&Attribute::NonExhaustive)
}
