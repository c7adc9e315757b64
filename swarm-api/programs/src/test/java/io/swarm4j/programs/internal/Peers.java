package io.swarm4j.programs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/** Helpers that deploy the program {@link Peer} and send commands to it. */
final class Peers {
  static final Duration LIMIT = Duration.ofSeconds(90);

  /** JVM options that reduce the CPU time of the start. */
  static final String[] LIGHT = {"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx64m"};

  /**
   * The program {@link Peer}. It runs on the JDK in the system property {@code swarm4j.test.java},
   * or on this JDK by default.
   */
  static final Program PROGRAM =
      Program.main(Peer.class)
          .withJvmOptions(LIGHT)
          .withJavaHome(
              Path.of(System.getProperty("swarm4j.test.java", System.getProperty("java.home"))))
          .withPorts(Peer.HTTP, Peer.BLOCKING, Peer.CHANNEL);

  private Peers() {}

  /** Deploys a compose file as the stack {@code s}, and waits for it. */
  static void deploy(Swarm swarm, String file) {
    swarm.stacks().deploy(ComposeFile.read("s.yml", file, ComposeOptions.builder("s").build()));
    var outcome = swarm.stacks().await("s", LIMIT);
    if (!outcome.isConverged()) {
      throw new AssertionError(outcome.toString());
    }
  }

  /**
   * Sends a command to a task of a service that publishes {@link Peer#HTTP}, and returns the
   * response.
   */
  static String ask(Swarm swarm, String service, String query) {
    URI uri = swarm.services().uri("s_" + service, Peer.HTTP).resolve("/?" + query);
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
