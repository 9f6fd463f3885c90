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
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.NativeDetector;

/** Declares the {@link Group} beans, and runs the workers for as long as the application runs. */
final class WorkerLifecycle implements SmartLifecycle, DisposableBean {
  static final String BEAN_NAME = "firnWorkerLifecycle";

  // Below the web server's phases: groups exist before the first request, and work until the last.
  private static final int PHASE = DEFAULT_PHASE - 4096;

  private final ConfigurableListableBeanFactory beans;
  private final boolean enabled;
  private final Map<String, SupervisedWorker> workers = new ConcurrentHashMap<>();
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
    if (NativeDetector.inNativeImage()) {
      LogFactory.getLog(WorkerLifecycle.class)
          .warn(
              "Firn is not tested in a native image, where a bean's declared type must have its"
                  + " @FirnWorker method; only these groups get a worker: "
                  + methods.stream().map(WorkerMethod::group).sorted().toList());
    }
    destroyBeforeBeansOf(methods);
    beans.getBeansOfType(Group.class).values().forEach(group -> groups().declare(group));
    try {
      for (WorkerMethod method : methods) {
        Groups groups = groups();
        workers.put(method.group(), SupervisedWorker.start(() -> method.start(groups)));
      }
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
    stopTaking().forEach(Worker::close);
  }

  @Override
  public void stop(Runnable callback) {
    var terminations =
        stopTaking().stream().map(Worker::termination).toArray(CompletableFuture<?>[]::new);
    // A worker that failed has logged why.
    var _ = CompletableFuture.allOf(terminations).whenComplete((_, _) -> callback.run());
  }

  private List<Worker> stopTaking() {
    running = false;
    return workers.values().stream().map(SupervisedWorker::stop).toList();
  }

  /** Abandons handlers that outlasted the shutdown phase, so none acknowledges half-done work. */
  @Override
  public void destroy() {
    stopTaking().forEach(worker -> worker.close(Duration.ZERO));
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  /** Returns the error of each worker that has not recovered, by its group. */
  Map<String, String> failures() {
    Map<String, String> failures = new HashMap<>();
    workers.forEach(
        (group, worker) -> {
          Throwable failure = worker.failure();
          if (failure != null) {
            failures.put(group, failure.toString());
          }
        });
    return failures;
  }
}
