group: invoices
category: order
types: [OrderPaid]
