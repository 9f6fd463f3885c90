/** The client of Firn. Jackson, Kotlin, OpenTelemetry and JUnit are optional. */
@SuppressWarnings("requires-automatic") // HttpCore and OpenTelemetry have no module descriptors
module io.github.firndb {
  requires java.net.http;
  requires org.apache.httpcomponents.core5.httpcore5;
  requires transitive org.jspecify;
  requires static com.fasterxml.jackson.databind;
  requires static com.fasterxml.jackson.kotlin;
  requires static io.opentelemetry.api;
  requires static io.opentelemetry.context;
  requires static kotlin.reflect;
  requires static org.junit.jupiter.api;
  requires static tools.jackson.databind;
  requires static tools.jackson.module.kotlin;

  exports io.github.firndb;
  exports io.github.firndb.append;
  exports io.github.firndb.cluster;
  exports io.github.firndb.codec;
  exports io.github.firndb.decide;
  exports io.github.firndb.definition;
  exports io.github.firndb.erasure;
  exports io.github.firndb.error;
  exports io.github.firndb.group;
  exports io.github.firndb.json;
  exports io.github.firndb.read;
  exports io.github.firndb.schedule;
  exports io.github.firndb.sql;
  exports io.github.firndb.stream;
  exports io.github.firndb.testing;
}
