group: dunning
category: invoice
types: [PaymentOverdue]
