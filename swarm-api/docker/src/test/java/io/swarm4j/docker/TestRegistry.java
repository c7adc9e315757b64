package io.swarm4j.docker;

import io.swarm4j.testing.DockerHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A registry on the loopback address of a test bed's host, with the user {@code me} and the
 * password {@code right}.
 */
final class TestRegistry implements AutoCloseable {
  static final String ADDRESS = "localhost:5000";

  private final Process process;

  /** Starts the registry, and writes its login to {@code config.json} in the folder. */
  TestRegistry(DockerHosts.Host host, Path folder) throws IOException {
    DockerHosts.install("docker-registry", "apache2-utils");
    Path passwords =
        Files.writeString(
            folder.resolve("passwords"),
            DockerHosts.run(List.of("htpasswd", "-Bbn", "me", "right")));
    Path config =
        Files.writeString(
            folder.resolve("config.yml"),
            """
            version: 0.1
            storage: {filesystem: {rootdirectory: %s}}
            http: {addr: "127.0.0.1:5000"}
            auth: {htpasswd: {realm: test, path: %s}}
            """
                .formatted(folder.resolve("images"), passwords));
    process =
        new ProcessBuilder(
                "nsenter", "--net=" + host.network(), "docker-registry", "serve", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("registry.log").toFile())
            .start();
    host.shell("until curl -s -o /dev/null http://127.0.0.1:5000/v2/; do sleep 0.1; done");
    Files.writeString(
        folder.resolve("config.json"),
        "{\"auths\": {\"" + ADDRESS + "\": {\"auth\": \"bWU6cmlnaHQ=\"}}}");
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
