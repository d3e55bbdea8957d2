//! Buttons, and links that look like buttons.

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use super::Icon;
use crate::web::{
    browser,
    elements::{bool_attribute, safe_text},
};

/// How long a [`CopyButton`] says "Copied."
const COPIED_MILLIS: u32 = 2_000;

/// How prominent a button is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Variant {
    /// An ordinary action.
    #[default]
    Secondary,
    /// The action that the learner most likely wants. A view should have only one.
    Primary,
    /// A minor action, with no border or background.
    Quiet,
    /// An action that destroys something.
    Danger,
}

impl Variant {
    const fn class(self) -> Option<&'static str> {
        match self {
            Self::Secondary => None,
            Self::Primary => Some("primary"),
            Self::Quiet => Some("quiet"),
            Self::Danger => Some("danger"),
        }
    }
}

/// Properties for [`Button`].
#[derive(PartialEq, Properties)]
pub(crate) struct ButtonProps {
    /// The visible text. If it's empty, set `icon` and `name`.
    #[prop_or_default]
    pub label: AttrValue,
    /// The accessible name, if the label isn't specific enough. It should start with the label.
    #[prop_or_default]
    pub name: Option<AttrValue>,
    /// An icon to show before the label.
    #[prop_or_default]
    pub icon: Option<Icon>,
    /// How prominent the button is.
    #[prop_or_default]
    pub variant: Variant,
    /// Makes the button a link to this URL.
    #[prop_or_default]
    pub href: Option<AttrValue>,
    /// The click handler.
    #[prop_or_default]
    pub onclick: Callback<MouseEvent>,
    /// Makes the button a toggle with this state.
    #[prop_or_default]
    pub pressed: Option<bool>,
    /// Whether the action is unavailable.
    #[prop_or_default]
    pub disabled: bool,
    /// A tooltip.
    #[prop_or_default]
    pub title: Option<AttrValue>,
    /// The element ID, for a button that the app moves focus to.
    #[prop_or_default]
    pub id: Option<AttrValue>,
    /// Extra classes for positioning.
    #[prop_or_default]
    pub class: Classes,
}

/// A button, or a link that looks like one.
#[function_component]
pub(crate) fn Button(props: &ButtonProps) -> Html {
    let icon_only = props.label.is_empty().then_some("icon-only");
    let class = classes!(
        "button",
        props.variant.class(),
        icon_only,
        props.class.clone()
    );
    let id = props.id.clone();
    let name = props.name.as_deref().map(safe_text);
    let title = props.title.as_deref().map(safe_text);
    let contents = html! {
        <>
            { props.icon.map(Icon::render) }
            if !props.label.is_empty() {
                <span class="button-label">{ safe_text(&props.label) }</span>
            }
        </>
    };

    match &props.href {
        Some(href) => html! {
            <a {id} {class} href={safe_text(href)} aria-label={name} {title}>{ contents }</a>
        },
        None => html! {
            <button
                type="button"
                {id}
                {class}
                aria-label={name}
                aria-pressed={props.pressed.map(bool_attribute)}
                {title}
                disabled={props.disabled}
                onclick={&props.onclick}
            >
                { contents }
            </button>
        },
    }
}

/// Properties for [`CopyButton`].
#[derive(PartialEq, Properties)]
pub(crate) struct CopyButtonProps {
    /// The text to put on the clipboard.
    pub text: AttrValue,
    /// Called if the browser blocks access to the clipboard.
    pub on_blocked: Callback<()>,
    /// Names the text for screen readers, if it's too long to read out.
    #[prop_or_default]
    pub subject: Option<AttrValue>,
}

/// A button that copies text and briefly confirms that it did.
#[function_component]
pub(crate) fn CopyButton(
    CopyButtonProps {
        text,
        on_blocked,
        subject,
    }: &CopyButtonProps,
) -> Html {
    let is_copied = use_state_eq(|| false);
    let set_copied = is_copied.setter();
    use_effect_with(*is_copied, move |is_copied| {
        let timer = is_copied.then(|| Timeout::new(COPIED_MILLIS, move || set_copied.set(false)));
        move || drop(timer)
    });

    let onclick = {
        let text = text.clone();
        let set_copied = is_copied.setter();
        let on_blocked = on_blocked.clone();
        Callback::from(move |_| {
            let set_copied = set_copied.clone();
            let on_blocked = on_blocked.clone();
            browser::copy(&text, move |succeeded| {
                set_copied.set(succeeded);
                if !succeeded {
                    on_blocked.emit(());
                }
            });
        })
    };
    let (label, icon) = if *is_copied {
        ("Copied", Icon::Check)
    } else {
        ("Copy", Icon::Copy)
    };
    html! {
        <>
            <Button
                {label}
                {icon}
                name={format!("Copy: {}", subject.as_ref().unwrap_or(text))}
                variant={Variant::Quiet}
                {onclick}
            />
            <span class="visually-hidden" aria-live="polite">
                if *is_copied { { "Copied." } }
            </span>
        </>
    }
}
