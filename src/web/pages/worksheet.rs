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
    ("sheet-date", "Date changed", ""),
    ("sheet-type", "User type", "CO (admin)"),
    ("sheet-name", "Username", "admin"),
    ("sheet-holder", "Password custodian", ""),
    ("sheet-copy", "Location of sealed copy", ""),
    ("sheet-off-site", "Location of off-site copy", ""),
    ("sheet-witnesses", "Witnesses", ""),
];

/// Placeholder for a cluster that the address names. No link of the app does: its clusters are invented.
const HERE: &str = "here";

const BY_HAND: &str = "Password (write by hand)";

const WHY: [&str; 4] = [
    "No one can look up a forgotten password, not even your cloud provider. The HSM itself can only check whether a \
     password is correct.",
    "Six failed login attempts in a row lock a user out. Another crypto officer (CO) can reset the password, but a \
     new cluster has only one CO.",
    "Restoring a backup won't recover a lost password, because the backup contains the same users with the same \
     passwords.",
    "If the only crypto officer's password is lost, no one can manage users anymore, and you have to create a new \
     cluster.",
];

const HOW: &str = "Fill out and print this worksheet before you set the password. Write the password (8 to 32 \
    characters) on the printout by hand, making each character easy to read. When you set the password, type it from \
    the printout. Then seal the worksheet, lock it in a safe, and store a copy in a safe at another location. Don't \
    photograph it or keep a digital copy.";

const NOT_KEPT: &str = "What you enter here isn't saved, and it's cleared when you leave the page. If you download \
    the worksheet, the file includes everything except the password.";

/// Draws the worksheet for the cluster with this id; empty for none.
pub fn worksheet(cluster: &str) -> Html {
    let fields = FIELDS
        .iter()
        .map(|(id, label, usual)| field(id, label, if *usual == HERE { cluster } else { usual }));
    let by_hand = group(
        "div",
        "by-hand",
        vec![
            text_element("span", "", BY_HAND),
            text_element("span", "rule", ""),
        ],
    );
    let form = html! { <form class="sheet" autocomplete="off">{ for fields }{ by_hand }</form> };
    let buttons = vec![
        button("Print", Callback::from(|_| browser::print())),
        button(
            "Download as text",
            Callback::from(|_| browser::download("password-worksheet.txt", &as_text())),
        ),
    ];
    let why = WHY
        .iter()
        .map(|reason| text_element("li", "", reason))
        .collect();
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
    let line = |label: &str, value: &str| {
        format!(
            "{label}:\n    {}\n\n",
            if value.is_empty() { RULE } else { value }
        )
    };
    let fields = FIELDS
        .iter()
        .map(|(id, label, _)| line(label, &browser::input_value(id)));
    "PASSWORD WORKSHEET\n\n".to_owned() + &fields.collect::<String>() + &line(BY_HAND, "")
}

const RULE: &str = "________________________________________";
