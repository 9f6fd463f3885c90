# The OpenAPI schemas of the requests that this package parses without a struct.
components:
  schemas:
    AppendRequest:
      type: object
      required: [events]
      properties:
        events: {type: array, items: {$ref: NewEvent}}
        conditions: {type: array, items: {$ref: Condition}, description: "Conditions on types and tags, or on streams that the append does not have to write"}
        schedules: {type: array, items: {$ref: ScheduleChange}}
        command:
          type: object
          description: The command that the append carries out. The append fails with `id-reused` if another command has its id
          properties:
            id: {type: string, format: uuid, description: The id of its first event}
            target: {type: string, format: uuid, description: The fingerprint of the stream or query that was decided on}
            input: {type: string, format: uuid, description: The fingerprint of its input}
            last: {$ref: Condition}
    NewEvent:
      type: object
      required: [stream, type]
      properties:
        stream: {type: string}
        type: {type: string}
        data: {description: "Any JSON value, including null. If both this and `data_base64` are omitted, the event has no data"}
        data_base64: {type: string}
        content_type: {type: string}
        metadata: {}
        metadata_base64: {type: string}
        tags: {type: array, items: {type: string}, maxItems: 128, description: "Each tag has 1 to 255 bytes, such as `course:c1`"}
        expect: {$ref: Expectation}
        unless_has: {type: array, items: {type: string}, description: Fail if the stream has an event of one of these types}
        id: {type: string, format: uuid, description: Cannot be combined with an Idempotency-Key}
        schema: {type: integer, description: The event's schema version}
        correlation_id: {type: string}
        causation_id: {type: string}
        occurred: {type: string, format: date-time}
    Condition:
      type: object
      description: >-
        Either `stream` with `expect` or `unless_has`, or `failIfEventsMatch`. `failIfEventsMatch` applies to all streams, unless you
        restrict it with one of `stream`, `category` and `prefix`. `after` and `history` apply to `failIfEventsMatch` and `unless_has`.
      properties:
        stream: {type: string}
        category: {type: string}
        prefix: {type: string, description: A prefix of stream names}
        unless_has: {type: array, items: {type: string}, description: Fail if the stream has an event of one of these types}
        expect: {$ref: Expectation}
        check: {type: boolean, description: "True in responses, so that the condition is a valid line for `firn append --stdin`"}
        failIfEventsMatch: {$ref: Query}
        after: {type: integer, description: "Events up to this position are ignored. A read by `tag`, `query` or `types` returns it"}
        history: {type: string, format: uuid, description: The history id from the same read}
    ScheduleChange:
      type: object
      description: Put the schedule's key in `schedule` to set it (with `events`, and `due`, `every` or `cron`), in `reschedule` to move it (with `due`), or in `cancel` to cancel it.
      properties:
        schedule: {type: string}
        reschedule: {type: string}
        cancel: {type: string}
        due: {$ref: Due}
        withheld: {type: boolean, description: Do not send this. It is a field of Schedule}
        events: {type: array, items: {$ref: NewEvent}, description: Without `id` and `causation_id`}
        conditions: {type: array, items: {$ref: Condition}, description: A match at any time after the schedule was set prevents it from firing}
        id: {type: string, format: uuid, description: A retry with the same id changes nothing. Cannot be combined with an Idempotency-Key}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        correlation_id: {type: string}
        causation_id: {type: string}
        every: {$ref: Every}
        cron: {$ref: Cron}
        time_zone: {type: string, description: "Required with `cron`, such as Europe/Zurich or UTC"}
        catch_up: {$ref: CatchUp}
        until: {type: string, description: "A timestamp after which a recurring schedule has no occurrence, or its last day in `time_zone`"}
    SetScheduleRequest:
      type: object
      description: Give `due`, `every` or `cron`. For a recurring schedule, `due` is an optional start.
      required: [key, events]
      properties:
        key: {type: string}
        due: {$ref: Due}
        events: {type: array, items: {$ref: NewEvent}, description: Without `id` and `causation_id`}
        conditions: {type: array, items: {$ref: Condition}, description: A match at any time after the schedule was set prevents it from firing}
        id: {type: string, format: uuid, description: A retry with the same id changes nothing. Cannot be combined with an Idempotency-Key}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        plan: {$ref: SchedulePlan}
        correlation_id: {type: string}
        causation_id: {type: string}
        every: {$ref: Every}
        cron: {$ref: Cron}
        time_zone: {type: string, description: "Required with `cron`, such as Europe/Zurich or UTC"}
        catch_up: {$ref: CatchUp}
        until: {type: string, description: "A timestamp after which a recurring schedule has no occurrence, or its last day in `time_zone`"}
    MoveScheduleRequest:
      type: object
      required: [key, due]
      properties:
        key: {type: string}
        due: {$ref: Due}
        id: {type: string, format: uuid, description: A retry with the same id changes nothing. Cannot be combined with an Idempotency-Key}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        plan: {$ref: SchedulePlan}
        correlation_id: {type: string}
        causation_id: {type: string}
    CancelScheduleRequest:
      type: object
      required: [key]
      properties:
        key: {type: string}
        id: {type: string, format: uuid, description: A retry with the same id changes nothing. Cannot be combined with an Idempotency-Key}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        plan: {$ref: SchedulePlan}
        correlation_id: {type: string}
        causation_id: {type: string}
    SchedulePlan:
      type: string
      description: Names a schedule as it was shown. A change with it fails with `conflict` if the schedule has ended, or was moved, edited or replaced since
    Due:
      type: string
      description: A duration from now (90s, 14d, P14D), a timestamp (2027-03-01T09:00:00Z, 2027-03-01 09:00 Europe/Zurich), a date in the schedule's time zone, or `now`
    Every:
      type: string
      description: The interval of a recurring schedule (90s, 1h, 14d), at least 1s
    Cron:
      type: string
      description: "The times of a recurring schedule as minute, hour, day of month, month and weekday, such as `0 9 1 * *`. The day `30L` is the 30th, or else the last day"
    CatchUp:
      type: string
      enum: [once, all]
      description: "When several occurrences are due, `once` fires once for all of them, and `all` for each. A new schedule that fires at most daily has `all` by default, and others have `once`. The field `$occurrence` of an event's metadata has `due`, `missed` and `first_due`"
