"""The SQL for PostgreSQL, with numbered parameters."""

_SELECT = "SELECT position, stream, version, id, type, time, data FROM events"

INSERT = "INSERT INTO events (stream, version, id, type, data) VALUES ($1, $2, $3, 'Placed', $4)"
LOAD = f"{_SELECT} WHERE stream = $1 ORDER BY version"
CATCH_UP = f"{_SELECT} WHERE position > $1 ORDER BY position LIMIT 1000"
CONSUME = f"{_SELECT} WHERE position > $1 ORDER BY position LIMIT 100"
SAVE = "INSERT INTO checkpoints VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET position = excluded.position"
QUERY = "SELECT quantity, status FROM orders WHERE _key = $1"
