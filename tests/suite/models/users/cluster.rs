//! A model of the cluster and its clients. The `cmu` and `cli` modules add each tool's commands.

use std::mem;

use dojo_cluster::hsm::{HsmError, UserType};

use crate::models::users::{
    CLI_CLIENT, CLIENT_COUNT, CMU_COUNT,
    cmu::CmuState,
    hsm::{HsmModel, Operation},
};

/// The expected state of the HSMs, both CMU processes, and CloudHSM CLI.
#[derive(Debug)]
pub(super) struct Model {
    pub hsms: Vec<HsmModel>,
    /// Whether each client considers itself connected to each HSM. A client doesn't notice that it
    /// has lost a session until it next uses that session.
    pub connected: [Vec<bool>; CLIENT_COUNT],
    pub cmu_states: [CmuState; CMU_COUNT],
    /// The server that each CMU has selected, or `None` in global mode.
    pub server_mode: [Option<usize>; CMU_COUNT],
    /// What CMU should report for the current step: `success` or an error message for each server.
    pub cmu_results: Vec<String>,
    pub is_cli_running: bool,
    /// The number of CloudHSM CLI login attempts so far. Determines which HSM the CLI tries first.
    pub cli_login_count: usize,
}

impl Model {
    /// Creates a cluster and starts both CMU processes, but not CloudHSM CLI.
    pub(super) fn new(hsm_count: usize, admin_type: UserType) -> Self {
        let mut model = Self {
            hsms: (0..hsm_count)
                .map(|index| HsmModel::new(admin_type, index))
                .collect(),
            connected: Default::default(),
            cmu_states: [CmuState::Exited, CmuState::Exited],
            server_mode: [None; CMU_COUNT],
            cmu_results: Vec::new(),
            is_cli_running: false,
            cli_login_count: 0,
        };
        for client in 0..CMU_COUNT {
            model.start_cmu(client);
        }
        model
    }

    /// Exits a tool and closes its sessions. For each session that's still logged in, the HSM logs
    /// `opcode`, or `CN_APP_FINALIZE` if the HSM is unreachable.
    pub(super) fn exit(&mut self, client: usize, opcode: &'static str) {
        if client == CLI_CLIENT {
            self.is_cli_running = false;
        } else {
            self.cmu_states[client] = CmuState::Exited;
        }

        for (hsm, is_connected) in self.hsms.iter_mut().zip(&self.connected[client]) {
            if !is_connected {
                continue;
            }
            if hsm.faults.is_unreachable() {
                hsm.close_session(client, "CN_APP_FINALIZE");
            } else {
                hsm.close_session(client, opcode);
            }
        }
    }

    pub(super) fn send(
        &mut self,
        client: usize,
        server: usize,
        operation: &Operation,
    ) -> Result<(), HsmError> {
        if !self.connected[client][server] {
            return Err(HsmError::SessionLost);
        }
        self.hsms[server].perform(client, operation)
    }

    pub(super) fn disconnect(&mut self, client: usize, server: usize) {
        if mem::take(&mut self.connected[client][server]) {
            self.hsms[server].close_session(client, "CN_APP_FINALIZE");
        }
    }
}
