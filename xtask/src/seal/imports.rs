//! Replaces the hash at the end of each of wasm-bindgen's import names with a counter. The hashes
//! don't compress, and both the module and its script have hundreds of them.

use std::collections::BTreeMap;

use anyhow::Result;
use regex_lite::{Captures, Regex};

const PREFIX: &str = "__wbg_";
const HASH_LENGTH: usize = 16;

/// Renames the imports in `module`, and returns the `script` to match. Each name keeps its length,
/// so nothing in the module moves.
pub(super) fn renumber(module: &mut [u8], script: &str) -> Result<String> {
    let import = Regex::new(&format!(r"({PREFIX}\w+_)[0-9a-f]{{{HASH_LENGTH}}}\b"))?;
    let mut counts = BTreeMap::<String, usize>::new();
    let mut names = BTreeMap::new();
    let script = import.replace_all(script, |found: &Captures| {
        let name = names.entry(found[0].to_owned()).or_insert_with(|| {
            let count = counts.entry(found[1].to_owned()).or_default();
            *count += 1;
            format!("{}{count:0HASH_LENGTH$}", &found[1])
        });
        name.clone()
    });

    for start in 0..module.len() {
        let rest = &mut module[start..];
        if rest.starts_with(PREFIX.as_bytes())
            && let Some((_, new)) = (names.iter()).find(|(old, _)| rest.starts_with(old.as_bytes()))
        {
            rest[..new.len()].copy_from_slice(new.as_bytes());
        }
    }
    Ok(script.into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_module_and_the_script_get_the_same_distinct_names() {
        let [a, b] = ["0123456789abcdef", "fedcba9876543210"];
        let [one, two] = ["0000000000000001", "0000000000000002"];
        let module = |a, b| format!("\0__wbg_get_{b}\0__wbg_get_{a}\0__wbg_init\0");
        let script =
            |a, b| format!("__wbg_get_{a}: f, __wbg_get_{b}: g, __wbg_get_{a}, __wbg_init");

        let mut bytes = module(a, b).into_bytes();
        assert_eq!(
            renumber(&mut bytes, &script(a, b)).unwrap(),
            script(one, two)
        );
        assert_eq!(bytes, module(one, two).into_bytes());
    }
}
