package io.swarm4j.docker;

import io.swarm4j.agent.Container.ProbeResult;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.NetProbe;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.TaskConnection;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Ip;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the health probes of one container on behalf of the agent, and opens TCP connections to the
 * container. The methods block.
 */
final class ContainerProbes {
  // The number of bytes of a probe's output that are kept, as in Docker.
  private static final int MAX_OUTPUT = 4096;

  private final ContainerTools tools;
  private final @Nullable TaskContext context;
  private final Supplier<String> id;
  private final Supplier<@Nullable Ip> address;
  private volatile @Nullable InetAddress source;

  /**
   * Creates the probe runner for a container.
   *
   * @param context the task's context, or null if the container was adopted from a previous run of
   *     the node
   * @param id supplies the container's id on the engine
   * @param address supplies the address at which this machine reaches the container, or null if
   *     there is none
   */
  ContainerProbes(
      ContainerTools tools,
      @Nullable TaskContext context,
      Supplier<String> id,
      Supplier<@Nullable Ip> address) {
    this.tools = tools;
    this.context = context;
    this.id = id;
    this.address = address;
  }

  /** Runs one probe and returns its result. */
  ProbeResult run(Probe probe, Duration timeout) throws Exception {
    if (probe instanceof Probe.Http http) {
      return NetProbe.http(source(), reachedAt(), http.port(), http.path(), timeout);
    } else if (probe instanceof Probe.Tcp tcp) {
      return NetProbe.tcp(source(), reachedAt(), tcp.port(), timeout);
    } else if (probe instanceof Probe.Exec exec) {
      return command(exec.command());
    } else if (probe instanceof Probe.Shell shell) {
      return command(List.of("/bin/sh", "-c", shell.line()));
    } else if (probe instanceof Probe.Callback callback) {
      return callback(callback.name());
    }
    return new ProbeResult(true, 0, "");
  }

  /**
   * Opens a TCP connection to a port of the container, using the same route as the probes. This
   * implements {@code Container.connect}.
   */
  Interaction connect(int port, ExecStreams streams) throws IOException {
    return TaskConnection.open(
        source(), new InetSocketAddress(reachedAt(), port), streams, tools.work());
  }

  /**
   * Returns the source address for a connection to the container, or null to let the operating
   * system choose it. With the kernel data plane, this also moves the calling thread into the
   * host's network namespace.
   *
   * <p>The host routes a packet into an overlay network only if the packet comes from the host's
   * own address on that overlay. Any other packet would leave through the default route.
   */
  private @Nullable InetAddress source() throws SocketException {
    Ip known = address.get();
    KernelNetworking kernel = tools.kernel();
    if (known == null || kernel == null) {
      return null;
    }
    kernel.enterHost();
    if (source == null) {
      source = KernelNetworking.sourceFor(known);
    }
    if (source == null && isOnOverlay(known)) {
      throw new NoRouteToHostException(
          "the node cannot reach the container at "
              + known
              + " because its host has no address on that overlay network");
    }
    return source;
  }

  private boolean isOnOverlay(Ip known) {
    return context != null
        && context.task().attachments().stream().anyMatch(each -> each.address().equals(known));
  }

  private InetAddress reachedAt() {
    Ip known = address.get();
    if (known == null) {
      String text = "the container has no IP address that is reachable from this node";
      throw EngineFailures.startFailed(text);
    }
    return known.toInetAddress();
  }

  private ProbeResult command(List<String> words) throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ExecStreams streams = new ExecStreams(InputStream.nullInputStream(), output, output);
    ExecSpec spec = ExecSpec.builder().command(words).build();
    EngineCommand command =
        EngineCommand.start(tools.engine(), tools.work(), id.get(), spec, streams);
    try (command) {
      int code = command.exit().toCompletableFuture().get();
      int length = Math.min(output.size(), MAX_OUTPUT);
      return new ProbeResult(
          code == 0, code, new String(output.toByteArray(), 0, length, StandardCharsets.UTF_8));
    }
  }

  private ProbeResult callback(String callback) throws Exception {
    HealthCallback found = tools.callbacks().get(callback);
    if (found == null || context == null) {
      String text =
          "no health callback is registered under the name "
              + callback
              + "; register it with DockerRuntime.Builder.callback";
      return new ProbeResult(false, 1, text);
    }
    boolean healthy = found.isHealthy(context);
    return new ProbeResult(healthy, healthy ? 0 : 1, "callback " + callback);
  }
}
