test: money only moves, and only if it is there
given:
  - {stream: wallet-ann, type: Opened, data: {}}
expect:
  - append: {stream: wallet-ann, type: Credited, data: {cents: 500}}
    refused: money
  - append:
      - {stream: deposit-1, type: Deposited, data: {id: "1", wallet: ann, cents: 500}}
      - {stream: wallet-ann, type: Credited, data: {cents: 500}}
  - append:
      - {stream: deposit-1, type: Deposited, data: {id: "1", wallet: ann, cents: 500}}
      - {stream: wallet-ann, type: Credited, data: {cents: 500}}
    refused: once
  - append:
      - {stream: order-1, type: Placed, data: {buyer: ann, seller: bob, item: lamp, price: 501}}
      - {stream: wallet-ann, type: Debited, data: {cents: 501}}
    refused: no-overdraft
  - state: wallet-ann
    equals: {opened: true, shop: null, balance: 500, unpaid: 0}
---
test: an escrow is paid out only once
given:
  - {stream: wallet-bob, type: Opened, data: {shop: Lamps}}
  - {stream: order-1, type: Placed, data: {buyer: ann, seller: bob, item: lamp, price: 500}}
  - {stream: order-1, type: Disputed, data: {reason: late}}
expect:
  - append:
      - {stream: order-1, type: Released, data: {}}
      - {stream: wallet-bob, type: Credited, data: {cents: 500}}
  - append:
      - {stream: order-1, type: Released, data: {}}
      - {stream: wallet-bob, type: Credited, data: {cents: 500}}
    refused: money
  - rows: orders
    equals: [{seller: bob, item: lamp, cents: 500, status: released}]
