//! Former names of public items, kept so that existing programs still compile.
//!
//! Each submodule's items are re-exported from the module that originally defined them.

pub mod view {
    #[deprecated = "merged into `Diagram`"]
    pub type AccountView = crate::view::Diagram;

    #[deprecated = "renamed to `HsmCard`"]
    pub type Card = crate::view::HsmCard;

    #[deprecated = "renamed to `HsmIcon`"]
    pub type Gate = crate::view::HsmIcon;

    #[deprecated = "renamed to `Diagram`"]
    pub type Picture = crate::view::Diagram;
}
