package io.swarm4j.process;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskAddresses;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The ports on which a task is to listen, and those of others that its spec names, as it finds them
 * on this machine: where all tasks share an address, other ones stand for them.
 */
final class KnownPorts {
  private static final String NAME = "[A-Za-z0-9][\\w.-]*+";

  /** Not a user with a password, which an at sign follows. */
  private static final Pattern HOST_AND_PORT =
      Pattern.compile(
          "(?<=://)[^\\s/,]*@|(?<![\\w.-])(" + NAME + "):(\\d{1,5})(?!\\w|[^\\s/,;?]*@)");

  /** A name without a port, where it can only be that of a host. */
  private static final Pattern HOST =
      Pattern.compile(
          "(://(?:[^\\s/]*@)?+|(?<![\\w-])(?:-h +|--host[ =]|host=|(?:nc(?: +-\\w+)*|(?:--)?(?i:replicaof|slaveof)) +)[\"']?|/dev/tcp/)("
              + NAME
              + ")(?![:@])");

  /** The variables and options whose whole value is a host. */
  private static final Pattern BEFORE_HOST =
      Pattern.compile("-h|--host|(--)?(?i:replicaof|slaveof)|\\w*HOST|\\w+_(HOSTNAME|SERVER|ADDR)");

  private static final Pattern LOCALHOST =
      Pattern.compile("(?<![\\w.-])(localhost|127\\.0\\.0\\.1|0\\.0\\.0\\.0)(?![\\w.-])");
  private static final Pattern LITERAL =
      Pattern.compile(
          "(?<![\\w.])(?:(127(?:\\.(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)){3})|(\\d{2,5}))(?![\\w.])");

  private static final int HIGHEST = 65_535;

  private final TaskContext context;
  private final boolean named;
  private final boolean project;
  private final Set<Integer> own = new LinkedHashSet<>();
  private final @Nullable PortMap shared;
  private final Set<InetSocketAddress> given = ConcurrentHashMap.newKeySet();

  /**
   * @param named whether names are translated also where each task has an address of its own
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
   * Where the task shall listen, for programs that take that from a variable.
   *
   * @param given what the variable says already; null for nothing
   * @param mapped whether the program maps its ports by itself
   * @return null if no port is known of the task
   */
  @Nullable String toListenOn(@Nullable String given, boolean mapped) {
    for (int port : own) {
      if (given == null || given.equals("" + port)) {
        return "" + (mapped ? port : onMachine(assigned(), port));
      }
    }
    return given;
  }

  /** Where a program that maps its ports by itself listens, or will, for one of them. */
  InetSocketAddress mapped(int port) {
    return new InetSocketAddress(TaskAddresses.first(context), onMachine(assigned(), port));
  }

  /**
   * The same text with each {@code host:port} as it is reached from here. In a Compose project,
   * hosts without a port are replaced, too, and {@code localhost} beside the task is the task.
   *
   * @param before the name of its variable, or the argument before it
   * @param beside whether it is for a further command, such as a health check
   */
  String translate(String before, String text, boolean beside) {
    noteLiterals(text);
    if (shared == null && !named) {
      return text;
    }
    String reached = HOST_AND_PORT.matcher(text).replaceAll(found -> reached(found, beside));
    if (!project || shared != null) {
      return reached; // where all share an address, only a port tells tasks apart
    } else if (BEFORE_HOST.matcher(before).matches() && reached.matches(NAME)) {
      reached = address(reached);
    }
    reached = HOST.matcher(reached).replaceAll(found -> "$1" + address(found.group(2)));
    return beside ? LOCALHOST.matcher(reached).replaceAll("" + assigned().get(0)) : reached;
  }

  /** The addresses that texts have given to the task so far, with port 0 for any. */
  Set<InetSocketAddress> given() {
    return Set.copyOf(given);
  }

  /** A number may be a published port, wherever it stands. */
  private void noteLiterals(String text) {
    Matcher found = LITERAL.matcher(text);
    while (found.find()) {
      if (found.group(1) != null) {
        given.add(new InetSocketAddress(Ip.parse(found.group(1)).toInetAddress(), 0));
      } else {
        int port = Integer.parseInt(found.group(2));
        if (port <= HIGHEST && !own.contains(port)) {
          given.add(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        }
      }
    }
  }

  private String reached(MatchResult found, boolean beside) {
    int port = found.group(1) == null ? 0 : Integer.parseInt(found.group(2));
    List<Ip> addresses = List.of();
    if (port >= 1 && port <= HIGHEST && !isImage(found.group())) {
      boolean local = found.group(1).equals("localhost") || found.group(1).equals("127.0.0.1");
      if (!local) {
        addresses = addresses(found.group(1));
      } else if (own.contains(port) || (project && beside)) {
        addresses = assigned().subList(0, 1);
      }
    }
    if (addresses.size() != 1) {
      return Matcher.quoteReplacement(found.group());
    }
    return (shared == null ? addresses.get(0) : "127.0.0.1") + ":" + onMachine(addresses, port);
  }

  /** Such as {@code postgres:16}, in a service of that name. */
  private boolean isImage(String text) {
    String image = context.service().task().container().image();
    return image.substring(image.lastIndexOf('/') + 1).matches(Pattern.quote(text) + "(\\D.*)?");
  }

  private String address(String host) {
    List<Ip> addresses = addresses(host);
    return addresses.size() == 1 ? addresses.get(0).toString() : host;
  }

  /** The address of a service leads to a task only once that is healthy, so not to this one. */
  private List<Ip> addresses(String host) {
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
    found.forEach(address -> given.add(new InetSocketAddress(address.toInetAddress(), 0)));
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

  /** The task has ended. */
  void close() {
    if (shared != null) {
      assigned().forEach(shared::closed);
    }
  }
}
