# definitions/reminders.yaml
group: reminders
category: loan
types: [Overdue]
