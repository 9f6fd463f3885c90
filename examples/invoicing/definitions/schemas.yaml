# The only description of the events. The store checks them against it, and events.py is generated from it.
type: NumberTaken
category: numbers
schema:
  type: object
  required: [number]
  additionalProperties: false
  properties:
    number: {type: integer, minimum: 1}
---
type: InvoiceIssued
category: invoice
schema:
  type: object
  required: [id, number, order]
  additionalProperties: false
  properties:
    id: {type: string, format: uuid}
    number: {type: integer, minimum: 1}
    order: {$ref: "parts.json#/$defs/order"}
---
type: PaymentReceived
category: invoice
schema:
  type: object
  required: [reference, amount]
  additionalProperties: false
  properties:
    reference: {$ref: "parts.json#/$defs/text"}
    amount: {$ref: "parts.json#/$defs/money"}
---
type: PaymentOverdue
category: invoice
schema:
  type: object
  required: [level]
  additionalProperties: false
  properties:
    level: {type: integer, minimum: 1}
---
type: ReminderIssued
category: invoice
schema:
  type: object
  required: [level, owed]
  additionalProperties: false
  properties:
    level: {type: integer, minimum: 1}
    owed: {type: number}
---
# Any other type or version is refused.
{type: "*", category: invoice, schema: false}
---
{type: "*", category: numbers, schema: false}
