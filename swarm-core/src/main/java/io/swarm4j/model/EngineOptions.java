package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.RecordText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a container that a container engine has, but Docker swarm mode lacks. Each
 * component corresponds to a key of a compose file. Zero, null and an empty collection select the
 * engine's default.
 *
 * <pre>{@code
 * ContainerSpec exporter =
 *     ContainerSpec.of("prom/node-exporter").withEngine(EngineOptions.NONE.withPid("host"));
 * }</pre>
 *
 * <p>The value {@code service:NAME} of a namespace refers to a service of the same scope by its
 * full name, and needs a swarm whose nodes share one engine. See {@code docs/compose.md} in the
 * manual.
 *
 * @param networkMode the network namespace that the container uses instead of its networks, such as
 *     {@code host}, {@code none}, {@code container:ID} or {@code service:NAME}
 * @param ipc the IPC namespace, such as {@code host}, {@code shareable} or {@code service:NAME}
 * @param pid the process namespace, such as {@code host} or {@code service:NAME}
 * @param cgroup the cgroup namespace, which is {@code host} or {@code private}
 * @param runtime the name of the OCI runtime
 * @param cpuset the processors on which the container may run, such as {@code 0-3}
 * @param cpuShares the relative weight of the container when processors are busy
 * @param cpuQuota the processor time in each period, in microseconds
 * @param cpuPeriod the length of that period, in microseconds
 * @param memoryReservation the soft memory limit in bytes, which the scheduler does not count
 * @param domainname the NIS domain name
 * @param macAddress the MAC address on the container's first network
 * @param addresses the fixed addresses on the {@linkplain NetworkSpec#engine engine's subnets}, by
 *     the name of the network
 * @param clearsEntrypoint whether the entry point of the image is removed
 * @param volumesFrom the services whose unnamed volumes the container shares. The suffix {@code
 *     :ro} makes them read-only
 * @param postStart the commands that run in the container, in order, after it has started
 * @since 0.13.0
 */
@RecordBuilder
public record EngineOptions(
    @Nullable String networkMode,
    @Nullable String ipc,
    @Nullable String pid,
    @Nullable String cgroup,
    @Nullable String runtime,
    @Nullable String cpuset,
    int cpuShares,
    long cpuQuota,
    long cpuPeriod,
    long memoryReservation,
    @Nullable String domainname,
    @Nullable String macAddress,
    Map<String, List<Ip>> addresses,
    boolean clearsEntrypoint,
    List<String> volumesFrom,
    List<Hook> postStart)
    implements EngineOptionsBuilder.With {

  /** The default, which leaves all settings to the engine. */
  public static final EngineOptions NONE = EngineOptionsBuilder.builder().build();

  private static final String SERVICE = "service:";

  /** Creates the settings. Null lists and maps are treated as empty. */
  public EngineOptions {
    addresses = Copies.map(addresses);
    volumesFrom = Copies.list(volumesFrom);
    postStart = Copies.list(postStart);
  }

  /**
   * {@return the NAME of the value {@code service:NAME}, or null for any other value}
   *
   * @param namespace the value of {@link #networkMode}, {@link #ipc} or {@link #pid}
   */
  public static @Nullable String serviceOf(@Nullable String namespace) {
    return namespace != null && namespace.startsWith(SERVICE)
        ? namespace.substring(SERVICE.length())
        : null;
  }

  /** {@return the names of the services whose namespaces or volumes the container uses} */
  public List<String> sharedServices() {
    return Stream.concat(
            Stream.of(serviceOf(networkMode), serviceOf(ipc), serviceOf(pid))
                .filter(Objects::nonNull),
            volumesFrom.stream().map(entry -> entry.split(":", 2)[0]))
        .distinct()
        .toList();
  }

  /**
   * A command that runs in a container after its start. If the command fails, the task fails.
   *
   * @param command the program and its arguments
   * @param user the user, or null for that of the container
   * @param workingDir the working directory, or null for that of the container
   * @param env the variables in addition to those of the container
   */
  public record Hook(
      List<String> command,
      @Nullable String user,
      @Nullable String workingDir,
      Map<String, String> env) {

    /**
     * Creates and validates a hook.
     *
     * @throws InvalidSpecException if the command is empty
     */
    public Hook {
      command = Copies.list(command);
      env = Copies.map(env);
      Check.of("Hook")
          .that(
              !command.isEmpty() && !command.getFirst().isBlank(),
              Fault.Code.MISSING,
              "command",
              "",
              "a command, or remove the hook")
          .orThrow();
    }

    /** {@return a description that hides the values which could be passwords, as events do} */
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
