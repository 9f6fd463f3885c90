# A row for each line of each invoice.
view: lines
category: invoice
row_security: true
tenant: invoice-{tenant}-
each: $event.data.order.lines[]
key: '"\($event.data.number)/\($index + 1)"'
on:
  InvoiceIssued: '$item | {article, quantity, amount: (.quantity * .price)}'
columns: {article: text, quantity: integer, amount: decimal}
