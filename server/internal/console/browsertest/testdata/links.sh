# Adds to the example shop what could lead nowhere, and groups that hold or have lost an event.
firn group create early --stream order-unwritten
firn schedule create never --due 14d --stream order-cancelled --type PaymentOverdue --data '{}'
firn schedule delete never
firn view create - <<'END'
view: lookalikes
category: customer
key: '"customer-\($event.position)"'
on: {"*": '{stream: "video", position: 0}'}
columns: {stream: text, position: integer}
END

firn group create keeper --category note --rate 10/s --concurrency 3 --hold 2d
firn group create loser --category memo --hold 1s
firn append note-1 --type Noted --data '{}'
firn append memo-1 --type Noted --data '{}'
firn delete note-1 --yes
firn delete memo-1 --yes
firn clock advance 25h # for a day, a scavenge doubts the time since the shop's last event
firn scavenge

# A query is refused during the first build of its view.
for _ in $(seq 300); do
	firn sql 'SELECT 1 FROM orders, order_lines, customers, daily_revenue, lookalikes LIMIT 1' && exit
	sleep 0.2
done
exit 1
