use std::num::Wrapping;
use std::time::{Duration, Instant};

use uuid::Uuid;

/// What one client has done, or all of them.
#[derive(Default)]
pub struct Tally {
    events: u64,
    latencies_ns: Vec<u64>,
    unmade: u64,
    /// The number of the events that were stored or counted, and the sum of their ids.
    stored: u64,
    ids: Wrapping<u64>,
}

impl Tally {
    pub fn add_call(&mut self, events: u64, began: Instant) {
        self.events += events;
        self.latencies_ns.push(began.elapsed().as_nanos() as u64);
    }

    /// Records a call that was due, and was not begun before its run ended.
    pub fn add_unmade(&mut self, waited: Duration) {
        self.unmade += 1;
        self.latencies_ns.push(waited.as_nanos() as u64);
    }

    pub fn add_id(&mut self, id: Uuid) {
        let (high, low) = id.as_u64_pair();
        self.stored += 1;
        self.ids += high ^ low;
    }

    pub fn merge(&mut self, other: Tally) {
        self.events += other.events;
        self.latencies_ns.extend(other.latencies_ns);
        self.unmade += other.unmade;
        self.stored += other.stored;
        self.ids += other.ids;
    }

    pub fn to_json(&self, elapsed: Duration) -> serde_json::Value {
        serde_json::json!({
            "events": self.events,
            "elapsed": elapsed.as_nanos() as u64,
            "latencies": self.latencies_ns,
            "unmade": self.unmade,
            "stored": self.stored,
            "ids": self.ids.0,
        })
    }
}
