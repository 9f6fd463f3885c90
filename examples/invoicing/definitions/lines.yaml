# A row for each line of each invoice.
view: lines
category: invoice
row_security: true
tenant: invoice-{tenant}-
each: $event.data.order.lines | to_entries[]
key: '"\($event.data.number)/\($item.key + 1)"'
on:
  InvoiceIssued: '$item.value | {article, quantity, amount: (.quantity * .price)}'
columns: {article: text, quantity: integer, amount: decimal}
