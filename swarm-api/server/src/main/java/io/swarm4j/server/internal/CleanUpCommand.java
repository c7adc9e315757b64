package io.swarm4j.server.internal;

import io.swarm4j.NodeOptions;
import io.swarm4j.agent.Runtime;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.docker.SwarmSocket;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NodeId;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.io.StringReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code swarm4j clean-up} command, which the Debian package runs before it is removed.
 *
 * <p>The node's settings may be the reason why the node no longer starts. The command therefore
 * reads a file in which the node's last process has recorded where its tasks run.
 */
@Command(
    name = "clean-up",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description =
        "Removes the tasks, their secrets and the published ports that a node has left"
            + " behind, for example after a failed restart. The node must not be running. Its"
            + " data directory and volumes are kept.")
public final class CleanUpCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(CleanUpCommand.class);
  private static final String FILE = "runtime.properties";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "The node's data directory.")
  private Path data = Path.of("");

  /** Records what this command needs to find the tasks of a node that has just started. */
  static void record(Path data, Map<String, String> runtime, SwarmNode node) {
    Properties record = new Properties();
    record.putAll(runtime);
    record.setProperty("name", node.hostname());
    node.identity().ifPresent(own -> record.setProperty("node", own.node().toString()));
    try (Writer file = Files.newBufferedWriter(data.resolve(FILE))) {
      record.store(file, null);
    } catch (IOException failure) {
      LOG.warn(
          "{} cannot be written, so 'swarm4j clean-up' may miss tasks",
          data.resolve(FILE),
          failure);
    }
  }

  @Override
  public Integer call() throws IOException {
    Check.of("options")
        .that(Files.isDirectory(data), "--data", data, "the data directory of a node")
        .orThrow();
    // The directory's lock proves that the node is not running, and keeps it from starting.
    try (NodeDirectory directory = NodeDirectory.open(data)) {
      Properties last = recorded(directory);
      RuntimeOptions.endTasks(data, null);
      if ("docker".equals(last.getProperty("runtime"))) {
        removeContainers(last);
      }
    }
    return 0;
  }

  /**
   * Reads the record. A node before version 0.7.0 wrote none, and is sought at the default engine.
   */
  private Properties recorded(NodeDirectory directory) throws IOException {
    Properties record = new Properties();
    if (Files.exists(data.resolve(FILE))) {
      record.load(new StringReader(Files.readString(data.resolve(FILE))));
      return record;
    }
    NodeDirectory.Memory memory = directory.savedMembership();
    if (memory != null && !Files.isDirectory(data.resolve("runtime"))) {
      record.setProperty("runtime", "docker");
      record.setProperty("docker-host", EngineAddress.LOCAL.uri().toString());
      record.setProperty("data-plane", memory.address().isEmpty() ? "kernel" : "user-space");
      record.setProperty("name", memory.hostname());
      if (!directory.isLocked()) {
        record.setProperty("node", directory.credentials().identity().node().toString());
      }
    }
    return record;
  }

  private void removeContainers(Properties last) {
    EngineAddress engine = EngineAddress.of(last.getProperty("docker-host", ""));
    String owner = RuntimeOptions.owner(data);
    Time time = new RealTime();
    try (Loop loop = time.newLoop("swarm4j-clean-up")) {
      endTasks(
          "kernel".equals(last.getProperty("data-plane"))
              ? KernelDocker.on(engine, Ip.parse("127.0.0.1"))
                  .create(NodeOptions.worker(last.getProperty("name", "")), time, loop)
              : DockerRuntime.builder(time, owner).engine(engine).build(),
          last);
    } catch (ConflictException ofAnotherNode) {
      LOG.info(
          "only the containers are removed, because the kernel's data plane belongs to another node");
      endTasks(DockerRuntime.builder(time, owner).engine(engine).build(), last);
    }
    SwarmSocket.of(engine, owner).ifPresent(SwarmSocket::close);
  }

  private void endTasks(Runtime runtime, Properties last) {
    try (runtime) {
      runtime.locate(data);
      Optional.ofNullable(last.getProperty("node")).map(NodeId::parse).ifPresent(runtime::identify);
      RuntimeOptions.endTasks(runtime);
    }
  }
}
