package io.swarm4j.docker.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.internal.client.EngineDescription;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.Printable;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns an application with {@code docker()} and a data directory of two dangers to its data. An
 * image may declare a {@code VOLUME} that nothing keeps, and the docker CLI's context may have led
 * the swarm to another engine than the one that has its volumes.
 *
 * <p>A hidden file in the data directory names the engine on which each node has last run a writer
 * of a named volume. This class is thread-safe, and its methods block.
 */
public final class DataWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(DataWarnings.class);
  private static final String FILE = ".swarm4j-engine-";

  private final ContainerTools tools;
  private final UnnamedVolumes unnamed;
  private final String owner;
  private final boolean applies;
  private final Set<List<Object>> logged = new HashSet<>();
  private @Nullable Path record;
  private String recorded = "";

  DataWarnings(ServerTools server, boolean applies) {
    this.tools = server.common();
    this.unnamed = server.unnamed();
    this.owner = server.owned().owner();
    this.applies = applies;
  }

  /** Enables the warnings. */
  public synchronized void locate(Path dataDirectory) {
    if (applies) {
      // The owner of an embedded swarm's node ends with the node's name.
      String node = owner.substring(owner.lastIndexOf('/') + 1);
      record = dataDirectory.resolve(FILE + URLEncoder.encode(node, UTF_8));
    }
  }

  /** Checks a task whose container has been started or adopted. */
  synchronized void check(TaskContext task, Set<String> imageVolumes) {
    Path file = record;
    if (file == null) {
      return;
    }
    if (VolumeWriter.writesAny(task)) {
      checkEngine(task, file);
    }
    if (task.service().mode().isJob()
        || (unnamed.keepsVolumesOf(task.service())
            && task.service().effectiveUpdate().order() != UpdateOrder.START_FIRST)) {
      return;
    }
    Set<String> unkept = new TreeSet<>(imageVolumes);
    task.service().task().container().mounts().stream()
        .map(mount -> FenceLabels.normalized(mount.target()))
        .forEach(unkept::remove);
    for (String path : unkept) {
      if (logged.add(List.of(task.task().serviceId(), path))) {
        LOG.warn(
            "service={} loses the files in {} whenever its container is replaced, because its image"
                + " declares a volume there and the service mounts none; mount a named volume at that"
                + " path, or a tmpfs if the files are not needed",
            task.service().name(),
            Printable.line(path.replaceFirst("(?<=.)/$", "")));
      }
    }
  }

  private void checkEngine(TaskContext task, Path file) {
    EngineDescription.Identity identity = tools.description().identity();
    // Podman reports a new id with each request.
    String id = tools.engine().isPodman() ? identity.root() : identity.id();
    if (id.equals(recorded)) {
      return;
    }
    recorded = id;
    List<String> current = List.of(id, tools.engine().address().toString(), identity.root());
    try {
      List<String> former = Files.exists(file) ? Files.readAllLines(file) : List.of();
      if (former.size() == current.size() && isAnotherEngine(former, current)) {
        LOG.warn(
            "task={} may lack its data, because the data directory was last used with the engine {} ({}),"
                + " which keeps its volumes, and is now used with {} ({}); to return to that data, stop the"
                + " program, and select the former engine with DOCKER_HOST or docker context use",
            task.name(),
            former.get(1),
            former.get(0),
            current.get(1),
            id);
      }
      if (!former.equals(current)) {
        try (FileChannel out = FileChannel.open(file, CREATE, WRITE, TRUNCATE_EXISTING)) {
          out.write(UTF_8.encode(String.join("\n", current) + "\n"));
          out.force(true);
        }
      }
    } catch (IOException failure) {
      LOG.warn(
          "a change of the engine may go unnoticed, because {} cannot be used: {}",
          file,
          failure.toString());
    }
  }

  /**
   * Compares two records of an id, an address and a data root. Before Engine 23, all engines of a
   * machine share one id, so another address together with another data root counts too.
   */
  static boolean isAnotherEngine(List<String> former, List<String> current) {
    return !former.get(0).equals(current.get(0))
        || (!former.get(1).equals(current.get(1)) && !former.get(2).equals(current.get(2)));
  }
}
