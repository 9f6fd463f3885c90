package io.github.firndb.internal;

import io.github.firndb.Warning;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Warns of misspelt types in conditions, which always hold. docs/internals/decisions/clients.md has
 * the rules.
 */
final class TypeChecks {
  private static final System.Logger LOG = System.getLogger("io.github.firndb");
  private static final int QUESTIONS_MAX = 1000;
  private static final int TYPES_MAX = 256;
  private static final long WAIT_MILLIS = 200; // so that a short program shows the answer too
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private final Set<Question> asked = ConcurrentHashMap.newKeySet();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  private record Question(String category, List<String> types) {}

  /** Takes the body of an append. It never fails. */
  void warnOfTypes(Session session, Json body) {
    List<Json> parts = Stream.concat(Stream.of(body), items(body, "schedules")).toList();
    List<Question> questions = new ArrayList<>();
    for (Json part : parts) {
      for (Json entry : Stream.concat(items(part, "events"), items(part, "conditions")).toList()) {
        if (entry.has("unless_has") || entry.has("failIfEventsMatch")) {
          var question = new Question(categoryOf(entry), typesOf(entry));
          if (!question.types().isEmpty() && asked.size() < QUESTIONS_MAX && asked.add(question)) {
            questions.add(question);
          }
        }
      }
    }
    if (questions.isEmpty()) {
      return;
    }
    List<String> written =
        typeSet(parts.stream().flatMap(part -> items(part, "events")).map(e -> e.get("type")));
    var thread = new Thread(() -> ask(session, questions, written), "firn-types");
    thread.setDaemon(true);
    thread.start();
    try {
      thread.join(WAIT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The append reports it.
    }
  }

  private void ask(Session session, List<Question> questions, List<String> written) {
    for (Question question : questions) {
      String category = question.category();
      Json body =
          Json.object()
              .put("category", category)
              .put("types", question.types())
              .put("written", written)
              .build();
      String where = category.isEmpty() ? "a condition" : "a condition on the category " + category;
      try {
        Json answer = session.call(Call.post("checks/types").body(body).timeout(TIMEOUT));
        for (Json note : answer.get("notes").asList()) {
          String message = where + " names a type that matches nothing: " + note.asString();
          if (warned.add(message)) {
            session.warn(new Warning("unknown_type", message));
          }
        }
      } catch (RuntimeException e) {
        // The user may be unable to read the category.
        LOG.log(Level.DEBUG, "the types of a condition were not checked", e);
      }
    }
  }

  private static List<String> typesOf(Json entry) {
    Stream<Json> ofQuery =
        entry.find("failIfEventsMatch").stream()
            .flatMap(query -> items(query, "items"))
            .flatMap(item -> items(item, "types"));
    return typeSet(Stream.concat(items(entry, "unless_has"), ofQuery));
  }

  private static String categoryOf(Json entry) {
    String start =
        entry.find("stream").or(() -> entry.find("prefix")).map(Json::asString).orElse("");
    int dash = start.indexOf('-');
    return dash < 0 || UUID.matcher(start).lookingAt()
        ? entry.find("category").map(Json::asString).orElse("")
        : start.substring(0, dash);
  }

  private static List<String> typeSet(Stream<Json> types) {
    return types.map(Json::asString).distinct().sorted().limit(TYPES_MAX).toList();
  }

  private static Stream<Json> items(Json object, String field) {
    return object.find(field).map(Json::asList).orElse(List.of()).stream();
  }
}
