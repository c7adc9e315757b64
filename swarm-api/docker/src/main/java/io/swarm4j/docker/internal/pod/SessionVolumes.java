package io.swarm4j.docker.internal.pod;

import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.docker.internal.volume.EngineVolumeStorage;
import io.swarm4j.docker.internal.volume.VolumeHelpers;
import java.util.Map;

/**
 * Describes the volumes of an {@link EngineSession}, as {@link PodMounts} names and labels them.
 */
record SessionVolumes(EngineSession session, Pods pods) implements EngineVolumeStorage.Owner {
  static VolumeStorage storage(PodRuntimes.Parts parts) {
    EngineSession session = parts.session();
    return new EngineVolumeStorage(
        parts.tools(),
        new VolumeHelpers(parts.tools(), session.name("files"), session.labels()),
        new SessionVolumes(session, parts.pods()));
  }

  @Override
  public boolean owns(Map<String, String> labels) {
    return labels.entrySet().containsAll(session.labels().entrySet());
  }

  @Override
  public void release(String container) {
    pods.retireContainer(container);
  }

  @Override
  public String nameAtEngine(String name) {
    return session.name(name);
  }

  @Override
  public Map<String, String> labels() {
    return session.labels();
  }

  @Override
  public boolean mountsParts() {
    return false;
  }
}
