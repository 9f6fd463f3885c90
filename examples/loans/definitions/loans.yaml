# definitions/loans.yaml
view: loans
category: loan
on:
  Lent: $event.data
  Overdue: .overdue = true
  Returned: "null"
columns: {book: text, member: text, due: time, overdue: boolean}
