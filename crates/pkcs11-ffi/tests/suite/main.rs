//! Tests that call the C interface directly, including with arguments that a client library would
//! never pass. `make test-valgrind` runs them under Valgrind.

#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files and environment variables, unlike the simulator"
)]

mod c_interface;

use dojo_test_effort as effort;
