test: an erased customer loses the name and keeps the orders
given:
  - {stream: customer-7, type: CustomerRegistered, tags: ["customer:7"], data: {name: Café Möwe, country: DE}}
  - {stream: customer-8, type: CustomerRegistered, tags: ["customer:8"], data: {name: Hôtel Faro, country: FR}}
  - {stream: order-1, type: OrderPlaced, schema: 2, tags: ["customer:7"], data: {customer: 7, items: [], total: 9}}
expect:
  - erase: customer:7
  - rows: customers
    equals:
      - {_key: customer-7, name: "", country: DE}
      - {_key: customer-8, name: Hôtel Faro, country: FR}
  - rows: orders
    equals: [{customer: 7, total: 9}]
