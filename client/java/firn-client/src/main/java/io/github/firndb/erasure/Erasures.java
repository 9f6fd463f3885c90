package io.github.firndb.erasure;

import io.github.firndb.CommandId;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.ArrayList;
import java.util.List;

/** The operations that erase personal data. */
public final class Erasures {
  private final Session session;

  /** Called by {@code Firn}. */
  public Erasures(Session session) {
    this.session = session;
  }

  /**
   * Erases data for good. The client's timeout does not limit a node's work on it.
   *
   * @throws io.github.firndb.error.IncompleteException if personal data remains
   * @throws UnknownOutcomeException with the command id to repeat the request with
   */
  public Erasure erase(EraseRequest request) {
    CommandId id = request.id == null ? CommandId.random() : request.id;
    Json body = request.body.toBuilder().put("id", id.uuid()).build();
    try {
      return session.change(request(body).changes(), ErasureParser::parse);
    } catch (UnknownOutcomeException e) {
      throw e.withCommand(id, List.of());
    }
  }

  /** Reports what {@link #erase} would change, and changes nothing. */
  public Erasure dryRun(EraseRequest request) {
    // A node refuses a dry run with a purge, but one request should serve both calls.
    Json body = request.body.toBuilder().put("dry_run", true).put("purge", false).build();
    return ErasureParser.parse(session.call(request(body)));
  }

  /** Returns all erasures, the oldest first. */
  public List<Erasure> list() {
    return list(1000);
  }

  /** Returns all erasures, the oldest first, and fetches this many with each request. */
  public List<Erasure> list(int pageSize) {
    Session operation = session.forOperation();
    Call call = Call.get("erasures").param("limit", Params.positive(pageSize, "page size"));
    List<Erasure> erasures = new ArrayList<>();
    while (true) {
      Json page = operation.call(call);
      page.get("erasures").asList().forEach(item -> erasures.add(ErasureParser.parse(item)));
      if (!page.get("more").asBoolean()) {
        return List.copyOf(erasures);
      }
      call = call.param("after", page.get("next"));
    }
  }

  private static Call request(Json body) {
    return Call.post("erase").body(body).longRunning();
  }
}
