view: invoices
category: invoice
row_security: true
on:
  InvoiceIssued: |
    $event.data
    | (.order.lines | map(.quantity * .price) | add) as $total
    | {id, number, customer: .order.customer, due: .order.due, total: $total, owed: $total, reminders: 0}
  PaymentReceived: .owed -= $event.data.amount
  ReminderIssued: .reminders = $event.data.level
columns: {id: text, number: integer, customer: text, due: time, total: decimal, owed: decimal, reminders: integer}
search: customer
