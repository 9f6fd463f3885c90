use std::io::Read;
use std::time::Instant;

use umadb_dcb::{DcbAppendCondition, DcbEvent, DcbEventStoreAsync};
use uuid::Uuid;

use crate::read::by_tag;
use crate::{EVENT_TYPE, Result, Store, TAG_EVENTS, Tally, filled_tag};

/// Of one append of `fill`: gRPC's usual limit for a message.
const FILL_BYTES: usize = 4 << 20;
const EVENT_OVERHEAD_BYTES: usize = 96;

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

/// Writes the events to read. Standard input has the number of each one's tag, as a little-endian
/// u32. A commit copies every page that it changes, so large appends are the fastest way.
pub async fn fill(store: &Store) -> Result<Tally> {
    let mut tally = Tally::default();
    let mut input = Vec::new();
    std::io::stdin().read_to_end(&mut input)?;
    let (tags, _) = input.as_chunks::<4>();
    for batch in tags.chunks(FILL_BYTES / (store.data.size + EVENT_OVERHEAD_BYTES)) {
        let tags = batch.iter().map(|n| u32::from_le_bytes(*n).into());
        let drafts = tags.map(|n| draft(store, filled_tag(n), &mut tally));
        store.client.append(drafts.collect(), None, None).await?;
    }
    Ok(tally)
}

pub fn draft(store: &Store, tag: String, tally: &mut Tally) -> DcbEvent {
    let id = Uuid::from_u64_pair(fastrand::u64(..), fastrand::u64(..));
    tally.add_id(id);
    DcbEvent::new()
        .event_type(EVENT_TYPE)
        .tags([tag])
        .data(store.data.next())
        .uuid(id)
}
