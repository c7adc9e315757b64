package io.swarm4j.docker.internal.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.docker.internal.image.ImageStore;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Detects that a container could write to volumes while their files were read. The engine cannot
 * lock a volume, so this class compares the containers before and after. It also searches the
 * events that the engine still remembers for containers that have come and gone. The methods block.
 */
final class VolumeWatch {
  private final ContainerTools tools;
  private final List<String> volumes;
  private final Instant since;
  private final Map<String, Run> before;

  /** The latest run of a container with a writable mount. */
  private record Run(String name, String startedAt, boolean paused) {}

  /**
   * Begins to watch volumes.
   *
   * @throws IOException if a container can write to one of them now
   */
  VolumeWatch(ContainerTools tools, List<String> volumes) throws IOException {
    this.tools = tools;
    this.volumes = volumes;
    this.since = now();
    this.before = runs();
  }

  private Instant now() throws IOException {
    return new ImageStore(tools.engine())
        .clock()
        .orElseThrow(
            () -> new IOException("the container engine does not report its time; try again"));
  }

  private Map<String, Run> runs() throws IOException {
    Map<String, Run> runs = new TreeMap<>();
    for (ListedContainer each : ListedContainer.withVolumes(tools, volumes)) {
      if (each.writtenVolumes().noneMatch(volumes::contains) || VolumeHelpers.isHelper(each)) {
        continue;
      } else if (each.mayRun() && !each.isPaused()) {
        throw written(each.name());
      }
      try {
        String startedAt = tools.onEngine().inspect(each.id()).getState().getStartedAt();
        if (each.mayRun() || each.hasExited()) {
          runs.put(each.id(), new Run(each.name(), String.valueOf(startedAt), each.isPaused()));
        }
      } catch (NotFoundException _) {
        // The container has just been removed.
      }
    }
    return runs;
  }

  /** Fails if a container has started or resumed since the watch began. */
  void requireNoWriter() throws IOException {
    Map<String, Run> after = runs();
    // A container that had ended may have been removed since, but a paused one must still be
    // paused.
    before.forEach((id, run) -> after.putIfAbsent(id, new Run(run.name(), run.startedAt(), false)));
    for (Map.Entry<String, Run> run : after.entrySet()) {
      if (!run.getValue().equals(before.get(run.getKey()))) {
        throw written(run.getValue().name());
      }
    }
    for (JsonNode event : tools.engine().events("type", "volume", "mount", since, now())) {
      JsonNode attributes = event.at("/Actor/Attributes");
      String container = attributes.path("container").asText();
      if (volumes.contains(event.at("/Actor/ID").asText())
          && attributes.path("read/write").asText().equals("true")
          && !before.containsKey(container)) {
        throw written(container);
      }
    }
  }

  private IOException written(String container) {
    return new IOException(
        "the container "
            + container
            + " could write to the volume "
            + volumes.getFirst()
            + " while it was read; stop that container, and try again");
  }
}
