-- name: sales
-- What a seller has sold, by item. Refunded orders do not count.
-- params: seller text
-- not null: item, orders, cents
SELECT item, count(*) AS orders, sum(cents) AS cents
FROM orders
WHERE seller = :seller AND status != 'refunded'
GROUP BY item
ORDER BY item;
