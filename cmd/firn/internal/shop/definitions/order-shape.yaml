# The first orders named their customer "cust", and had no currency.
upcaster: order-shape
category: order
steps:
  - {type: OrderPlaced, from: 1, to: 2, rename: {/cust: /customer}, default: {/currency: EUR}}
