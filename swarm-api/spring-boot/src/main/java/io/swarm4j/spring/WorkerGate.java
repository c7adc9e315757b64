package io.swarm4j.spring;

import io.micrometer.observation.ObservationRegistry;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.internal.jobs.JobsApi;
import io.swarm4j.internal.workers.CallContext;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Holds back the singletons, shards and schedules of every {@link Workers} bean until the
 * application's beans are ready. Because it replaces the beans themselves, it also works for an
 * application that builds its own swarm. If workers are switched off, it replaces the beans with
 * empty ones. It also connects the workers and the swarm to the application's observations. This
 * class is thread-safe.
 */
final class WorkerGate implements BeanPostProcessor, CallContext {
  private final RunObservations observations = new RunObservations();
  private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();
  private final List<ServiceSpec> specs = new CopyOnWriteArrayList<>();
  private final boolean runWorkers;

  WorkerGate(boolean runWorkers) {
    this.runWorkers = runWorkers;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof Workers workers) {
      specs.addAll(workers.specs());
      return runWorkers
          ? workers.wrappedBy(observations::observed).startingAfter(ready)
          : Workers.builder().build();
    }
    if (bean instanceof Swarm swarm
        && swarm.jobs() instanceof JobsApi jobs
        && !jobs.host().isTenant()) {
      jobs.host().setCallContext(this);
    }
    return bean;
  }

  void observeWith(ObservationRegistry registry) {
    observations.use(registry);
  }

  @Override
  public String trace(String job) {
    return observations.send(job);
  }

  @Override
  public String whyUndeclared(String job) {
    return !runWorkers && specs.stream().anyMatch(spec -> spec.name().equalsIgnoreCase(job))
        ? "swarm4j.run-workers is false, and no other member declares this worker; set the"
            + " property to true, or call the bean's method directly"
        : "";
  }

  boolean isOpen() {
    return ready.isDone();
  }

  void open() {
    ready.complete(null);
  }

  /** Returns the specs of the workers in all beans that have been created so far. */
  List<ServiceSpec> specs() {
    return List.copyOf(specs);
  }
}
