# definitions/worker.yaml
group: payouts
category: payout
types: [PayoutRequested, PayoutTimedOut]
bypass_types: [PayoutTimedOut]
max_attempts: 5
retry_min: 10m
retry_max: 1h
