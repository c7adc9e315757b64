package io.swarm4j.agent;

/**
 * A health check that the embedding application implements in Java. It is registered with a runtime
 * under a name, by which a task's callback probe refers to it.
 */
@FunctionalInterface
public interface HealthCallback {

  /**
   * Returns whether the task is healthy. An exception counts as unhealthy. The method may block,
   * and is interrupted when the probe times out.
   */
  boolean isHealthy(TaskContext task) throws Exception;
}
