package io.swarm4j.images.internal;

import io.swarm4j.Program;
import io.swarm4j.StandIn;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a locally installed RabbitMQ in place of the container image {@code rabbitmq}. Each task is
 * a standalone RabbitMQ node.
 */
public final class RabbitStandIn implements StandIn {
  private static final int PORT = 5672;

  /**
   * The number of free ports that each task gets. Erlang uses two, and the start script assigns the
   * others to the listeners of plugins.
   */
  private static final int FREE_PORTS = 14;

  /**
   * The folders in which to look for RabbitMQ's own scripts. The Debian and RPM packages put
   * wrappers on the {@code PATH}, which would switch to the user {@code rabbitmq}.
   */
  private static final List<Path> FOLDERS = List.of(Path.of("/usr/lib/rabbitmq/bin"));

  private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+\\.\\d+");
  private static final List<String> TOOLS =
      List.of("rabbitmqctl", "rabbitmq-diagnostics", "rabbitmq-plugins", "rabbitmq-queues");
  private static final String IGNORED =
      "RABBITMQ_(NODENAME|USE_LONGNAME|NODE_IP_ADDRESS|DIST_PORT|MNESIA_DIR|CONFIG_FILES|LOGS"
          + "|LOG_BASE|CONF_ENV_FILE|(MANAGEMENT_)?SSL_.*|VM_MEMORY_HIGH_WATERMARK"
          + "|DEFAULT_(USER|PASS)_FILE)";

  @Override
  public Optional<Program> programFor(String repository, String tag) {
    return repository.equals("rabbitmq")
        ? Optional.of(program(tag, StandIn::find))
        : Optional.empty();
  }

  static Program program(String tag, Installation.Finder finder) {
    Path binary =
        finder
            .find("rabbitmq-server", FOLDERS)
            .map(Installation::real)
            .orElseThrow(() ->
                new UnavailableException(
                    "RabbitMQ is not installed: run `apt install rabbitmq-server` or `brew"
                        + " install rabbitmq`, or put the folder of rabbitmq-server on the PATH"));
    // Reads the RabbitMQ version from the installation path if possible, as packages include it
    // there. Asking rabbitmqctl would start an Erlang VM.
    Matcher inPath = VERSION.matcher(binary.toString());
    String version =
        inPath.find() ? inPath.group() : StandIn.versionOf(binary.resolveSibling("rabbitmqctl"));
    String sentence = StandIn.announce("RabbitMQ", version, "rabbitmq", tag);
    String plugins =
        (tag.contains("management") ? "rabbitmq_management," : "") + "rabbitmq_prometheus";
    Program server =
        Installation.script("rabbitmq.sh", binary, sentence)
            .withDataFolder("/var/lib/rabbitmq")
            .withServerOnly(true);
    Program image = server.withEnv("STAND_IN_PLUGINS", plugins);
    for (String tool : TOOLS) {
      image =
          image.withCommand(
              tool, Installation.script("rabbitmq.sh", binary.resolveSibling(tool), ""));
    }
    return serving(image, server, PORT)
        .withAdaptation((program, env) ->
            Installation.ignoring(
                withFreePorts(
                    serving(program, server, Installation.port(env, "RABBITMQ_NODE_PORT", PORT))),
                "RabbitMQ",
                env,
                IGNORED));
  }

  private static Program serving(Program image, Program server, int port) {
    return image
        .withPorts(port)
        .withCommand("rabbitmq-server", server.withPorts(port))
        .withCommand("docker-entrypoint.sh", server.withPorts(port));
  }

  /**
   * Returns a copy of the program whose environment variables name free ports for Erlang and for
   * RabbitMQ's plugins. Tasks cannot all use the same port numbers, because Erlang's port mapper
   * always binds 127.0.0.1, which all tasks share.
   */
  private static Program withFreePorts(Program program) {
    List<String> ports = freePorts(FREE_PORTS);
    return program
        .withEnv("STAND_IN_EPMD_PORT", ports.get(0))
        .withEnv("STAND_IN_DIST_PORT", ports.get(1))
        .withEnv("STAND_IN_SPARE_PORTS", String.join(" ", ports.subList(2, ports.size())));
  }

  /**
   * Returns the given number of free loopback ports. Each port is kept open until all are chosen,
   * so that the ports differ.
   */
  private static List<String> freePorts(int count) {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<String> ports = count == 1 ? new ArrayList<>() : freePorts(count - 1);
      ports.add("" + socket.getLocalPort());
      return ports;
    } catch (IOException failure) {
      throw new UncheckedIOException("RabbitMQ needs free ports of 127.0.0.1", failure);
    }
  }
}
