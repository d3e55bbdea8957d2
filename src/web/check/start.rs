//! The three steps that lead to a report, and the script that they use.

use dojo_runbook::{CHECK_RUNBOOK, CHECK_SCRIPT, CHECK_SCRIPT_NAME, IAM_POLICY_NOTICE, Runbook};
use yew::prelude::*;

use super::model;
use crate::web::{
    addresses, browser,
    elements::link,
    lesson::CopyableCode,
    ui::{Button, CopyButton, Dialog, DropZone, Variant, open_dialog},
};

const SCRIPT_DIALOG: &str = "check-script";
const POLICY_DIALOG: &str = "check-policy";

const LEAD: &str = "Find what could lock you out, expose a key, or cause an outage. Your files stay \
    in this browser, and HSM Dojo never contacts AWS.";

/// `remove` is the control that removes everything.
pub(super) fn render(remove: Html) -> Html {
    let download = |_| browser::download_with_exact_name(CHECK_SCRIPT_NAME, CHECK_SCRIPT);
    let policy = Runbook::find(CHECK_RUNBOOK).and_then(|it| it.iam_policy);
    html! {
        <>
            <header class="page-header">
                <h1>{ "Check a cluster" }</h1>
                <p class="lead">{ LEAD }</p>
                <div class="row">
                    <Button label="See a sample report" onclick={|_| model::show_sample()} />
                    { remove }
                </div>
            </header>
            <ol class="card-grid check-steps" role="list">
                <li class="card">
                    <h2 class="card-title">{ "1. Get the script" }</h2>
                    <p>{ "It only reads, and it saves no passwords or key material." }</p>
                    <p class="row">
                        <Button
                            label={format!("Download {CHECK_SCRIPT_NAME}")}
                            variant={Variant::Primary}
                            onclick={download}
                        />
                        <CopyButton
                            text={CHECK_SCRIPT}
                            subject="the script"
                            on_blocked={|()| open_dialog(SCRIPT_DIALOG)}
                        />
                    </p>
                    <p class="row">
                        <Button label="View script" onclick={|_| open_dialog(SCRIPT_DIALOG)} />
                        <Button label="View IAM policy" onclick={|_| open_dialog(POLICY_DIALOG)} />
                    </p>
                </li>
                <li class="card">
                    <h2 class="card-title">{ "2. Run it on a client instance" }</h2>
                    <CopyableCode code={format!("bash {CHECK_SCRIPT_NAME} CLUSTER_ID")} />
                    <p class="muted">
                        { "It needs AWS CLI version 2 with credentials and a Region, jq, and CloudHSM CLI. It offers to log in once as an admin and as each key owner. Skip anyone who isn't there, and they can run it later. The " }
                        { link(&addresses::runbook_hash(CHECK_RUNBOOK), "runbook") }
                        { " also covers MFA and other Regions." }
                    </p>
                </li>
                <li class="card">
                    <h2 class="card-title">{ "3. Add the file that it saves" }</h2>
                    <DropZone label="Add the saved files" multiple=true on_files={model::add} />
                </li>
            </ol>
            { text_dialog(SCRIPT_DIALOG, CHECK_SCRIPT_NAME, "", CHECK_SCRIPT) }
            { text_dialog(POLICY_DIALOG, "IAM policy", IAM_POLICY_NOTICE, policy.unwrap_or_default()) }
        </>
    }
}

fn text_dialog(
    id: &'static str,
    title: &'static str,
    note: &'static str,
    text: &'static str,
) -> Html {
    let actions = html! { <Button label="Close" onclick={move |_| browser::close_dialog(id)} /> };
    html! {
        <Dialog {id} {title} {actions}>
            if !note.is_empty() {
                <p>{ note }</p>
            }
            // The dialog's body scrolls, so it needs something that keyboard users can focus.
            <pre class="command" translate="no" tabindex="0" role="region" aria-label={title}>{ text }</pre>
        </Dialog>
    }
}
