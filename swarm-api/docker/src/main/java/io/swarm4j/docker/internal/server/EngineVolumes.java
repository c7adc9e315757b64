package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import io.swarm4j.agent.Volumes;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ScopeId;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes volumes from a container engine. The methods block. */
public final class EngineVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(EngineVolumes.class);

  /**
   * Matches the name that {@link ContainerMounts} gives to a tenant's volume, {@code <scope>_<scope
   * id>_<name>}. Volumes are identified by name instead of by label, because a volume that an
   * operator has restored from a copy has no labels.
   */
  private static final Pattern SCOPED = Pattern.compile("[a-z0-9-]+_([a-z0-9]{25})_(.+)");

  private static final Pattern ANONYMOUS = Pattern.compile("[0-9a-f]{64}");

  private EngineVolumes() {}

  /**
   * Lists the engine's named local volumes. Each result contains the volume's scope and the name by
   * which the services of that scope mount it.
   */
  public static List<Volumes.Held> held(EngineConnection engine) {
    List<InspectVolumeResponse> found =
        engine.calls().listVolumesCmd().withFilter("driver", List.of("local")).exec().getVolumes();
    List<Volumes.Held> held = new ArrayList<>();
    for (InspectVolumeResponse volume : found == null ? List.<InspectVolumeResponse>of() : found) {
      Matcher scoped = SCOPED.matcher(volume.getName());
      ScopeId scope = scoped.matches() ? scopeId(scoped.group(1)) : null;
      if (scope != null) {
        held.add(new Volumes.Held(scope, scoped.group(2)));
      } else if (!ANONYMOUS.matcher(volume.getName()).matches()) {
        held.add(new Volumes.Held(null, volume.getName()));
      }
    }
    return held;
  }

  private static @Nullable ScopeId scopeId(String text) {
    try {
      return ScopeId.parse(text);
    } catch (InvalidSpecException onlyLooksLikeOne) {
      return null;
    }
  }

  /**
   * Deletes a volume. If {@code scope} is not null and {@code name} is empty, deletes all volumes
   * of that scope. The call fails if a running container uses one of the volumes.
   */
  public static void delete(
      EngineConnection engine, OwnedContainers owned, @Nullable ScopeId scope, String name) {
    if (scope == null) {
      delete(engine, owned, name);
      return;
    }
    List<InspectVolumeResponse> found =
        engine
            .calls()
            .listVolumesCmd()
            .withFilter("label", List.of(ContainerLabels.SCOPE_ID + "=" + scope))
            .exec()
            .getVolumes();
    for (InspectVolumeResponse volume : found == null ? List.<InspectVolumeResponse>of() : found) {
      // The name has the form <scope>_<scope id>_<name> (see ContainerMounts).
      String[] parts = volume.getName().split("_", 3);
      if (name.isEmpty() || (parts.length == 3 && parts[2].equals(name))) {
        delete(engine, owned, volume.getName());
      }
    }
  }

  /**
   * Deletes a volume after removing this node's stopped containers that use it. Those containers
   * are normally kept for their logs, and would prevent the deletion. The volume of a plugin is
   * kept. The driver {@code local} never deletes the data of a share or a device.
   */
  private static void delete(EngineConnection engine, OwnedContainers owned, String volume) {
    try {
      String driver = engine.calls().inspectVolumeCmd(volume).exec().getDriver();
      if (!"local".equals(driver)) {
        LOG.warn(
            "volume={} is kept, because its driver {} may share the data with other nodes; to delete it, run docker volume rm on the engine",
            volume,
            driver);
        return;
      }
    } catch (NotFoundException gone) {
      return;
    }
    List<Container> ended =
        engine
            .calls()
            .listContainersCmd()
            .withShowAll(true)
            .withLabelFilter(List.of(ContainerLabels.OWNER))
            .withVolumeFilter(List.of(volume))
            .withStatusFilter(List.of("created", "exited", "dead"))
            .exec();
    ended.stream()
        .filter(container -> owned.isOwn(container.getLabels()))
        .forEach(container -> engine.calls().removeContainerCmd(container.getId()).exec());
    try {
      engine.calls().removeVolumeCmd(volume).exec();
    } catch (NotFoundException gone) {
      // The volume is already gone.
    }
  }
}
