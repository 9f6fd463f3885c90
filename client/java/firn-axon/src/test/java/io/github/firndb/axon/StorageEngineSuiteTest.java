package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.source;
import static io.github.firndb.axon.Fixtures.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ConditionFactory;
import org.axonframework.eventsourcing.eventstore.StorageEngineTestSuite;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the suite that Axon publishes for storage engines. */
class StorageEngineSuiteTest extends StorageEngineTestSuite<FirnEventStorageEngine> {
  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  @Override
  protected FirnEventStorageEngine buildStorageEngine() {
    return new FirnEventStorageEngine(firn.client(), CONVERTER);
  }

  /** Keeps class loading out of the suite's time limits. Its own setup needs an empty store. */
  @BeforeAll
  void warmUp() {
    var engine = new FirnEventStorageEngine(firn.client(), CONVERTER, newPrefix());
    for (int i = 1; i <= 10; i++) {
      append(engine, source(engine, account(1)).unchanged(), newEvent("a", account(1)));
      take(engine, null, i);
    }
    ConditionFactory patiently = await().atMost(Duration.ofMinutes(2));
    patiently.until(() -> true);
    patiently.untilTrue(new AtomicBoolean(true));
    patiently.untilAsserted(() -> assertThat(source(engine, account(2)).events()).isEmpty());
  }

  @Override
  protected @Nullable ProcessingContext processingContext() {
    return null;
  }
}
