package io.swarm4j.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.server.internal.NodeCommand;
import io.swarm4j.server.internal.NodeSocket;
import io.swarm4j.server.internal.Settings;
import io.swarm4j.server.internal.ShutdownSignal;
import io.swarm4j.server.internal.TemporaryFolder;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/**
 * The program behind {@code swarm4j prepare}, which starts a small swarm on loopback and then
 * exits. The JVM records the loaded classes in a class data sharing archive, from which later nodes
 * start faster. The machine's own settings, Docker Engine and network devices are not used.
 *
 * <p>The optional arguments are the command line of a second JVM, without its main class. That JVM
 * runs only a worker, to create an archive without the classes of a manager.
 */
final class WarmUp {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final long POLL_MILLIS = 20;
  private static final String WORKER = "--worker";

  /**
   * A service as the docker CLI sends it. No node satisfies its constraint, so its task is never
   * started, and its image is never looked up.
   */
  private static final String SERVICE =
      """
      {"Name": "web", "Labels": {}, "Mode": {"Replicated": {}}, "EndpointSpec": {"Mode": "vip"},
       "TaskTemplate": {"ContainerSpec": {"Image": "web:1", "Init": false, "DNSConfig": {}},
         "Resources": {"Limits": {}, "Reservations": {}}, "ForceUpdate": 0,
         "Placement": {"Constraints": ["node.labels.place==none"]}}}
      """;

  private final Path folder;
  private final List<String> workerJvm;

  private WarmUp(Path folder, List<String> workerJvm) {
    this.folder = folder;
    this.workerJvm = workerJvm;
  }

  public static void main(String[] args) throws Exception {
    Main.line();
    if (args.length > 0 && args[0].equals(WORKER)) {
      // The settings come from standard input, because they contain a join token.
      String settings = new String(System.in.readAllBytes(), UTF_8);
      new WarmUp(Path.of(args[1]), List.of()).run("w2", settings, (_, _) -> {});
    } else {
      try (TemporaryFolder folder = TemporaryFolder.create()) {
        WarmUp swarm = new WarmUp(folder.path(), List.of(args));
        swarm.run("m1", "runtime = process\ninit = true", swarm::addWorker);
        swarm.run("m1", "runtime = process", swarm::addManager);
      }
    }
    System.exit(0); // Exit explicitly, so that no library thread keeps the JVM alive.
  }

  /**
   * Starts and stops a worker node with the Docker runtime, so that the JVM loads the classes of
   * that runtime. No real Docker Engine is needed. The worker node connects to {@code first}
   * instead, which serves the same API.
   */
  private void addWorker(SwarmNode first, ShutdownSignal unused) throws Exception {
    useService(socket("m1"));
    String settings =
        "docker-host = unix://" + socket("m1").toUri().getRawPath() + join(first, NodeRole.WORKER);
    run("w1", settings, (_, _) -> {});
    if (!workerJvm.isEmpty()) {
      runWorkerApart(settings);
    }
  }

  /** Sends the requests with which the docker CLI creates, lists and removes a service. */
  private static void useService(Path socket) {
    String ofService = NodeSocket.parameter("filters", "{\"service\":{\"web\":true}}");
    NodeSocket.ask(socket, "GET", "/_ping");
    NodeSocket.ask(socket, "POST", "/v1.41/services/create", SERVICE);
    for (String path :
        List.of("services?status=true", "services/web", "tasks?" + ofService, "nodes")) {
      NodeSocket.ask(socket, "GET", "/v1.41/" + path);
    }
    NodeSocket.ask(socket, "DELETE", "/v1.41/services/web");
  }

  /**
   * Runs a worker node in a separate JVM, to record a class data sharing archive for workers. A
   * failure is printed but not thrown, because workers can also start with the archive for
   * managers.
   */
  private void runWorkerApart(String settings) {
    List<String> command = new ArrayList<>(workerJvm);
    command.addAll(List.of(WarmUp.class.getName(), WORKER, folder.toString()));
    try {
      ProcessBuilder worker = new ProcessBuilder(command).redirectErrorStream(true);
      Subprocess.Result result = Subprocess.run(worker, settings, TIMEOUT.multipliedBy(3));
      if (result.exitCode() != 0) {
        System.err.println(result.output());
      }
    } catch (IOException failed) {
      System.err.println(failed.getMessage());
    }
  }

  private void addManager(SwarmNode first, ShutdownSignal unused) throws Exception {
    run("m2", "runtime = process" + join(first, NodeRole.MANAGER), (_, _) -> {});
  }

  private static String join(SwarmNode first, NodeRole role) {
    return "\njoin = " + first.joinToken(role) + " " + first.address();
  }

  private void run(String name, String settings, NodeCommand.WhileRunning work) throws Exception {
    Path file =
        Files.write(
            folder.resolve(name + ".conf"),
            List.of(
                settings,
                "name = " + name,
                "data = " + folder.resolve(name),
                "engine = " + socket(name),
                "listen = 127.0.0.1:0",
                "monitor = 127.0.0.1:0",
                "drain = 0"));
    CommandLine line = NodeCommand.line(JvmImages.NONE, Map.of());
    line.parseArgs(Settings.FILE_OPTION, file.toString());
    line.<NodeCommand>getCommand()
        .run((node, signal) -> {
          awaitReady(node);
          NodeSocket.ask(socket(name), "GET", "/readyz");
          NodeSocket.ask(socket(name), "GET", "/metrics");
          work.accept(node, signal);
        });
  }

  private Path socket(String node) {
    return folder.resolve(node + ".sock");
  }

  private static void awaitReady(SwarmNode node) throws InterruptedException {
    for (long waited = 0; !node.troubles().isEmpty(); waited += POLL_MILLIS) {
      if (waited > TIMEOUT.toMillis()) {
        throw new UnavailableException(
            "a node of the warm-up swarm did not become ready: " + node.troubles());
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
