package io.swarm4j.agent.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.TaskId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's answer to its {@link VolumeManifest}.
 *
 * @param remembered the latest manifest that the node has received, or null in a heartbeat
 */
public record VolumeReport(
    @Nullable VolumeManifest remembered, List<Sighting> sightings, List<Answer> answers) {
  /**
   * The state of one volume of the manifest.
   *
   * @param since the value of {@link CopyFacts#since} to which the state refers
   * @param startedWithout the tasks that have started although the data was missing
   */
  public record Sighting(
      Held volume, long since, CopyFacts.Presence presence, List<TaskId> startedWithout) {}

  /** The answer to a probe, from a listing that began after the probe had arrived. */
  public record Answer(VolumeManifest.Probe probe, boolean exists) {}
}
