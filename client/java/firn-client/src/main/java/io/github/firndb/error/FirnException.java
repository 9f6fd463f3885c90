package io.github.firndb.error;

import static java.util.Objects.requireNonNullElse;

import io.github.firndb.Position;
import io.github.firndb.json.Json;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Any error that Firn reports. A kind that this client does not know has this class itself. */
public class FirnException extends RuntimeException {
  private static final long serialVersionUID = 1;

  static final Json NO_DETAILS = Json.object().build();

  private final String kind;
  private final Retry retry;
  private final boolean isFinal;
  private final String problem; // as text, so that the details survive serialization

  /** Creates an exception without a kind or details. */
  public FirnException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public FirnException(String message, Json problem) {
    this(message, problem, "", Retry.NO);
  }

  FirnException(String message, Json problem, String kind, Retry retry) {
    super(message);
    this.kind = problem.find("kind").map(Json::asString).orElse(kind);
    this.isFinal = problem.find("final").map(Json::asBoolean).orElse(false);
    this.retry =
        isFinal
            ? Retry.NO
            : problem.find("retry").map(Json::asString).map(Retry::parse).orElse(retry);
    this.problem = problem.toString();
  }

  /** Returns the exception for a problem object of the HTTP API. */
  public static FirnException fromProblem(Json problem) {
    String message =
        problem.find("detail").or(() -> problem.find("message")).map(Json::asString).orElse("");
    return switch (problem.get("kind").asString()) {
      case "conflict" -> new ConflictException(message, problem);
      case "unknown" -> new UnknownOutcomeException(message, problem);
      case "internal" -> new InternalException(message, problem);
      case "invalid" ->
          problem.find("constraint").isPresent()
              ? new ConstraintException(message, problem)
              : new InvalidException(message, problem);
      case "too-large" -> new TooLargeException(message, problem);
      case "tombstoned" -> new TombstonedException(message, problem);
      case "id-reused" -> new IdReusedException(message, problem);
      case "partial-repeat" -> new PartialRepeatException(message, problem);
      case "not-found" -> new NotFoundException(message, problem);
      case "deleted" -> new DeletedException(message, problem);
      case "unavailable" -> new UnavailableException(message, problem);
      case "not-leader" -> new NotLeaderException(message, problem);
      case "no-space" -> new NoSpaceException(message, problem);
      case "damaged" -> new DamagedException(message, problem);
      case "unauthenticated" -> new UnauthenticatedException(message, problem);
      case "forbidden" -> new ForbiddenException(message, problem);
      case "other-history" -> new OtherHistoryException(message, problem);
      case "unsupported" -> new UnsupportedException(message, problem);
      case "busy" -> new BusyException(message, problem);
      case "before-store" -> new BeforeStoreException(message, problem);
      case "already-exists" -> new AlreadyExistsException(message, problem);
      case "timeout" -> new TimedOutException(message, problem);
      case "stale" -> new StaleException(message, problem);
      case "program" -> new ProgramException(message, problem);
      case "deleted-since" -> new DeletedSinceException(message, problem);
      case "incomplete" -> new IncompleteException(message, problem);
      case "missed" -> new MissedException(message, problem);
      default -> new FirnException(message, problem);
    };
  }

  @Override
  public String getMessage() {
    return requireNonNullElse(super.getMessage(), "");
  }

  /** Returns the error's name in all of Firn's APIs, such as {@code conflict}. */
  public String kind() {
    return kind;
  }

  /** Returns whether and how the call may be repeated. */
  public Retry retry() {
    return retry;
  }

  /** Returns whether the call would fail again, even if its kind normally allows a retry. */
  public boolean isFinal() {
    return isFinal;
  }

  /** Returns the stream that the error is about, if any. */
  public @Nullable String stream() {
    return problem().find("stream").map(Json::asString).orElse(null);
  }

  /** Returns the positions of the events that the error is about. */
  public List<Position> positions() {
    return items("positions").map(item -> new Position(item.asLong())).toList();
  }

  /** Returns the ids of the events that the error is about. */
  public List<UUID> ids() {
    return items("ids").map(Json::asUuid).toList();
  }

  /** Returns all details, with the field names of the HTTP API. */
  public Json problem() {
    return Json.parse(problem);
  }

  private Stream<Json> items(String name) {
    return problem().find(name).map(Json::asList).orElse(List.of()).stream();
  }
}
