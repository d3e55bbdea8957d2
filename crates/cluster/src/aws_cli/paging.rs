//! Replies in parts. The program asks the service for page after page, and prints them as one reply, unless it is told
//! to stop.

use base64::{Engine, engine::general_purpose::STANDARD};
use dojo_base::saved;
use serde_json::Value;

use crate::service::{
    Request,
    table::{Member, Shape, optional},
};

/// The options of every operation with pages: those of the program, and those of the service.
pub(super) const MEMBERS: &[Member] = &[
    optional("starting-token", Shape::Text),
    optional("page-size", Shape::Number),
    optional("max-items", Shape::Number),
    optional("next-token", Shape::Text),
    optional("max-results", Shape::Number),
];

/// Leaves of the list in a reply the part that the request asks for, and adds the token for the rest.
pub(super) fn cut(reply: &mut Value, list: &str, request: &Request) {
    let either = |names: [&str; 2]| names.into_iter().find_map(|name| request.get(name));
    let number = |value: &Value| usize::try_from(value.as_u64()?).ok();
    let start = either(["starting-token", "next-token"]).and_then(|token| {
        let text = String::from_utf8(STANDARD.decode(token.as_str()?).ok()?).ok()?;
        number(&saved::parse(&text).ok()?["boto_truncate_amount"])
    });
    let Some(items) = reply[list].as_array_mut() else { return };
    let start = start.unwrap_or(0).min(items.len());
    items.drain(..start);
    if let Some(most) = either(["max-items", "max-results"]).and_then(number).filter(|most| *most < items.len()) {
        items.truncate(most);
        let token = format!("{{\"NextToken\": null, \"boto_truncate_amount\": {}}}", start + most);
        reply["NextToken"] = STANDARD.encode(token).into();
    }
}
