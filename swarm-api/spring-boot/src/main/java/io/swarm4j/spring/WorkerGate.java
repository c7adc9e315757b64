package io.swarm4j.spring;

import io.swarm4j.Workers;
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
 * empty ones. This class is thread-safe.
 */
final class WorkerGate implements BeanPostProcessor {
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
      return runWorkers ? workers.startingAfter(ready) : Workers.builder().build();
    }
    return bean;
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
