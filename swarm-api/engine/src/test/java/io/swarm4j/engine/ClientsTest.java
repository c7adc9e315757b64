package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import io.swarm4j.Swarm;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.Feature;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same operations on a node, a service, a stack and a secret through several third-party
 * clients. All clients must observe the same results.
 */
@Feature("R01")
@Timeout(120)
@Tag("integration")
class ClientsTest {
  private static final Path SCRIPTS = Path.of("src/test/resources/io/swarm4j/engine/clients");
  private static final Path MODULES = Path.of("../../examples/target/testbed/node_modules");

  private static final List<String> LIFE =
      List.of(
          "node m1 manager active -",
          "node w1 worker active -",
          "node m1 manager active -",
          "node w1 worker pause a",
          "service web runs 2 A=1",
          "service web runs 3 B=2",
          "service web is gone",
          "stack shop has shop_api shop_web",
          "networks left: 0",
          "secret key a=b",
          "secrets left: 0");

  @TempDir private Path folder;
  private Swarm swarm;
  private EngineApi api;
  private Path socket;

  @BeforeEach
  void start() {
    swarm =
        Swarm.builder()
            .managers(1)
            .workers(1)
            .network(false)
            .image("app", task -> task.awaitStop())
            .start();
    socket = folder.resolve("m1.sock");
    api = EngineApi.of(swarm, "m1").unixSocket(socket).start();
  }

  @AfterEach
  void stop() {
    api.close();
    swarm.close();
  }

  @Test
  void theDockerCommandLine() throws Exception {
    DockerCli.requireInstalled();
    assertThat(run("bash", script("docker-cli.sh"))).isEqualTo(LIFE);
  }

  @Test
  void dockerPy() throws Exception {
    String python = pythonWithDocker();
    Surroundings.require(!python.isEmpty(), "docker-py: examples/testbed install python3-docker");
    assertThat(run(python, script("docker-py.py"), api.hosts().get(0))).isEqualTo(LIFE);
  }

  @Test
  void dockerode() throws Exception {
    Surroundings.require(
        Files.isDirectory(MODULES.resolve("dockerode")),
        "dockerode: examples/testbed npm dockerode@5.0.1");
    assertThat(run("node", script("dockerode.js"), socket.toString())).isEqualTo(LIFE);
  }

  @Test
  void dockerJava() throws IOException {
    var config =
        DefaultDockerClientConfig.createDefaultConfigBuilder()
            .withDockerHost(api.hosts().get(0))
            .withDockerConfig(folder.toString())
            .withDockerTlsVerify(false)
            .build();
    var http = new ZerodepDockerHttpClient.Builder().dockerHost(config.getDockerHost()).build();
    try (DockerClient docker = DockerClientImpl.getInstance(config, http)) {
      assertThat(new DockerJavaLife(docker, this::pause).lead()).isEqualTo(LIFE);
    }
  }

  private void pause() {
    try {
      new CountDownLatch(1).await(50, TimeUnit.MILLISECONDS);
    } catch (InterruptedException late) {
      throw new AssertionError("what was waited for did not come", late);
    }
  }

  private static String script(String name) {
    return SCRIPTS.resolve(name).toAbsolutePath().toString();
  }

  /**
   * Returns the first Python interpreter on the {@code PATH} that has the docker library installed.
   */
  private static String pythonWithDocker() throws Exception {
    for (String each : System.getenv("PATH").split(java.io.File.pathSeparator)) {
      Path python = Path.of(each, "python3");
      if (Files.isExecutable(python)
          && new ProcessBuilder(python.toString(), "-c", "import docker")
                  .redirectErrorStream(true)
                  .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                  .start()
                  .waitFor()
              == 0) {
        return python.toString();
      }
    }
    return "";
  }

  /**
   * Runs a program to completion, and returns the lines of its standard output and standard error.
   */
  private List<String> run(String... command) throws Exception {
    Path out = folder.resolve("out");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("DOCKER_HOST", api.hosts().get(0));
    builder.environment().put("DOCKER_CONFIG", folder.toString());
    builder.environment().put("NODE_PATH", MODULES.toAbsolutePath().toString());
    builder.environment().remove("DOCKER_CONTEXT");
    Process process = builder.redirectErrorStream(true).redirectOutput(out.toFile()).start();
    try {
      process.waitFor();
    } finally {
      process.destroyForcibly();
    }
    return Files.readAllLines(out);
  }
}
