package io.swarm4j.node;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.process.ProcessImages;
import io.swarm4j.process.ProcessRuntime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * A program that runs a node for tests. It reads one command per line from standard input, and
 * answers each with one line that starts with {@code OK} or {@code ERR}. It exits when its input is
 * closed.
 */
public final class NodeProgram {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** The heartbeat period. A node that is silent for three periods counts as lost. */
  private static final Duration HEARTBEAT = Duration.ofSeconds(Long.getLong("heartbeat", 1));

  /**
   * A special value for the task argument, which makes the node run in-JVM tasks instead of
   * processes. The command {@code serve} deploys them.
   */
  static final String SERVING = "serving";

  /**
   * The port on which the service {@code page} replies with its task's name. On {@link #ECHO}, the
   * service {@code echo} relays that reply.
   */
  private static final int PAGE = 8000;

  private static final int ECHO = 8001;

  private static final JvmImages IMAGES =
      JvmImages.builder()
          .image("page", task -> serve(task, PAGE, task.name()))
          .image("echo", task -> serve(task, ECHO, null))
          .build();

  private final SwarmNode node;

  private NodeProgram(SwarmNode node) {
    this.node = node;
  }

  /**
   * Runs the node. The arguments are the data directory, the host name, the listen address, and the
   * argument of each task's {@code sleep} command.
   */
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    ProcessImages images = ProcessImages.builder().image("sleeper", "/bin/sleep", args[3]).build();
    SwarmNodeBuilder builder =
        SwarmNode.builder(directory)
            .hostname(args[1])
            .listen(args[2])
            .images(IMAGES)
            .publishOnLocalhost(true)
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(HEARTBEAT));
    if (!args[3].equals(SERVING)) {
      builder.runtime((options, time, loop) ->
          ProcessRuntime.builder(time, directory.resolve("runtime")).images(images).build());
    }
    try (SwarmNode node = start(builder, directory);
        BufferedReader in =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      NodeProgram program = new NodeProgram(node);
      System.out.println("READY");
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        System.out.println(program.answer(line));
      }
    }
    System.exit(0);
  }

  /**
   * Starts the node. If the files {@code NAME.backup} and {@code NAME.key} lie beside a data
   * directory that does not exist yet, the node restores that backup.
   */
  private static SwarmNode start(SwarmNodeBuilder builder, Path directory) throws IOException {
    Path backup = Path.of(directory + ".backup");
    return Files.exists(backup) && !Files.exists(directory)
        ? builder.restore(backup, Files.readString(Path.of(directory + ".key")))
        : builder.start();
  }

  /**
   * Replies to each connection with {@code word}, or with the response of the service {@code page}
   * if {@code word} is null.
   */
  private static void serve(JvmTask task, int port, String word) throws Exception {
    task.serve(
        port,
        connection -> {
          String said = word;
          if (said == null) {
            try (Socket page = task.connect("page", PAGE)) {
              said = "through " + task.name() + ": " + read(page);
            }
          }
          connection.getOutputStream().write((said + "\n").getBytes(StandardCharsets.UTF_8));
        });
    task.awaitStop();
  }

  private static String read(Socket connection) throws IOException {
    return new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }

  /**
   * Returns a service on the network {@code back} that publishes its tasks' port under the same
   * number. Each of the two nodes runs one task, so that each node's balancer serves one client.
   */
  private static ServiceSpec published(String image, int port) {
    ServiceSpec spec = ServiceSpec.of(image, image).withReplicas(2);
    return spec.withTask(
            spec.task()
                .withPlacement(spec.task().placement().withMaxReplicasPerNode(1))
                .withNetworks(List.of(NetworkAttachmentSpec.of("back"))))
        .withEndpoint(EndpointSpec.publish(PortSpec.ingress(port, port)));
  }

  /**
   * Returns the response from a port, or "nothing" if the port has not responded after a minute of
   * retries.
   */
  private static String call(String host, String port) {
    for (int i = 0; i < 600; i++) {
      try (Socket connection = new Socket(host, Integer.parseInt(port))) {
        String said = read(connection);
        if (!said.isEmpty()) {
          return said;
        }
      } catch (IOException closed) {
        // The port is not open yet.
      }
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
    return "nothing";
  }

  private String answer(String line) {
    try {
      return "OK " + obey(List.of(line.split(" ")));
    } catch (RuntimeException refused) {
      return "ERR " + String.valueOf(refused.getMessage()).replace('\n', ' ');
    }
  }

  private String obey(List<String> words) {
    return switch (words.get(0)) {
      case "init" -> {
        String advertised = words.size() > 1 ? words.get(1) : null;
        EntryOptions found = new EntryOptions(null, advertised, null, Availability.ACTIVE);
        yield node.init(found, node.initialSettings()).node().toString();
      }
      case "join" -> node.join(words.get(1), words.get(2)).node().toString();
      case "token" -> node.joinToken(NodeRole.valueOf(words.get(1)));
      case "address" -> node.address();
      case "create" -> {
        node.swarm()
            .services()
            .create(
                ServiceSpec.of(words.get(1), "sleeper")
                    .withReplicas(Integer.parseInt(words.get(2))));
        yield "";
      }
      case "run-on" -> {
        ServiceSpec pinned =
            ServiceSpec.of("on-" + words.get(1), "sleeper")
                .withConstraint("node.hostname==" + words.get(1));
        node.swarm().services().create(pinned);
        yield obey(List.of("await", pinned.name()));
      }
      case "clear" -> {
        node.swarm().nodes().remove(words.get(1), true);
        node.swarm().services().list().forEach(each -> node.swarm().services().remove(each.name()));
        yield "";
      }
      case "level" -> {
        int level = Integer.parseInt(words.get(1));
        yield String.valueOf(
            node.swarm().await(view -> view.cluster().featureLevel() == level, LIMIT));
      }
      case "serve" -> {
        node.swarm().networks().create(NetworkSpecBuilder.builder().name("back").build());
        node.swarm().services().create(published("page", PAGE));
        node.swarm().services().create(published("echo", ECHO));
        yield "";
      }
      case "call" -> call(words.get(1), words.get(2));
      case "await" -> node.swarm().services().await(words.get(1), LIMIT).getClass().getSimpleName();
      case "tasks" -> tasks(words.get(1));
      case "config" -> {
        node.swarm()
            .configs()
            .create(new ConfigSpec(words.get(1), Map.of(), Payload.of("x"), false));
        yield "";
      }
      case "configs" ->
          node.swarm().configs().list().stream()
              .map(config -> config.spec().name())
              .collect(Collectors.joining(","));
      case "nodes" ->
          node.swarm().nodes().list().stream()
              .map(NodeProgram::describe)
              .collect(Collectors.joining(","));
      case "gone" -> String.valueOf(becomes(words.get(1), Node.NodeState.DOWN));
      case "ready" -> String.valueOf(becomes(words.get(1), Node.NodeState.READY));
      case "settled" -> String.valueOf(settled(Integer.parseInt(words.get(2))));
      default -> throw new IllegalArgumentException("what is " + words + "?");
    };
  }

  private String tasks(String service) {
    return node.swarm().services().tasks(service).stream()
        .filter(NodeProgram::runs)
        .map(task -> task.slot() + "@" + task.nodeId())
        .collect(Collectors.joining(","));
  }

  private static boolean runs(Task task) {
    return task.isDesiredAlive() && task.state() == TaskState.RUNNING;
  }

  private static String describe(Node each) {
    return each.hostname()
        + ":"
        + each.status().state()
        + (each.manager() != null && each.manager().leader() ? ":LEADER" : "");
  }

  /** Waits until a node has the given state. Returns false after the timeout. */
  private boolean becomes(String name, Node.NodeState state) {
    return node.swarm()
        .await(
            view ->
                view.nodes().stream()
                    .filter(each -> each.hostname().equals(name))
                    .allMatch(each -> each.status().state() == state),
            LIMIT);
  }

  /**
   * Waits until all nodes are ready, the expected number of tasks is running, and no task is
   * starting or stopping. Returns false after the timeout.
   */
  private boolean settled(int replicas) {
    return node.swarm()
        .await(
            view ->
                view.nodes().stream()
                        .allMatch(each -> each.status().state() == Node.NodeState.READY)
                    && view.tasks().stream().filter(NodeProgram::runs).count() == replicas
                    && view.tasks().stream()
                        .noneMatch(task ->
                            !task.state().isTerminal() && task.state().isBefore(TaskState.RUNNING))
                    && view.tasks().stream()
                        .filter(task -> !task.isDesiredAlive())
                        .allMatch(task -> task.state().isTerminal()),
            LIMIT);
  }
}
