package io.github.firndb.stream;

import io.github.firndb.Point;
import io.github.firndb.internal.FirstPage;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A list of streams that each iteration fetches as of one position. Options return a copy. */
public final class StreamListing implements Iterable<StreamInfo> {
  private final Session session;
  private final Map<String, Object> params;

  StreamListing(Session session, Map<String, Object> params) {
    this.session = session;
    this.params = params;
  }

  /** Lists the streams as they were at this point. */
  public StreamListing at(Point at) {
    Map<String, Object> withAt = Params.with(params, "at", Params.point(at));
    return new StreamListing(session, Params.with(withAt, "at point", at));
  }

  /** Fetches up to this many streams with each request. */
  public StreamListing pageSize(int pageSize) {
    return new StreamListing(
        session, Params.with(params, "limit", Params.positive(pageSize, "page size")));
  }

  /** Fetches all streams. */
  public List<StreamInfo> toList() {
    return stream().toList();
  }

  /** Fetches the first page now, and the others as they are needed. */
  public Stream<StreamInfo> stream() {
    Session operation = session.forOperation();
    Call call = Call.get("streams").params(params);
    return new FirstPage(call, operation.call(call))
        .atOnePosition(operation, params)
        .listAll(operation, "streams")
        .map(StreamInfo::parse);
  }

  @Override
  public Iterator<StreamInfo> iterator() {
    return stream().iterator();
  }
}
