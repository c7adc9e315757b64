package io.swarm4j.sim;

import io.swarm4j.model.NodeDescription;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.time.Duration;

/**
 * Describes the application that the members of a simulated cluster run. The application declares
 * singletons, shards and jobs in its code.
 */
interface SimulatedApplication {
  /** The image of the application's scheduled job, without a tag. */
  String JOB_IMAGE = "swarm4j/worker/report";

  /** The interval between two runs of the application's scheduled job. */
  Duration JOB_PERIOD = Duration.ofSeconds(10);

  /**
   * Returns a copy of {@code member} that describes a node that runs one version of the simulated
   * application. The copy lists the images, singletons, shards and jobs that this version declares.
   *
   * @param release the version of the application, starting at 1
   */
  NodeDescription describe(NodeDescription member, int release);

  /** Pauses a worker as an operator does. */
  void pause(Transaction tx, String worker);

  /** Resumes a worker, with or without the runs that were due during its pause. */
  void resume(Transaction tx, String worker, boolean makeUp);

  /** Checks whether the operator's last committed request for a worker was a pause. */
  boolean isPaused(View view, String worker);
}
