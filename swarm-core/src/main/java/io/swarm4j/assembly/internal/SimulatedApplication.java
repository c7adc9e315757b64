package io.swarm4j.assembly.internal;

import io.swarm4j.model.NodeDescription;
import java.time.Duration;

/**
 * The application that the members of a simulated cluster run. The parts of a simulation implement
 * it if they know declared workers, which the core does not.
 */
public interface SimulatedApplication {
  /** The image of its scheduled job, without a tag. */
  String JOB_IMAGE = "swarm4j/worker/report";

  /** The time between two runs of that job. */
  Duration JOB_PERIOD = Duration.ofSeconds(10);

  /**
   * Adds the images and workers of a release to a member's description.
   *
   * @param release from 1
   */
  NodeDescription describe(NodeDescription member, int release);
}
