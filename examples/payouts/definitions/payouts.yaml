# definitions/payouts.yaml
view: payouts
category: payout
on:
  PayoutRequested: .status = "open" | .cents = $event.data.amount
  PayoutPaid: .status = "paid"
  PayoutRefunded: .status = "refunded"
columns: {status: text, cents: integer}
