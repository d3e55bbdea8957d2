//! The copy of the world that a client is tested in, and the files and jobs that it asks for.

use std::cell::RefCell;

use dojo_base::{
    console::Console,
    crypto::{Job, JobOutput},
    program::{Event, FileFailure, FileRequest, Waiting},
};
use dojo_cluster::{
    client::{Network, probe},
    hsm,
    secret::Salt,
};

use super::Client;
use crate::World;

/// Remembers the outputs of jobs, because a client validates the same files each time it starts.
#[derive(Default)]
pub(super) struct Jobs(RefCell<Vec<(Job, JobOutput)>>);

impl Jobs {
    pub(super) fn run(&self, job: Job) -> Option<JobOutput> {
        let mut finished = self.0.borrow_mut();
        if let Some((_, output)) = finished.iter().find(|(other, _)| *other == job) {
            return Some(output.clone());
        }
        let output = dojo_jobs::run_file_job(&job)?;
        finished.push((job, output.clone()));
        Some(output)
    }
}

pub(super) struct Sandbox<'a> {
    pub client: &'a Client<'a>,
    pub world: World,
    pub console: Console,
    /// The first file that the client asked for and couldn't read.
    pub unreadable_file: Option<String>,
}

impl<'a> Sandbox<'a> {
    pub(super) fn new(client: &'a Client<'a>, offline: &[&str]) -> Self {
        let mut world = client.world.clone();
        world.cluster.select_id(client.cluster.id());
        // A Client SDK 5 client connects to every cluster in its configuration.
        for cluster in world.cluster.all_mut() {
            probe::prepare(cluster, offline, &world.salt);
        }
        Self {
            client,
            world,
            console: Console::default(),
            unreadable_file: None,
        }
    }

    /// Returns what every client needs in its context.
    pub(super) fn parts(&mut self) -> (Network<'_>, &Salt, &mut Console) {
        let World {
            cluster,
            clock,
            salt,
            ..
        } = &mut self.world;
        let mut network = Network::new(cluster, clock, hsm::Client::ELSEWHERE);
        network.select_id(self.client.cluster.id());
        (network, salt, &mut self.console)
    }

    /// Returns the event that a tool is waiting for, or `None` once the tool is at a prompt.
    pub(super) fn respond(&mut self, waiting: Waiting) -> Option<Event> {
        match waiting {
            Waiting::File(FileRequest::Read { path }) => {
                let file = self.client.read(&path);
                if file.is_none() {
                    self.unreadable_file.get_or_insert(path);
                }
                Some(Event::File(file.ok_or(FileFailure)))
            }
            Waiting::Time(due) => {
                self.world.clock = self.world.clock.max(due);
                Some(Event::Time)
            }
            Waiting::Job(job) => self.client.jobs.run(job).map(Event::Job),
            _ => None,
        }
    }
}
