//! Decides which of the differences from an exercise's starting world count against the learner.

use std::{collections::BTreeSet, rc::Rc};

use dojo_base::{bytes::to_hex, saved};
use dojo_cluster::client::ConnectError;
use dojo_lesson::{ClientKind, DamageKind, DamageRules, Lesson, Step};
use dojo_world::{
    World,
    damage::{self, Comparison, Damage},
    probe::{Problem, Report},
    registry,
};
use sha2::{Digest, Sha256};

use super::{Baseline, Ledger, jobs, needs, proofs};
use crate::course::Scene;

/// Returns `true` for an exercise that isn't solved while any damage remains: an unaided version, a
/// drill, a task, or a troubleshooting scenario.
pub(crate) fn is_strict(lesson: &Lesson) -> bool {
    lesson.symptom.is_some()
        || lesson
            .steps
            .last()
            .is_some_and(|step| step.needs_confirmation)
}

pub(super) fn rules(lesson: &Lesson) -> &DamageRules {
    lesson.damage.as_ref().unwrap_or(DamageRules::DEFAULT)
}

pub(super) fn blocks(lesson: &Lesson, damage: &Damage) -> bool {
    is_strict(lesson)
        || match damage.kind() {
            DamageKind::Cluster | DamageKind::LastHsm | DamageKind::LastAdmin => true,
            DamageKind::Key => {
                !damage.is_provisional() && needs::uses_key(lesson, damage.subject())
            }
            _ => false,
        }
}

/// An exercise with its starting world. It doesn't borrow the lab, so it can update the lab's state.
pub(crate) struct Judge {
    lesson: Rc<Lesson>,
    /// The lesson revision that the attempt began at.
    revision: u32,
    baseline: Rc<Baseline>,
    /// `false` for a custom lesson or task that hasn't opted in, so that its grades don't change.
    uses_review: bool,
    /// Whether whatever the last goal proved has to still work. Only for a built-in scenario or
    /// ticket, for the same reason.
    retests: bool,
}

impl Judge {
    pub(super) fn new(
        lesson: Rc<Lesson>,
        revision: u32,
        baseline: Rc<Baseline>,
        is_built_in: bool,
    ) -> Self {
        Self {
            uses_review: is_built_in || rules(&lesson).uses_review,
            retests: is_built_in && is_strict(&lesson),
            lesson,
            revision,
            baseline,
        }
    }

    fn compare<'a>(&'a self, ledger: &'a Ledger, world: &'a World) -> Comparison<'a> {
        let comparison = Comparison::new(&self.baseline.world, world).with_needs(&ledger.needs);
        if self.uses_review {
            comparison.with_review(&rules(&self.lesson).intended)
        } else {
            comparison
        }
    }

    fn without_exceptions(&self, ledger: &Ledger, mut found: Vec<Damage>) -> Vec<Damage> {
        // Only a scenario's crypto users belong to someone else. Elsewhere, learners choose passwords.
        if self.lesson.symptom.is_none() {
            found.retain(|damage| damage.kind() != DamageKind::Password);
        }
        if self.uses_review {
            found.retain(|damage| !needs::only_makes_key_safer(&self.lesson, damage));
        }
        found.retain(|damage| {
            !damage.matches(&rules(&self.lesson).intended) && !contains(&ledger.excused, damage)
        });
        found
    }

    pub(super) fn forbids_outage(&self) -> bool {
        !rules(&self.lesson).forbidden.is_empty()
    }

    /// Returns `false` if nothing depends on the damage until the work is checked.
    pub(super) fn needs_tracking(&self, ledger: &Ledger) -> bool {
        !is_strict(&self.lesson) || !ledger.excused.is_empty()
    }

    /// Lists the damage that would count if the work ended now.
    pub(super) fn assess(&self, ledger: &Ledger, world: &World) -> Vec<Damage> {
        let mut ledger = ledger.clone();
        if let Some(last) = self.lesson.required_steps(self.revision).next_back() {
            self.protect_results_of(last, &mut ledger, world);
        }
        let mut found = self.without_exceptions(&ledger, self.compare(&ledger, world).full());
        found.extend(self.broken_jobs(&ledger, world));
        if let Some(outage) = ledger.outage {
            found.retain(|damage| !damage.is_same_as(&outage));
            found.insert(0, outage);
        }
        found
    }

    fn broken_jobs(&self, ledger: &Ledger, world: &World) -> impl Iterator<Item = Damage> {
        let scripts = self.lesson.jobs().filter(|_| self.retests);
        scripts.filter_map(move |name| {
            let must_work = || ledger.has_run_jobs || jobs::works(name, &self.baseline.world);
            (!jobs::works(name, world) && must_work()).then(|| Damage::broken_job(name))
        })
    }

    /// Tries again whatever the goals' events proved, and the scripts that failed at the start.
    /// Returns the first thing that doesn't work in `world`.
    pub(crate) fn retest(&self, world: &World) -> Option<Damage> {
        let steps = self.lesson.required_steps(self.revision);
        let proofs: Vec<_> = steps
            .flat_map(|step| proofs::of_step(step, self.revision, world))
            .collect();
        let is_still_broken =
            |name: &&str| !jobs::works(name, world) && !jobs::works(name, &self.baseline.world);
        damage::unmet_needs(world, &proofs).or_else(|| {
            self.lesson
                .jobs()
                .find(is_still_broken)
                .map(Damage::broken_job)
        })
    }

    /// Returns `true` if there's damage that can be found without starting a client.
    pub(crate) fn sees_damage(&self, ledger: &Ledger, world: &World) -> bool {
        !self
            .without_exceptions(ledger, self.compare(ledger, world).quick())
            .is_empty()
    }

    /// Judges work whose last goal is met. Returns `true` if it completes the lesson.
    pub(crate) fn accepts(&self, ledger: &mut Ledger, world: &World) -> bool {
        if self.retests {
            ledger.has_run_jobs = self.lesson.jobs().next().is_some();
            let steps = self.lesson.required_steps(self.revision);
            for need in steps.flat_map(|step| proofs::of_step(step, self.revision, world)) {
                if !ledger.needs.contains(&need) {
                    ledger.needs.push(need);
                }
            }
        }
        ledger.current = self.assess(ledger, world);
        ledger.is_blocking = ledger
            .current
            .iter()
            .any(|damage| blocks(&self.lesson, damage));
        !ledger.is_blocking
    }

    pub(super) fn track(&self, ledger: &mut Ledger, world: &World) {
        let found = self.compare(ledger, world).quick();
        ledger
            .excused
            .retain(|damage| !damage.is_found_quickly() || contains(&found, damage));
        ledger.current = self.without_exceptions(ledger, found);
        if self.forbids_outage() && ledger.outage.is_none() {
            ledger.outage = self.find_outage(ledger, world).map(Damage::into_outage);
        }
    }

    fn find_outage(&self, ledger: &mut Ledger, world: &World) -> Option<Damage> {
        let forbidden = |world: &World| {
            let found = self.compare(ledger, world).service();
            found.into_iter().find(|damage| {
                damage.matches(&rules(&self.lesson).forbidden) && !contains(&ledger.excused, damage)
            })
        };
        let tls = tls_digest(world);
        if forbidden(world).is_none() {
            ledger.working_tls = tls;
            return None;
        }

        // A running application doesn't read its files again, so editing them cuts it off only if
        // the cluster no longer accepts the original files. A health check that fails meanwhile is
        // a test, not an outage.
        let mut unedited = world.clone();
        unedited.instance.clone_from(&self.baseline.world.instance);
        let damage = forbidden(&unedited)?;

        // An application that has moved to mutual TLS holds a certificate that's still accepted.
        let lacks_certificate = |report: &Report| {
            let rejected = Problem::Connect(ConnectError::ClientCertificateRejected);
            ClientKind::from(report.component()).to_string() == damage.subject()
                && report.problem() == Some(&rejected)
        };
        let has_moved = tls == ledger.working_tls
            && registry::probe(&unedited, unedited.cluster.current())
                .iter()
                .any(lacks_certificate);
        (!has_moved).then_some(damage)
    }

    /// Protects the results of the steps that were just `completed`, and excuses the damage that
    /// their scripted changes did between `before` and `after`. `done` has every completed step.
    pub(crate) fn record_steps(
        &self,
        completed: &[String],
        done: &BTreeSet<String>,
        ledger: &mut Ledger,
        before: &World,
        after: &World,
    ) {
        for step in completed.iter().filter_map(|id| self.lesson.step(id)) {
            self.protect_results_of(step, ledger, before);
        }
        let is_still_needed = |name: &str| {
            let mut remaining =
                (self.lesson.required_steps(self.revision)).filter(|step| !done.contains(&step.id));
            remaining.any(|step| needs::uses_user(step, name))
        };
        for need in &mut ledger.needs {
            need.release_user(before, is_still_needed);
        }
        if before == after {
            return;
        }
        let earlier = self.compare(ledger, before).quick();
        let mut scripted = self.compare(ledger, after).quick();
        scripted.retain(|damage| !contains(&earlier, damage));
        ledger.excused.append(&mut scripted);
    }

    pub(super) fn align(&self, ledger: &mut Ledger, world: &World) {
        if ledger.baseline == self.baseline.digest {
            return;
        }
        // The only release that has unaided versions but no ledger stages them as this one does.
        if !(ledger.baseline.is_empty() && self.lesson.unaided) {
            ledger.excused = self.compare(ledger, world).full();
            ledger
                .excused
                .retain(|damage| damage.kind() != DamageKind::LastAdmin);
        }
        ledger.baseline.clone_from(&self.baseline.digest);
    }

    /// Protects the users, keys, and HSMs that `step`'s goal depends on from now on.
    fn protect_results_of(&self, step: &Step, ledger: &mut Ledger, world: &World) {
        for need in needs::of_step(step, &Scene::new(world, None)) {
            if !ledger.needs.contains(&need) && !need.is_met_in(&self.baseline.world) {
                ledger.needs.push(need);
            }
        }
    }
}

fn tls_digest(world: &World) -> String {
    let nodes = world.cluster.current().nodes().iter();
    let settings: Vec<_> = nodes.map(|node| node.hsm().mutual_tls()).collect();
    to_hex(&Sha256::digest(saved::write(&settings))[..6])
}

fn contains(list: &[Damage], damage: &Damage) -> bool {
    list.iter().any(|other| other.is_same_as(damage))
}
