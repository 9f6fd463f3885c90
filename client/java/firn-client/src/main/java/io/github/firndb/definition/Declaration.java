package io.github.firndb.definition;

import io.github.firndb.error.AlreadyExistsException;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.InvalidException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.List;
import java.util.UUID;

/** Sets one definition, while other instances of the program may be doing the same. */
final class Declaration {
  /** A version of a definition. A deletion has an empty source. */
  record Version(long number, String source) {
    static final Version NONE = new Version(0, "");

    static Version of(Json json) {
      return new Version(json.get("version").asLong(), json.get("source").asString());
    }

    boolean exists() {
      return !source.isEmpty();
    }
  }

  private record History(List<Version> versions, boolean managed) {
    Version latest() {
      return versions.isEmpty() ? Version.NONE : versions.getLast();
    }

    /** A version that repeats the text of the one before it is no reason to wait. */
    long lastChangeTo(String source) {
      return versions.reversed().stream()
          .dropWhile(version -> !version.source().equals(source))
          .takeWhile(version -> version.source().equals(source))
          .mapToLong(Version::number)
          .min()
          .orElse(0);
    }
  }

  private final Session session;
  private final String subject;
  private final String path;
  private final String source;

  Declaration(Session session, String kind, String name, String source) {
    this.session = session;
    this.subject = "the " + kind + " " + name;
    this.path = "definitions/" + kind + "s/" + Call.segment(name);
    this.source = source;
    if (source.isBlank()) {
      throw new IllegalArgumentException(
          "the source of " + subject + " is empty; pass YAML or JSON");
    }
  }

  /** The latest version, and the first version of a view that will do; 0 if it is deleted. */
  record Result(long version, long awaited) {}

  Result apply(List<String> accept) {
    History history = history();
    while (true) {
      Version latest = history.latest();
      long same = history.lastChangeTo(source);
      if (same > 0) {
        return new Result(latest.number(), latest.exists() ? same : 0);
      }
      if (history.managed()) {
        throw new AlreadyExistsException(
            "firn apply manages %s, and no version of it is like this one;".formatted(subject)
                + " change its file instead, and remove this declaration");
      }
      try {
        long version = replace(latest, accept);
        return new Result(version, version);
      } catch (ConflictException | AlreadyExistsException | NotFoundException e) {
        History before = history;
        history = history();
        if (history.equals(before)) { // no race explains the refusal
          throw e;
        }
      } catch (InvalidException e) {
        if (accept.isEmpty() || e.problem().find("unaccepted").isPresent()) {
          throw e;
        }
        accept = List.of(); // a node of 0.6 has no plan, and refuses the field
      }
    }
  }

  private History history() {
    try {
      Json answer = session.call(Call.get(path + "/versions"));
      List<Json> versions = answer.find("definitions").map(Json::asList).orElse(List.of());
      return new History(
          versions.stream().map(Version::of).toList(),
          answer.find("managed").map(Json::asBoolean).orElse(false));
    } catch (NotFoundException e) {
      return new History(List.of(), false);
    }
  }

  private long replace(Version latest, List<String> accept) {
    Json.Builder body =
        Json.object()
            .put("source", source)
            .put("expect", latest.exists() ? latest.number() : "none");
    if (!accept.isEmpty()) {
      body.put("accept", accept);
    }
    Call put = Call.put(path).body(body.build()).key(UUID.randomUUID().toString());
    return session.call(put.changes().longRunning()).get("version").asLong();
  }
}
