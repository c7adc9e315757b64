package io.swarm4j.agent.internal;

import io.swarm4j.model.TaskHealth;

/**
 * An active health check of a task, together with its current verdict. Implementations are confined
 * to the agent's loop.
 */
interface RunningCheck extends AutoCloseable {

  /** Returns the name under which the check's results are recorded. */
  String name();

  /** Returns the health state that follows from the check's results so far. */
  TaskHealth.State verdict();

  /** Returns the number of consecutive failures, up to the check's retry limit. */
  int failures();

  @Override
  void close();
}
