package io.swarm4j.agent.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.TaskId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's answer to its {@link VolumeManifest}.
 *
 * @param remembered null, unless a node of 0.12.0 sends its manifest back
 */
public record VolumeReport(
    @Nullable VolumeManifest remembered, List<Sighting> sightings, List<Answer> answers) {
  /**
   * The state of one volume of the manifest.
   *
   * @param since the value of {@link CopyFacts#since} to which the state refers
   * @param startedWithout an empty list, unless the node runs 0.12.0
   */
  public record Sighting(
      Held volume, long since, CopyFacts.Presence presence, List<TaskId> startedWithout) {}

  /** The answer to a probe, from a listing that began after the probe had arrived. */
  public record Answer(VolumeManifest.Probe probe, boolean exists) {}
}
