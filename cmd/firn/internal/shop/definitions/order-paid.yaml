# A payment without an amount is refused.
type: OrderPaid
category: order
schema:
  type: object
  required: [amount]
  properties:
    amount: {type: number, exclusiveMinimum: 0}
    method: {enum: [card, transfer]}
