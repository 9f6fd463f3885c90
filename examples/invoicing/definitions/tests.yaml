test: totals and payments are exact to the cent
given:
  - stream: invoice-acme-a
    type: InvoiceIssued
    data:
      number: 1
      order:
        customer: Ölmühle Süd
        due: "2027-03-01T00:00:00Z"
        lines: [{article: seeds, quantity: 3, price: 0.10}, {article: oil, quantity: 1, price: 19.99}]
  - {stream: invoice-acme-a, type: PaymentReceived, data: {reference: a, amount: 0.20}}
  - {stream: invoice-acme-a, type: PaymentOverdue, data: {level: 1}}
  - {stream: invoice-acme-a, type: ReminderIssued, data: {level: 1, owed: 20.09}}
expect:
  - rows: invoices
    equals: [{number: 1, total: 20.29, owed: 20.09, reminders: 1}]
  - rows: lines
    equals: [{article: seeds, amount: 0.30}, {article: oil, amount: 19.99}]
  - sql: SELECT number FROM invoices WHERE matches(customer, 'sud olm')
    equals: [{number: 1}]
---
test: two tenants can have the same invoice number
given:
  - {stream: invoice-acme-a, type: InvoiceIssued, data: {number: 1, order: {lines: [{quantity: 1, price: 1}]}}}
  - {stream: invoice-bolt-b, type: InvoiceIssued, data: {number: 1, order: {lines: [{quantity: 1, price: 2}]}}}
expect:
  - rows: lines
    equals: [{_key: acme-1/1, amount: 1}, {_key: bolt-1/1, amount: 2}]
