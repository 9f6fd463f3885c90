# rename/payouts.yaml
view: payouts
category: payout
on:
  PayoutRequested: .status = "open" | .cents = $event.data.cents
  PayoutPaid: .status = "paid"
  PayoutRefunded: .status = "refunded"
columns: {status: text, cents: integer}
---
upcaster: payout-shape
category: payout
steps:
  - {type: PayoutRequested, from: 1, to: 2, rename: {/amount: /cents}}
  - {type: PayoutTimedOut, from: 1, to: 2, rename: {/amount: /cents}}
