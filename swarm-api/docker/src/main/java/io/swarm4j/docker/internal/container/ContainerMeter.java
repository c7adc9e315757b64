package io.swarm4j.docker.internal.container;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.agent.Container.Usage;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.os.internal.SocketRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Measures the resource usage of one running container. The methods block.
 *
 * <p>The meter prefers the kernel's cgroup files, which are much cheaper to read than the engine's
 * statistics. It falls back to the engine if the files are not visible, as when the engine is on
 * another machine.
 *
 * @param root the root of the file system that contains {@code proc} and {@code sys}
 * @param id the container's id on the engine
 * @param pid the id of the container's main process on the engine's machine
 * @param countsConnections whether to count the TCP connections in the container's own network
 *     namespace
 */
public record ContainerMeter(Path root, String id, long pid, boolean countsConnections) {
  private static final String UNIFIED = "";

  Usage read(EngineConnection engine) throws IOException {
    Optional<Usage> local = fromFiles();
    return local.isPresent() ? local.get() : fromEngine(engine);
  }

  /**
   * Reads the usage from the container's cgroup files. The result is empty if this process cannot
   * see the files, or the container has exited.
   */
  public Optional<Usage> fromFiles() {
    try {
      Map<String, Path> groups = groups();
      if (groups.isEmpty()) {
        return Optional.empty();
      }
      Usage used = groups.containsKey("cpuacct") ? version1(groups) : version2(groups);
      return Optional.of(withConnections(used));
    } catch (IOException | NumberFormatException hiddenOrEnded) {
      return Optional.empty();
    }
  }

  /**
   * Returns the container's cgroup directories by controller name. Only paths that contain the
   * container's id are used, because the id proves that the process belongs to this container.
   */
  private Map<String, Path> groups() throws IOException {
    Map<String, Path> groups = new HashMap<>();
    for (String membership : lines(proc("cgroup"))) {
      String[] parts = membership.split(":", 3);
      int at = parts[2].indexOf(id);
      if (at >= 0) {
        // Truncates the path after the segment that contains the container's id. The process may be
        // in a child of the container's cgroup.
        int end = parts[2].indexOf('/', at);
        String path = parts[2].substring(1, end < 0 ? parts[2].length() : end);
        for (String controller : parts[1].split(",", -1)) {
          groups.put(controller, root.resolve("sys/fs/cgroup").resolve(controller).resolve(path));
        }
      }
    }
    return groups;
  }

  private static Usage version1(Map<String, Path> groups) throws IOException {
    return new Usage(
        number(groups, "cpuacct", "cpuacct.usage", ""),
        inUse(
            number(groups, "memory", "memory.usage_in_bytes", ""),
            number(groups, "memory", "memory.stat", "total_inactive_file ")),
        number(groups, "pids", "pids.current", ""));
  }

  private static Usage version2(Map<String, Path> groups) throws IOException {
    return new Usage(
        1000 * number(groups, UNIFIED, "cpu.stat", "usage_usec "),
        inUse(
            number(groups, UNIFIED, "memory.current", ""),
            number(groups, UNIFIED, "memory.stat", "inactive_file ")),
        number(groups, UNIFIED, "pids.current", ""));
  }

  /**
   * Returns the memory in use as {@code docker stats} computes it, which excludes the page cache
   * that the kernel can reclaim.
   */
  private static long inUse(long bytes, long inactiveFiles) {
    return inactiveFiles < bytes ? bytes - inactiveFiles : bytes;
  }

  private static long number(Map<String, Path> groups, String controller, String file, String key)
      throws IOException {
    Path group = groups.get(controller);
    for (String line : group == null ? List.<String>of() : lines(group.resolve(file))) {
      if (line.startsWith(key)) {
        return Long.parseLong(line.substring(key.length()).strip());
      }
    }
    throw new IOException(
        "the cgroup file "
            + file
            + " is unavailable or has no line that starts with '"
            + key
            + "'");
  }

  /**
   * Requests the usage from the engine. The request uses {@code one-shot}, because the engine would
   * otherwise wait one second to compute a CPU rate.
   */
  Usage fromEngine(EngineConnection engine) throws IOException {
    EngineConnection.Answer answer =
        engine.get("/containers/" + id + "/stats?stream=false&one-shot=true", Map.of());
    if (answer.status() != 200) {
      throw new IOException(
          "the container engine did not return the container's statistics: "
              + answer.json().path("message"));
    }
    JsonNode memory = answer.json().path("memory_stats");
    JsonNode inactive = memory.path("stats").path("total_inactive_file");
    return withConnections(
        new Usage(
            answer.json().at("/cpu_stats/cpu_usage/total_usage").asLong(),
            inUse(
                memory.path("usage").asLong(),
                inactive.asLong(memory.at("/stats/inactive_file").asLong())),
            answer.json().at("/pids_stats/current").asLong()));
  }

  private Usage withConnections(Usage used) throws IOException {
    if (!countsConnections) {
      return used;
    }
    List<List<String>> tcp =
        lines(proc("net/snmp")).stream()
            .filter(line -> line.startsWith("Tcp: "))
            .map(line -> List.of(line.split(" ")))
            .toList();
    List<String> names = tcp.get(0);
    long accepted = Long.parseLong(tcp.get(1).get(names.indexOf("PassiveOpens")));
    // The socket tables are slow to read, so they are skipped if no connection is established.
    boolean any = !tcp.get(1).get(names.indexOf("CurrEstab")).equals("0");
    return new Usage(
        used.cpuNanos(), used.memoryBytes(), used.processes(), any ? inbound() : 0, accepted);
  }

  /** Counts the open TCP connections to ports on which the container listens. */
  private long inbound() {
    List<SocketRow> rows = SocketRow.all(List.of(proc("net/tcp"), proc("net/tcp6")));
    Set<Integer> listening =
        rows.stream()
            .filter(SocketRow::isListening)
            .map(SocketRow::localPort)
            .collect(Collectors.toSet());
    return rows.stream().filter(row -> row.isOpen() && listening.contains(row.localPort())).count();
  }

  private Path proc(String file) {
    return root.resolve("proc/" + pid + "/" + file);
  }

  private static List<String> lines(Path file) throws IOException {
    return Files.readAllLines(file, ISO_8859_1);
  }
}
