-- name: orders_from
-- The orders of some buyers.
-- params: from text[], since time?, least decimal
-- not null: id, total
SELECT _key AS id, total, at, weight, lines ->> '$[0].weight' AS first
FROM orders
WHERE "from" IN (:from) AND (:since IS NULL OR at >= :since) AND total / :least >= 1
ORDER BY _key;

-- name: summary
SELECT count(*), count(*) / 3.0 AS third, sum(total) AS total, max(at) || '' AS latest,
  CAST(count(*) AS boolean) AS "any", x'01' AS raw,
  '`${a}` """ \n
' AS text
FROM orders;
