//! The password worksheet: a form to print or to save as a file. The app itself never stores it.
//!
//! Its text is in the fields of the page and nowhere else, so it is gone when the page is left. There is no field for
//! the password: that is written on paper, by hand.

use yew::prelude::*;

use crate::web::{
    browser,
    elements::{button, group, page, safe_text, text_element},
};

/// The fields: id, label, and the usual text.
const FIELDS: [(&str, &str, &str); 8] = [
    ("sheet-cluster", "Cluster", HERE),
    ("sheet-date", "Date of the change", ""),
    ("sheet-type", "Type of the user", "CO (admin)"),
    ("sheet-name", "Name of the user", "admin"),
    ("sheet-holder", "Who holds the password", ""),
    ("sheet-copy", "Sealed copy kept at", ""),
    ("sheet-off-site", "Second copy, off site, kept at", ""),
    ("sheet-witnesses", "Witnesses", ""),
];

/// Placeholder for a cluster that the address names. No link of the app does: its clusters are invented.
const HERE: &str = "here";

const BY_HAND: &str = "Password, by hand";

const WHY: [&str; 4] = [
    "Nobody can look the password up: not you, not the provider, and not the HSM. The HSM can only check whether a password is right.",
    "Six wrong passwords in a row lock the user. Another officer can set a new password. But a new cluster has only one officer.",
    "A backup does not help: it restores the same users with the same passwords.",
    "If the password of the only officer is lost, nobody can manage the users any more. You need a new cluster.",
];

const HOW: &str = "Fill in the sheet before you type the password. Print it. Write the password by hand, in print letters, 8 to 32 characters. Read it from the paper while you type. Then seal the sheet and put it into a safe. Put a copy into a safe in another place. Keep no picture and no file of it.";

const NOT_KEPT: &str = "This page keeps nothing that you write. It is gone when you leave the page. A file that you save contains everything except the password.";

/// Draws the worksheet for the cluster with this id; empty for none.
pub fn worksheet(cluster: &str) -> Html {
    let fields = FIELDS.iter().map(|(id, label, usual)| field(id, label, if *usual == HERE { cluster } else { usual }));
    let by_hand = group("div", "by-hand", vec![text_element("span", "", BY_HAND), text_element("span", "rule", "")]);
    let form = html! { <form class="sheet" autocomplete="off">{ for fields }{ by_hand }</form> };
    let buttons = vec![
        button("Print", Callback::from(|_| browser::print())),
        button("Save as a text file", Callback::from(|_| browser::download("password-worksheet.txt", &as_text()))),
    ];
    let why = WHY.iter().map(|reason| text_element("li", "", reason)).collect();
    let parts = vec![
        text_element("h1", "", "Password worksheet"),
        text_element("p", "lead", HOW),
        form,
        group("p", "row", buttons),
        text_element("p", "help", NOT_KEPT),
        text_element("h2", "", "Why it matters"),
        group("ul", "", why),
    ];
    page("", parts)
}

/// Returns a field with its first text. The page reads the field only to save it as a file.
fn field(id: &'static str, label: &'static str, value: &str) -> Html {
    // With `value`, each drawing of the page would put the first text back.
    let input = html! { <input {id} ~defaultValue={&*safe_text(value)} autocomplete="off" spellcheck="false" /> };
    group("label", "", vec![text_element("span", "", label), input])
}

/// Returns the sheet as plain text, with a line for the password.
fn as_text() -> String {
    let line = |label: &str, value: &str| format!("{label}:\n    {}\n\n", if value.is_empty() { RULE } else { value });
    let fields = FIELDS.iter().map(|(id, label, _)| line(label, &browser::input_value(id)));
    "PASSWORD WORKSHEET\n\n".to_owned() + &fields.collect::<String>() + &line(BY_HAND, "")
}

const RULE: &str = "________________________________________";
