package io.swarm4j.process;

import io.swarm4j.agent.Container.Usage;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.process.ProcFs.Accounted;
import io.swarm4j.time.internal.SharedCall;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Measures the CPU time, memory and process count of tasks. Concurrent requests share one scan of
 * the process table. Thread-safe.
 */
final class ProcessMeter {
  private final SharedCall<Table> scans;

  ProcessMeter(BlockingWork work) {
    this.scans = new SharedCall<>(() -> work.call(() -> new Table(ProcFs.accounts())));
  }

  /**
   * Measures the combined resource usage of a process, its descendants and the other members of its
   * session. The CPU time includes that of their reaped children.
   */
  CompletableFuture<Usage> measure(Process leader) {
    return scans.call().thenApply(table -> table.isEmpty() ? portably(leader) : table.of(leader));
  }

  private static Usage portably(Process leader) {
    List<ProcessHandle> tree =
        Stream.concat(Stream.of(leader.toHandle()), leader.descendants())
            .filter(ProcessHandle::isAlive)
            .toList();
    long nanos =
        tree.stream()
            .mapToLong(handle -> handle.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
            .sum();
    return new Usage(nanos, 0, tree.size());
  }

  private static final class Table {
    private final Map<Long, Accounted> byPid = new HashMap<>();

    /**
     * Maps the pid of each process to the pids of its children. For a session leader, the list also
     * contains all processes of its session.
     */
    private final Map<Long, List<Long>> below = new HashMap<>();

    Table(List<Accounted> all) {
      for (Accounted process : all) {
        byPid.put(process.pid(), process);
        below.computeIfAbsent(process.parent(), _ -> new ArrayList<>()).add(process.pid());
        below.computeIfAbsent(process.session(), _ -> new ArrayList<>()).add(process.pid());
      }
    }

    boolean isEmpty() {
      return byPid.isEmpty();
    }

    Usage of(Process leader) {
      long nanos = 0;
      long bytes = 0;
      Set<Long> members = new HashSet<>();
      ArrayDeque<Long> open = new ArrayDeque<>(List.of(leader.pid()));
      for (Long pid = open.poll(); pid != null; pid = open.poll()) {
        Accounted process = byPid.get(pid);
        if (process != null && members.add(pid)) {
          nanos += process.cpuNanos();
          bytes += ProcFs.residentBytes(pid);
          open.addAll(below.getOrDefault(pid, List.of()));
        }
      }
      return new Usage(nanos, bytes, members.size());
    }
  }
}
