//! The editor with the real keys and status line of `vi` or `nano`.

use std::{cell::RefCell, rc::Rc};

use dojo_base::console::EditRequest;
use dojo_lab::Input;
use dojo_view::editing::{EditorKey, EditorKeys, KeyResponse, Nano, OpenFile, TextBuffer, Vi};
use web_sys::{HtmlTextAreaElement, KeyboardEvent};
use yew::prelude::*;

use super::{super::editor::EDITOR_ID, finish, text_area, toolbar};
use crate::web::{
    browser,
    elements::text_node,
    state::{Action, LabHandle},
};

const HELP_ID: &str = "editor-help";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Program {
    Vi,
    Nano,
}

impl Program {
    /// Returns the editor for an emulated program's ID, or `None` if it has no keys of its own.
    pub(super) fn named(id: &str) -> Option<Self> {
        match id {
            "vim" => Some(Self::Vi),
            "nano" => Some(Self::Nano),
            _ => None,
        }
    }

    pub(crate) const fn switch_label(self) -> &'static str {
        match self {
            Self::Vi => "Use vi keys",
            Self::Nano => "Use nano keys",
        }
    }

    const fn help(self) -> &'static str {
        match self {
            Self::Vi => {
                "Press i to insert text and Esc to stop. Then enter :wq to save and quit, or :q! \
                 to quit without saving."
            }
            Self::Nano => "Press Ctrl-O and then Enter to save. Press Ctrl-X to exit.",
        }
    }

    fn keys(self) -> Box<dyn EditorKeys> {
        match self {
            Self::Vi => Box::<Vi>::default(),
            Self::Nano => Box::<Nano>::default(),
        }
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ModalEditorProps {
    pub handle: LabHandle,
    pub editing: EditRequest,
    pub program: Program,
}

#[function_component]
pub(crate) fn ModalEditor(props: &ModalEditorProps) -> Html {
    let editor = Rc::new(Editor {
        props: props.clone(),
        field: use_node_ref(),
        keys: use_mut_ref(|| props.program.keys()),
        rerender: use_force_update(),
    });
    let on = |handler: fn(&Editor)| {
        let editor = Rc::clone(&editor);
        Callback::from(move |()| handler(&editor))
    };
    let onkeydown = {
        let editor = Rc::clone(&editor);
        Callback::from(move |event: KeyboardEvent| editor.handle_key(&event))
    };

    let EditRequest { path, text, draft } = &props.editing;
    let keys = editor.keys.borrow();
    let text = browser::normalize_newlines(draft.as_ref().unwrap_or(text));
    let text = keys.displayed(&text);
    let status = keys.status(OpenFile {
        path,
        contents: &keys.contents(text),
        is_modified: editor.is_modified(text),
    });
    let on_save = on(Editor::save_and_quit).reform(drop);
    html! {
        <>
            { toolbar(&props.handle, on_save, Some(("Use plain editor", "plain"))) }
            <p id={HELP_ID} class="muted">{ props.program.help() }</p>
            <div class="modal-editor">
                <textarea
                    ref={&editor.field}
                    id={EDITOR_ID}
                    class={(!keys.is_typing()).then_some("block-cursor")}
                    aria-label={format!("Contents of {path}")}
                    aria-describedby={HELP_ID}
                    readonly={!keys.is_typing()}
                    wrap="off"
                    spellcheck="false"
                    autocapitalize="off"
                    autocomplete="off"
                    defaultvalue={text.to_owned()}
                    {onkeydown}
                    oninput={on(Editor::store_draft).reform(drop)}
                    onfocus={on(Editor::show_cursor).reform(drop)}
                    onclick={on(Editor::show_cursor).reform(drop)}
                />
                <p class="editor-status" role="status" aria-label="Editor status">
                    { text_node(&status) }
                </p>
            </div>
        </>
    }
}

/// The state that the editor's event handlers share.
struct Editor {
    props: ModalEditorProps,
    field: NodeRef,
    keys: Rc<RefCell<Box<dyn EditorKeys>>>,
    rerender: UseForceUpdateHandle,
}

impl Editor {
    fn handle_key(&self, event: &KeyboardEvent) {
        let (Some(field), Some(key)) = (self.field(), text_area::editor_key(event)) else {
            return;
        };
        // While text is selected, Ctrl-C and Ctrl-X copy and cut as usual.
        if matches!(key, EditorKey::Ctrl('c' | 'x'))
            && self.keys.borrow().is_typing()
            && text_area::has_selection(&field)
        {
            return;
        }

        let mut buffer = text_area::read(&field);
        let is_modified = self.is_modified(buffer.text());
        let response = self.keys.borrow_mut().press(key, &mut buffer, is_modified);
        if response != KeyResponse::Unhandled {
            event.prevent_default();
            self.show(&field, &buffer);
        }
        match response {
            KeyResponse::Write => self.save(),
            KeyResponse::WriteAndQuit => self.save_and_quit(),
            KeyResponse::Quit => finish(&self.props.handle, None),
            KeyResponse::Handled | KeyResponse::Unhandled => {}
        }
        self.rerender.force_update();
    }

    fn show(&self, field: &HtmlTextAreaElement, buffer: &TextBuffer) {
        let has_changed = field.value() != buffer.text();
        let is_typing = self.keys.borrow().is_typing();
        text_area::write(field, buffer, !is_typing);
        // The next key can arrive before the component is rendered again.
        field.set_read_only(!is_typing);
        if has_changed {
            self.store_draft();
        }
    }

    /// Draws the block cursor, unless the learner has selected text.
    fn show_cursor(&self) {
        if let Some(field) = self.field()
            && !self.keys.borrow().is_typing()
            && !text_area::has_selection(&field)
        {
            self.show(&field, &text_area::read(&field));
        }
    }

    fn store_draft(&self) {
        self.props.handle.dispatch(Action::Draft(self.contents()));
    }

    fn save(&self) {
        let handle = &self.props.handle;
        handle.input(Input::PutFile {
            machine: handle.model().lab().machine_of(handle.terminal_id()),
            path: self.props.editing.path.clone(),
            text: Some(self.contents()),
        });
    }

    fn save_and_quit(&self) {
        finish(&self.props.handle, Some(self.contents()));
    }

    /// Returns `true` if the displayed `text` differs from the saved file.
    fn is_modified(&self, text: &str) -> bool {
        let keys = self.keys.borrow();
        let saved = browser::normalize_newlines(&self.props.editing.text);
        keys.contents(text) != keys.contents(keys.displayed(&saved))
    }

    fn contents(&self) -> String {
        let text = self.field().map(|field| field.value());
        self.keys.borrow().contents(&text.unwrap_or_default())
    }

    fn field(&self) -> Option<HtmlTextAreaElement> {
        self.field.cast()
    }
}
