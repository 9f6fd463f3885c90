# Amounts are in cents. Each category is closed: it refuses types that have no schema.
{type: "*", category: wallet, schema: false}
---
{type: "*", category: deposit, schema: false}
---
{type: "*", category: order, schema: false}
---
type: Opened
category: wallet
schema:
  type: object
  additionalProperties: false
  properties:
    shop: {type: string, pattern: '^\S(.{0,58}\S)?$', description: Only a seller has a shop.}
---
type: Credited
category: wallet
schema:
  type: object
  required: [cents]
  additionalProperties: false
  properties: {cents: {type: integer, minimum: 1}}
---
type: Debited
category: wallet
schema:
  type: object
  required: [cents]
  additionalProperties: false
  properties: {cents: {type: integer, minimum: 1}}
---
{type: FeeDue, category: wallet, schema: {type: object, additionalProperties: false}}
---
type: FeeFailed
category: wallet
schema:
  type: object
  required: [cents]
  additionalProperties: false
  properties: {cents: {type: integer, minimum: 1}}
---
type: Deposited
category: deposit
schema:
  type: object
  required: [id, wallet, cents]
  additionalProperties: false
  properties:
    id: {type: string, pattern: '^[\w-]{1,64}$', description: Chosen by the payment provider.}
    wallet: {type: string}
    cents: {type: integer, minimum: 1, maximum: 100000000}
---
type: Placed
category: order
schema:
  type: object
  required: [buyer, seller, item, price]
  additionalProperties: false
  properties:
    buyer: {type: string}
    seller: {type: string}
    item: {type: string, minLength: 1, maxLength: 200}
    price: {type: integer, minimum: 100, maximum: 100000000}
---
type: Disputed
category: order
schema:
  type: object
  required: [reason]
  additionalProperties: false
  properties: {reason: {type: string, minLength: 1, maxLength: 1000}}
---
{type: Released, category: order, schema: {type: object, additionalProperties: false}}
---
{type: Refunded, category: order, schema: {type: object, additionalProperties: false}}
