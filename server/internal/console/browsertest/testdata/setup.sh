# Definitions and groups for the events of orders.ndjson.
firn fold create - <<'END'
fold: order
category: order
on:
  "*": merge
END
firn upcaster create - <<'END'
upcaster: order-shape
category: order
steps:
  - {type: OrderPlaced, from: 1, to: 2, default: {/currency: CHF}}
END
echo '{"type": "object", "required": ["total"]}' |
	firn schema create - --type OrderPlaced --version 2 --category order
firn group create shipping --category order
firn group create billing --category order --types OrderPlaced --max-attempts 1
firn consume billing --until-caught-up --exec 'echo "the tax service did not answer" >&2; exit 1' || true
