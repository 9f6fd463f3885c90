use std::sync::atomic::{AtomicUsize, Ordering};

/// The end of a sample: 8 hexadecimal digits and `"}`.
const CHECK_BYTES: usize = 10;

/// The events' data, as bench.Samples describes them.
pub struct Samples {
    all: Vec<u8>,
    pub size: usize,
    taken: AtomicUsize,
}

impl Samples {
    pub fn new(all: Vec<u8>, size: usize) -> Samples {
        // Each run is a process, and must not repeat the data of the run before.
        let taken = AtomicUsize::new(fastrand::usize(..all.len()));
        Samples { all, size, taken }
    }

    pub fn next(&self) -> Vec<u8> {
        let n = self.taken.fetch_add(1, Ordering::Relaxed) % (self.all.len() / self.size);
        self.all[n * self.size..][..self.size].to_vec()
    }

    pub fn intact(&self, data: &[u8]) -> bool {
        if data.len() != self.size || self.all[0] != b'{' {
            return data.len() == self.size;
        }
        let (body, check) = data.split_at(self.size - CHECK_BYTES);
        let digits = str::from_utf8(&check[..8]).unwrap_or_default();
        u32::from_str_radix(digits, 16) == Ok(crc32fast::hash(body))
    }
}
