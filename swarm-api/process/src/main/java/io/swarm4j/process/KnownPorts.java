package io.swarm4j.process;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskAddresses;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The ports on which a task is to listen, and those of others that its spec names, as it finds them
 * on this machine: where all tasks share an address, other ones stand for them.
 */
final class KnownPorts {
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?<![\\w.-])([A-Za-z0-9][\\w.-]*):(\\d{1,5})(?!\\w)");
  private static final int HIGHEST = 65_535;

  private final TaskContext context;
  private final boolean named;
  private final Set<Integer> own = new LinkedHashSet<>();
  private final @Nullable PortMap shared;

  /**
   * @param named whether names are translated also where each task has an address of its own
   */
  KnownPorts(TaskContext context, ProcessImages.Entry image, boolean named) {
    this.context = context;
    this.named = named && !context.task().attachments().isEmpty();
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

  /** The same text with each {@code host:port} as it is reached from here. */
  String translate(String text) {
    return shared == null && !named ? text : HOST_AND_PORT.matcher(text).replaceAll(this::reached);
  }

  private String reached(MatchResult found) {
    int port = Integer.parseInt(found.group(2));
    List<Ip> addresses = port < 1 || port > HIGHEST ? List.of() : addresses(found.group(1), port);
    if (addresses.size() != 1) {
      return Matcher.quoteReplacement(found.group());
    }
    return (shared == null ? addresses.get(0) : "127.0.0.1") + ":" + onMachine(addresses, port);
  }

  private List<Ip> addresses(String host, int port) {
    if (host.equals("localhost") || host.equals("127.0.0.1")) {
      return own.contains(port) ? assigned().subList(0, 1) : List.of();
    }
    return context
        .names()
        .resolve(
            host,
            context.task().attachments().stream().map(attachment -> attachment.network()).toList());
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
