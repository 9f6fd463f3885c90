# What the generated modules of the TypeScript and Python tests are made from.
type: Placed
category: order
schema:
  description: An order, as the buyer has "placed" it.
  type: object
  required: [id, from, date, at, total, lines, payment, note]
  additionalProperties: false
  properties:
    id: {type: string, format: uuid}
    from: {type: string, minLength: 1, pattern: "^\\w*$", description: "Ends no comment: */ \"\"\" \\"}
    date: {type: string, format: date}
    at: {type: string, format: date-time}
    total: {$ref: "#/$defs/money"}
    lines:
      type: array
      items:
        type: object
        required: [unit-price]
        additionalProperties: false
        properties: {unit-price: {$ref: "#/$defs/money"}, weight: {type: number, format: double, minimum: 0}}
    payment:
      oneOf:
        - {type: object, required: [kind], additionalProperties: false, properties: {kind: {const: cash}}}
        - type: object
          required: [kind, number]
          additionalProperties: false
          properties: {kind: {const: card}, number: {type: integer, format: int64}}
    note: {type: [string, "null"]}
    reference: {type: [number, string]}
    labels: {type: object, additionalProperties: {type: boolean}}
    __proto__: {type: integer}
  $defs:
    money:
      type: object
      required: [amount, currency]
      additionalProperties: false
      properties: {amount: {type: number}, currency: {enum: [EUR, USD]}}
---
type: order.paid
category: order
schema: {type: object, required: [amount], properties: {amount: {type: integer}}}
---
type: order.paid
version: 2
category: order
schema: {type: object, required: [cents], properties: {cents: {type: integer}}}
---
type: Closed
category: order
schema: {type: object, additionalProperties: false}
---
type: Closed
category: wallet
schema: {type: object, required: [reason], additionalProperties: false, properties: {reason: {type: string}}}
---
{type: Noted, category: wallet, schema: {type: array, items: {type: string}}}
---
fold: order-total
category: order
state:
  type: object
  required: [total]
  additionalProperties: false
  properties: {total: {type: number}, from: {type: string}}
initial: {total: 0}
on:
  Placed: .total = $event.data.total.amount | .from = $event.data.from
constraints:
  not-negative: .total >= 0
---
type: Changed
category: contact
schema:
  type: object
  properties:
    phone: {type: [string, "null"]}
    anything: true
    result:
      type: object
      oneOf:
        - {required: [value], additionalProperties: false, properties: {value: {type: [string, "null"]}}}
        - {required: [error], additionalProperties: false, properties: {error: {type: string}}}
---
{fold: contact, category: contact, state: {type: object, properties: {phone: {type: [string, "null"]}}}, on: {Changed: merge}}
---
{fold: wallet, category: wallet, on: {Closed: merge}}
---
{group: mail-buyer, category: order}
---
view: orders
category: order
on:
  Placed: '$event.data | {from, at, total: .total.amount, lines, weight: .lines[0].weight, open: true}'
columns: {from: text, at: time, total: decimal, lines: json, weight: real, open: boolean}
