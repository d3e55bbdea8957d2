//! A tool's route to the cluster that it's configured for.

use dojo_base::{clock::LabTime, event::Clue};

use super::{Connections, Server};
use crate::{
    cloud::Cluster,
    hsm::{Client, CloseReason, HsmError, Operation, Reply},
    service::{ClusterIndex, Clusters},
};

/// The simulator state that a tool needs to contact one cluster's HSMs.
pub struct Network<'a> {
    clusters: &'a mut Clusters,
    target: ClusterIndex,
    /// How many failures were scheduled when the tool started to handle its current event.
    scheduled_failures: u64,
    /// The Unix time in seconds, if the tool runs on a real computer.
    real_time: Option<u64>,
    /// The simulated clock, which advances as operations run.
    pub clock: &'a mut LabTime,
    /// Identifies the tool's process as the owner of any sessions it opens.
    pub client: Client,
}

impl<'a> Network<'a> {
    /// Creates a network that leads to the current cluster until the tool [selects](Self::select)
    /// its own.
    pub fn new(clusters: &'a mut Clusters, clock: &'a mut LabTime, client: Client) -> Self {
        Self {
            target: clusters.current_index(),
            scheduled_failures: clusters.scheduled_failures(),
            real_time: None,
            clusters,
            clock,
            client,
        }
    }

    /// Sets the Unix time, in seconds, on the real computer that the tool runs on.
    #[must_use]
    pub fn with_real_time(self, real_time: Option<u64>) -> Self {
        Self { real_time, ..self }
    }

    /// Returns the time at which the client's certificate has to be valid. A real computer dates
    /// certificates by its own clock, which can be years ahead of the simulated one.
    pub fn certificate_time(&self) -> LabTime {
        LabTime::from_unix_seconds(self.real_time.unwrap_or(0)).max(*self.clock)
    }

    /// Returns a temporary `Network` that borrows from `self`. Use it to pass a `Network` by value
    /// without moving the original. Selecting a cluster in it doesn't redirect the original.
    pub fn reborrow(&mut self) -> Network<'_> {
        Network {
            clusters: self.clusters,
            target: self.target,
            scheduled_failures: self.scheduled_failures,
            real_time: self.real_time,
            clock: self.clock,
            client: self.client,
        }
    }

    /// Returns every cluster, whether or not the tool is configured for it.
    pub fn clusters(&self) -> &Clusters {
        self.clusters
    }

    /// Returns the cluster that the tool selected.
    pub fn cluster(&self) -> &Cluster {
        &self.clusters[self.target]
    }

    /// Returns a mutable reference to the cluster that the tool selected.
    pub fn cluster_mut(&mut self) -> &mut Cluster {
        &mut self.clusters[self.target]
    }

    /// Selects the cluster that the servers in `connections` belong to, if there is one.
    pub fn select(&mut self, connections: &Connections) {
        let servers = connections.servers().iter();
        self.select_by_address(servers.map(|server| server.hostname.as_str()));
    }

    /// Selects a cluster that has an HSM at any of `addresses`, if there is one.
    pub fn select_by_address<'s>(&mut self, addresses: impl Iterator<Item = &'s str> + Clone) {
        if let Some(index) = self.clusters.index_by_address(addresses) {
            self.set_target(index);
        }
    }

    /// Selects the cluster whose ID is `id`, if there is one.
    pub fn select_id(&mut self, id: &str) {
        if let Some(index) = self.clusters.index_of(id) {
            self.set_target(index);
        }
    }

    /// Returns a clue if a scheduled fault has rejected an operation during the current event.
    pub(crate) fn injected_fault(&self) -> Option<Clue> {
        (self.clusters.scheduled_failures() < self.scheduled_failures)
            .then_some(Clue::InjectedFault)
    }

    fn set_target(&mut self, index: ClusterIndex) {
        self.target = index;
        self.clusters.note_activity(index);
    }

    /// Runs any key synchronization that's due in the cluster.
    pub fn synchronize_keys(&mut self) {
        self.clusters[self.target].synchronize_keys(*self.clock);
    }

    pub(super) fn advance_clock(&mut self, micros: u64) {
        *self.clock = self.clock.plus_micros(micros);
    }

    /// Performs an operation on a server without advancing the clock.
    pub(super) fn perform(
        &mut self,
        server: &Server,
        operation: &Operation,
    ) -> Result<Reply, HsmError> {
        let session = server.session().ok_or(HsmError::SessionLost)?;
        self.clusters[self.target].perform(&server.hostname, *self.clock, session, operation)
    }

    pub(super) fn close(&mut self, server: &mut Server, closing: CloseReason) {
        // Ignore errors. If the HSM has already lost the session, there's nothing to close.
        let _ = self.perform(server, &Operation::Close(closing));
        server.forget_session();
    }
}
