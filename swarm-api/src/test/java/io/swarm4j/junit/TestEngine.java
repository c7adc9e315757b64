package io.swarm4j.junit;

import io.swarm4j.ExecResult;
import io.swarm4j.Swarm;
import io.swarm4j.testing.DockerHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * A JUnit extension that makes the swarms of a test class run their containers on an engine of the
 * test bed. The variable {@code BASE} of compose files names an image with busybox and Python.
 */
final class TestEngine implements BeforeAllCallback, AfterAllCallback {
  private final DockerHosts hosts = DockerHosts.shared(1);
  private SystemProperties properties;
  private String image;

  @Override
  public void beforeAll(ExtensionContext context) {
    hosts.beforeAll(context);
    image =
        context
            .getRoot()
            .getStore(Namespace.create(TestEngine.class))
            .getOrComputeIfAbsent("image", key -> hosts.helperImage(host()), String.class);
    properties =
        SystemProperties.set(
            Map.of("DOCKER_HOST", host().uri(), "swarm4j.helper-image", image, "BASE", image),
            context.getUniqueId(),
            context.getDisplayName());
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (properties != null) {
      properties.restore();
    }
  }

  DockerHosts.Host host() {
    return hosts.host(0);
  }

  String image() {
    return image;
  }

  /** Returns the containers, networks and volumes that swarms have on the engine. */
  List<String> objects() {
    String filter = "--filter=label=io.swarm4j.session";
    return Stream.of(
            host().docker("ps", "-aq", filter),
            host().docker("network", "ls", "-q", filter),
            host().docker("volume", "ls", "-q", filter))
        .flatMap(String::lines)
        .toList();
  }

  /** Covers a folder with an empty one for the engine alone, which has its own mount namespace. */
  void hideFromEngine(Path folder) throws IOException {
    inMountsOfEngine("mount", "-t", "tmpfs", "none", folder.toString());
  }

  void showToEngine(Path folder) throws IOException {
    inMountsOfEngine("umount", folder.toString());
  }

  private void inMountsOfEngine(String... command) throws IOException {
    String pid = Files.readString(host().socket().resolveSibling("dockerd.pid")).strip();
    DockerHosts.run(
        Stream.concat(Stream.of("nsenter", "-m", "-t", pid), Stream.of(command)).toList());
  }

  static Path file(String name) {
    return Path.of("src/test/resources/io/swarm4j/junit/containers", name).toAbsolutePath();
  }

  /** Runs a shell command in a task, and returns its output and its errors. */
  static String shell(Swarm swarm, String task, String line) {
    ExecResult result = swarm.tasks().exec(task, List.of("sh", "-c", line), Duration.ofMinutes(1));
    return (result.output() + result.errors()).strip();
  }

  /** Returns the shell command that prints the body of a page, or nothing after one second. */
  static String get(String host, int port) {
    return "(printf 'GET / HTTP/1.0\\r\\n\\r\\n' | timeout 1 nc "
        + host
        + " "
        + port
        + ") 2> /dev/null | tail -n 1";
  }
}
