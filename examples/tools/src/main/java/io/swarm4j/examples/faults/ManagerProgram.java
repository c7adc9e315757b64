package io.swarm4j.examples.faults;

import io.swarm4j.examples.harness.CommandLoop;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.sim.registers.Registers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * The main class of a manager process in a fault test. It executes the commands of a {@link
 * CommandLoop} concurrently, and exits when its input ends.
 */
final class ManagerProgram {
  private final SwarmNode node;

  private ManagerProgram(SwarmNode node) {
    this.node = node;
  }

  /**
   * Starts the manager. The arguments are the data directory, the host name and the listen address.
   */
  public static void main(String[] args) throws IOException {
    try (SwarmNode node =
        SwarmNode.builder(Path.of(args[0])).hostname(args[1]).listen(args[2]).start()) {
      ManagerProgram program = new ManagerProgram(node);
      CommandLoop.run(Executors.newCachedThreadPool(), words -> program.execute(List.of(words)));
    }
    System.exit(0);
  }

  private boolean has(String config) {
    try {
      return node.swarm().configs().get(config) != null;
    } catch (NotFoundException none) {
      return false;
    }
  }

  private String execute(List<String> words) {
    return switch (words.get(0)) {
      case "ping" -> "";
      case "init" -> node.init().toString();
      case "address" -> node.address();
      case "token" -> node.joinToken(NodeRole.MANAGER);
      case "join" -> node.join(words.get(1), words.get(2)).toString();
      case "leader" ->
          node.swarm().nodes().list().stream()
              .filter(each -> each.manager() != null && each.manager().leader())
              .map(each -> each.description().hostname())
              .collect(Collectors.joining(","));
      case "write" ->
          node.swarm()
              .configs()
              .create(new ConfigSpec(words.get(1), Map.of(), Payload.of("x"), false))
              .id()
              .toString();
      case "call" -> RegisterCalls.perform(Registers.of(node.swarm(), "m1"), words);
      case "has" -> String.valueOf(has(words.get(1)));
      case "all" ->
          node.swarm().configs().list().stream()
              .map(config -> config.spec().name())
              .collect(Collectors.joining(","));
      default -> throw new IllegalArgumentException("unknown command " + words);
    };
  }
}
