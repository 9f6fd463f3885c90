# Tenants have tokens of their own, so the store checks events too, whichever program appends them.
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
    order:
      type: object
      required: [customer, due, lines]
      additionalProperties: false
      properties:
        customer: {type: string, minLength: 1, maxLength: 200}
        due: {type: string, format: date-time}
        lines:
          type: array
          minItems: 1
          maxItems: 100
          items:
            type: object
            required: [article, quantity, price]
            additionalProperties: false
            properties:
              article: {type: string, minLength: 1, maxLength: 200}
              quantity: {type: integer, minimum: 1, maximum: 1000}
              price: {type: number, exclusiveMinimum: 0, exclusiveMaximum: 100000000, multipleOf: 0.01}
---
type: PaymentReceived
category: invoice
schema:
  type: object
  required: [reference, amount]
  additionalProperties: false
  properties:
    reference: {type: string, minLength: 1, maxLength: 200}
    amount: {type: number, exclusiveMinimum: 0, multipleOf: 0.01}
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
