package io.github.firndb.bench;

import com.zaxxer.hikari.HikariDataSource;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * The workloads with PostgreSQL's JDBC driver and Jackson. One caller keeps one connection and its
 * statements. Several callers share a pool, in which the driver caches the statements.
 */
final class JdbcStore implements Store {
  private static final String INSERT =
      "INSERT INTO events (stream, version, id, type, data) VALUES (?, ?, ?, 'Placed', ?::jsonb)";
  private static final String SELECT =
      "SELECT position, stream, version, id, type, time, data FROM events WHERE ";
  private static final JsonMapper JSON = new JsonMapper();
  private static final ObjectReader READER = JSON.readerFor(Placed.class);
  private static final ObjectWriter WRITER = JSON.writerFor(Placed.class);

  private final HikariDataSource pool = new HikariDataSource();
  private final PreparedStatement insert;
  private final PreparedStatement selectStream;
  private final PreparedStatement selectPage;
  private final PreparedStatement saveCheckpoint;
  private final PreparedStatement selectOrder;

  private record Stored(
      long position,
      String stream,
      int version,
      UUID id,
      String type,
      OffsetDateTime time,
      Placed data) {}

  JdbcStore(String url, int connections) throws SQLException {
    URI uri = URI.create(url);
    // With a threshold of -1, the driver prepares at once, and uses the binary protocol.
    String jdbcUrl =
        "jdbc:postgresql://%s:%s%s?user=%s&prepareThreshold=-1"
            .formatted(uri.getHost(), uri.getPort(), uri.getPath(), uri.getUserInfo());
    pool.setJdbcUrl(jdbcUrl);
    pool.setMaximumPoolSize(connections);

    Connection single = DriverManager.getConnection(jdbcUrl);
    insert = single.prepareStatement(INSERT);
    selectStream = single.prepareStatement(SELECT + "stream = ? ORDER BY version");
    selectPage = single.prepareStatement(SELECT + "position > ? ORDER BY position LIMIT ?");
    saveCheckpoint =
        single.prepareStatement(
            "INSERT INTO checkpoints VALUES (?, ?)"
                + " ON CONFLICT (name) DO UPDATE SET position = excluded.position");
    selectOrder = single.prepareStatement("SELECT quantity, status FROM orders WHERE _key = ?");
  }

  @Override
  public void append(String stream, int revision, boolean concurrent) throws SQLException {
    if (!concurrent) {
      insert(insert, stream, revision);
      return;
    }
    try (Connection connection = pool.getConnection();
        PreparedStatement statement = connection.prepareStatement(INSERT)) {
      insert(statement, stream, revision);
    }
  }

  @Override
  public void load(String stream, Tally tally) throws SQLException {
    selectStream.setString(1, stream);
    for (Stored event : fetch(selectStream)) {
      tally.add(event.data().quantity());
    }
  }

  @Override
  public long decide(String stream) throws SQLException {
    var loaded = new Tally();
    load(stream, loaded);
    insert(insert, stream, (int) loaded.items);
    return loaded.sum;
  }

  @Override
  public void catchUp(String category, int count, Tally tally) throws SQLException {
    long position = 0;
    while (tally.items < count) {
      position = readPage(position, Math.min(1000, count - tally.items), tally);
    }
  }

  @Override
  public void consume(String group, int count, Tally tally) throws SQLException {
    long position = 0;
    while (tally.items < count) {
      position = readPage(position, Math.min(100, count - tally.items), tally);
      saveCheckpoint.setString(1, group);
      saveCheckpoint.setLong(2, position);
      saveCheckpoint.executeUpdate();
    }
  }

  @Override
  public void query(String key, Tally tally) throws SQLException {
    selectOrder.setString(1, key);
    try (ResultSet rows = selectOrder.executeQuery()) {
      while (rows.next()) {
        tally.add(rows.getLong(1));
      }
    }
  }

  /** Returns the position of the page's last event. */
  private long readPage(long after, long limit, Tally tally) throws SQLException {
    selectPage.setLong(1, after);
    selectPage.setLong(2, limit);
    List<Stored> page = fetch(selectPage);
    page.forEach(event -> tally.add(event.data().quantity()));
    return page.getLast().position();
  }

  private static void insert(PreparedStatement statement, String stream, int version)
      throws SQLException {
    statement.setString(1, stream);
    statement.setInt(2, version);
    statement.setObject(3, UUID.randomUUID());
    statement.setString(4, WRITER.writeValueAsString(Placed.in(stream)));
    statement.executeUpdate();
  }

  private static List<Stored> fetch(PreparedStatement select) throws SQLException {
    List<Stored> events = new ArrayList<>();
    try (ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        events.add(
            new Stored(
                rows.getLong(1),
                rows.getString(2),
                rows.getInt(3),
                rows.getObject(4, UUID.class),
                rows.getString(5),
                rows.getObject(6, OffsetDateTime.class),
                READER.readValue(rows.getBytes(7))));
      }
    }
    return events;
  }
}
