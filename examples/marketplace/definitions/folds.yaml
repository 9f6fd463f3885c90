# All three folds conserve `money`, so an append can only move it.
fold: wallet
category: wallet
permanent: true
state:
  type: object
  required: [opened, shop, balance, unpaid]
  additionalProperties: false
  properties:
    opened: {type: boolean}
    shop: {type: [string, "null"]}
    balance: {type: integer}
    unpaid: {type: integer, description: The sum of the fees that could not be charged.}
initial: {opened: false, shop: null, balance: 0, unpaid: 0}
on:
  Opened: .opened = true | .shop = ($event.data.shop // null)
  Credited: .balance += $event.data.cents
  Debited: .balance -= $event.data.cents
  FeeFailed: .unpaid += $event.data.cents
constraints:
  opened: .opened
  no-overdraft: .balance >= 0
conserved: {money: .balance}
unique:
  shop-name: .shop | casefold
---
# Money enters here: a deposit counts as minus what it has brought in.
fold: deposit
category: deposit
permanent: true
state:
  type: object
  required: [cents]
  additionalProperties: false
  properties: {cents: {type: integer}}
initial: {cents: 0}
on:
  Deposited: .cents += $event.data.cents
constraints:
  once: $before.cents == 0
conserved: {money: -.cents}
---
fold: order
category: order
permanent: true
state:
  type: object
  required: [status, buyer, seller, escrow]
  additionalProperties: false
  properties:
    status: {enum: [new, held, disputed, released, refunded]}
    buyer: {type: string}
    seller: {type: string}
    escrow: {type: integer}
initial: {status: new, buyer: "", seller: "", escrow: 0}
on:
  Placed: '$event.data | {status: "held", buyer, seller, escrow: .price}'
  Disputed: .status = "disputed"
  Released: .status = "released" | .escrow = 0
  Refunded: .status = "refunded" | .escrow = 0
conserved: {money: .escrow}
