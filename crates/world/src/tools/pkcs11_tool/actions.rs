//! Selects a slot, logs in, and runs the requested actions.

use dojo_base::{reason::Reason, replay::Stop};
use dojo_pkcs11::{
    ObjectHandle, SessionHandle, SessionRequest, SlotId, UserKind,
    attribute::{Attribute, AttributeType, ObjectClass},
};

use super::{
    describe, generate,
    invocation::{Invocation, Step},
    request::{Action, Request, SlotChoice},
    signature,
};

/// The actions that need a read/write session. Like signing, they also imply a login.
const WRITES: [Action; 4] = [
    Action::GeneratePair,
    Action::GenerateKey,
    Action::Delete,
    Action::SetId,
];

pub(super) fn run(request: &Request, tool: &mut Invocation) -> Step {
    let Some(module) = &request.module else {
        return Err(no_module(request, tool));
    };
    tool.load(module)?;
    if request.has(Action::ShowInfo) {
        describe::library(tool)?;
    }
    let slots = tool.call("C_GetSlotList", |library| library.slots())?;
    if request.has(Action::ListSlots) {
        describe::slots(&slots, tool)?;
    }
    if request.actions == [Action::ListSlots] {
        return Ok(());
    }

    let slot = match (&request.actions[..], &request.slot) {
        // The real tool doesn't pick a slot for this combination, and tries to log in to ID 0.
        ([Action::ListSlots, Action::LogIn], SlotChoice::First) => SlotId(0),
        (_, choice) => select_slot(choice, &slots, tool)?,
    };
    if request.has(Action::ListMechanisms) {
        describe::mechanisms(slot, tool)?;
    }
    let is_writable = WRITES.iter().any(|action| request.has(*action));
    let kind = SessionRequest {
        is_writable,
        ..SessionRequest::READ_WRITE
    };
    let session = tool.call("C_OpenSession", |library| library.open_session(slot, kind))?;
    if is_writable || request.has(Action::LogIn) || request.has(Action::Sign) {
        log_in(request, slot, session, tool)?;
    }

    request.actions.iter().try_for_each(|action| match action {
        Action::ShowInfo | Action::ListSlots | Action::ListMechanisms | Action::LogIn => Ok(()),
        Action::Sign => signature::sign(request, session, tool),
        Action::Verify => signature::verify(request, session, tool),
        Action::ListObjects => find(request.class, None, None, session, tool)?
            .into_iter()
            .try_for_each(|object| describe::object(session, object, tool)),
        Action::GeneratePair => generate::pair(request, session, tool),
        Action::GenerateKey => generate::secret(request, session, tool),
        Action::Delete => {
            let object = named_object(request, "delete", session, tool)?;
            tool.call("C_DestroyObject", |library| {
                library.destroy_object(session, object)
            })
        }
        Action::SetId => set_id(request, session, tool),
    })
}

/// Without `--module`, the tool loads OpenSC's own module, which looks for smart card readers.
fn no_module(request: &Request, tool: &mut Invocation) -> Stop<i32> {
    if request.has(Action::ListSlots) {
        tool.print("Available slots:");
    }
    let stop = tool.exit("No slots.");
    tool.context.console.explain(Some(
        "By default, pkcs11-tool looks for a smart card. To use your cluster, add \
         --module /opt/cloudhsm/lib/libcloudhsm_pkcs11.so."
            .to_owned(),
    ));
    stop
}

fn select_slot(choice: &SlotChoice, slots: &[SlotId], tool: &mut Invocation) -> Step<SlotId> {
    let Some(first) = slots.first() else {
        return Err(tool.exit("No slots."));
    };
    match choice {
        SlotChoice::Id(id) => Ok(SlotId(*id)),
        SlotChoice::First => {
            tool.print_error(&format!(
                "Using slot 0 with a present token ({:#x})",
                first.0
            ));
            Ok(*first)
        }
        SlotChoice::Index(index) => {
            let slot = usize::try_from(*index).ok().and_then(|at| slots.get(at));
            let slot = slot.ok_or_else(|| {
                tool.exit(&format!(
                    "Slot with index {index} (counting from 0) is not available.\n\
                     You must specify a valid slot with either --slot, --slot-description, \
                     --slot-index or --token-label."
                ))
            })?;
            tool.print_error(&format!("Using slot with index {index} ({:#x})", slot.0));
            Ok(*slot)
        }
        SlotChoice::Label(label) => {
            for slot in slots {
                let token = tool.call("C_GetTokenInfo", |library| library.token_info(*slot))?;
                if token.label == label {
                    return Ok(*slot);
                }
            }
            tool.context.reject(super::PROGRAM, Reason::NoSlot);
            Err(tool.exit(&format!("No slot with token named \"{label}\" found")))
        }
    }
}

fn log_in(request: &Request, slot: SlotId, session: SessionHandle, tool: &mut Invocation) -> Step {
    let pin = if let Some(pin) = &request.pin {
        pin
    } else {
        let token = tool.call("C_GetTokenInfo", |library| library.token_info(slot))?;
        tool.print(&format!("Logging in to \"{}\".", token.label));
        tool.ask_for_pin()?
    };
    tool.call("C_Login", |library| {
        library.login(session, UserKind::User, pin.as_bytes())
    })
}

pub(super) fn find(
    class: Option<ObjectClass>,
    id: Option<&[u8]>,
    label: Option<&str>,
    session: SessionHandle,
    tool: &mut Invocation,
) -> Step<Vec<ObjectHandle>> {
    let template: Vec<_> = [
        class.map(|class| Attribute::new(AttributeType::CLASS, class)),
        id.map(|id| Attribute::new(AttributeType::ID, id)),
        label.map(|label| Attribute::new(AttributeType::LABEL, label)),
    ]
    .into_iter()
    .flatten()
    .collect();
    tool.call("C_FindObjectsInit", |library| {
        library.find_objects_init(session, &template)
    })?;
    let objects = tool.call("C_FindObjects", |library| {
        library.find_objects(session, usize::MAX)
    })?;
    tool.call("C_FindObjectsFinal", |library| {
        library.find_objects_final(session)
    })?;
    Ok(objects)
}

/// Finds the first object that matches `--type` and either `--id` or `--label`.
fn named_object(
    request: &Request,
    verb: &str,
    session: SessionHandle,
    tool: &mut Invocation,
) -> Step<ObjectHandle> {
    if request.class.is_none() {
        return Err(tool.abort(&format!("You should specify type of the object to {verb}")));
    }
    if request.id.is_none() && request.label.is_none() {
        return Err(tool.abort(
            "You should specify at least one of the object ID, object label, application label \
             or application ID",
        ));
    }
    let (id, label) = (request.id.as_deref(), request.label.as_deref());
    let objects = find(request.class, id, label, session, tool)?;
    let object = objects.first().copied();
    object.ok_or_else(|| tool.not_found("object not found"))
}

fn set_id(request: &Request, session: SessionHandle, tool: &mut Invocation) -> Step {
    let (id, label) = (request.id.as_deref(), request.label.as_deref());
    let objects = find(request.class, id, label, session, tool)?;
    let Some(object) = objects.first() else {
        tool.print_error("set_id(): couldn't find the object by id or label");
        return Ok(());
    };
    let id = request.new_id.as_deref().unwrap_or_default();
    tool.call("C_SetAttributeValue", |library| {
        library.set_attribute_values(session, *object, &[Attribute::new(AttributeType::ID, id)])
    })
}
