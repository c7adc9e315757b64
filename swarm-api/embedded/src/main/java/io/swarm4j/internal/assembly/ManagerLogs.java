package io.swarm4j.internal.assembly;

import io.swarm4j.internal.EngineOptions;
import io.swarm4j.internal.faults.FaultInjection;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.Log;
import io.swarm4j.store.MemoryLog;
import io.swarm4j.store.ReplicatedLogs;
import io.swarm4j.store.View;
import io.swarm4j.store.file.DurableLog;
import io.swarm4j.store.file.OpenOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Opens the logs of an embedded swarm's managers: in memory, in the files of a single manager, or
 * replicated, each in a directory of its own.
 */
final class ManagerLogs {

  /** How folders end that are kept, but of no effect any more. */
  private static final String SUPERSEDED = ".superseded";

  private ManagerLogs() {}

  static List<? extends Log> of(EngineOptions options, @Nullable FaultInjection faults) {
    return of(options, options.dataDirectory() == null ? null : replication(), faults);
  }

  private static @Nullable ReplicatedLogs replication() {
    ClassLoader own = ManagerLogs.class.getClassLoader();
    return ServiceLoader.load(ReplicatedLogs.class, own).findFirst().orElse(null);
  }

  /**
   * The managers' logs.
   *
   * @param replication what makes logs for several managers; null where the artifact is missing, or
   *     where nothing is kept
   */
  static List<? extends Log> of(
      EngineOptions options,
      @Nullable ReplicatedLogs replication,
      @Nullable FaultInjection faults) {
    List<String> managers = options.managers();
    Path directory = options.dataDirectory();
    if (directory == null) {
      return faults == null ? MemoryLog.group(managers.size()) : faults.logsInMemory();
    }
    boolean replicated =
        replication != null
            ? replication.isIn(directory)
            : Files.isDirectory(directory.resolve(managers.get(0)));
    if (!replicated && !DurableLog.isIn(directory)) {
      DataDirectories.requireEmpty(directory, "log of a swarm", ManagerLogs::precedesALog);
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
      DurableLog.move(directory, directory.resolve("single" + SUPERSEDED));
    }
    return faults == null
        ? replication.of(directory, managers, options.time())
        : replication.of(directory, managers, options.time(), faults::carries);
  }

  /**
   * Whether an interrupted first start can leave a file. A single manager writes its first segment
   * before its keys; each of several managers writes its keys first, in its own folder.
   */
  private static boolean precedesALog(Path file) {
    String name = file.getFileName().toString();
    return file.getNameCount() == 1
        ? name.equals("runtime") || (name.startsWith("segment-") && name.endsWith(".tmp"))
        : file.getNameCount() == 2 && (name.startsWith("data-keys") || name.equals("member.tmp"));
  }
}
