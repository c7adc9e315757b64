package io.swarm4j.examples.bench;

import io.swarm4j.examples.harness.CommandLoop;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * A node that runs in its own process for benchmarks. It executes the commands of a {@link
 * CommandLoop} concurrently, and exits when its input ends.
 */
public final class BenchNode {
  /** The service label that counts how often the service was updated. */
  private static final String COUNT = "count";

  private final SwarmNode node;

  BenchNode(SwarmNode node) {
    this.node = node;
  }

  /** Starts the node. The arguments are the data directory and the host name. */
  public static void main(String[] args) throws IOException {
    SwarmNode node = builder(args).start();
    serve(node, new BenchNode(node)::execute);
  }

  static SwarmNodeBuilder builder(String[] args) {
    return SwarmNode.builder(Path.of(args[0])).hostname(args[1]).listen("127.0.0.1:0");
  }

  /**
   * Executes commands until standard input ends, and then closes the node and exits the process.
   */
  static void serve(SwarmNode node, Function<String[], String> commands) throws IOException {
    try (node) {
      CommandLoop.run(Executors.newCachedThreadPool(), commands);
    }
    System.exit(0);
  }

  String execute(String[] words) {
    return switch (words[0]) {
      case "init" -> node.init().node().toString();
      case "join" -> node.join(words[1], words[2]).node().toString();
      case "token" -> node.joinToken(NodeRole.valueOf(words[1]));
      case "address" -> node.address();
      case "create" -> {
        node.swarm().services().create(ServiceSpec.of(words[1], "idle").withReplicas(0));
        yield "";
      }
      case "increment" -> increment(words[1]);
      case "revision" -> String.valueOf(node.swarm().view().revision());
      case "leader" -> leader();
      case "complete" -> String.valueOf(complete(Integer.parseInt(words[1])));
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }

  private String increment(String service) {
    return count(
        node.swarm()
            .services()
            .update(
                service,
                spec -> {
                  Map<String, String> labels = new HashMap<>(spec.labels());
                  labels.merge(COUNT, "1", (old, one) -> String.valueOf(Long.parseLong(old) + 1));
                  return spec.withLabels(labels);
                }));
  }

  private static String count(Service service) {
    return service.spec().labels().getOrDefault(COUNT, "0");
  }

  private String leader() {
    return node.swarm().nodes().list().stream()
        .filter(each -> each.manager() != null && each.manager().leader())
        .map(Node::hostname)
        .findFirst()
        .orElse("");
  }

  /**
   * Waits up to a minute until the given number of nodes are ready and, if they are managers,
   * reachable. Returns whether that happened in time.
   */
  private boolean complete(int nodes) {
    return node.swarm()
        .await(
            view ->
                view.nodes().stream()
                        .filter(each -> each.status().state() == NodeState.READY)
                        .filter(each -> each.manager() == null || each.manager().reachable())
                        .count()
                    == nodes,
            Duration.ofSeconds(60));
  }
}
