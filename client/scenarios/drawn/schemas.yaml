# Schemas that are hard to type. The Python and TypeScript tests draw values from each, add those of
# picked.txt, and check that a generated module reads and appends them without loss.

# Conditions

type: Conditional
schema:
  type: object
  required: [kind]
  properties: {kind: {enum: [firm, person]}}
  if: {properties: {kind: {const: firm}}}
  then: {required: [vat], properties: {vat: {type: string}}}
  else: {required: [born], properties: {born: {type: string, format: date}}}
---
type: ConditionalInAllOf
schema:
  type: object
  required: [kind]
  properties: {kind: {enum: [firm, person, club]}}
  allOf:
    - if: {properties: {kind: {const: firm}}}
      then: {required: [vat], properties: {vat: {type: string}}}
    - if: {properties: {kind: {const: club}}}
      then: {required: [vat, members], properties: {vat: {type: integer}, members: {type: integer}}}
  unevaluatedProperties: false
---
type: ConditionalWithRef
schema:
  type: object
  required: [delivery]
  properties: {delivery: {enum: [post, locker]}}
  if: {properties: {delivery: {const: post}}}
  then: {$ref: '#/$defs/post'}
  else: {$ref: '#/$defs/locker'}
  $defs:
    post:
      required: [address]
      properties:
        address: {type: object, required: [town], properties: {town: {type: string}}}
    locker: {required: [box], properties: {box: {type: integer, minimum: 1, maximum: 500}}}
---
type: ConditionalInside
schema:
  type: object
  required: [express, parcel]
  additionalProperties: false
  properties:
    express: {type: boolean}
    parcel: {type: object, properties: {grams: {type: integer, minimum: 0, maximum: 30000}}}
  if: {properties: {express: {const: true}}}
  then:
    properties:
      parcel: {required: [courier], properties: {courier: {type: string}}}
---
type: Dependent
schema:
  type: object
  properties: {card: {type: string}, gift: {type: boolean}}
  dependentRequired: {gift: [greeting]}
  dependentSchemas:
    card: {required: [holder], properties: {holder: {type: string}}}
---
type: Unevaluated
schema:
  type: object
  allOf:
    - {required: [name], properties: {name: {type: string}}}
  unevaluatedProperties: {type: boolean}
---
type: Negated
schema:
  type: object
  required: [status, owner]
  properties:
    status: {type: string, not: {const: deleted}}
    detail: {not: {type: 'null'}}
  not: {required: [locked], properties: {locked: {const: true}}}
---
# Unions

type: BesideOneOf
schema:
  type: object
  required: [total]
  properties: {total: {type: number}}
  oneOf:
    - {required: [iban], properties: {iban: {type: string}}}
    - {required: [card], properties: {card: {type: string}, expires: {type: string, format: date}}}
---
type: BesideAnyOf
schema:
  type: object
  properties: {name: {type: string}}
  anyOf:
    - {required: [mail], properties: {mail: {type: string}}}
    - {required: [phone], properties: {phone: {type: [string, integer]}}}
---
type: Tagged
schema:
  type: object
  required: [payment]
  additionalProperties: false
  properties:
    payment:
      oneOf:
        - type: object
          required: [kind, reference]
          properties: {kind: {const: card}, reference: {type: integer, format: int64}}
        - type: object
          required: [kind, reference]
          properties: {kind: {const: transfer}, reference: {type: string, format: uuid}}
        - type: 'null'
---
type: Untagged
schema:
  type: object
  required: [shape]
  additionalProperties: false
  properties:
    shape:
      oneOf:
        - {type: object, required: [radius], properties: {radius: {type: number}}}
        - {type: object, required: [width], properties: {width: {type: number}, height: {type: number}}}
    labels:
      anyOf:
        - {type: array, items: {type: object, properties: {text: {type: string}}}}
        - {type: array, items: {type: object, properties: {code: {type: boolean}}}}
---
type: UnionAtTheTop
schema:
  oneOf:
    - type: object
      required: [version, name]
      additionalProperties: false
      properties: {version: {const: 1}, name: {type: string}}
    - type: object
      required: [version, names]
      additionalProperties: false
      properties: {version: {const: 2}, names: {type: array, items: {type: string}}}
---
type: TypeLists
schema:
  type: object
  additionalProperties: false
  properties:
    amount: {type: [string, number]}
    count: {type: [integer, string, 'null']}
    flag: {type: [boolean, integer]}
    due: {type: [string, number], format: date-time}
    one: {type: [object, array], properties: {id: {type: string}}, items: {type: string}}
---
type: UnionsOfStrings
schema:
  type: object
  additionalProperties: false
  properties:
    when: {anyOf: [{type: string, format: date}, {type: string, format: date-time}]}
    who: {anyOf: [{type: string, format: uuid}, {type: string, maxLength: 40}]}
    price: {anyOf: [{type: number}, {type: string, pattern: '^[0-9]+\.[0-9]{2}$'}]}
    until: {anyOf: [{type: string, format: date-time}, {const: never}]}
---
# Open objects

type: Open
schema:
  type: object
  required: [name]
  additionalProperties: true
  properties:
    name: {type: string}
    inner: {type: object, additionalProperties: true, properties: {size: {type: boolean}}}
---
type: OpenWithSchema
schema:
  type: object
  properties: {currency: {type: string}}
  additionalProperties: {type: number}
---
type: Patterned
schema:
  type: object
  required: [name]
  additionalProperties: false
  properties: {name: {type: string}}
  patternProperties:
    '^x-[a-z]+$': {type: string}
    '^n[0-9]$': {type: integer}
---
type: Maps
schema:
  type: object
  additionalProperties: false
  properties:
    seen: {type: object, additionalProperties: {type: string, format: date-time}}
    free: {type: object}
    empty: {type: object, additionalProperties: false}
---
type: OnlyMap
schema: {type: object, additionalProperties: {type: [string, 'null']}}
---
# Data that is not one object

type: Anything
schema: true
---
type: ListOfObjects
schema:
  type: array
  items: {type: object, required: [sku], properties: {sku: {type: string}, price: {type: number}}}
---
type: Scalar
schema: {type: [string, number, boolean]}
---
type: Nothing
schema: {type: 'null'}
---
type: ObjectOrNull
schema: {type: [object, 'null'], properties: {note: {type: string}}}
---
# Structure

type: Tuples
schema:
  type: object
  additionalProperties: false
  properties:
    point:
      type: array
      prefixItems: [{type: number, format: double}, {type: number, format: double}]
      items: false
    row:
      type: array
      prefixItems: [{type: string}, {type: object, properties: {id: {type: integer}}}]
      items: {type: boolean}
    some: {type: array, uniqueItems: true, contains: {const: 1}}
---
type: Recursive
schema:
  $ref: '#/$defs/part'
  $defs:
    part:
      type: object
      required: [name]
      additionalProperties: false
      properties:
        name: {type: string}
        cost: {type: number}
        parts: {type: array, maxItems: 2, items: {$ref: '#/$defs/part'}}
---
type: Nullable
schema:
  type: object
  required: [text, object, any]
  additionalProperties: false
  properties:
    text: {type: [string, 'null']}
    object: {anyOf: [{type: object, properties: {id: {type: [string, 'null']}}}, {type: 'null'}]}
    any: {}
    optional: {type: [string, 'null']}
    optionalAny: true
    withDefault: {type: string, default: new}
    onlyNull: {type: 'null'}
    never: false
---
type: WithoutTypes
schema:
  required: [unlisted]
  properties:
    size: {minimum: 0}
    at: {format: date-time}
    inner: {properties: {id: {type: string}}}
    list: {items: {type: string}}
---
# Numbers

type: Integers
schema:
  type: object
  additionalProperties: false
  properties:
    unbounded: {type: integer}
    small: {type: integer, minimum: 0, maximum: 1000}
    int32: {type: integer, format: int32}
    int64: {type: integer, format: int64}
    either:
      anyOf:
        - {type: integer, format: int64, minimum: 1}
        - {type: integer, format: int64, maximum: -1}
---
type: Doubles
schema:
  type: object
  additionalProperties: false
  properties:
    double: {type: number, format: double}
    float: {type: number, format: float}
    latitude: {type: [number, 'null'], format: double, minimum: -90, maximum: 90}
    series: {type: array, items: {type: number, format: double}}
---
type: Decimals
schema:
  type: object
  additionalProperties: false
  properties:
    any: {type: number}
    price: {type: number, minimum: 0, maximum: 100000, multipleOf: 0.01}
    quarter: {type: number, multipleOf: 0.25}
    share: {type: number, exclusiveMinimum: 0, exclusiveMaximum: 1}
---
# Strings and constants

type: Times
schema:
  type: object
  additionalProperties: false
  properties:
    at: {type: string, format: date-time}
    day: {type: string, format: date}
    clock: {type: string, format: time}
---
type: NarrowFormats
schema:
  type: object
  additionalProperties: false
  properties:
    seconds: {type: string, format: date-time, maxLength: 25}
    local: {type: string, format: date-time, pattern: '[+-][0-9]{2}:[0-9]{2}$'}
    upper: {type: string, format: uuid, pattern: '^[0-9A-F-]+$'}
    id: {type: string, format: uuid}
---
type: Strings
schema:
  type: object
  additionalProperties: false
  properties:
    text: {type: string}
    code: {type: string, pattern: '^[A-Z]{2}-[0-9]{3}$'}
    unanchored: {type: string, pattern: '[0-9]'}
    short: {type: string, minLength: 1, maxLength: 2}
    bytes: {type: string, contentEncoding: base64}
---
type: Constants
schema:
  type: object
  additionalProperties: false
  properties:
    mixed: {enum: [one, 1, 2.5, true, null, [1], {a: 1}]}
    numbers: {enum: [0, 1, 100]}
    words: {enum: ['', 'a"b', 'a\b', é, None, '1']}
    nullable: {type: [string, 'null'], enum: [red, null]}
    truth: {const: true}
    object: {const: {a: [1, null]}}
---
# Names

type: Keywords
schema:
  type: object
  required: [class, a b]
  additionalProperties: false
  properties:
    class: {type: string}
    class_: {type: string}
    a b: {type: string}
    a_b: {type: string}
    a-b: {type: string}
    '': {type: string}
    1st: {type: string}
    _id: {type: string}
    $id: {type: string}
    größe: {type: string}
    self: {type: string}
    str: {type: string}
    firn: {type: string}
    Decimal: {type: number}
    None: {type: boolean}
---
type: Inherited
schema:
  type: object
  additionalProperties: false
  properties:
    model_config: {type: string}
    model_fields: {type: string}
    model_dump: {type: string}
    schema: {type: string}
    json: {type: string}
    copy: {type: boolean}
    dict: {type: string}
    Config: {type: string}
    __class__: {type: string}
    __proto__: {type: object, properties: {id: {type: string}}}
    constructor: {type: string}
    toString: {type: string}
    toJSON: {type: string}
---
# Older drafts

type: Draft4
schema:
  $schema: http://json-schema.org/draft-04/schema#
  type: object
  required: [weight]
  properties:
    weight: {type: number, minimum: 0, exclusiveMinimum: true}
    pair: {type: array, items: [{type: string}, {$ref: '#/definitions/count'}], additionalItems: false}
    card: {type: string}
  dependencies:
    card: {required: [holder], properties: {holder: {type: string}}}
  definitions:
    count: {type: integer, minimum: 0, maximum: 99}
---
type: Draft7
schema:
  $schema: http://json-schema.org/draft-07/schema#
  type: object
  properties:
    # This draft ignores the keywords beside a $ref.
    code: {$ref: '#/definitions/code', type: string}
    row: {type: array, items: [{type: string}], additionalItems: {type: number}}
    gift: {type: boolean}
  dependencies: {gift: [greeting]}
  if: {required: [urgent], properties: {urgent: {const: true}}}
  then: {required: [reason], properties: {reason: {type: string}}}
  definitions:
    code: {type: [string, boolean]}
