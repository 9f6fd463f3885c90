use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use umadb_dcb::{DcbAppendCondition, DcbError, DcbEventStoreAsync};

use crate::read::{by_tag, read_tag};
use crate::write::draft;
use crate::{Result, Store, Tally, filled_tag};

/// How late a timer may be without counting against the store, as in package bench.
const TIMER_SLACK: Duration = Duration::from_millis(2);

/// When calls are due: at once, or so many a second for all clients together.
pub struct Pace {
    start: Instant,
    pub stop: Instant,
    interval: Option<Duration>,
    arrived: AtomicU32,
}

impl Pace {
    pub fn new(start: Instant, duration: Duration, arrivals: u32) -> Pace {
        Pace {
            start,
            stop: start + duration,
            interval: Duration::from_secs(1).checked_div(arrivals),
            arrived: AtomicU32::new(0),
        }
    }

    /// Waits for the next call and returns when its latency begins, or None after the last one.
    async fn next(&self, tally: &mut Tally) -> Option<Instant> {
        let now = Instant::now();
        let Some(interval) = self.interval else {
            return (now < self.stop).then_some(now);
        };
        loop {
            let due = self.start + interval * self.arrived.fetch_add(1, Ordering::Relaxed);
            if due >= self.stop {
                return None;
            } else if now >= self.stop {
                tally.add_unmade(self.stop - due);
            } else if due <= now {
                return Some(due);
            } else {
                tokio::time::sleep_until(due.into()).await;
                let woken = Instant::now();
                let in_time = woken - due < TIMER_SLACK;
                return Some(if in_time { woken } else { due });
            }
        }
    }
}

/// Reads a random tag's events, and appends one unless another has come after them; if one has,
/// it does both again. The tally counts calls.
pub async fn decide(store: &Store, tags: u64, pace: &Pace) -> Result<Tally> {
    let mut tally = Tally::default();
    while let Some(began) = pace.next(&mut tally).await {
        let tag = filled_tag(fastrand::u64(..tags));
        loop {
            let (_, last) = read_tag(store, &tag).await?;
            let condition = DcbAppendCondition::new(by_tag(&tag)).after(Some(last));
            let mut attempt = Tally::default();
            let drafts = vec![draft(store, tag.clone(), &mut attempt)];
            match store.client.append(drafts, Some(condition), None).await {
                Ok(_) => break tally.merge(attempt),
                Err(DcbError::IntegrityError(_)) => continue,
                Err(err) => return Err(err.into()),
            }
        }
        tally.add_call(1, began);
    }
    Ok(tally)
}
