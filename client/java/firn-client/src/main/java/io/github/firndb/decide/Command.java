package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;

import io.github.firndb.CommandId;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.Passed;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the events that a decision depends on, and identifies its retries. Each method returns a
 * copy.
 */
public final class Command {
  private static final int DEFAULT_TRIES = 20;

  /** Has either only a stream, or a query and no stream. */
  final Selection target;

  final @Nullable CommandId id;
  final @Nullable Passed input;
  final int tries;
  final boolean lastEventOnly;

  /** Empty if every new event is a conflict. */
  final List<String> conflictingTypes;

  private Command(
      Selection target,
      @Nullable CommandId id,
      @Nullable Passed input,
      int tries,
      boolean lastEventOnly,
      List<String> conflictingTypes) {
    this.target = target;
    this.id = id;
    this.input = input;
    this.tries = tries;
    this.lastEventOnly = lastEventOnly;
    this.conflictingTypes = conflictingTypes;
    if (!conflictingTypes.isEmpty() && !loadsWholeStream()) {
      throw new IllegalArgumentException(
          "conflictsWith cannot be combined with a query or lastEventOnly; remove one of them");
    }
  }

  /** Decides on one stream. A client's decisions for the same stream take turns. */
  public static Command on(String stream) {
    return on(Selection.stream(stream));
  }

  /** Decides on the matching events of all streams. */
  public static Command on(Query query) {
    return on(Selection.query(query));
  }

  /**
   * Decides on the selected events of a category, a prefix or the store, or on one whole stream.
   */
  public static Command on(Selection selection) {
    boolean isNarrowed = selection.query() != null || selection.prefix() != null;
    if (selection.stream() != null && isNarrowed) {
      throw new IllegalArgumentException(
          "the selection "
              + selection
              + " narrows one stream; decide on the whole stream, and use conflictsWith");
    }
    boolean needsQuery = selection.stream() == null && selection.query() == null;
    Selection target = needsQuery ? selection.matching(Query.all()) : selection;
    return new Command(target, null, null, DEFAULT_TRIES, /* lastEventOnly= */ false, List.of());
  }

  /**
   * Makes the command idempotent. If it was stored before, the call returns the first result. If
   * the id was used for another target or input, it throws {@link
   * io.github.firndb.error.IdReusedException}.
   */
  public Command id(CommandId id) {
    return new Command(
        target, requireNonNull(id, "id"), input, tries, lastEventOnly, conflictingTypes);
  }

  /** Like {@link #id(CommandId)}, for any unique text. */
  public Command id(String id) {
    return id(CommandId.of(id));
  }

  /** Like {@link #id(CommandId)}, for a UUID. */
  public Command id(UUID id) {
    return id(CommandId.of(id));
  }

  /**
   * Sets what the caller asked for, so that another request with the same id is not taken for a
   * retry. The command needs an id.
   *
   * <p>An object's JSON is compared together with the name of its class, which is that in its
   * {@code @EventType}, or else the fully qualified name. The scale of a number, the zone of a time
   * and the order of a map or set do not matter.
   *
   * @param input a value that {@link io.github.firndb.json.Json#of} takes, an object that the codec
   *     reads back with all its fields, or a collection or map of these
   */
  public Command input(Object input) {
    var given = new Passed(requireNonNull(input, "input"), "Command.input");
    return new Command(target, id, given, tries, lastEventOnly, conflictingTypes);
  }

  /** Sets how often the command is tried before a conflict is thrown. The default is 20. */
  public Command tries(int tries) {
    if (tries < 1) {
      throw new IllegalArgumentException("tries is " + tries + "; pass at least 1");
    }
    return new Command(target, id, input, tries, lastEventOnly, conflictingTypes);
  }

  /** Folds only the last event of the stream or query, as for a sequence of numbers. */
  public Command lastEventOnly() {
    return new Command(target, id, input, tries, /* lastEventOnly= */ true, conflictingTypes);
  }

  /**
   * Lets the stream get events of other types during the decision. Name every type that could make
   * the decision wrong, usually including those that it appends. A second call adds types.
   */
  public Command conflictsWith(String... types) {
    if (types.length == 0) {
      throw new IllegalArgumentException(
          "conflictsWith names no type; name at least one, or append without a decision");
    }
    Set<String> all = new LinkedHashSet<>(conflictingTypes);
    all.addAll(Names.requireAll(List.of(types), "type"));
    return new Command(target, id, input, tries, lastEventOnly, List.copyOf(all));
  }

  /** Like {@link #conflictsWith(String...)}, for event classes or sealed interfaces. */
  public Command conflictsWith(Class<?>... classes) {
    return conflictsWith(
        Stream.of(classes)
            .flatMap(root -> EventClasses.typesOf(root).stream())
            .toArray(String[]::new));
  }

  boolean loadsWholeStream() {
    return target.stream() != null && !lastEventOnly;
  }

  /** Leaves out the id and the input, which may be personal data. */
  @Override
  public String toString() {
    return "Command on " + target;
  }
}
