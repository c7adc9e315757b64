package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Stacks;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.ComposeOptions.Meaning;
import io.swarm4j.testing.DockerHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A compose file in a folder, and the swarms with {@code docker()} that deploy it as "shop". */
final class ComposeFixture implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(60);
  static final ComposeOptions OPTIONS =
      ComposeOptions.builder("shop").meaning(Meaning.COMPOSE).build();

  /** The keys of a server that exits with 0 on its stop signal, as databases do. */
  static final String SERVER =
      "command: [sh, -c, \"trap 'exit 0' TERM; trap 'exit 1' USR1; while true; do sleep 0.1; done\"]";

  private final DockerHosts.Host host;
  private final Path folder;
  private final List<Swarm> swarms = new ArrayList<>();

  ComposeFixture(DockerHosts.Host host, Path folder) {
    this.host = host;
    this.folder = folder;
  }

  /** Gives a tag a new image, which the Dockerfile's instructions distinguish from the base. */
  static void makeImage(DockerHosts.Host host, String tag, String... instructions) {
    String base = host.docker("create", "swarm4j/base", "true").strip();
    List<String> words = new ArrayList<>(List.of("commit"));
    Stream.of(instructions).forEach(each -> words.addAll(List.of("-c", each)));
    words.addAll(List.of(base, tag));
    host.docker(words.toArray(String[]::new));
    host.docker("rm", base);
  }

  Swarm start() {
    return start(builder -> builder.dataDirectory(folder.resolve("data")));
  }

  Swarm start(UnaryOperator<Swarm.Builder> options) {
    EngineAddress engine = EngineAddress.of(host.uri());
    Swarm swarm =
        options
            .apply(Swarm.builder().runtime(DockerRuntime.factory(docker -> docker.engine(engine))))
            .start();
    swarms.add(swarm);
    return swarm;
  }

  Path write(String text) throws IOException {
    return Files.writeString(folder.resolve("compose.yml"), text.replace("SERVER", SERVER));
  }

  Stacks.Deployment deploy(Swarm swarm) {
    return swarm.stacks().deploy(folder.resolve("compose.yml"), OPTIONS);
  }

  /** Deploys the file, and waits until it runs. */
  Stacks.Deployment up(Swarm swarm) {
    Stacks.Deployment done = deploy(swarm);
    swarm.stacks().awaitConverged("shop", LIMIT);
    return done;
  }

  /** Returns the names of the running containers whose names begin with a text, in order. */
  List<String> running(String prefix) {
    return host.docker("ps", "--format", "{{.Names}}", "-f", "name=^" + prefix)
        .lines()
        .sorted()
        .toList();
  }

  String only(String prefix) {
    List<String> names = running(prefix);
    assertThat(names).hasSize(1);
    return names.get(0);
  }

  /** Runs a line of the shell in the one running container whose name begins with a text. */
  String inside(String prefix, String line) {
    return host.docker("exec", only(prefix), "sh", "-c", line).strip();
  }

  @Override
  public void close() {
    swarms.forEach(Swarm::close);
    host.docker("ps", "-aq").lines().forEach(container -> host.docker("rm", "-f", container));
    host.docker("volume", "ls", "-q").lines().forEach(name -> host.docker("volume", "rm", name));
  }
}
