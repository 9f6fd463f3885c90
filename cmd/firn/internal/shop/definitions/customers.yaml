view: customers
category: customer
columns: {name: text, country: text}
search: [name]
