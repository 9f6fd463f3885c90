use std::sync::Arc;
use std::time::Instant;

use umadb_dcb::{DcbAppendCondition, DcbEvent, DcbEventStoreAsync};
use uuid::Uuid;

use crate::read::by_tag;
use crate::{BATCH_EVENTS, EVENT_TYPE, FILL_CLIENTS, Result, Store, TAG_EVENTS, Tally, filled_tag};

/// Appends `events` events a call, and takes a new tag after each TAG_EVENTS. The condition is that
/// no event with the tag has come after the client's own last one.
pub async fn append(store: &Store, events: u64, conditional: bool, stop: Instant) -> Result<Tally> {
    let mut tally = Tally::default();
    loop {
        let tag = format!("bench:{:016x}", fastrand::u64(..));
        let mut after = None;
        for _ in 0..TAG_EVENTS / events {
            let began = Instant::now();
            let drafts = (0..events).map(|_| draft(store, tag.clone(), &mut tally));
            let condition = conditional.then(|| DcbAppendCondition::new(by_tag(&tag)).after(after));
            let position = store
                .client
                .append(drafts.collect(), condition, None)
                .await?;
            if position < after.unwrap_or(0) + events {
                return Err(format!("an append after {after:?} ended at {position}").into());
            }
            after = Some(position);
            tally.add_call(events, began);
            if Instant::now() >= stop {
                return Ok(tally);
            }
        }
    }
}

/// Writes one client's share of the events to read, in the order of bench.TagLayout.
pub async fn fill(store: Arc<Store>, client: u64, tags: u64, interleaved: u64) -> Result<Tally> {
    let mut tally = Tally::default();
    for batch in (client..tags * TAG_EVENTS / BATCH_EVENTS).step_by(FILL_CLIENTS as usize) {
        let drafts = (batch * BATCH_EVENTS..(batch + 1) * BATCH_EVENTS).map(|event| {
            let first = event / (TAG_EVENTS * interleaved) * interleaved;
            let tag = first + event % interleaved.min(tags - first);
            draft(&store, filled_tag(tag), &mut tally)
        });
        store.client.append(drafts.collect(), None, None).await?;
    }
    Ok(tally)
}

/// Marks each answer for strace, by opening a file that does not exist.
pub async fn probe(store: &Store, appends: u64, mark: &str) -> Result<Tally> {
    let mut tally = Tally::default();
    for n in 0..=appends {
        let drafts = vec![draft(store, "probe".into(), &mut tally)];
        store.client.append(drafts, None, None).await?;
        let _ = std::fs::File::open(format!("{mark}{n}"));
    }
    Ok(tally)
}

fn draft(store: &Store, tag: String, tally: &mut Tally) -> DcbEvent {
    let id = Uuid::from_u64_pair(fastrand::u64(..), fastrand::u64(..));
    tally.add_id(id);
    DcbEvent::new()
        .event_type(EVENT_TYPE)
        .tags([tag])
        .data(store.data.clone())
        .uuid(id)
}
