test: a payout is debited, and then open until it is paid
expect:
  - append: {stream: account-ann, type: Credited, data: {cents: 100}}
  - append: {stream: payout-1, type: PayoutRequested, data: {account: account-ann, amount: 70}}
  - append: {stream: account-ann, type: Debited, data: {cents: 70}}
  - {rows: payouts, equals: [{status: open, cents: 70}]}
  - append: {stream: payout-1, type: PayoutPaid}
  - {rows: payouts, equals: [{status: paid, cents: 70}]}
  - {append: {stream: account-ann, type: Debited, data: {cents: 31}}, refused: no-overdraft}
