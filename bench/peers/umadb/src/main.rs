//! Makes the calls of package bench on an UmaDB server, with UmaDB's own client.
//!
//!     umadb-load URL SAMPLES SIZE run WORKLOAD CLIENTS MICROSECONDS TAGS ARRIVALS
//!     umadb-load URL SAMPLES SIZE fill <TAGS
//!     umadb-load URL SAMPLES SIZE count|ping
//!
//! The file SAMPLES has the events' data, SIZE bytes each. Each command prints a [`Tally`] as JSON.
//! A failed call or a wrong answer ends the program with an error. ../../umadb.go is its only caller.

mod decide;
mod read;
mod samples;
mod tally;
mod write;

use std::sync::Arc;
use std::time::{Duration, Instant};

use umadb_client::{AsyncUmaDbClient, UmaDbClient};
use umadb_dcb::DcbEventStoreAsync;

use decide::Pace;
use samples::Samples;
use tally::Tally;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

const EVENT_TYPE: &str = "OrderPlaced";
const TAG_EVENTS: u64 = 100;
const BATCH_EVENTS: u64 = 100;
const SCAN_EVENTS: u32 = 1000;

/// What all clients share. They have one connection, as Firn's do.
struct Store {
    client: AsyncUmaDbClient,
    data: Samples,
}

fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    tokio::runtime::Runtime::new()?.block_on(execute(&args))
}

async fn execute(args: &[&str]) -> Result<()> {
    let [url, samples, size, command @ ..] = args else {
        return Err("usage: umadb-load URL SAMPLES SIZE COMMAND...".into());
    };
    let client = UmaDbClient::new(url.to_string()).batch_size(SCAN_EVENTS);
    let store = Arc::new(Store {
        client: client.connect_async().await?,
        data: Samples::new(std::fs::read(samples)?, size.parse()?),
    });
    let start = Instant::now();
    let tally = match *command {
        ["run", workload, clients, micros, tags, arrivals] => {
            let duration = Duration::from_micros(micros.parse()?);
            let pace = Arc::new(Pace::new(start, duration, arrivals.parse()?));
            let tags = tags.parse()?;
            let client = |_| run(store.clone(), workload.to_string(), tags, pace.clone());
            concurrently(clients.parse()?, client).await?
        }
        ["fill"] => write::fill(&store).await?,
        ["ping"] => store.client.head().await.map(|_| Tally::default())?,
        ["count"] => read::count(&store).await?,
        _ => return Err(format!("there is no command {command:?}").into()),
    };
    println!("{}", tally.to_json(start.elapsed()));
    Ok(())
}

/// One client. UmaDB has no streams: a tag stands for one, and `append` and `batch` check nothing.
async fn run(store: Arc<Store>, workload: String, tags: u64, pace: Arc<Pace>) -> Result<Tally> {
    let stop = pace.stop;
    match workload.as_str() {
        "append" => write::append(&store, 1, false, stop).await,
        "batch" => write::append(&store, BATCH_EVENTS, false, stop).await,
        "cond-append" => write::append(&store, 1, true, stop).await,
        "cond-batch" => write::append(&store, BATCH_EVENTS, true, stop).await,
        "load" => read::load(&store, tags, stop).await,
        "decide" => decide::decide(&store, tags, &pace).await,
        "scan" => read::scan(&store, stop).await,
        _ => Err(format!("there is no workload {workload:?}").into()),
    }
}

async fn concurrently<F>(clients: u64, client: impl Fn(u64) -> F) -> Result<Tally>
where
    F: Future<Output = Result<Tally>> + Send + 'static,
{
    let tasks: Vec<_> = (0..clients).map(|i| tokio::spawn(client(i))).collect();
    let mut all = Tally::default();
    for task in tasks {
        all.merge(task.await??);
    }
    Ok(all)
}

/// The name of one of the tags that `fill` writes and `load` reads.
fn filled_tag(number: u64) -> String {
    format!("bench:{number}")
}
