view: orders
category: order
on:
  Placed: '$event.data | {seller, item, cents: .price, status: "held"}'
  Disputed: .status = "disputed"
  Released: .status = "released"
  Refunded: .status = "refunded"
columns: {seller: text, item: text, cents: integer, status: text}
