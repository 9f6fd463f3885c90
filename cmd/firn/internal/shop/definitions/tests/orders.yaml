test: an order of the first shape has a customer and a currency
given:
  - {stream: order-1, type: OrderPlaced, data: {cust: 7, items: [], total: 12.50}}
  - {stream: order-1, type: OrderPaid, data: {amount: 12.50, method: card}}
expect:
  - events: order-1
    equals:
      - {schema: 2, data: {customer: 7, items: [], total: 12.50, currency: EUR}}
      - {type: OrderPaid}
  - state: order-1
    equals: {customer: 7, items: [], total: 12.50, currency: EUR, status: paid, method: card}
  - rows: orders
    equals: [{_key: order-1, customer: 7, status: paid, total: 12.50}]
---
test: revenue leaves out refunded and cancelled orders
given:
  - {stream: order-1, type: OrderPlaced, schema: 2, data: {items: [{sku: mug, quantity: 2, price: 12.50}]}}
  - {stream: order-2, type: OrderPlaced, schema: 2, data: {items: [{sku: tray, quantity: 1, price: 24.00}]}}
  - {stream: order-3, type: OrderPlaced, schema: 2, data: {items: [{sku: mug, quantity: 1, price: 12.50}]}}
  - {stream: order-1, type: OrderPaid, data: {amount: 25.00}}
  - {stream: order-2, type: OrderPaid, data: {amount: 24.00}}
  - {stream: order-2, type: OrderRefunded, data: {amount: 24.00, reason: damaged}}
  - {stream: order-3, type: OrderCancelled, data: {reason: not paid}}
expect:
  - rows: order_lines
    equals:
      - {_key: order-1/0, sku: mug, amount: 25.00, refunded: false}
      - {_key: order-2/0, sku: tray, amount: 24.00, refunded: true}
  - sql: SELECT sum(amount) AS revenue FROM order_lines WHERE paid NOT NULL AND NOT refunded
    equals: [{revenue: 25.00}]
  - sql: SELECT sum(revenue) AS revenue, sum(payments) AS payments FROM daily_revenue
    equals: [{revenue: 25.00, payments: 2}]
