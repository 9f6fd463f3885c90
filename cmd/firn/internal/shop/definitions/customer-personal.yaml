# What "firn erase --subject customer:7" replaces. Orders name a customer only by number.
upcaster: customer-personal
personal:
  - {type: CustomerRegistered, subject: customer, replace: {/name: ""}}
  - {type: OrderPlaced, subject: customer}
  - {type: OrderPaid, subject: customer}
  - {type: OrderShipped, subject: customer}
  - {type: OrderDelivered, subject: customer}
  - {type: OrderRefunded, subject: customer}
  - {type: OrderCancelled, subject: customer}
  - {type: PaymentOverdue, subject: customer}
