//! Reads Chromium's accessibility tree.

use serde_json::{Value, json};

use super::Page;

/// The role of a text node in Chromium's accessibility tree.
pub const STATIC_TEXT_ROLE: &str = "StaticText";

impl Page {
    /// Returns the role and name of every node in the accessibility tree.
    pub fn accessible_nodes(&self) -> Vec<(String, String)> {
        self.accessibility_tree()
            .iter()
            .map(role_and_name)
            .collect()
    }

    /// Finds the accessibility node with the given `role` and `name`. Returns its descendants as
    /// `(role, name)` pairs, in document order.
    #[track_caller]
    pub fn accessible_descendants(&self, role: &str, name: &str) -> Vec<(String, String)> {
        let tree = self.accessibility_tree();
        let root = tree
            .iter()
            .find(|node| property(node, "role") == role && property(node, "name") == name)
            .unwrap_or_else(|| panic!("no {role} {name:?}"));

        let mut stack: Vec<_> = children(&tree, root).into_iter().rev().collect();
        let mut descendants = Vec::new();
        while let Some(node) = stack.pop() {
            descendants.push(role_and_name(node));
            stack.extend(children(&tree, node).into_iter().rev());
        }
        descendants
    }

    /// Returns Chromium's accessibility tree as a flat list of nodes that refer to each other by
    /// ID.
    fn accessibility_tree(&self) -> Vec<Value> {
        let tree = self.browser.cdp("Accessibility.getFullAXTree", json!({}));
        tree["nodes"]
            .as_array()
            .expect("`nodes` should be an array")
            .clone()
    }
}

/// Returns a property of an accessibility node, such as `role`, or an empty string if it's missing.
fn property<'a>(node: &'a Value, key: &str) -> &'a str {
    node[key]["value"].as_str().unwrap_or_default()
}

fn role_and_name(node: &Value) -> (String, String) {
    (
        property(node, "role").to_owned(),
        property(node, "name").to_owned(),
    )
}

fn children<'a>(tree: &'a [Value], node: &Value) -> Vec<&'a Value> {
    // A text node's children are inline boxes that only repeat its text.
    if property(node, "role") == STATIC_TEXT_ROLE {
        return Vec::new();
    }
    let Some(ids) = node["childIds"].as_array() else {
        return Vec::new();
    };
    ids.iter()
        .filter_map(|id| tree.iter().find(|child| child["nodeId"] == *id))
        .collect()
}
