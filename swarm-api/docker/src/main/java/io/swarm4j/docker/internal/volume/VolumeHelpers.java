package io.swarm4j.docker.internal.volume;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.HostConfig;
import io.swarm4j.docker.internal.client.ArchiveRequest;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.model.Mount;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the <em>helpers</em> through which the engine gives access to the files of volumes. A
 * helper is a container that never starts. Its image is empty, and is imported if it is missing.
 *
 * <p>A helper has none of the labels by which a node recognizes its tasks. A prune at the engine
 * may remove a helper or the image at any time, which at worst fails a transfer. This class is
 * thread-safe, and its methods block.
 */
public final class VolumeHelpers {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeHelpers.class);

  /**
   * The label of a helper, whose value is the owner. A volume has this label, with the helper's
   * name as the value, only if the engine has created the volume for that helper's mount.
   */
  public static final String LABEL = "io.swarm4j.files";

  private static final String PREFIX = "swarm4j-files-";
  private static final String REPOSITORY = "localhost/swarm4j-empty";
  private static final String TAG = "1";

  private final ContainerTools tools;
  private final EngineConnection engine;
  private final String owner;
  private final Map<String, String> labels;
  private final Set<String> inUse = ConcurrentHashMap.newKeySet();

  /**
   * Creates the helpers' factory of one runtime.
   *
   * @param owner a name that the runtime's next process has too
   * @param labels further labels for each helper
   */
  public VolumeHelpers(ContainerTools tools, String owner, Map<String, String> labels) {
    this.tools = tools;
    this.engine = tools.engine();
    this.owner = owner;
    this.labels = new TreeMap<>(labels);
    this.labels.put(LABEL, owner);
  }

  /** A helper that mounts each of its volumes at a {@link #folder} of its own. */
  final class Helper implements AutoCloseable {
    private final String name = PREFIX + HexFormat.of().toHexDigits(Chance.secure().nextLong());

    /** Returns the folder below the container's root that has the volume with an index. */
    static String folder(int volume) {
      return "v" + volume;
    }

    ArchiveRequest request(String path) {
      return new ArchiveRequest(engine, name, path);
    }

    @Override
    public void close() {
      inUse.remove(name);
      if (Thread.currentThread().isInterrupted()) {
        var _ = tools.work().call(() -> tryToRemove(name));
      } else {
        tryToRemove(name);
      }
    }
  }

  /**
   * Creates a helper for existing volumes.
   *
   * @throws IOException if one of the volumes is missing, which stays missing
   */
  Helper open(List<String> volumes, boolean readOnly) throws IOException {
    for (String volume : volumes) {
      if (EngineVolumes.inspect(engine, volume).isEmpty()) {
        throw missing(volume);
      }
    }
    Helper helper = new Helper();
    inUse.add(helper.name);
    List<String> accidental;
    try {
      create(helper, volumes, readOnly);
      accidental =
          EngineVolumes.list(engine, "label", LABEL + "=" + helper.name).stream()
              .map(InspectVolumeResponse::getName)
              .toList();
    } catch (RuntimeException failure) {
      helper.close();
      throw failure;
    }
    if (!accidental.isEmpty()) {
      helper.close();
      accidental.forEach(volume -> engine.calls().removeVolumeCmd(volume).exec());
      throw missing(accidental.getFirst());
    }
    return helper;
  }

  static IOException missing(String volume) {
    return new IOException(
        "the volume " + volume + " is missing at the container engine; restore it from an archive");
  }

  private void create(Helper helper, List<String> volumes, boolean readOnly) {
    List<Mount> mounts = new ArrayList<>();
    for (String volume : volumes) {
      mounts.add(
          Mount.volume(volume, "/" + Helper.folder(mounts.size()))
              .withReadOnly(readOnly)
              .withNoCopy(true)
              .withLabels(Map.of(LABEL, helper.name)));
    }
    HostConfig config = HostConfig.newHostConfig().withNetworkMode("none");
    ContainerMounts.applyTo(config, mounts, engine, false);
    CreateContainerCmd command =
        engine
            .create(REPOSITORY + ":" + TAG)
            .withName(helper.name)
            .withLabels(labels)
            .withCmd("/never-started")
            .withHostConfig(config);
    // The lock keeps a second import from leaving the first image without a name.
    synchronized (this) {
      try {
        engine.create(command, Map.of());
      } catch (DockerException _) {
        // The image is missing, or a full disk has left it incomplete.
        engine.importEmptyImage(REPOSITORY, TAG);
        engine.create(command, Map.of());
      }
    }
  }

  static boolean isHelper(ListedContainer container) {
    return container.labels().containsKey(LABEL)
        && container.name().startsWith(PREFIX)
        && !container.mayRun();
  }

  /** Removes the helpers that a crash of the node or an outage of the engine has left. */
  public void removeLeftovers() {
    try {
      ListedContainer.withLabel(tools, LABEL + "=" + owner).stream()
          .filter(each -> isHelper(each) && !inUse.contains(each.name()))
          .forEach(each -> tryToRemove(each.name()));
    } catch (RuntimeException failure) {
      LOG.debug("the leftovers of transfers stay until the engine is reachable again", failure);
    }
  }

  private boolean tryToRemove(String helper) {
    try {
      remove(helper);
      return true;
    } catch (RuntimeException failure) {
      LOG.debug("container={} stays until the engine is reachable again", helper, failure);
      return false;
    }
  }

  /** Removes a helper without its volumes, and waits if the engine is removing it already. */
  void remove(String helper) {
    try {
      tools.onEngine().remove(helper, false);
    } catch (ConflictException _) {
      tools.onEngine().awaitRemoval(helper);
    }
  }
}
