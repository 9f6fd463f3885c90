# A timeout waits while its order's request is parked. To let it through, add
# bypass_types: [ShipmentTimedOut]
group: shipping
category: order
types: [ShipmentRequested, ShipmentTimedOut]
max_attempts: 3
