package io.swarm4j.server;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.SwarmSocket;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.process.ProcessRuntime;
import io.swarm4j.time.RealTime;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** What runs the tasks of a node. */
final class RuntimeOptions {
  private static final String DEFAULT_ENGINE = "unix:///var/run/docker.sock";

  @Option(
      names = "--runtime",
      paramLabel = "KIND",
      converter = RuntimeKind.Reader.class,
      description =
          "What runs tasks: docker, process, or in-jvm, the Java code that this program comes with."
              + " The default is in-jvm if there is such code, else docker.")
  private @Nullable RuntimeKind runtime;

  @Option(
      names = "--docker-host",
      paramLabel = "ADDR",
      defaultValue = DEFAULT_ENGINE,
      converter = Readers.Engine.class,
      description = "The engine that runs containers with --runtime docker (default: its socket).")
  private String dockerHost = "";

  @Option(
      names = "--pull",
      paramLabel = "WHEN",
      defaultValue = "always",
      converter = Readers.Pull.class,
      description =
          "When the registry is asked for an image without a digest: always (before each task; the"
              + " node's own copy runs if that fails), missing, or never (default: ${DEFAULT-VALUE}).")
  private PullPolicy pull = PullPolicy.ALWAYS;

  @Option(
      names = "--data-plane",
      paramLabel = "KIND",
      defaultValue = "user-space",
      converter = DataPlaneKind.Reader.class,
      description =
          "What carries the tasks' networks, the same on all nodes: user-space, or kernel, for"
              + " containers on several machines. kernel needs root, iproute2 and nftables (default:"
              + " ${DEFAULT-VALUE}).")
  private DataPlaneKind dataPlane = DataPlaneKind.USER_SPACE;

  @Mixin private AdmissionOptions admission = new AdmissionOptions();

  /** Whether the engine is to be found at a socket that does not exist. */
  boolean lacksDefaultEngine() {
    return dockerHost.equals(DEFAULT_ENGINE)
        && !Files.exists(Path.of(URI.create(DEFAULT_ENGINE).getPath()));
  }

  /** Uses no Docker Engine, unless an option asks for containers. */
  void withoutEngineByDefault() {
    if (runtime == null && dataPlane == DataPlaneKind.USER_SPACE) {
      runtime = RuntimeKind.IN_JVM;
    }
  }

  private RuntimeKind kind(JvmImages images) {
    return runtime != null
        ? runtime
        : images.equals(JvmImages.NONE) ? RuntimeKind.DOCKER : RuntimeKind.IN_JVM;
  }

  /**
   * Has a node run its tasks so.
   *
   * @param data the node's data directory
   * @param images Java code that tasks can run
   * @param socket for tasks that mount the engine's
   */
  void applyTo(
      SwarmNodeBuilder builder, Path data, JvmImages images, @Nullable SwarmSocket socket) {
    builder.images(images);
    admission.link().ifPresent(builder::admission);
    EngineAddress engine = engine(images);
    if (dataPlane == DataPlaneKind.KERNEL) {
      builder.runtime(kernelDocker(engine).pull(pull).swarmSocket(socket));
    } else if (kind(images) == RuntimeKind.PROCESS) {
      builder.runtime(
          (options, time, loop) -> ProcessRuntime.builder(time, data.resolve("runtime")).build());
    } else if (engine != null) {
      builder.runtime(
          (options, time, loop) ->
              DockerRuntime.builder(time, owner(data))
                  .engine(engine)
                  .pull(pull)
                  .swarmSocket(socket)
                  .build());
    }
  }

  /** Ends the tasks that a node which is gone for good has left, and deletes their files. */
  static void endTasks(Path data, @Nullable EngineAddress engine) {
    if (Files.isDirectory(data.resolve("runtime"))) {
      endTasks(ProcessRuntime.builder(new RealTime(), data.resolve("runtime")).build());
    } else if (engine != null) {
      endTasks(DockerRuntime.builder(new RealTime(), owner(data)).engine(engine).build());
      SwarmSocket.of(engine, owner(data)).ifPresent(SwarmSocket::close);
    }
  }

  private static void endTasks(Runtime runtime) {
    try (runtime) {
      runtime.recover().toCompletableFuture().get(1, TimeUnit.MINUTES);
    } catch (ExecutionException | TimeoutException failure) {
      throw new UnavailableException("the tasks of a killed node could not be ended", failure);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while the tasks of a killed node ended", stop);
    }
  }

  /** What the tasks will lack that their users are likely to count on; empty if nothing. */
  Optional<String> warning(JvmImages images) {
    return kind(images) == RuntimeKind.DOCKER && dataPlane == DataPlaneKind.USER_SPACE
        ? Optional.of(
            "warning: containers do not find services by name in the user-space data plane; for"
                + " that, "
                + (Image.runsThisProcess() ? "install the archive and " : "")
                + "start a new swarm as root with --data-plane kernel")
        : Optional.empty();
  }

  private static String owner(Path data) {
    return "node:" + data.toAbsolutePath().normalize();
  }

  /** The socket for the tasks of a node that serves the Engine API; null if they can have none. */
  @Nullable SwarmSocket swarmSocket(Path data, JvmImages images) {
    EngineAddress engine = engine(images);
    return engine == null ? null : SwarmSocket.of(engine, owner(data)).orElse(null);
  }

  /** The engine that runs containers; null if none does. */
  @Nullable EngineAddress engine(JvmImages images) {
    return kind(images) == RuntimeKind.DOCKER ? EngineAddress.of(dockerHost) : null;
  }

  private static KernelDocker kernelDocker(@Nullable EngineAddress engine) {
    if (engine == null) {
      throw new TypeConversionException(
          "--data-plane kernel carries the networks of containers: use it with --runtime docker");
    }
    return KernelDocker.on(engine);
  }
}
