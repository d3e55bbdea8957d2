//! Tests downloading the HSM certificates (`assets.pem`), which the app fetches after it starts.

use crate::{
    lesson::{CMU_PROMPT, LINUX},
    page::Page,
    site::Fault,
};

pub(crate) const SANDBOX_ROUTE: &str = "#/sandbox?preset=single";
/// CMU's prompt in server mode.
const SERVER_PROMPT: &str = "server0>";
/// A CMU command that saves the manufacturer's certificate. The command fails until the app has
/// downloaded `assets.pem`, which contains that certificate.
const GET_CERT: &str = "getCert manufacturer.crt 1";
const GET_CERT_SUCCESS: &str = "getCert Success";

/// Waits until the server has sent `assets.pem`, ignoring the first `skip_requests` requests.
pub(crate) fn await_download(page: &Page, skip_requests: usize) {
    page.wait_until("the certificates to download", || {
        page.requests()[skip_requests..]
            .iter()
            .any(|request| request.path.contains("assets.pem") && request.status == 200)
    });
}

/// Starts CMU and enters server mode, which `getCert` requires.
pub(crate) fn enter_server_mode(page: &Page) {
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("server 0", SERVER_PROMPT);
}

/// Repeats `getCert` until it succeeds. The command fails until the app has loaded `assets.pem`.
pub(crate) fn get_cert_with_retries(page: &Page) {
    page.wait_until("getCert to succeed", || {
        page.run(GET_CERT, SERVER_PROMPT);
        page.output().contains(GET_CERT_SUCCESS)
    });
}

#[test]
#[ignore = "runs in `make test-long`"]
fn missing_certificates_show_notice_and_are_fetched_again() {
    let page = Page::open("#/");
    page.site().set_fault("assets.pem", Fault::Dropped);
    page.goto(SANDBOX_ROUTE);
    page.await_prompt(LINUX.instance_prompt);

    page.run(
        "cat /opt/cloudhsm/etc/customerCA.crt",
        LINUX.instance_prompt,
    );
    assert!(
        page.output().contains("-----END CERTIFICATE-----"),
        "certificates that are files on the machine shouldn't need the download"
    );

    enter_server_mode(&page);
    page.run(GET_CERT, SERVER_PROMPT);
    page.await_text("HSM Dojo is still loading its certificates");
    assert!(!page.output().contains(GET_CERT_SUCCESS));

    let earlier_requests = page.requests().len();
    page.site().clear_fault();
    await_download(&page, earlier_requests);
    get_cert_with_retries(&page);
}
