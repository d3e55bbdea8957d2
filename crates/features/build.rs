//! Cargo ignores build dependencies unless the package has a build script.

fn main() {}
