# definitions/account.yaml
fold: account
category: account
permanent: true
state: {required: [balance], properties: {balance: {type: integer}}}
initial: {balance: 0}
on:
  Credited: .balance += $event.data.cents
  Debited: .balance -= $event.data.cents
constraints:
  positive-amount: $event.data.cents > 0
  no-overdraft: .balance >= 0
