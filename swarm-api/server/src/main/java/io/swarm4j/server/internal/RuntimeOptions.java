package io.swarm4j.server.internal;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.docker.ContainerNetworking;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.SwarmSocket;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Prefixes;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.process.ProcessRuntime;
import io.swarm4j.time.RealTime;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The command-line options that select a node's runtime, its data plane and its admission profile.
 */
final class RuntimeOptions {
  private static final String DEFAULT_ENGINE = "unix:///var/run/docker.sock";

  @Option(
      names = "--runtime",
      paramLabel = "KIND",
      converter = RuntimeKind.Reader.class,
      description =
          "The runtime that runs tasks: docker (containers), process (programs on this machine) or"
              + " in-jvm (Java code that is bundled with this program). The default is in-jvm if"
              + " the program has such code, and docker otherwise.")
  private @Nullable RuntimeKind runtime;

  @Option(
      names = "--docker-host",
      paramLabel = "ADDR",
      defaultValue = DEFAULT_ENGINE,
      converter = Readers.Engine.class,
      description =
          "The address of the Docker Engine that runs containers with --runtime docker (default:"
              + " unix:///var/run/docker.sock).")
  private String dockerHost = "";

  @Option(
      names = "--pull",
      paramLabel = "WHEN",
      defaultValue = "always",
      converter = Readers.Pull.class,
      description =
          "When to pull an image that has no digest: always (before each task; the local copy is"
              + " used if the pull fails), missing (only if the node does not have the image) or"
              + " never (default: ${DEFAULT-VALUE}).")
  private PullPolicy pull = PullPolicy.ALWAYS;

  @Option(
      names = "--image-max-age",
      paramLabel = "TIME",
      defaultValue = "24h",
      converter = Readers.ImageAge.class,
      description =
          "How long an image that this node has pulled stays after the last service or rollback needed it,"
              + " such as 30m or 7d. With off, the node removes no images (default: ${DEFAULT-VALUE}).")
  private Duration imageMaxAge = Duration.ofHours(24);

  @Option(
      names = "--image-disk-limit",
      paramLabel = "PERCENT",
      defaultValue = "85",
      converter = Readers.Percent.class,
      description =
          "How full the disk with the images may be before such images, and then those of older releases, are removed early (default: ${DEFAULT-VALUE}).")
  private int imageDiskLimit = 85;

  @Option(
      names = "--data-plane",
      paramLabel = "KIND",
      defaultValue = "user-space",
      converter = DataPlaneKind.Reader.class,
      description =
          "The data plane that carries the network traffic of tasks: user-space or kernel. Use"
              + " kernel for containers on several machines; it requires root, iproute2 and"
              + " nftables. Use the same value on all nodes (default: ${DEFAULT-VALUE}).")
  private DataPlaneKind dataPlane = DataPlaneKind.USER_SPACE;

  @Option(
      names = "--mesh-ipv6",
      paramLabel = "on|off",
      converter = Readers.Switch.class,
      description =
          "Whether the routing mesh also answers on the IPv6 addresses of this node. The default is on only if the kernel's data plane uses IPv6 between the nodes.")
  private @Nullable String meshIpv6;

  @Option(
      names = "--private-prefixes",
      paramLabel = "CIDR",
      split = "\\s*,\\s*",
      splitSynopsisLabel = ",",
      converter = PrefixReader.class,
      description =
          "Further prefixes that the tasks of tenants may not reach with the kernel's data plane, beside the private ranges and the subnets of this node.")
  private List<String> privatePrefixes = List.of();

  @Option(
      names = "--allowed-prefixes",
      paramLabel = "CIDR",
      split = "\\s*,\\s*",
      splitSynopsisLabel = ",",
      converter = PrefixReader.class,
      description =
          "The private addresses that the tasks of all tenants may reach with the kernel's data plane.")
  private List<String> allowedPrefixes = List.of();

  @Mixin private AdmissionOptions admission = new AdmissionOptions();

  private volatile boolean keepsLogs;
  private boolean isGuest;

  /**
   * Makes the data directory the owner of the containers with either data plane, because an
   * installed node on this host has the same name.
   */
  void besideInstalledNode() {
    isGuest = true;
  }

  /**
   * Keeps the containers of ended tasks, because the node is about to stop and remains a member.
   */
  void keepLogsForNextStart() {
    keepsLogs = true;
  }

  /**
   * Returns whether {@code --docker-host} has its default value and the default Docker socket does
   * not exist.
   */
  boolean lacksDefaultEngine() {
    return dockerHost.equals(DEFAULT_ENGINE)
        && !Files.exists(Path.of(URI.create(DEFAULT_ENGINE).getPath()));
  }

  /**
   * Makes {@code in-jvm} the runtime, unless {@code --runtime} is set or the kernel data plane
   * requires containers.
   */
  void withoutEngineByDefault() {
    if (runtime == null && dataPlane == DataPlaneKind.USER_SPACE) {
      runtime = RuntimeKind.IN_JVM;
    }
  }

  /** Overrides the options, so that nothing in this process calls the container engine. */
  void withoutEngine() {
    runtime = RuntimeKind.IN_JVM;
    dataPlane = DataPlaneKind.USER_SPACE;
  }

  /** Returns the settings that {@link RestartCheck} compares. */
  Map<String, String> settings(JvmImages images) {
    return Map.of(
        "runtime",
        kind(images).toString(),
        "docker-host",
        dockerHost,
        "data-plane",
        dataPlane.toString());
  }

  private RuntimeKind kind(JvmImages images) {
    return runtime != null
        ? runtime
        : images.equals(JvmImages.NONE) ? RuntimeKind.DOCKER : RuntimeKind.IN_JVM;
  }

  /**
   * Configures the builder with the selected runtime, data plane and admission profile.
   *
   * @param data the node's data directory
   * @param images the Java images that tasks can run in this JVM
   * @param socket the socket for tasks that mount the Docker socket, or null if there is none
   */
  void applyTo(
      SwarmNodeBuilder builder, Path data, JvmImages images, @Nullable SwarmSocket socket) {
    builder.images(images).publishOnIpv6("on".equals(meshIpv6));
    builder.admission(admission.hook());
    EngineAddress engine = engine(images);
    if (dataPlane == DataPlaneKind.KERNEL) {
      builder.runtime(
          kernelDocker(engine)
              .options(containers -> withCommonOptions(containers, data))
              .swarmSocket(socket));
    } else if (kind(images) == RuntimeKind.PROCESS) {
      builder.runtime(
          (_, time, _) -> ProcessRuntime.builder(time, data.resolve("runtime")).build());
    } else if (engine != null) {
      builder.runtime((_, time, _) ->
          withCommonOptions(DockerRuntime.builder(time, owner(data)), data)
              .engine(engine)
              .networking(ContainerNetworking.bridge())
              .swarmSocket(socket)
              .build());
    }
  }

  /**
   * Stops the tasks that were left behind by a node that will never restart, and deletes their
   * files.
   */
  static void endTasks(Path data, @Nullable EngineAddress engine) {
    if (Files.isDirectory(data.resolve("runtime"))) {
      endTasks(ProcessRuntime.builder(new RealTime(), data.resolve("runtime")).build());
    } else if (engine != null) {
      Runtime containers =
          DockerRuntime.builder(new RealTime(), owner(data)).engine(engine).build();
      containers.locate(data);
      endTasks(containers);
      SwarmSocket.of(engine, owner(data)).ifPresent(SwarmSocket::close);
    }
  }

  static void endTasks(Runtime runtime) {
    try (runtime) {
      runtime.recover().toCompletableFuture().get(1, TimeUnit.MINUTES);
    } catch (ExecutionException | TimeoutException failure) {
      throw new UnavailableException(
          "the tasks that a killed node left behind could not be stopped", failure);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(
          "the thread was interrupted while it stopped the tasks that a killed node left behind",
          stop);
    }
  }

  /**
   * Returns a warning if containers run with the user-space data plane, in which they cannot
   * resolve service names. Returns empty otherwise.
   */
  Optional<String> warning(JvmImages images) {
    return kind(images) == RuntimeKind.DOCKER && dataPlane == DataPlaneKind.USER_SPACE
        ? Optional.of(
            "warning: containers cannot resolve service names with the user-space data plane; if"
                + " they need to, "
                + (Image.runsThisProcess()
                    ? "install swarm4j on the host from its archive and "
                    : "")
                + "start a new swarm as root with --data-plane kernel")
        : Optional.empty();
  }

  private DockerRuntime.Builder withCommonOptions(DockerRuntime.Builder containers, Path data) {
    if (isGuest) {
      containers.owner(owner(data));
    }
    containers.pull(pull).keepEndedContainers(() -> keepsLogs);

    return imageMaxAge.equals(Readers.ImageAge.OFF)
        ? containers
        : containers.removeImages(imageMaxAge, imageDiskLimit);
  }

  static String owner(Path data) {
    return "node:" + data.toAbsolutePath().normalize();
  }

  /**
   * Returns the Engine API socket for tasks that mount the Docker socket. Returns null unless the
   * node runs containers on a local Docker Engine.
   */
  @Nullable SwarmSocket swarmSocket(Path data, JvmImages images) {
    EngineAddress engine = engine(images);
    return engine == null ? null : SwarmSocket.of(engine, owner(data)).orElse(null);
  }

  /**
   * Returns the address of the Docker Engine that runs the node's containers, or null if the
   * runtime is not {@code docker}.
   */
  @Nullable EngineAddress engine(JvmImages images) {
    return kind(images) == RuntimeKind.DOCKER ? EngineAddress.of(dockerHost) : null;
  }

  private KernelDocker kernelDocker(@Nullable EngineAddress engine) {
    if (engine == null) {
      throw new TypeConversionException(
          "--data-plane kernel works only with containers; add --runtime docker, or remove"
              + " --data-plane kernel");
    }
    KernelDocker kernel =
        KernelDocker.on(engine)
            .privatePrefixes(privatePrefixes.toArray(String[]::new))
            .allowedPrefixes(allowedPrefixes.toArray(String[]::new));
    return meshIpv6 == null ? kernel : kernel.meshIpv6(meshIpv6.equals("on"));
  }

  private static final class PrefixReader implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      try {
        return Prefixes.parse(text).getFirst().toString();
      } catch (InvalidSpecException invalid) {
        throw new TypeConversionException(
            "'" + text + "' is no prefix; write " + invalid.faults().getFirst().accepted());
      }
    }
  }
}
