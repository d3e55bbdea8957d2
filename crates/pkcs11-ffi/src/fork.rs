//! Keeps an application from forking while another thread has the state file locked.
//!
//! The child would inherit that lock. If the parent then exited, as it does when a server
//! daemonizes, no one would ever release it.

use std::{
    cell::Cell,
    sync::{Mutex, MutexGuard, Once, PoisonError},
};

static GATE: Mutex<()> = Mutex::new(());

thread_local! {
    /// Holds [`GATE`] while this thread is forking.
    static FORKING: Cell<Option<MutexGuard<'static, ()>>> = const { Cell::new(None) };
}

/// Makes `fork` wait until the returned guard is dropped.
pub fn postpone() -> MutexGuard<'static, ()> {
    static REGISTRATION: Once = Once::new();
    REGISTRATION.call_once(|| {
        // SAFETY: The handlers never unwind, and `build.rs` keeps the library from being unloaded.
        unsafe { libc::pthread_atfork(Some(before), Some(after), Some(after)) };
    });
    lock_gate()
}

fn lock_gate() -> MutexGuard<'static, ()> {
    GATE.lock().unwrap_or_else(PoisonError::into_inner)
}

// `try_with` fails only if the thread is exiting, in which case the fork goes ahead unguarded.
extern "C" fn before() {
    _ = FORKING.try_with(|guard| guard.set(Some(lock_gate())));
}

extern "C" fn after() {
    _ = FORKING.try_with(Cell::take);
}
