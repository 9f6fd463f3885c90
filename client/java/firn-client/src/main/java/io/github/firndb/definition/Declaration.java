package io.github.firndb.definition;

import io.github.firndb.Warning;
import io.github.firndb.error.AlreadyExistsException;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.DeletedException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.List;
import java.util.OptionalLong;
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

  /** Returns the version that is in force afterwards. */
  Version apply() {
    Version current = current();
    if (current.source().equals(source)) {
      return current;
    }
    History history = history();
    while (true) {
      Version latest = history.latest();
      if (latest.source().equals(source)) { // another process was faster
        return latest;
      }
      if (history.managed()) {
        session.warn(
            new Warning(
                "managed_definition",
                subject
                    + " is not declared, because firn apply manages it; change its file instead"));
        return latest;
      }
      try {
        Version stored = replace(latest);
        warnIfReverted(history);
        return stored;
      } catch (ConflictException | AlreadyExistsException e) {
        History before = history;
        history = history();
        if (history.equals(before)) { // no race explains the refusal
          throw e;
        }
      }
    }
  }

  private Version current() {
    try {
      return Version.of(session.call(Call.get(path)));
    } catch (NotFoundException | DeletedException e) {
      return Version.NONE;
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

  private Version replace(Version latest) {
    Json body =
        Json.object()
            .put("source", source)
            .put("expect", latest.exists() ? latest.number() : "none")
            .build();
    Json answer =
        session.call(Call.put(path).body(body).key(UUID.randomUUID().toString()).changes());
    return new Version(answer.get("version").asLong(), source);
  }

  private void warnIfReverted(History history) {
    OptionalLong old =
        history.versions().stream()
            .filter(version -> version.source().equals(source))
            .mapToLong(Version::number)
            .max();
    if (old.isPresent()) {
      session.warn(
          new Warning(
              "superseded_definition",
              subject
                  + " was reverted to the source of version "
                  + old.getAsLong()
                  + ", which was superseded; an old instance may have undone a deployment; use firn"
                  + " apply to prevent this"));
    }
  }
}
