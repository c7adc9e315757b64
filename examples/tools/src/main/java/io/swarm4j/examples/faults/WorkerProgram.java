package io.swarm4j.examples.faults;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.examples.harness.CommandLoop;
import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The main class of a worker node in a fault test. Its tasks only wait, and its commands tell whose
 * tasks it has started. It exits when its input ends.
 */
final class WorkerProgram {
  static final String NAME = "w1";
  static final String IMAGE = "waits";

  private final List<String> started = new CopyOnWriteArrayList<>();
  private final List<String> running = new CopyOnWriteArrayList<>();

  private WorkerProgram() {}

  /**
   * Starts the node. The arguments are the data directory, the host name and the listen address.
   */
  public static void main(String[] args) throws IOException {
    WorkerProgram program = new WorkerProgram();
    try (SwarmNode node =
        SwarmNode.builder(Path.of(args[0]))
            .hostname(args[1])
            .listen(args[2])
            .images(JvmImages.builder().image(IMAGE, program::run).build())
            .start()) {
      CommandLoop.run(Runnable::run, words -> program.answer(node, words));
    }
    System.exit(0);
  }

  private void run(JvmTask task) throws InterruptedException {
    String service = task.name().split("\\.", -1)[0];
    started.add(service);
    running.add(service);
    try {
      task.awaitStop();
    } finally {
      running.remove(service);
    }
  }

  private String answer(SwarmNode node, String[] words) {
    return switch (words[0]) {
      case "ping" -> "";
      case "join" -> node.join(words[1], words[2]).toString();
      case "started" -> String.join(" ", started);
      case "running" -> String.join(" ", running);
      case "troubles" -> String.join("; ", node.troubles());
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }
}
