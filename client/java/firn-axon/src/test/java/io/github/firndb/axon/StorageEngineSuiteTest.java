package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.source;

import io.github.firndb.testing.FirnExtension;
import org.axonframework.eventsourcing.eventstore.StorageEngineTestSuite;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the suite that Axon publishes for storage engines. */
class StorageEngineSuiteTest extends StorageEngineTestSuite<FirnEventStorageEngine> {
  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  @Override
  protected FirnEventStorageEngine buildStorageEngine() {
    var engine = new FirnEventStorageEngine(firn.client(), CONVERTER);
    source(engine, account(1)); // Loads the classes, since the suite has tight time limits.
    return engine;
  }

  @Override
  protected @Nullable ProcessingContext processingContext() {
    return null;
  }
}
