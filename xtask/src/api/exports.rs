//! Finds every public path in the workspace, and picks one of them as each item's main path.
//!
//! An item keeps the main path that it had in the release for as long as that path leads to it.
//! That's why moving or renaming an item isn't a change if a re-export or type alias remains.
//!
//! A path that's `#[doc(hidden)]`, or inside a hidden module, isn't offered unless a release
//! already has it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use rustdoc_types::{Attribute, Item, ItemEnum, Type, Visibility};

use super::{
    rustdoc::{ItemId, Workspace},
    snapshot::{Snapshot, member_name},
};

/// What a public name refers to.
#[derive(Clone, PartialEq)]
pub(super) enum Export {
    Item(ItemId),
    /// An item from outside the workspace, identified by its name there.
    Foreign(String),
}

/// The paths that a workspace offers. A module's contents are listed only under its main path.
pub(super) struct Exports<'a> {
    pub workspace: &'a Workspace,
    pub paths: Vec<(String, Export)>,
    released: &'a Snapshot,
    /// The items that have a path with no hidden segment.
    documented: BTreeSet<ItemId>,
    main_paths: BTreeMap<ItemId, String>,
}

impl<'a> Exports<'a> {
    pub fn find(workspace: &'a Workspace, released: &'a Snapshot) -> Self {
        let mut exports = Self {
            workspace,
            paths: Vec::new(),
            released,
            documented: documented_items(workspace),
            main_paths: BTreeMap::new(),
        };
        // The first path that reaches an item becomes its main path. The first pass follows only
        // released paths, and the second only those that are neither deprecated nor hidden.
        let is_released = |path: &str, item: &Item, _| released.defines(path, keyword(item));
        exports.name_items(is_released);
        exports.name_items(|_, _, is_discouraged| !is_discouraged);
        exports.name_items(|_, _, _| true);

        for (&item, path) in &exports.main_paths {
            for member in exports.offered_members(item, path) {
                let path = format!("{path}::{}", member.name);
                exports.paths.push((path, member.export));
            }
        }
        exports
    }

    /// Returns the main path of the item that `reference` leads to, if that item is public.
    pub fn main_path(&self, reference: ItemId) -> Option<&str> {
        let item = follow_aliases(self.workspace, self.workspace.resolve(reference)?);
        self.main_paths.get(&item).map(String::as_str)
    }

    /// Returns `true` if callers can rely on `member`, which is a method, constant, field, or variant
    /// of `owner`. `is_hidden` says whether it's left out of the documentation.
    pub fn offers(&self, owner: ItemId, member: &Item, is_hidden: bool) -> bool {
        let Some(path) = self.main_paths.get(&owner) else {
            return true;
        };
        let mut released = self.released.get(path).into_iter().flatten();
        (!is_hidden && self.documented.contains(&owner))
            || released.any(|entry| member_name(entry) == member.name.as_deref())
    }

    fn offered_members(&self, module: ItemId, module_path: &str) -> Vec<Member> {
        let mut members = members(self.workspace, module);
        members.retain(|member| {
            let path = format!("{module_path}::{}", member.name);
            (!member.is_hidden && self.documented.contains(&module))
                || self.released.get(&path).is_some()
        });
        members
    }

    /// Iterates over the main paths of the items that can appear in a signature.
    pub fn type_paths(&self) -> impl Iterator<Item = &str> {
        let is_type = |item| Snapshot::TYPE_KEYWORDS.contains(&keyword(item));
        self.main_paths
            .iter()
            .filter(move |(id, _)| self.workspace.get(**id).is_some_and(is_type))
            .map(|(_, path)| path.as_str())
    }

    /// Walks each crate breadth first, naming the unnamed items for which `accept` returns `true`.
    /// Its arguments are the path, the item, and whether the path is deprecated or hidden.
    fn name_items(&mut self, accept: impl Fn(&str, &Item, bool) -> bool) {
        let workspace = self.workspace;
        for root in workspace.roots() {
            let name = workspace.get(root).and_then(|item| item.name.clone());
            let name = name.unwrap_or_default();
            self.main_paths.insert(root, name.clone());

            let mut queue = VecDeque::from([(root, name)]);
            while let Some((module, module_path)) = queue.pop_front() {
                for member in self.offered_members(module, &module_path) {
                    let Export::Item(id) = member.export else {
                        continue;
                    };
                    let path = format!("{module_path}::{}", member.name);
                    let is_accepted = |item| accept(&path, item, member.is_discouraged);
                    let is_crate = workspace.roots().any(|root| root == id);
                    if !is_crate && workspace.get(id).is_some_and(is_accepted) {
                        self.main_paths.entry(id).or_insert_with(|| path.clone());
                    }
                    if self.main_paths.get(&id) == Some(&path) {
                        queue.push_back((id, path));
                    }
                }
            }
        }
    }
}

fn documented_items(workspace: &Workspace) -> BTreeSet<ItemId> {
    let mut documented = BTreeSet::new();
    let mut unvisited: Vec<_> = workspace.roots().collect();
    while let Some(item) = unvisited.pop() {
        if !documented.insert(item) {
            continue;
        }
        for member in members(workspace, item) {
            if let Export::Item(id) = member.export
                && !member.is_hidden
            {
                unvisited.push(id);
            }
        }
    }
    documented
}

/// Returns the word that starts an item's declaration in a snapshot.
pub(super) fn keyword(item: &Item) -> &'static str {
    match item.inner {
        ItemEnum::Module(_) => "mod",
        ItemEnum::Struct(_) => "struct",
        ItemEnum::Enum(_) => "enum",
        ItemEnum::Trait(_) => "trait",
        ItemEnum::TypeAlias(_) | ItemEnum::AssocType { .. } => "type",
        ItemEnum::Function(_) => "fn",
        ItemEnum::Constant { .. } | ItemEnum::AssocConst { .. } => "const",
        ItemEnum::Static(_) => "static",
        ItemEnum::Variant(_) => "variant",
        _ => "item",
    }
}

/// A public name in a module.
struct Member {
    name: String,
    export: Export,
    is_discouraged: bool,
    /// Whether the item or its re-export is `#[doc(hidden)]`.
    is_hidden: bool,
}

/// Lists the public names in `module` in sorted order. Any other kind of item has none.
fn members(workspace: &Workspace, module: ItemId) -> Vec<Member> {
    let mut members = Vec::new();
    add_members(workspace, module, &mut BTreeSet::new(), &mut members);
    members.sort_by(|a, b| (a.is_discouraged, &a.name).cmp(&(b.is_discouraged, &b.name)));
    members
}

fn add_members(
    workspace: &Workspace,
    module: ItemId,
    visited: &mut BTreeSet<ItemId>,
    members: &mut Vec<Member>,
) {
    let Some(ItemEnum::Module(contents)) = workspace.get(module).map(|item| &item.inner) else {
        return;
    };
    // Glob imports can form a cycle.
    if !visited.insert(module) {
        return;
    }

    for id in contents.items.iter().map(|&id| module.with(id)) {
        let Some(item) = workspace.get(id).filter(|item| is_public(item)) else {
            continue;
        };
        let (name, target) = match &item.inner {
            ItemEnum::Use(import) => {
                let target = import.id.and_then(|id| workspace.resolve(module.with(id)));
                match target {
                    Some(source) if import.is_glob => {
                        let first = members.len();
                        add_members(workspace, source, visited, members);
                        for member in &mut members[first..] {
                            member.is_hidden |= is_hidden(item);
                        }
                        continue;
                    }
                    Some(target) => (&import.name, Export::Item(target)),
                    None => {
                        let name = import.source.rsplit("::").next().unwrap_or_default();
                        (&import.name, Export::Foreign(name.to_owned()))
                    }
                }
            }
            _ => match &item.name {
                Some(name) => (name, Export::Item(id)),
                None => continue,
            },
        };
        if is_generated_for_yew(workspace, &target) {
            continue;
        }
        let is_target_hidden =
            matches!(target, Export::Item(id) if workspace.get(id).is_some_and(is_hidden));
        members.push(Member {
            name: name.clone(),
            export: match target {
                Export::Item(id) => Export::Item(follow_aliases(workspace, id)),
                foreign @ Export::Foreign(_) => foreign,
            },
            is_discouraged: item.deprecation.is_some() || is_hidden(item),
            is_hidden: is_hidden(item) || is_target_hidden,
        });
    }
}

fn is_public(item: &Item) -> bool {
    let is_private_module = matches!(&item.inner, ItemEnum::Module(module) if module.is_stripped);
    item.visibility == Visibility::Public && !is_private_module
}

pub(super) fn is_hidden(item: &Item) -> bool {
    item.attrs
        .contains(&Attribute::Other("#[doc(hidden)]".to_owned()))
}

/// Returns `true` for the helpers that `#[derive(Properties)]` generates. Only `html!` uses them,
/// and they follow from the properties' fields.
fn is_generated_for_yew(workspace: &Workspace, export: &Export) -> bool {
    let Export::Item(id) = export else {
        return false;
    };
    workspace.get(*id).is_some_and(|item| {
        let name = item.name.as_deref().unwrap_or_default();
        let is_helper = ["_", "Has", "Check"].iter().any(|it| name.starts_with(it))
            || name.ends_with("Builder");
        is_hidden(item) && name.contains("Props") && is_helper
    })
}

/// Returns the type that `item` is another name for, or else `item` itself.
fn follow_aliases(workspace: &Workspace, item: ItemId) -> ItemId {
    if let Some(ItemEnum::TypeAlias(alias)) = workspace.get(item).map(|item| &item.inner)
        && let Type::ResolvedPath(path) = &alias.type_
        && path.args.is_none()
        && let Some(target) = workspace.resolve(item.with(path.id))
    {
        return follow_aliases(workspace, target);
    }
    item
}
