package io.swarm4j.docker.internal.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.dns.ResolvConf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of a Docker daemon that the Engine API does not expose. They are read from the
 * command line and the {@code daemon.json} file of the {@code dockerd} process.
 *
 * @param hasLogOptions whether options are configured for the daemon's default log driver
 */
public record DaemonOptions(
    List<String> dns, List<String> dnsSearch, List<String> dnsOptions, boolean hasLogOptions) {
  public static final DaemonOptions NONE =
      new DaemonOptions(List.of(), List.of(), List.of(), false);

  private static final Logger LOG = LoggerFactory.getLogger(DaemonOptions.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * Reads the settings of the daemon that uses the given data directory. Returns {@link #NONE} if
   * the daemon's process is not visible. This method blocks.
   *
   * @param processes the directory in which the kernel lists processes, normally {@code /proc}
   */
  static DaemonOptions find(Path processes, Path dataRoot) {
    // The daemon keeps this file open, so the loop below finds the daemon by searching for the
    // process that has it open.
    Path database = dataRoot.resolve("volumes").resolve("metadata.db");
    if (!Files.exists(database)) {
      return NONE;
    }
    try (DirectoryStream<Path> all = Files.newDirectoryStream(processes, "[0-9]*")) {
      for (Path process : all) {
        if (isEngineWith(process, database)) {
          return read(process);
        }
      }
    } catch (IOException | DirectoryIteratorException unreadable) {
      LOG.warn(
          "the Docker daemon's configuration could not be read, so its dns and log-opts settings do"
              + " not apply to tasks: {}",
          unreadable.toString());
    }
    return NONE;
  }

  private static boolean isEngineWith(Path process, Path file) {
    try {
      if (!text(process.resolve("comm")).startsWith("dockerd")) {
        return false;
      }
      try (DirectoryStream<Path> open = Files.newDirectoryStream(process.resolve("fd"))) {
        for (Path descriptor : open) {
          if (leadsTo(descriptor, file)) {
            return true;
          }
        }
      }
    } catch (IOException | DirectoryIteratorException ended) {
      LOG.trace("process {} has exited or belongs to another user", process, ended);
    }
    return false;
  }

  private static boolean leadsTo(Path descriptor, Path file) {
    try {
      return Files.readSymbolicLink(descriptor).endsWith(file.getFileName())
          && Files.isSameFile(descriptor, file);
    } catch (IOException closed) {
      return false;
    }
  }

  private static DaemonOptions read(Path process) throws IOException {
    List<String> arguments = List.of(text(process.resolve("cmdline")).split("\0"));
    String name =
        values(arguments, "--config-file").stream().findFirst().orElse("/etc/docker/daemon.json");
    Path file =
        name.startsWith("/") ? Path.of(process + "/root" + name) : process.resolve("cwd/" + name);
    JsonNode config = Files.exists(file) ? JSON.readTree(text(file)) : MissingNode.getInstance();
    return new DaemonOptions(
        option(arguments, "--dns", config.path("dns")),
        option(arguments, "--dns-search", config.path("dns-search")),
        option(arguments, "--dns-opt", config.path("dns-opts")),
        !values(arguments, "--log-opt").isEmpty() || !config.path("log-opts").isEmpty());
  }

  private static String text(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  private static List<String> option(List<String> arguments, String flag, JsonNode inFile) {
    List<String> values = values(arguments, flag);
    inFile.forEach(value -> values.add(value.asText()));
    return List.copyOf(values);
  }

  private static List<String> values(List<String> arguments, String flag) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      if (arguments.get(i).startsWith(flag + "=")) {
        values.add(arguments.get(i).substring(flag.length() + 1));
      } else if (arguments.get(i).equals(flag) && i + 1 < arguments.size()) {
        values.add(arguments.get(i + 1));
      }
    }
    return values;
  }

  /**
   * Returns the DNS servers that the engine's containers use. These are the servers configured for
   * the daemon, or the machine's servers if the daemon has none.
   */
  public List<InetSocketAddress> nameServers() {
    List<InetSocketAddress> servers = new ArrayList<>();
    for (String address :
        dns.stream().flatMap(list -> List.of(list.split(",")).stream()).toList()) {
      try {
        servers.add(new InetSocketAddress(Ip.parse(address).toInetAddress(), ResolvConf.PORT));
      } catch (InvalidSpecException scoped) {
        LOG.trace(
            "the name server {} is skipped because its address cannot be parsed; it may be"
                + " link-local",
            address,
            scoped);
      }
    }
    return servers.isEmpty() ? ResolvConf.nameServers() : servers;
  }

  /**
   * Returns the {@code search} and {@code options} lines for a container's {@code resolv.conf}. The
   * host's lines are used unless the Docker daemon's DNS settings override them.
   *
   * @param machine the corresponding lines of the host's {@code resolv.conf}
   */
  public List<String> resolverSettings(List<String> machine) {
    List<String> lines = new ArrayList<>(machine);
    if (!dnsSearch.isEmpty()) {
      lines.removeIf(line -> !line.startsWith(ResolvConf.OPTIONS));
      if (!dnsSearch.equals(List.of("."))) {
        lines.add("search " + String.join(" ", dnsSearch));
      }
    }
    if (!dnsOptions.isEmpty()) {
      lines.removeIf(line -> line.startsWith(ResolvConf.OPTIONS));
      lines.add(ResolvConf.OPTIONS + " " + String.join(" ", dnsOptions));
    }
    return lines;
  }
}
