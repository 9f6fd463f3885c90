# A row for each day in UTC, from the events of all orders. A refund counts on its own day.
view: daily_revenue
category: order
key: $event.time[:10]
initial: {payments: 0, revenue: 0}
on:
  OrderPaid: .day = $event.time[:10] | .payments += 1 | .revenue += $event.data.amount
  OrderRefunded: .day = $event.time[:10] | .revenue -= $event.data.amount
  "*": .day = $event.time[:10]
columns: {day: text, revenue: decimal, payments: integer}
