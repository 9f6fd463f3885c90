type: PayoutRequested
category: payout
schema:
  type: object
  required: [account, amount]
  properties: {account: {type: string}, amount: {type: integer}}
  additionalProperties: false
---
type: PayoutTimedOut
category: payout
schema:
  type: object
  required: [account, amount]
  properties: {account: {type: string}, amount: {type: integer}}
  additionalProperties: false
---
type: Credited
category: account
schema: {type: object, required: [cents], properties: {cents: {type: integer}}, additionalProperties: false}
---
type: Debited
category: account
schema: {type: object, required: [cents], properties: {cents: {type: integer}}, additionalProperties: false}
