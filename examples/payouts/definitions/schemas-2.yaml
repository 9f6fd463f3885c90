type: PayoutRequested
version: 2
category: payout
schema:
  type: object
  required: [account, cents]
  properties: {account: {type: string}, cents: {type: integer}}
  additionalProperties: false
---
type: PayoutTimedOut
version: 2
category: payout
schema:
  type: object
  required: [account, cents]
  properties: {account: {type: string}, cents: {type: integer}}
  additionalProperties: false
