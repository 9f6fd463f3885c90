package io.github.firndb.testing;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Firn;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Runs a {@link FirnServer} for JUnit Jupiter, and resolves parameters of the types {@link Firn}
 * and {@link FirnServer}.
 *
 * <p>In a static {@code @RegisterExtension} field, or with {@code @ExtendWith} on a class, one
 * server serves the class and its nested classes. In an instance field, each test instance has its
 * own, and with {@code @ExtendWith} on a method, each run of it.
 *
 * <p>Spring keeps a context after its class has ended. Add {@code @DirtiesContext}, or let the
 * classes share one {@link FirnServer} that runs until the JVM ends.
 */
public final class FirnExtension
    implements BeforeAllCallback,
        AfterAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        ParameterResolver {
  private final FirnServer.Options options;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by lock. The server runs until the last class or test that uses it has ended.
  private final Set<String> users = new HashSet<>();
  private boolean servesClass;
  private @Nullable FirnServer server;

  // Parallel runs of an annotated method share this extension, but must not share a server.
  private final Map<String, FirnServer> parallelRuns = new ConcurrentHashMap<>();

  /** Creates an extension for an empty store on one node. */
  public FirnExtension() {
    this(FirnServer.options());
  }

  /** Creates an extension whose servers start with these options. */
  public FirnExtension(FirnServer.Options options) {
    this.options = requireNonNull(options, "options");
  }

  /** Returns the server. It starts now if JUnit has not started it yet. */
  public FirnServer server() {
    lock.lock();
    try {
      if (server == null) {
        server = FirnServer.start(options);
      }
      return server;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the server's client, which the extension closes. */
  public Firn client() {
    return server().client();
  }

  /** Returns the URL of the server's first node. */
  public String url() {
    return server().url();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    acquire(context, true);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    acquire(context, false);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    release(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    // JUnit closes its store after all callbacks, so Spring's application ends before the server.
    Cleanup cleanup = () -> release(context);
    context.getStore(ExtensionContext.Namespace.create(this)).put(Cleanup.class, cleanup);
  }

  @SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource.
  private interface Cleanup extends AutoCloseable, ExtensionContext.Store.CloseableResource {
    @Override
    void close();
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    boolean supported = type == Firn.class || type == FirnServer.class;
    // A parameter with @Autowired or @Mock belongs to another resolver.
    return supported
        && Arrays.stream(parameter.getParameter().getAnnotations())
            .allMatch(ExtendWith.class::isInstance);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    FirnServer own =
        Objects.requireNonNullElseGet(parallelRuns.get(context.getUniqueId()), this::server);
    return parameter.getParameter().getType() == Firn.class ? own.client() : own;
  }

  private void acquire(ExtensionContext context, boolean isClass) {
    lock.lock();
    try {
      servesClass |= isClass;
      if (servesClass || users.isEmpty()) {
        users.add(context.getUniqueId());
        server();
        return;
      }
    } finally {
      lock.unlock();
    }
    parallelRuns.put(context.getUniqueId(), FirnServer.start(options));
  }

  private void release(ExtensionContext context) {
    FirnServer ended = parallelRuns.remove(context.getUniqueId());
    lock.lock();
    try {
      users.remove(context.getUniqueId());
      if (ended == null && users.isEmpty()) {
        ended = server;
        server = null;
      }
    } finally {
      lock.unlock();
    }
    if (ended != null) {
      ended.close();
    }
  }
}
