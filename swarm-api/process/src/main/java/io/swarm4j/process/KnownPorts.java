package io.swarm4j.process;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the ports that a task declares, and translates host names and ports in its arguments and
 * variables to the addresses that a process on this machine must use. If all tasks share 127.0.0.1,
 * each port of a task is mapped to a different free port of the machine.
 */
final class KnownPorts {
  private static final String NAME = "[A-Za-z0-9][\\w.-]*+";

  /**
   * Matches {@code host:port}. It does not mistake the {@code user:password} before an {@code @}
   * for a host and a port.
   */
  private static final Pattern HOST_AND_PORT =
      Pattern.compile(
          "(?<=://)[^\\s/,]*@|(?<![\\w.-])(" + NAME + "):(\\d{1,5})(?!\\w|[^\\s/,;?]*@)");

  /**
   * Matches a host name that is not followed by a port. It matches only in positions where a word
   * must be a host name, such as in a URL or after {@code -h}.
   */
  private static final Pattern HOST =
      Pattern.compile(
          "(://(?:[^\\s/]*@)?+|(?<![\\w-])(?:-h +|--host[ =]|host=|(?:nc(?: +-\\w+)*|(?:--)?(?i:replicaof|slaveof)) +)[\"']?|/dev/tcp/)("
              + NAME
              + ")(?![:@])");

  /**
   * Matches the names of variables and options whose whole value is a host name, such as {@code
   * PGHOST} and {@code --host}.
   */
  private static final Pattern BEFORE_HOST =
      Pattern.compile("-h|--host|(--)?(?i:replicaof|slaveof)|\\w*HOST|\\w+_(HOSTNAME|SERVER|ADDR)");

  private static final Pattern LOCALHOST =
      Pattern.compile("(?<![\\w.-])(localhost|127\\.0\\.0\\.1|0\\.0\\.0\\.0)(?![\\w.-])");
  private static final Pattern LITERAL =
      Pattern.compile(
          "(?<![\\w.])(?:(127(?:\\.(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)){3})|(\\d{2,5}))(?![\\w.])");

  private static final Pattern WORD = Pattern.compile("(?!(?<=(^| )-)h\\w)[A-Za-z][\\w-]{0,62}");
  private static final int MAX_NAMES = 200;
  private static final int HIGHEST = 65_535;

  /**
   * The maximum number of declared ports for which a task gets an environment variable. The limit
   * exists because a service can publish a range of thousands of ports.
   */
  private static final int MAX_PORT_VARIABLES = 64;

  private final TaskContext context;
  private final boolean named;
  private final boolean project;
  private final Set<Integer> own = new LinkedHashSet<>();
  private final @Nullable PortMap shared;
  private final Map<InetSocketAddress, String> given = new ConcurrentHashMap<>();

  /**
   * Creates an instance that translates the host names and ports in one task's arguments and
   * environment variables.
   *
   * @param named true to always replace host names with IP addresses; false to replace them only if
   *     all tasks share 127.0.0.1
   */
  KnownPorts(TaskContext context, ProcessImages.Entry image, boolean named) {
    this.context = context;
    this.named = named && !context.task().attachments().isEmpty();
    this.project = this.named && ComposeProject.includes(context.service());
    this.shared = TaskAddresses.sharedBy(context);
    context.service().endpoint().ports().stream().map(PortSpec::target).forEach(own::add);
    own.addAll(context.service().task().container().exposedPorts());
    own.addAll(image.ports());
  }

  /**
   * Returns the value for the task's {@code PORT} variable, which tells the program where to
   * listen. A port that the task declares is translated to the corresponding port of this machine,
   * unless {@code mapped} is true.
   *
   * @param given the value that the service or image sets, or null if it sets none
   * @param mapped whether the program translates its ports itself, as a Java program with the Java
   *     agent does
   * @return the translation of {@code given} if it is a declared port, or of the first declared
   *     port if {@code given} is null. In any other case, the result is {@code given}, which may be
   *     null
   */
  @Nullable String toListenOn(@Nullable String given, boolean mapped) {
    for (int port : own) {
      if (given == null || given.equals("" + port)) {
        return "" + (mapped ? port : onMachine(assigned(), port));
      }
    }
    return given;
  }

  /**
   * Maps each port that the task declares to the port on which its program must listen.
   *
   * @param mapped whether the program translates its ports itself, as a Java program with the Java
   *     agent does. Each port then maps to itself
   */
  Map<Integer, Integer> toListenOn(boolean mapped) {
    Map<Integer, Integer> ports = new LinkedHashMap<>();
    own.stream()
        .limit(MAX_PORT_VARIABLES)
        .forEach(port -> ports.put(port, mapped ? port : onMachine(assigned(), port)));
    return ports;
  }

  /**
   * Returns the socket address on this machine that stands for one of the task's declared ports.
   * The program need not be listening there yet.
   *
   * <p>This is for programs that redirect their own sockets to such addresses, as Java programs
   * with Swarm4J's Java agent do.
   */
  InetSocketAddress mapped(int port) {
    return new InetSocketAddress(TaskAddresses.first(context), onMachine(assigned(), port));
  }

  /**
   * Rewrites the addresses in an argument or variable of a task, so that they are reachable on this
   * machine. Each {@code host:port} is replaced by its actual address.
   *
   * <p>In a Compose project, host names without a port are replaced too. If the text belongs to an
   * additional command in such a project, {@code localhost} is also replaced by the task's address.
   *
   * @param origin describes in error messages where the text comes from
   * @param before the name of the variable that holds the text, or the argument that precedes the
   *     text
   * @param beside whether the text belongs to an additional command, such as a health check,
   *     instead of the task's main command
   */
  String translate(String origin, String before, String text, boolean beside) {
    noteLiterals(origin, text);
    if (shared == null && !named) {
      return text;
    }
    String reached =
        HOST_AND_PORT
            .matcher(text)
            .replaceAll(found -> translateHostAndPort(origin, found, beside));
    if (!project || shared != null) {
      // Stops after translating the host:port pairs. Host names without a port are translated only
      // for services with Docker Compose semantics, and only if each task has its own address.
      return reached;
    } else if (BEFORE_HOST.matcher(before).matches() && reached.matches(NAME)) {
      reached = address(origin, reached);
    }
    reached = HOST.matcher(reached).replaceAll(found -> "$1" + address(origin, found.group(2)));
    return beside ? LOCALHOST.matcher(reached).replaceAll("" + assigned().getFirst()) : reached;
  }

  /**
   * Returns the names of the swarm that occur in some texts, each in the form {@code name=address}.
   */
  Stream<String> namesIn(Stream<String> texts) {

    return texts
        .filter(_ -> named && shared == null)
        .flatMap(text -> WORD.matcher(text).results().map(MatchResult::group))
        .distinct()
        .limit(MAX_NAMES)
        .map(host -> Map.entry(host, address("an exec command", host)))
        .filter(found -> !found.getKey().equals(found.getValue()))
        .map(found -> found.getKey() + "=" + found.getValue());
  }

  /**
   * Returns the network addresses that this object has found so far while translating the task's
   * arguments and environment variables. Each address maps to a description of where it was found.
   * Port 0 stands for any port.
   */
  Map<InetSocketAddress, String> given() {
    return Map.copyOf(given);
  }

  /**
   * Records the addresses to which the task may connect, as found in one of its arguments or
   * variables. Every loopback address in the text is recorded. So is every number that could be a
   * port, because it may be a published port regardless of the text around it.
   */
  private void noteLiterals(String origin, String text) {
    Matcher found = LITERAL.matcher(text);
    while (found.find()) {
      if (found.group(1) != null) {
        given.putIfAbsent(
            new InetSocketAddress(Ip.parse(found.group(1)).toInetAddress(), 0),
            origin + " has that address");
      } else {
        int port = Integer.parseInt(found.group(2));
        if (port <= HIGHEST && !own.contains(port)) {
          given.putIfAbsent(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
              origin + " has the number of a published port");
        }
      }
    }
  }

  private String translateHostAndPort(String origin, MatchResult found, boolean beside) {
    int port = found.group(1) == null ? 0 : Integer.parseInt(found.group(2));
    List<Ip> addresses = List.of();
    if (port >= 1 && port <= HIGHEST && !isImage(found.group())) {
      boolean local = found.group(1).equals("localhost") || found.group(1).equals("127.0.0.1");
      if (!local) {
        addresses = addresses(origin, found.group(1));
      } else if (own.contains(port) || (project && beside)) {
        addresses = assigned().subList(0, 1);
      }
    }
    if (addresses.size() != 1) {
      return Matcher.quoteReplacement(found.group());
    }
    return (shared == null ? addresses.getFirst() : "127.0.0.1") + ":" + onMachine(addresses, port);
  }

  /**
   * Returns whether a text that looks like {@code host:port} is really the name and tag of the
   * task's image, such as {@code postgres:16} in a service named {@code postgres}.
   */
  private boolean isImage(String text) {
    String image = context.service().task().container().image();
    return image.substring(image.lastIndexOf('/') + 1).matches(Pattern.quote(text) + "(\\D.*)?");
  }

  private String address(String origin, String host) {
    List<Ip> addresses = addresses(origin, host);
    return addresses.size() == 1 ? addresses.getFirst().toString() : host;
  }

  /**
   * Resolves a host name on the task's networks.
   *
   * <p>With Docker Compose semantics, an alias of the task's own service resolves to the task's own
   * address. The service's address cannot be used for that, because it forwards no connections to
   * the task until the task is healthy.
   */
  private List<Ip> addresses(String origin, String host) {
    if (project
        && context.service().task().networks().stream()
            .anyMatch(network -> network.aliases().contains(host))) {
      return assigned().subList(0, 1);
    }
    List<Ip> found =
        context
            .names()
            .resolve(
                host,
                context.task().attachments().stream()
                    .map(attachment -> attachment.network())
                    .toList());
    found.forEach(address ->
        given.putIfAbsent(
            new InetSocketAddress(address.toInetAddress(), 0), origin + " names " + host));
    return found;
  }

  private List<Ip> assigned() {
    return TaskAddresses.assigned(context);
  }

  private int onMachine(List<Ip> addresses, int port) {
    try {
      return shared == null ? port : shared.reserve(addresses, port).getPort();
    } catch (IOException full) {
      throw new UncheckedIOException("no port of 127.0.0.1 is free", full);
    }
  }

  /** Releases the task's port mappings after the task has exited. */
  void close() {
    if (shared != null) {
      assigned().forEach(shared::closed);
    }
  }
}
