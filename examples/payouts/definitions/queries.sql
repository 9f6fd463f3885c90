-- name: payout_statuses
-- not null: payout, status
SELECT _key AS payout, status FROM payouts;

-- name: totals_by_status
-- not null: status, cents
SELECT status, sum(cents) AS cents FROM payouts GROUP BY status ORDER BY status;
