package io.github.firndb.scenarios;

import io.github.firndb.CommandId;
import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.append.Appended;
import io.github.firndb.append.CancelSchedule;
import io.github.firndb.append.MoveSchedule;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.erasure.EraseRequest;
import io.github.firndb.error.InvalidException;
import io.github.firndb.json.Json;
import io.github.firndb.read.Read;
import io.github.firndb.schedule.Due;
import io.github.firndb.sql.Row;
import io.github.firndb.sql.Sql;
import io.github.firndb.stream.StateRead;
import io.github.firndb.stream.StreamInfo;
import io.github.firndb.stream.StreamListing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/** The steps that write, read, declare and erase. */
final class StoreSteps {
  private StoreSteps() {}

  /** The ids of schedule changes are no part of the API, so this stores the changes to see them. */
  static Object ids(Firn firn, Arguments in) {
    CommandId id = in.commandId("command");
    String key = in.text("key");
    Due due = Due.in(Duration.ofDays(1));
    Function<Part, UUID> storedId =
        change -> {
          Position position = firn.append(id, change).position();
          return firn.read("$schedules").from(position).limit(1).toList().get(0).id();
        };
    return Json.object()
        .put("command", id.uuid())
        .put("events", List.of(id.eventId(0), id.eventId(1)))
        .put("set", storedId.apply(SetSchedule.of(key, due, NewEvent.of("ids-1", "Due"))))
        .put("move", storedId.apply(MoveSchedule.of(key, due)))
        .put("cancel", storedId.apply(CancelSchedule.of(key)))
        .build();
  }

  static Appended append(Firn firn, Arguments in) {
    return in.has("command_id")
        ? firn.append(in.commandId("command_id"), Parts.of(in))
        : firn.append(Parts.of(in));
  }

  static Object read(Firn firn, Arguments in) {
    Read<Payload> read = firn.read(in.selection());
    read = in.has("at") ? read.at(in.point("at")) : read;
    read = in.flag("backwards") ? read.backwards() : read;
    read = in.has("limit") ? read.limit(in.number("limit")) : read;
    read = in.has("page_size") ? read.pageSize(in.number("page_size")) : read;
    List<Event<Payload>> events = read.toList();
    return Map.of(
        "count", events.size(),
        "types", events.stream().map(Event::type).toList(),
        "streams", events.stream().map(Event::stream).toList(),
        "erased", events.stream().map(Event::erased).toList(),
        "occurrences", events.stream().map(Event::occurrence).toList(),
        "faults", events.stream().map(event -> event.fault() != null).toList(),
        "json", events.stream().map(event -> event.data().json().toString()).toList());
  }

  static Object copy(Firn firn, Arguments in) {
    String to = in.text("to");
    return firn.append(
        firn.read(in.text("stream")).stream()
            .map(event -> NewEvent.of(to, event.type(), event.data().json()))
            .toList());
  }

  static Object streams(Firn firn, Arguments in) {
    StreamListing listing = firn.streams().list(in.selection());
    listing = in.has("at") ? listing.at(in.point("at")) : listing;
    listing = in.has("page_size") ? listing.pageSize(in.number("page_size")) : listing;
    return listing.stream().map(StreamInfo::name).toList();
  }

  static Object state(Firn firn, Arguments in) {
    StateRead<Json> read = firn.streams().state(in.text("stream"));
    return (in.has("at") ? read.at(in.point("at")) : read).get();
  }

  static Object erase(Firn firn, Arguments in) {
    EraseRequest request;
    if (in.has("stream")) {
      request = EraseRequest.ofStream(in.text("stream"));
      if (in.find("subject").isPresent() || in.find("prefix").isPresent()) {
        throw new InvalidException("no EraseRequest has a stream and a subject or prefix");
      }
    } else if (in.has("prefix")) {
      request = EraseRequest.ofSubject(in.text("subject"), in.text("prefix"));
    } else {
      request = EraseRequest.ofSubject(in.text("subject"));
    }
    request = in.flag("purge") ? request.purge() : request;
    request = in.flag("force") ? request.force() : request;
    request = in.flag("accept_findings") ? request.acceptFindings() : request;
    request = in.has("command_id") ? request.id(in.commandId("command_id")) : request;
    return in.flag("dry_run") ? firn.erasures().dryRun(request) : firn.erasures().erase(request);
  }

  static Object erasures(Firn firn, Arguments in) {
    return in.has("page_size")
        ? firn.erasures().list(in.number("page_size"))
        : firn.erasures().list();
  }

  static Object sql(Firn firn, Arguments in, Function<String, Json> saved) {
    Sql sql = firn.sql(in.text("sql"), in.list("args").toArray());
    sql = in.has("at") ? sql.at(in.point("at")) : sql;
    if (in.has("wait_for")) {
      sql = sql.waitFor(new Position(saved.apply(in.text("wait_for")).get("position").asLong()));
    }
    return sql.rows().stream().map(Row::toJson).toList();
  }

  static Object declare(Firn firn, Arguments in) {
    String name = in.text("name");
    String source = in.text("source");
    String[] accept = in.has("accept") ? in.texts("accept") : new String[0];
    long version =
        switch (in.text("kind")) {
          case "view" -> firn.definitions().declareView(name, source, accept);
          case "fold" -> firn.definitions().declareFold(name, source, accept);
          case "upcaster" -> firn.definitions().declareUpcaster(name, source, accept);
          default -> throw in.unknown("kind");
        };
    return Map.of("version", version);
  }
}
