package io.github.firndb.decide;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.Selection;
import io.github.firndb.Warning;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.error.DeletedException;
import io.github.firndb.error.IdReusedException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.error.TombstonedException;
import io.github.firndb.internal.Appender;
import io.github.firndb.internal.Events;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the result of a command that was stored before. docs/internals/decisions/command-ids.md has
 * the rules.
 */
final class EarlierCommand {
  private static final Call EVENTS = Call.get("events").param("base64", true);
  private static final Call RAW_EVENTS = EVENTS.param("raw", true);

  private final Session session;
  private final Selection target;
  private final @Nullable InputForms forms;
  private Mark mark;

  /** The first attempt was stored without the names of its input's classes. */
  private boolean firstLacksNames;

  /** Decides on the state before a position. It returns nothing for a rejection. */
  private final Function<Position, List<Part>> decideBefore;

  EarlierCommand(
      Session session, Mark mark, Command command, Function<Position, List<Part>> decideBefore) {
    this.session = session;
    Object input = command.input == null ? null : command.input.value();
    this.forms = InputForms.of(mark, input, session.codec());
    this.mark = forms == null ? mark : mark.withInput(forms.fingerprint());
    this.target = command.target;
    this.decideBefore = decideBefore;
  }

  /** Returns the mark for the append, which {@link #find} may change. */
  Mark mark() {
    return mark;
  }

  /**
   * Returns the first result if the command is stored and visible.
   *
   * @param hasState whether the target's present state can be loaded
   * @throws IdReusedException if another command has the id
   */
  Optional<Appended> find(boolean hasState) {
    Json page = lookUp();
    return page.find("command")
        .map(stored -> marked(stored, hasState))
        .or(() -> unmarked(eventsOf(page)));
  }

  /** Warns of what the node could not compare, for an append that it has taken for a retry. */
  void warnIfUnchecked(Appended repeated) {
    if (repeated.hidden() && !nodeKnows("target")) {
      warnOfAssumedRetry(
          repeated.position(),
          "are scavenged, or hidden and without a mark, so the commands could not be compared");
    }
    if (mark.input() != null && !nodeKnows("input")) {
      warnIfInputWasGiven();
    }
  }

  /** The first attempt may have given plain values, or have come from a client of 0.5. */
  private Json lookUp() {
    try {
      return session.call(RAW_EVENTS.params(mark.fields()));
    } catch (IdReusedException reused) {
      if (forms == null) {
        throw reused;
      } else if (!nodeRefuses("input", forms.named())) {
        mark = mark.withInput(forms.named());
      } else if (nodeRefuses("input", forms.anyClass())) {
        mark = mark.withInput(forms.unnamed());
        firstLacksNames = true;
      } else {
        throw new IdReusedException(
            reused.getMessage()
                + ". Only the input's class differs: if it was renamed or moved, declare its"
                + " earlier name with @EventType",
            reused.problem());
      }
      return session.call(RAW_EVENTS.params(mark.fields()));
    }
  }

  private boolean returnsAlike(List<Event<Payload>> events) {
    List<DecidedTwice> decided =
        DecidedTwice.pairUp(decidedInsteadOf(events), decidedInsteadOf(events));
    for (Event<Payload> event : events) {
      Content stored = Content.of(event);
      if (decided.stream()
          .filter(pair -> pair.fitsOutline(stored))
          .noneMatch(pair -> event.erased() || pair.fitsDataExceptTimes(stored, event.time()))) {
        return false;
      }
    }
    return true;
  }

  private Appended marked(Json stored, boolean hasState) {
    Position position = Params.parsePosition(stored, "position", "checkpoint_time");
    List<Event<Payload>> events = eventsFrom(position);
    if (stored.get("plain").asBoolean() && !repeatsPlainAppend(events, hasState)) {
      throw reused(
          "by a plain append, at position " + position + "; use a new id for each command",
          events.isEmpty() ? null : events.get(0).stream(),
          position);
    }
    if (!stored.get("has_input").asBoolean()) {
      warnIfInputWasGiven();
    }
    if (firstLacksNames && !events.isEmpty() && !returnsAlike(events)) {
      warnOfAssumedRetry(
          endOf(events),
          "differ from what this decision returns, and were stored without the class of their"
              + " input");
    }
    Appender.warnIfLastUnchecked(session, stored);
    return events.isEmpty() ? repeated(position, null, Map.of()) : resultOf(events);
  }

  private Optional<Appended> unmarked(List<Event<Payload>> candidates) {
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    for (Event<Payload> candidate : candidates) {
      List<Event<Payload>> events = eventsFrom(candidate.position());
      if (events.isEmpty()) { // they were removed meanwhile
        return Optional.empty();
      }
      if (couldHaveWritten(events)) {
        warnIfInputWasGiven();
        return Optional.of(resultOf(events));
      }
    }
    Event<Payload> first = candidates.get(0);
    throw reused(
        ("for events that this decision does not return, beginning with %s in stream \"%s\" at"
                + " position %s; they do not say which command stored them, so read them, and use"
                + " a new id only if they are another command's")
            .formatted(first.type(), first.stream(), first.position()),
        first.stream(),
        first.position());
  }

  /**
   * Returns the command's events as far as they are visible. Other appends may have their ids too.
   */
  private List<Event<Payload>> eventsFrom(Position start) {
    Call read = RAW_EVENTS.param("from", Params.point(start)).param("limit", 1);
    List<Event<Payload>> events = new ArrayList<>();
    Predicate<Event<Payload>> isOfSameAppend =
        event ->
            events.isEmpty()
                ? event.position().equals(start)
                : event.time().equals(events.get(0).time());
    while (true) {
      List<Event<Payload>> found =
          eventsOf(session.call(read.param("id", mark.command().eventId(events.size()))));
      if (found.isEmpty() || !isOfSameAppend.test(found.get(0))) {
        // The TypeScript client derives ids stream by stream, and not in order of position.
        events.sort(Comparator.comparing(Event::position));
        return events;
      }
      events.add(found.get(0));
    }
  }

  private boolean repeatsPlainAppend(List<Event<Payload>> events, boolean hasState) {
    if (events.isEmpty()) {
      return false;
    }
    if (!hasState && areInTarget(events)) {
      return true;
    }
    return decidedInsteadOf(events).equals(events.stream().map(Content::of).toList());
  }

  /** Calls the decision with the state before the events. It warns if a yes is a guess. */
  private boolean couldHaveWritten(List<Event<Payload>> events) {
    List<DecidedTwice> decided =
        DecidedTwice.pairUp(decidedInsteadOf(events), decidedInsteadOf(events));
    boolean isExact = decided.size() == events.size();
    boolean hasSameData = true;
    boolean hasSameOutline = true;
    for (Event<Payload> event : events) {
      Content stored = Content.of(event);
      List<DecidedTwice> alike = decided.stream().filter(pair -> pair.fitsOutline(stored)).toList();
      hasSameOutline &= !alike.isEmpty();
      hasSameData &=
          alike.stream()
              .anyMatch(pair -> event.erased() || pair.fitsDataExceptTimes(stored, event.time()));
      isExact &= !event.erased() && alike.stream().anyMatch(pair -> pair.fitsData(stored));
    }
    boolean isSelected = targetSelectsOneOf(events);
    if (isSelected && isExact) {
      return true;
    }
    boolean isPlausible = isSelected ? decided.isEmpty() || hasSameOutline : hasSameData;
    if (isPlausible || areInTarget(events)) {
      warnOfAssumedRetry(endOf(events), "were stored without a mark, or erased");
      return true;
    }
    return false;
  }

  private List<Content> decidedInsteadOf(List<Event<Payload>> events) {
    return decideBefore.apply(events.get(0).position()).stream()
        .filter(NewEvent.class::isInstance)
        .map(part -> Content.of((NewEvent) part, session.codec()))
        .toList();
  }

  private boolean areInTarget(List<Event<Payload>> events) {
    return events.stream().allMatch(event -> event.stream().equals(target.stream()));
  }

  private boolean targetSelectsOneOf(List<Event<Payload>> events) {
    Call read =
        EVENTS
            .params(Params.selection(target))
            .param("from", Params.point(events.get(0).position()))
            .param("limit", 1);
    try {
      return eventsOf(session.call(read)).stream()
          .anyMatch(event -> event.position().compareTo(endOf(events)) <= 0);
    } catch (NotFoundException | DeletedException | TombstonedException absent) {
      return false;
    }
  }

  /** A node refuses a made-up target or input only if it knows the first attempt's. */
  private boolean nodeKnows(String field) {
    return nodeRefuses(field, UUID.randomUUID());
  }

  private boolean nodeRefuses(String field, UUID fingerprint) {
    try {
      session.call(RAW_EVENTS.params(mark.fields()).param(field, fingerprint));
      return false;
    } catch (IdReusedException known) {
      return true;
    }
  }

  private void warnIfInputWasGiven() {
    if (mark.input() != null) {
      session.warn(
          new Warning(
              "input_unchecked",
              "decide treated a command as a retry without comparing its input, because the first"
                  + " attempt had none, was stored by an earlier release, or was erased"));
    }
  }

  private void warnOfAssumedRetry(Position end, String reason) {
    session.warn(
        new Warning(
            "retry_assumed",
            "decide treated a command as a retry, but the events with its id, up to position "
                + end
                + ", may belong to another command: they "
                + reason));
  }

  private static IdReusedException reused(String how, @Nullable String stream, Position position) {
    return new IdReusedException(
        "the command id was already used " + how,
        Json.object().put("stream", stream).put("positions", List.of(position.value())).build());
  }

  private static Appended resultOf(List<Event<Payload>> events) {
    Map<String, List<Event<Payload>>> byStream =
        events.stream()
            .collect(Collectors.groupingBy(Event::stream, LinkedHashMap::new, Collectors.toList()));
    Map<String, Appended.Written> streams = new LinkedHashMap<>();
    byStream.forEach(
        (stream, written) -> {
          List<UUID> ids = written.stream().map(Event::id).toList();
          streams.put(
              stream, new Appended.Written(written.getLast().revision(), ids));
        });
    return repeated(endOf(events), events.get(0).time(), streams);
  }

  private static Appended repeated(
      Position end, @Nullable Instant time, Map<String, Appended.Written> streams) {
    return new Appended(
        end,
        time,
        /* repeated= */ true,
        streams,
        Map.of(),
        /* partial= */ false,
        /* hidden= */ false,
        Map.of());
  }

  private static Position endOf(List<Event<Payload>> events) {
    return events.getLast().position();
  }

  private static List<Event<Payload>> eventsOf(Json page) {
    return page.get("events").asList().stream().map(Events::parse).toList();
  }
}
