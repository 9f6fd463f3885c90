type: PayoutRequested
category: payout
schema:
  required: [account, amount]
  properties: {account: {type: string}, amount: {type: integer}}
  additionalProperties: false
---
type: PayoutTimedOut
category: payout
schema:
  required: [account, amount]
  properties: {account: {type: string}, amount: {type: integer}}
  additionalProperties: false
---
type: Credited
category: account
schema: {required: [cents], properties: {cents: {type: integer}}, additionalProperties: false}
---
type: Debited
category: account
schema: {required: [cents], properties: {cents: {type: integer}}, additionalProperties: false}
