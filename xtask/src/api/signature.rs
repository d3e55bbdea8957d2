//! Formats types and signatures as Rust source, without the parameter names.

use std::cell::RefCell;

use rustdoc_types::{
    AssocItemConstraintKind, FunctionHeader, FunctionSignature, GenericArg, GenericArgs,
    GenericBound, GenericParamDef, GenericParamDefKind, Generics, Path, PreciseCapturingArg, Term,
    TraitBoundModifier, Type, WherePredicate,
};

use super::{
    exports::Exports,
    names::{self, ShortNames},
    rustdoc::ItemId,
};

/// Formats the types that appear in one item and its members.
pub(super) struct Formatter<'a> {
    pub exports: &'a Exports<'a>,
    pub names: &'a ShortNames,
    /// The item being described, which is written as `Self`.
    pub owner: ItemId,
    /// Receives the workspace's types that appear in a signature but have no public path.
    pub unnamed: &'a RefCell<Vec<ItemId>>,
}

impl Formatter<'_> {
    pub fn ty(&self, ty: &Type) -> String {
        match ty {
            Type::ResolvedPath(path) => self.path(path),
            Type::Generic(name) | Type::Primitive(name) => name.clone(),
            Type::DynTrait(object) => {
                let traits = object.traits.iter().map(|it| self.path(&it.trait_));
                format!("dyn {}", join(traits.chain(object.lifetime.clone()), " + "))
            }
            Type::FunctionPointer(pointer) => {
                let qualifiers = qualifiers(&pointer.header);
                format!("{qualifiers}fn{}", self.parameters(&pointer.sig))
            }
            Type::Tuple(types) if types.len() == 1 => format!("({},)", self.types(types)),
            Type::Tuple(types) => format!("({})", self.types(types)),
            Type::Slice(element) => format!("[{}]", self.ty(element)),
            Type::Array { type_, len } => format!("[{}; {len}]", self.ty(type_)),
            Type::Pat { type_, .. } => self.ty(type_),
            Type::ImplTrait(bounds) => format!("impl {}", self.bounds(bounds)),
            Type::Infer => "_".to_owned(),
            Type::RawPointer { is_mutable, type_ } => {
                let mutability = if *is_mutable { "mut" } else { "const" };
                format!("*{mutability} {}", self.ty(type_))
            }
            Type::BorrowedRef {
                lifetime,
                is_mutable,
                type_,
            } => {
                let lifetime = lifetime.as_ref().map(|name| format!("{name} "));
                let mutability = if *is_mutable { "mut " } else { "" };
                let lifetime = lifetime.unwrap_or_default();
                format!("&{lifetime}{mutability}{}", self.ty(type_))
            }
            Type::QualifiedPath {
                name,
                args,
                self_type,
                ..
            } => format!(
                "{}::{name}{}",
                self.ty(self_type),
                self.arguments(args.as_deref())
            ),
        }
    }

    pub fn types<'t>(&self, types: impl IntoIterator<Item = &'t Type>) -> String {
        join(types.into_iter().map(|ty| self.ty(ty)), ", ")
    }

    pub fn path(&self, path: &Path) -> String {
        let reference = self.owner.with(path.id);
        let main_path = self.exports.main_path(reference);
        if main_path.is_none() {
            let definition = self.exports.workspace.resolve(reference);
            self.unnamed.borrow_mut().extend(definition);
        }
        let name = match main_path {
            Some(_) if path.args.is_none() && main_path == self.exports.main_path(self.owner) => {
                "Self".to_owned()
            }
            Some(main_path) => self.names.of(main_path).to_owned(),
            None => match self.exports.workspace.definition_path(reference) {
                Some(definition) => names::foreign(definition),
                None => names::last_segment(&path.path).to_owned(),
            },
        };
        name + &self.arguments(path.args.as_deref())
    }

    /// Formats a function's parameters and return type, as in `(&self, u32) -> bool`.
    pub fn parameters(&self, signature: &FunctionSignature) -> String {
        let inputs = signature.inputs.iter().map(|(name, ty)| {
            let ty = self.ty(ty);
            match (name.as_str(), ty.strip_suffix("Self")) {
                ("self", Some(reference)) => format!("{reference}self"),
                ("self", None) => format!("self: {ty}"),
                _ => ty,
            }
        });
        let output = self.output(signature.output.as_ref());
        format!("({}){output}", join(inputs, ", "))
    }

    pub fn bounds(&self, bounds: &[GenericBound]) -> String {
        let bounds = bounds.iter().map(|bound| match bound {
            GenericBound::TraitBound {
                trait_,
                modifier: TraitBoundModifier::Maybe,
                ..
            } => format!("?{}", self.path(trait_)),
            GenericBound::TraitBound { trait_, .. } => self.path(trait_),
            GenericBound::Outlives(lifetime) => lifetime.clone(),
            GenericBound::Use(captured) => {
                let names = captured.iter().map(|it| match it {
                    PreciseCapturingArg::Lifetime(name) | PreciseCapturingArg::Param(name) => {
                        name.clone()
                    }
                });
                format!("use<{}>", join(names, ", "))
            }
        });
        join(bounds, " + ")
    }

    /// Formats the parameters in angle brackets, or returns an empty string if there are none.
    pub fn generic_parameters(&self, generics: &Generics) -> String {
        let parameters = generics.params.iter();
        angle_brackets(parameters.filter_map(|it| self.generic_parameter(it)))
    }

    /// Formats the `where` clause with a leading space, or returns an empty string if there's none.
    pub fn where_clause(&self, generics: &Generics) -> String {
        let predicates = generics.where_predicates.iter().map(|it| match it {
            WherePredicate::BoundPredicate { type_, bounds, .. } => {
                format!("{}: {}", self.ty(type_), self.bounds(bounds))
            }
            WherePredicate::LifetimePredicate { lifetime, outlives } => {
                format!("{lifetime}: {}", outlives.join(" + "))
            }
            WherePredicate::EqPredicate { lhs, rhs } => {
                format!("{} = {}", self.ty(lhs), self.term(rhs))
            }
        });
        prefixed(" where ", &join(predicates, ", "))
    }

    /// Returns `None` for the parameter behind an `impl Trait` argument.
    fn generic_parameter(&self, parameter: &GenericParamDef) -> Option<String> {
        let name = &parameter.name;
        match &parameter.kind {
            GenericParamDefKind::Lifetime { outlives } => {
                Some(format!("{name}{}", prefixed(": ", &outlives.join(" + "))))
            }
            GenericParamDefKind::Type {
                is_synthetic: true, ..
            } => None,
            GenericParamDefKind::Type {
                bounds, default, ..
            } => Some(format!(
                "{name}{}{}",
                prefixed(": ", &self.bounds(bounds)),
                prefixed(" = ", &self.types(default))
            )),
            GenericParamDefKind::Const { type_, .. } => {
                Some(format!("const {name}: {}", self.ty(type_)))
            }
        }
    }

    fn arguments(&self, arguments: Option<&GenericArgs>) -> String {
        match arguments {
            None => String::new(),
            Some(GenericArgs::ReturnTypeNotation) => "(..)".to_owned(),
            Some(GenericArgs::Parenthesized { inputs, output }) => {
                format!("({}){}", self.types(inputs), self.output(output.as_ref()))
            }
            Some(GenericArgs::AngleBracketed { args, constraints }) => {
                let args = args.iter().map(|argument| match argument {
                    GenericArg::Lifetime(name) => name.clone(),
                    GenericArg::Type(ty) => self.ty(ty),
                    GenericArg::Const(constant) => constant.expr.clone(),
                    GenericArg::Infer => "_".to_owned(),
                });
                let constraints = constraints.iter().map(|it| match &it.binding {
                    AssocItemConstraintKind::Equality(term) => {
                        format!("{} = {}", it.name, self.term(term))
                    }
                    AssocItemConstraintKind::Constraint(bounds) => {
                        format!("{}: {}", it.name, self.bounds(bounds))
                    }
                });
                angle_brackets(args.chain(constraints))
            }
        }
    }

    fn output(&self, output: Option<&Type>) -> String {
        prefixed(" -> ", &self.types(output))
    }

    fn term(&self, term: &Term) -> String {
        match term {
            Term::Type(ty) => self.ty(ty),
            Term::Constant(constant) => constant.expr.clone(),
        }
    }
}

/// Formats the keywords that precede `fn`, other than `const`, each with a trailing space.
pub(super) fn qualifiers(header: &FunctionHeader) -> String {
    let keywords = [
        (header.is_async, "async "),
        (header.is_unsafe, "unsafe "),
        (header.abi != rustdoc_types::Abi::Rust, "extern "),
    ];
    let present = keywords.into_iter().filter(|(is_present, _)| *is_present);
    present.map(|(_, keyword)| keyword).collect()
}

/// Returns `text` after `prefix`, or an empty string if `text` is empty.
pub(super) fn prefixed(prefix: &str, text: &str) -> String {
    if text.is_empty() {
        String::new()
    } else {
        format!("{prefix}{text}")
    }
}

fn angle_brackets(parts: impl Iterator<Item = String>) -> String {
    let list = join(parts, ", ");
    if list.is_empty() {
        list
    } else {
        format!("<{list}>")
    }
}

fn join(parts: impl Iterator<Item = String>, separator: &str) -> String {
    parts.collect::<Vec<_>>().join(separator)
}
