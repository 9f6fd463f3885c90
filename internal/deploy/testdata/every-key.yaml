# Valid documents that use every key of every mapping, for the tests of firn schema editor.
fold: account
category: account
numbers: decimal
permanent: true
initial: {balance: 0}
state: {type: object}
on: {Credited: .balance += $event.data.amount, "*": ignore}
constraints:
  covered: .balance >= 0
  small: {types: [Credited], check: .balance < 100}
conserved: {money: .balance}
unique: {mail: .mail}
---
view: accounts
category: [account]
fold: account
columns: {balance: decimal(4), opened: "time(Europe/Berlin)", name: text}
history: false
---
view: lines
category: order
prefix: order-a
tenant: order-a{tenant}-
row_security: true
numbers: binary
remember: {Placed: $event.data.customer}
each: $event.data.lines[]
replace: $event.type == "Placed"
key: '"\($event.stream)/\($index)"'
initial: null
on: {Placed: $item}
columns: {article: text}
indexes: [article, [article, _key]]
search: article
history: 90d
partial: accept
---
upcaster: shape
category: order
numbers: decimal
steps:
  - type: Placed
    from: 1
    to: 2
    renameType: Ordered
    rename: {/a: /b}
    move: {/c: /d/e}
    drop: [/f]
    convert: {/g: number, /h: [string, {map: {P: paid}}], /i: {shift: 2}}
    default: {/j: 1}
    jq: .k = 1
---
upcaster: people
tags: [{type: Placed, version: 1, key: customer, value: /customer}]
personal:
  - {type: Placed, version: 1, subject: customer, replace: {/name: x}, metadata: {/ip: x}, tags: [mail]}
  - {type: Booked, subject: guest, item: /guests/*/id, replace: {/guests/*/name: x}}
  - {type: Noted, subject: customer, data: all}
---
{type: Placed, version: 2, category: order, name: placed, schema: {type: object}}
---
group: mail
category: order
types: [Placed]
type_prefixes: Pay
from: end
ordered: true
on_park: stop
bypass_types: [Placed]
max_attempts: 3
lease: 2m
in_flight_max: 8
retry_min: 1s
retry_max: 1h30m
rate: 30/10s
concurrency: 4
hidden: deliver
hold: 30d
erasures: true
---
{group: one, stream: order-1}
---
{group: some, all: true, stream_prefixes: [order-]}
---
{group: tagged, query: {items: [{types: [Booked], tags: ["room:1"]}, {all: true}]}}
---
{role: shop, allow: ["read,append:order-"], deny: "read:order-secret", force: true}
---
{limit: session, max_age: 30d12h, max_count: 10}
---
test: everything
given:
  - stream: order-1
    type: Placed
    data: {total: 5}
    metadata: {ip: x}
    schema: 2
    tags: ["customer:7"]
    time: 2026-03-01T10:00:00Z
    occurred: 2026-03-01
    id: 01a2e12f-e2d6-789e-96d4-33ae1a2ca0c1
    correlation_id: a
    causation_id: b
  - {stream: order-1, type: Scanned, content_type: image/png, data_base64: AAAA, metadata_base64: e30=}
  - {stream: order-1, type: Pasted, position: 7, revision: 2, actor: ann, time: "2026-03-02T10:00:00Z"}
expect:
  - {state: order-1, fold: order, equals: {total: 5}}
  - {rows: lines, failed: 1, equals: [{article: a}]}
  - {sql: SELECT 1 AS n, equals: [{n: 1}]}
  - {events: order-1, equals: [{type: Placed}]}
  - {append: {stream: order-1, type: Paid}, refused: covered}
  - {append: [{stream: order-1, type: Paid}], refused: true}
  - erase: customer:7
---
{fold: old, absent: true}
---
{view: old, absent: true}
---
{upcaster: old, absent: true}
---
{type: Old, version: 2, category: order, absent: true}
---
{group: old, absent: true}
---
{role: old, absent: true}
---
{limit: old, absent: true}
