package io.github.firndb.spring;

import io.github.firndb.Firn;
import io.github.firndb.group.Group;
import io.github.firndb.group.Groups;
import io.github.firndb.group.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/** Declares the {@link Group} beans, and runs the workers for as long as the application runs. */
final class WorkerLifecycle implements SmartLifecycle, DisposableBean {
  static final String BEAN_NAME = "firnWorkerLifecycle";

  // Below the web server's phases: groups exist before the first request, and work until the last.
  private static final int PHASE = DEFAULT_PHASE - 4096;

  private final ConfigurableListableBeanFactory beans;
  private final boolean enabled;
  private final Map<String, Worker> workers = new ConcurrentHashMap<>();
  private volatile boolean running;

  WorkerLifecycle(ConfigurableListableBeanFactory beans, boolean enabled) {
    this.beans = beans;
    this.enabled = enabled;
  }

  @Override
  public void start() {
    if (running || !enabled) {
      return;
    }
    List<WorkerMethod> methods = WorkerMethod.findAll(beans);
    beans.getBean(HiddenWorkers.class).refuseAllBut(methods);
    destroyBeforeBeansOf(methods);
    beans.getBeansOfType(Group.class).values().forEach(group -> groups().declare(group));
    try {
      methods.forEach(method -> workers.put(method.group(), method.start(groups())));
    } catch (RuntimeException e) {
      stop(); // Spring does not stop a bean that failed to start.
      throw e;
    }
    running = true;
  }

  private void destroyBeforeBeansOf(List<WorkerMethod> methods) {
    methods.forEach(method -> beans.registerDependentBean(method.beanName(), BEAN_NAME));
    for (String client : beans.getBeanNamesForType(Firn.class)) {
      beans.registerDependentBean(client, BEAN_NAME);
    }
  }

  /** Looks the client up late, so that an application without workers may have several. */
  private Groups groups() {
    return beans.getBean(Firn.class).groups();
  }

  @Override
  public void stop() {
    stopTaking();
    workers.values().forEach(Worker::close);
  }

  @Override
  public void stop(Runnable callback) {
    stopTaking();
    var terminations =
        workers.values().stream().map(Worker::termination).toArray(CompletableFuture<?>[]::new);
    // A worker that failed has logged why.
    var unused =
        CompletableFuture.allOf(terminations).whenComplete((result, failure) -> callback.run());
  }

  private void stopTaking() {
    running = false;
    workers.values().forEach(Worker::stop);
  }

  /** Abandons handlers that outlasted the shutdown phase, so none acknowledges half-done work. */
  @Override
  public void destroy() {
    workers.values().forEach(worker -> worker.close(Duration.ZERO));
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  /** Returns the error of each worker that has died, by its group. */
  Map<String, String> failures() {
    Map<String, String> failures = new HashMap<>();
    workers.forEach(
        (group, worker) -> {
          CompletableFuture<Void> termination = worker.termination();
          try {
            if (termination.isDone()) {
              termination.join();
            }
          } catch (CompletionException e) {
            failures.put(group, String.valueOf(e.getCause()));
          }
        });
    return failures;
  }
}
