package io.swarm4j.examples.bench;

import io.swarm4j.Convergence;
import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;

/**
 * A minimal program that starts a swarm and one task, and then prints the CPU time that its process
 * has used.
 */
final class FirstTask {
  static final String ANSWER = "milliseconds: ";

  private FirstTask() {}

  public static void main(String[] args) {
    try (Swarm swarm = Swarm.builder().image("idle", task -> task.awaitStop()).start()) {
      swarm.services().create(ServiceSpec.of("web", "idle"));
      Convergence outcome = swarm.services().await("web", Duration.ofSeconds(30), Duration.ZERO);
      if (!(outcome instanceof Convergence.Converged)) {
        throw new IllegalStateException("the first task does not run: " + outcome);
      }
      Duration used = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
      System.out.println(ANSWER + used.toMillis());
    }
  }
}
