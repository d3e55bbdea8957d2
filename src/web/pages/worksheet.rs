//! The password worksheet, a form that the learner can print or download.
//!
//! The app never stores what's entered, so it's gone when the learner leaves the page. There's
//! deliberately no password field, because the password should be written on the printout by hand.

use yew::prelude::*;

use crate::web::{
    browser,
    elements::{button, group, page, page_header, primary_button, text_element},
    ui::{Card, PrintedField},
};

/// The element ID, label, and default value of each field.
const FIELDS: [(&str, &str, &str); 8] = [
    ("sheet-cluster", "Cluster", CLUSTER_FROM_URL),
    ("sheet-date", "Date changed", ""),
    ("sheet-type", "User type", "CO (admin)"),
    ("sheet-name", "Username", "admin"),
    ("sheet-holder", "Password custodian", ""),
    ("sheet-copy", "Location of sealed copy", ""),
    ("sheet-off-site", "Location of off-site copy", ""),
    ("sheet-witnesses", "Witnesses", ""),
];

/// A placeholder value in [`FIELDS`] that's replaced with the cluster ID from the URL. The app's
/// own links never include an ID, because its clusters are only simulated.
const CLUSTER_FROM_URL: &str = "here";

const PASSWORD_LABEL: &str = "Password (write by hand)";

/// A line for the learner to fill in by hand, used in place of empty values in the downloaded file.
const BLANK_LINE: &str = "________________________________________";

const WHY_IT_MATTERS: [&str; 4] = [
    "No one can look up a forgotten password, not even your cloud provider. The HSM itself can \
     only check whether a password is correct.",
    "Six failed login attempts in a row lock a user out. Another crypto officer (CO) can reset the \
     password, but a new cluster has only one CO.",
    "Restoring a backup won't recover a lost password, because the backup contains the same users \
     with the same passwords.",
    "If the only crypto officer's password is lost, no one can manage users anymore, and you have \
     to create a new cluster.",
];

const INSTRUCTIONS: &str = "Fill out and print this worksheet before you set the password. Write \
    the password on the printout by hand, making each character easy to read. Use 8 to 32 \
    characters. (CMU also accepts 7, but CloudHSM CLI doesn't.) \
    When you set the password, type it from the printout. Then seal the worksheet, lock it in a \
    safe, and store a copy in a safe at another location. Don't photograph it or keep a digital \
    copy.";

const NOT_SAVED_NOTICE: &str = "What you enter here isn't saved, and it's cleared when you leave \
    the page. If you download the worksheet, the file includes everything except the password.";

/// Renders the worksheet, prefilling the Cluster field with `cluster_id` (which can be empty).
pub(super) fn worksheet(cluster_id: &str) -> Html {
    let fields = FIELDS.iter().map(|&(id, label, default)| {
        let value = if default == CLUSTER_FROM_URL {
            cluster_id
        } else {
            default
        };
        html! { <PrintedField {id} {label} initial={value.to_owned()} /> }
    });
    let password_line = vec![
        text_element("span", "", PASSWORD_LABEL),
        text_element("span", "rule", ""),
    ];
    let form = html! {
        <form class="worksheet" autocomplete="off">
            { for fields }
            { group("div", "handwritten", password_line) }
        </form>
    };

    let on_download =
        Callback::from(|_| browser::download("password-worksheet.txt", &to_plain_text()));
    let buttons = vec![
        primary_button("Print", Callback::from(|_| browser::print())),
        button("Download as text", on_download),
    ];
    let reasons = WHY_IT_MATTERS
        .iter()
        .map(|reason| text_element("li", "", reason))
        .collect();
    let children = vec![
        page_header(
            "Password worksheet",
            "Record a password on paper before you set it.",
        ),
        text_element("p", "", INSTRUCTIONS),
        html! {
            <Card>
                { form }
                { group("p", "row", buttons) }
                { text_element("p", "help", NOT_SAVED_NOTICE) }
            </Card>
        },
        text_element("h2", "", "Why it matters"),
        group("ul", "bullet-list", reasons),
    ];
    page("", children)
}

/// Reads the fields from the DOM and formats them as text, ending with a blank password line.
fn to_plain_text() -> String {
    let mut text = "PASSWORD WORKSHEET\n\n".to_owned();
    for (id, label, _) in FIELDS {
        text += &format_field(label, &browser::input_value(id));
    }
    text + &format_field(PASSWORD_LABEL, "")
}

fn format_field(label: &str, value: &str) -> String {
    let value = if value.is_empty() { BLANK_LINE } else { value };
    format!("{label}:\n    {value}\n\n")
}
