package io.swarm4j.assembly.internal;

import io.swarm4j.model.NodeDescription;
import java.time.Duration;

/**
 * Describes the application that the members of a simulated cluster run. A simulation that supports
 * declared workers (singletons, shards and jobs that an application declares in code) implements
 * this interface, because the core module cannot depend on them.
 */
public interface SimulatedApplication {
  /** The image of the application's scheduled job, without a tag. */
  String JOB_IMAGE = "swarm4j/worker/report";

  /** The interval between two runs of the application's scheduled job. */
  Duration JOB_PERIOD = Duration.ofSeconds(10);

  /**
   * Returns a node's description with the images and the singletons, shards and jobs that one
   * version of the simulated application declares.
   *
   * @param release the version of the application, starting at 1
   */
  NodeDescription describe(NodeDescription member, int release);
}
