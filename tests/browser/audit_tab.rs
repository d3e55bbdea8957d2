//! The cluster panel's Audit log tab.

use hsm_dojo::web::browser;
use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    CMU, Override, TestPage, assert_contains, fire_event, set_field, wait_for_render, wait_until,
    window,
};

const SANDBOX: &str = "#/sandbox?preset=activation";

fn audit_record_count(page: &TestPage) -> u32 {
    page.get("[aria-label='Audit records']")
        .child_element_count()
}

#[wasm_bindgen_test]
async fn audit_log_can_be_filtered_and_copied() {
    let page = TestPage::fresh(SANDBOX).await;
    page.click("Audit log").await;
    assert_eq!(audit_record_count(&page), 4);

    page.submit_all(&[
        CMU,
        "loginHSM PRECO admin wrong",
        "loginHSM PRECO admin password",
    ])
    .await;
    assert_eq!(audit_record_count(&page), 7);

    page.click("Failures only").await;
    assert_eq!(audit_record_count(&page), 1);
    assert_contains(
        &page.text("[aria-label='Audit records']"),
        "RET_USER_LOGIN_FAILURE",
    );

    page.click("Failures only").await;
    set_field(&page, "[aria-label='Search the audit log']", "cn_login");
    wait_for_render().await;
    assert_eq!(audit_record_count(&page), 2);

    let raw = page.text("[aria-label='Audit records'] pre");
    assert_contains(&raw, "Opcode\t\t\t: CN_LOGIN (0xd)");
    page.click("Users").await;
    page.click("Audit log").await;
    assert_eq!(
        audit_record_count(&page),
        2,
        "the search should survive switching tabs"
    );

    // Install a mock clipboard that saves the text in `window.copied`.
    let clipboard = js_sys::Object::new();
    let write_text =
        Function::new_with_args("text", "window.copied = text; return Promise.resolve()");
    Reflect::set(&clipboard, &"writeText".into(), &write_text).unwrap();
    let navigator: JsValue = window().navigator().into();
    let define_clipboard = Function::new_with_args(
        "on, value",
        "Object.defineProperty(on, 'clipboard', { value, configurable: true })",
    );
    define_clipboard
        .call2(&JsValue::NULL, &navigator, &clipboard)
        .unwrap();
    page.click_in_panel("audit", "Copy").await;
    wait_until("the confirmation", || {
        page.text("[aria-label='Cluster panel messages']") == "Copied 2 records."
    })
    .await;

    let text = Reflect::get(&window(), &"copied".into())
        .unwrap()
        .as_string()
        .unwrap();
    assert_eq!(text.matches("Sequence No").count(), 2);

    // Copying fails when the clipboard is unavailable.
    define_clipboard
        .call2(&JsValue::NULL, &navigator, &JsValue::UNDEFINED)
        .unwrap();
    page.click_in_panel("audit", "Copy").await;
    wait_until("the error message", || {
        page.text("[aria-label='Cluster panel messages']")
            .contains("blocked access to the clipboard")
    })
    .await;

    Reflect::delete_property(
        navigator.unchecked_ref::<js_sys::Object>(),
        &"clipboard".into(),
    )
    .unwrap();
}

#[wasm_bindgen_test]
async fn audit_log_can_be_limited_to_one_hsm() {
    const HSM_SELECT: &str = "#panel-audit select";
    let page = TestPage::fresh("#/sandbox?preset=three-hsms").await;
    page.click("Audit log").await;
    let selected_hsm = || browser::field_value(&page.get(HSM_SELECT));
    assert_eq!(selected_hsm(), "");
    assert_eq!(audit_record_count(&page), 12);

    Reflect::set(&page.get(HSM_SELECT), &"value".into(), &"1".into()).unwrap();
    fire_event(&page.get(HSM_SELECT), "change");
    wait_for_render().await;
    assert_eq!(selected_hsm(), "1");
    assert_eq!(audit_record_count(&page), 4);

    page.click("Users").await;
    page.click("Audit log").await;
    assert_eq!(selected_hsm(), "1");
    assert_eq!(audit_record_count(&page), 4);
    assert_contains(&page.text("[aria-label='Audit records']"), "10.0.3.11");
}

#[wasm_bindgen_test]
async fn audit_log_scrolls_until_auto_scroll_is_turned_off() {
    let page = TestPage::fresh(SANDBOX).await;
    let prototype = Reflect::get(&page.get("main"), &"__proto__".into()).unwrap();
    let _count_scrolls = Override::new(&prototype, "scrollIntoView", |_| {
        Function::new_with_args(
            "",
            "window.followed = (window.followed || 0) + (this.id === 'audit-end')",
        )
        .into()
    });
    let scroll_count = || {
        Reflect::get(&window(), &"followed".into())
            .unwrap()
            .as_f64()
            .unwrap_or_default()
    };
    page.click("Audit log").await;
    let before_cmu = scroll_count();
    page.submit(CMU).await;
    let after_cmu = scroll_count();
    assert!(after_cmu > before_cmu, "{before_cmu} {after_cmu}");

    page.click("Auto-scroll").await;
    page.submit("loginHSM PRECO admin wrong").await;
    assert_eq!(scroll_count(), after_cmu);
}
