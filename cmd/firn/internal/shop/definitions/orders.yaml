view: orders
category: order
fold: order
columns: {customer: integer, status: text, total: decimal, currency: text, carrier: text}
indexes: [status, customer]
