package io.swarm4j.agent.internal;

import io.swarm4j.agent.PortMap;
import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskId;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link PortMap} for tasks that have a network stack of their own, such as
 * containers. A route leads to every port of its task, and exists only while the task's runtime
 * knows that the task runs. This class is thread-safe.
 */
public final class PortRoutes {
  private static volatile @Nullable Function<PortMap, PortRoutes> accessor;

  private final Runnable changed;
  private final Map<TaskId, Route> byTask = new ConcurrentHashMap<>();
  private final Map<Ip, Route> byAddress = new ConcurrentHashMap<>();
  private volatile boolean inUse;

  /**
   * The way to the ports of one task.
   *
   * @param addresses the addresses that the task has within the swarm
   * @param targets returns the socket address that leads to a port of the task, or null if there is
   *     none. It must not block
   */
  public record Route(
      TaskId task, List<Ip> addresses, IntFunction<@Nullable InetSocketAddress> targets) {}

  /**
   * Creates an instance without routes.
   *
   * @param changed runs after a route has been added or removed
   */
  public PortRoutes(Runnable changed) {
    this.changed = changed;
  }

  /** Lets {@link PortMap} give access to its routes without a public method. */
  public static void install(Function<PortMap, PortRoutes> newAccessor) {
    accessor = newAccessor;
  }

  public static PortRoutes of(PortMap ports) {
    return Objects.requireNonNull(accessor).apply(ports);
  }

  public void add(Route route) {
    inUse = true;
    byTask.put(route.task(), route);
    route.addresses().forEach(address -> byAddress.put(address, route));
    changed.run();
  }

  public void remove(TaskId task) {
    Route route = byTask.remove(task);
    if (route != null) {
      route.addresses().forEach(address -> byAddress.remove(address, route));
      changed.run();
    }
  }

  /** Checks whether any task has had a route. */
  public boolean isInUse() {
    return inUse;
  }

  /** Returns the socket address that leads to a port of a task, or null if there is none. */
  public @Nullable InetSocketAddress find(Ip address, int port) {
    Route route = byAddress.get(address);
    return route == null ? null : route.targets().apply(port);
  }
}
