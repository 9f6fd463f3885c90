use std::time::Instant;

use futures::TryStreamExt;
use umadb_dcb::{DcbEventStoreAsync, DcbQuery, DcbQueryItem};

use crate::{EVENT_TYPE, Result, SCAN_EVENTS, Store, TAG_EVENTS, Tally, filled_tag};

pub fn by_tag(tag: &str) -> DcbQuery {
    DcbQuery::new().item(DcbQueryItem::new().tags([tag]))
}

/// Reads the events of one random tag after the other, and checks each.
pub async fn load(store: &Store, tags: u64, stop: Instant) -> Result<Tally> {
    let mut tally = Tally::default();
    while Instant::now() < stop {
        let began = Instant::now();
        let (events, _) = read_tag(store, &filled_tag(fastrand::u64(..tags))).await?;
        tally.add_call(events, began);
    }
    Ok(tally)
}

/// Returns the number of a tag's events, and the position of the last one.
pub async fn read_tag(store: &Store, tag: &str) -> Result<(u64, u64)> {
    let query = Some(by_tag(tag));
    let mut answer = store.client.read(query, None, false, None).await?;
    let (mut events, mut last) = (0, 0);
    while let Some(found) = answer.try_next().await? {
        let e = &found.event;
        let intact = e.uuid.is_some() && e.event_type == EVENT_TYPE && store.data.intact(&e.data);
        if found.position <= last || !intact || e.tags != [tag] {
            return Err(format!("a read of {tag} returned {found:?}").into());
        }
        (events, last) = (events + 1, found.position);
    }
    if events < TAG_EVENTS {
        return Err(format!("{tag} came with {events} events of {TAG_EVENTS}").into());
    }
    Ok((events, last))
}

/// Reads everything again and again. A latency is that of SCAN_EVENTS events.
pub async fn scan(store: &Store, stop: Instant) -> Result<Tally> {
    let mut tally = Tally::default();
    let (mut events, mut began) = (0, Instant::now());
    while Instant::now() < stop {
        let mut answer = store.client.read(None, None, false, None).await?;
        let mut last = 0;
        while began < stop
            && let Some(found) = answer.try_next().await?
        {
            if found.position != last + 1 {
                return Err(format!("position {} came after {last}", found.position).into());
            }
            (events, last) = (events + 1, found.position);
            if events == SCAN_EVENTS {
                tally.add_call(events.into(), began);
                (events, began) = (0, Instant::now());
            }
        }
    }
    Ok(tally)
}

/// Reads everything once, to be compared with what was acknowledged.
pub async fn count(store: &Store) -> Result<Tally> {
    let mut tally = Tally::default();
    let mut answer = store.client.read(None, None, false, None).await?;
    while let Some(found) = answer.try_next().await? {
        tally.add_id(found.event.uuid.ok_or("an event has no id")?);
    }
    Ok(tally)
}
