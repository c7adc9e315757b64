package io.swarm4j.internal.assembly;

import io.swarm4j.internal.faults.FaultInjection;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Epochs;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.ReplicatedLogs;
import io.swarm4j.store.internal.file.DurableLog;
import io.swarm4j.store.internal.file.OpenOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Chooses and creates the logs of an embedded swarm's managers.
 *
 * <p>Without a data directory, the logs are kept in memory. A single manager with a data directory
 * uses plain files. Several managers use a replicated log, each in its own subdirectory, which
 * requires the artifact {@code swarm-raft}. The class is stateless, and its methods block on disk
 * access.
 */
final class ManagerLogs {

  /**
   * The subdirectory to which a single manager's log is moved when the swarm switches to a
   * replicated log. The moved log is no longer used.
   */
  static final String FORMER_SINGLE = "single.superseded";

  private ManagerLogs() {}

  static List<? extends Log> of(SwarmOptions options, @Nullable FaultInjection faults) {
    return of(options, options.dataDirectory() == null ? null : replication(), faults);
  }

  private static @Nullable ReplicatedLogs replication() {
    ClassLoader own = ManagerLogs.class.getClassLoader();
    return ServiceLoader.load(ReplicatedLogs.class, own).findFirst().orElse(null);
  }

  /**
   * Returns one log for each manager.
   *
   * @param replication the factory for replicated logs, or null if {@code swarm-raft} is not on the
   *     class path or the swarm has no data directory
   */
  static List<? extends Log> of(
      SwarmOptions options, @Nullable ReplicatedLogs replication, @Nullable FaultInjection faults) {
    List<String> managers = options.managers();
    Path directory = options.dataDirectory();
    if (directory == null) {
      View start = Epochs.beginInMemory(options.time());
      return faults == null ? MemoryLog.group(managers.size(), start) : faults.logsInMemory(start);
    }
    boolean replicated =
        replication != null
            ? replication.isIn(directory)
            : Files.isDirectory(directory.resolve(managers.getFirst()));
    if (!replicated && !DurableLog.isIn(directory)) {
      DataDirectories.requireNoState(directory, "log of a swarm");
    }
    if (managers.size() == 1 && !replicated) {
      Log log = new DurableLog(directory, OpenOptions.defaults(), null, options.time());
      return List.of(faults == null ? log : faults.soleLog(log));
    }
    if (replication == null) {
      throw new SwarmException(
          "managers that replicate their state in "
              + directory
              + " need the artifact io.swarm4j:swarm-raft; add it to the class path, or start a"
              + " single manager with a directory of its own");
    }
    if (DurableLog.isIn(directory)) {
      if (!replicated) {
        View state = DurableLog.read(directory, options.time());
        replication.begin(directory, managers, state, options.time());
      }
      DurableLog.move(directory, directory.resolve(FORMER_SINGLE));
    }
    return faults == null
        ? replication.of(directory, managers, options.time())
        : replication.of(directory, managers, options.time(), faults::carries);
  }
}
