package io.swarm4j.server;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/**
 * Starts a small swarm on loopback the way servers do, and ends: the JVM that runs it writes the
 * classes that this takes into an archive, from which later nodes have them at once. The machine's
 * own settings, Docker Engine and network devices are left alone.
 */
final class WarmUp {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final long POLL_MILLIS = 20;

  private final Path folder;

  private WarmUp(Path folder) {
    this.folder = folder;
  }

  public static void main(String[] args) throws Exception {
    Main.line();
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      WarmUp swarm = new WarmUp(folder.path());
      swarm.run("m1", "runtime = process\ninit = true", swarm::addWorker);
      swarm.run("m1", "runtime = process", swarm::addManager);
    }
    System.exit(0); // no thread of a library shall keep it
  }

  /** Its Docker Engine is the first node, which speaks that API. */
  private void addWorker(SwarmNode first, EndSignal unused) throws Exception {
    join(first, NodeRole.WORKER, "w1", "docker-host = unix://" + socket("m1").toUri().getRawPath());
  }

  private void addManager(SwarmNode first, EndSignal unused) throws Exception {
    join(first, NodeRole.MANAGER, "m2", "runtime = process");
  }

  private void join(SwarmNode first, NodeRole role, String name, String runtime) throws Exception {
    String join = "join = " + first.joinToken(role) + " " + first.address();
    run(name, runtime + "\n" + join, (node, signal) -> {});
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
        .run(
            (node, signal) -> {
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
        throw new UnavailableException("a trial node does not get ready: " + node.troubles());
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
