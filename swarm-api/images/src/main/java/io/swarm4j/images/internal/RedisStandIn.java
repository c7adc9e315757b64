package io.swarm4j.images.internal;

import io.swarm4j.Program;
import io.swarm4j.StandIn;
import io.swarm4j.model.UnavailableException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a locally installed Redis or Valkey in place of the container images {@code redis} and
 * {@code valkey/valkey}.
 */
public final class RedisStandIn implements StandIn {
  private static final int PORT = 6379;
  private static final String DATA = "/data";
  private static final String EXTRA_FLAGS = "VALKEY_EXTRA_FLAGS";

  @Override
  public Optional<Program> programFor(String repository, String tag) {
    return repository.equals("redis") || repository.equals("valkey/valkey")
        ? Optional.of(program(repository, tag, StandIn::find))
        : Optional.empty();
  }

  static Program program(String repository, String tag, Installation.Finder finder) {
    List<String> products =
        repository.equals("redis") ? List.of("redis", "valkey") : List.of("valkey", "redis");
    for (String product : products) {
      Optional<Path> found = finder.find(product + "-server", List.of());
      if (found.isEmpty()) {
        continue;
      }
      Path binary = found.get();
      String sentence =
          StandIn.announce(product + "-server", StandIn.versionOf(binary), repository, tag);
      Program entrypoint =
          Installation.script("redis.sh", binary, sentence).withPorts(PORT).withDataFolder(DATA);
      Program server =
          Installation.script("redis.sh", binary, sentence, "redis-server")
              .withPorts(PORT)
              .withDataFolder(DATA);
      Program client =
          Installation.script("redis-client.sh", binary.resolveSibling(product + "-cli"), "");
      Program image = entrypoint.withCommand("docker-entrypoint.sh", entrypoint);
      for (String name : products) {
        image = image.withCommand(name + "-server", server).withCommand(name + "-cli", client);
      }
      return image.withAdaptation(
          repository.equals("redis") ? RedisStandIn::ofRedis : RedisStandIn::ofValkey);
    }
    throw new UnavailableException(
        "neither Redis nor Valkey is installed: run `apt install redis-server` or `brew install"
            + " valkey`, or put the folder of redis-server or valkey-server on the PATH");
  }

  private static Program ofRedis(Program program, Map<String, String> env) {
    return Installation.ignoring(program, "Redis", env, "REDIS_ARGS|" + EXTRA_FLAGS);
  }

  private static Program ofValkey(Program program, Map<String, String> env) {
    return program.withEnv("STAND_IN_FLAGS", env.getOrDefault(EXTRA_FLAGS, ""));
  }
}
