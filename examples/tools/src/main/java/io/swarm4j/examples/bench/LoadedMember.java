package io.swarm4j.examples.bench;

import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The program of a member in {@link ClusterBench}. It generates the load itself, as an application
 * that embeds a member does. It uses only the public API, so it also runs on a released version. It
 * follows the protocol of {@link BenchNode}.
 */
final class LoadedMember {
  /**
   * This failover time gives an election timeout of 10 s. With the default, the members would start
   * an election whenever the benchmark has paused them for a sample of etcd.
   */
  private static final Duration FAILOVER = Duration.ofMinutes(2);

  private final SwarmNode node;
  private final BenchRecords records;

  private LoadedMember(SwarmNode node, String name) {
    this.node = node;
    this.records = new BenchRecords(node.swarm(), name + "-");
  }

  /** Starts the member. The arguments are the data directory and the host name. */
  public static void main(String[] args) throws IOException {
    SwarmNode node = MemberApplication.builder(args).failover(FAILOVER).start();
    BenchNode.serve(node, new LoadedMember(node, args[1])::execute);
  }

  private String execute(String[] words) {
    return switch (words[0]) {
      case "troubles" -> String.join("; ", node.troubles());
      case "leading" -> String.valueOf(node.swarm().counts().leading());
      case "elections" -> String.valueOf(node.swarm().counts().store().elections());
      case "write" -> load(records::put, words);
      case "read" -> load((key, value) -> CompletableFuture.completedFuture(records.get(0)), words);
      default -> new BenchNode(node).execute(words);
    };
  }

  /**
   * Takes one sample. The command's arguments are the window, the duration in seconds, and the ids
   * of the processes whose CPU time counts.
   */
  private static String load(CommitTarget target, String[] words) {
    List<ProcessHandle> members =
        Stream.of(words)
            .skip(3)
            .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
            .toList();
    int window = Integer.parseInt(words[1]);
    double seconds = Double.parseDouble(words[2]);
    return CommitLoad.run(target, window, ClusterBench.BYTES, seconds, members).format();
  }
}
