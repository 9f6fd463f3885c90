fold: order
category: order
on:
  OrderPlaced: $event.data | .status = "placed"
  OrderPaid: .status = "paid" | .method = $event.data.method
  ShipmentRequested: .carrier = $event.data.carrier
  ShipmentTimedOut: .late = true
  OrderShipped: .status = "shipped" | .carrier = $event.data.carrier
  OrderDelivered: .status = "delivered"
  OrderRefunded: .status = "refunded" | .reason = $event.data.reason
  OrderCancelled: .status = "cancelled" | .reason = $event.data.reason
  PaymentOverdue: .status = "overdue"
