package io.swarm4j.examples;

import io.swarm4j.Program;
import io.swarm4j.StandIn;
import java.util.Optional;

/**
 * The manual's example of a {@link StandIn}, which runs an installed memcached in place of its
 * image.
 */
public final class Memcached implements StandIn {
  @Override
  public Optional<Program> programFor(String repository, String tag) {
    if (!repository.equals("memcached")) {
      return Optional.empty();
    }
    Program server =
        Program.command("memcached", "--user=root", "--listen=${address}", "--port=${port}")
            .withPorts(11211);
    return Optional.of(server.withCommand("memcached", server));
  }
}
