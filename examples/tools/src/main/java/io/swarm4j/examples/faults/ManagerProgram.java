package io.swarm4j.examples.faults;

import io.swarm4j.internal.api.Registers;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.node.SwarmNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * The main class of a manager process in a fault test. It reads one numbered command per line from
 * standard input and executes the commands concurrently. Each answer has the command's number
 * followed by {@code OK} or {@code ERR}. The process exits when its input ends.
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
            SwarmNode.builder(Path.of(args[0])).hostname(args[1]).listen(args[2]).start();
        BufferedReader in =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      ManagerProgram program = new ManagerProgram(node);
      Executor threads = Executors.newCachedThreadPool();
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] command = line.split(" ", 2);
        threads.execute(() -> System.out.println(command[0] + " " + program.answer(command[1])));
      }
    }
    System.exit(0);
  }

  private String answer(String line) {
    try {
      return "OK " + execute(List.of(line.split(" ")));
    } catch (RuntimeException refused) {
      return "ERR " + String.valueOf(refused.getMessage()).replace('\n', ' ');
    }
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
