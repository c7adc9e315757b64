package io.swarm4j.server;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.dns.AddressHolders;
import io.swarm4j.network.dns.Discovery;
import io.swarm4j.network.dns.DnsServer;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import picocli.CommandLine;

/**
 * Starts a small swarm on loopback the way servers do, and ends: the JVM that runs it writes the
 * classes that this takes into an archive, from which later nodes have them at once. The machine's
 * own settings, Docker Engine and network devices are left alone.
 */
final class WarmUp {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final long POLL_MILLIS = 20;

  /** What cannot be run without a change to the machine, and is therefore only loaded. */
  private static final Pattern KERNEL_PLANE =
      Pattern.compile("(io/swarm4j/(docker|network/dataplane/kernel)/[\\w$]+)\\.class");

  private final Path folder;

  private WarmUp(Path folder) {
    this.folder = folder;
  }

  public static void main(String[] args) throws Exception {
    Libraries.preload();
    Main.line();
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      WarmUp swarm = new WarmUp(folder.path());
      swarm.run("m1", "runtime = process\ninit = true", swarm::addWorker);
      swarm.run("m1", "runtime = process", swarm::addManager);
    }
    serveNames();
    loadKernelPlane();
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
      if (waited > PATIENCE.toMillis()) {
        throw new UnavailableException("a trial node does not get ready: " + node.troubles());
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static void serveNames() {
    Discovery nothing = new Discovery(() -> View.EMPTY);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (DnsServer names =
        DnsServer.builder("trial", nothing, new AddressHolders(), Chance.secure()).build()) {
      names.listen(Map.of(any, List.of())).toCompletableFuture().join();
    }
  }

  private static void loadKernelPlane() throws IOException, ClassNotFoundException {
    try (ZipFile program = new ZipFile(System.getProperty("java.class.path"))) {
      for (ZipEntry entry : Collections.list(program.entries())) {
        Matcher name = KERNEL_PLANE.matcher(entry.getName());
        if (name.matches()) {
          Class.forName(name.group(1).replace('/', '.'), false, WarmUp.class.getClassLoader());
        }
      }
    }
  }
}
