package io.swarm4j.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The properties under {@code swarm4j} that say whether and when this copy runs its workers.
 *
 * @param awaitReady whether workers wait for the application's runners, or null if that is not set
 */
record WorkerProperties(boolean runWorkers, @Nullable Boolean awaitReady) {

  static WorkerProperties of(Environment environment) {
    Binder binder = Binder.get(environment);
    return new WorkerProperties(
        binder.bind("swarm4j.run-workers", Boolean.class).orElse(true),
        binder.bind("swarm4j.await-ready", Boolean.class).orElse(null));
  }
}
