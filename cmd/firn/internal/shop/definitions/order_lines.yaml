# A row for each line of an order. Later events name no lines, so each order remembers its own.
view: order_lines
category: order
remember: {OrderPlaced: $event.data.items}
each: $remembered[]
key: '"\($event.stream)/\($index)"'
on:
  OrderPlaced: $item | .order_key = $event.stream | .amount = .quantity * .price | .refunded = false
  OrderPaid: .paid = $event.time
  OrderRefunded: .refunded = true
  OrderCancelled: "null"
columns: {order_key: text, sku: text, quantity: integer, amount: decimal, paid: time, refunded: boolean}
indexes: [order_key, sku]
