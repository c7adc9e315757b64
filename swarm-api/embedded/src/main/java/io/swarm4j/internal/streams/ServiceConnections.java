package io.swarm4j.internal.streams;

import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.model.Check;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TrafficShares;
import io.swarm4j.network.internal.endpoint.ServiceBalancing;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens TCP connections from a manager to a service, and balances them over the service's ready
 * tasks. This class is thread-safe.
 */
public final class ServiceConnections {
  private static final int HIGHEST_PORT = 65_535;
  private static final int MAX_ATTEMPTS = 5;

  /**
   * The step between consecutive positions in the weighted round-robin. The step is prime, so that
   * each position is visited once per round.
   */
  private static final int STRIDE = 10_037;

  /** The connect timeout for a task if other tasks remain to be tried. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration LAST_CONNECT_TIMEOUT = Duration.ofSeconds(15);

  private final NodeStreams streams;
  private final Time time;
  private final Map<ServiceId, Long> turns = new ConcurrentHashMap<>();
  private volatile TaskAccess.ConnectionRoute route = (_, direct) -> direct;

  ServiceConnections(NodeStreams streams, Time time) {
    this.streams = streams;
    this.time = time;
  }

  void routeThrough(TaskAccess.ConnectionRoute newRoute) {
    route = newRoute;
  }

  /**
   * Opens a connection to a port of the service.
   *
   * @param only the task to connect to, or null to choose among the ready tasks
   */
  public Socket connect(View view, Service service, @Nullable Task only, int port)
      throws IOException {
    Check.of("connection to service " + service.name())
        .that(port >= 1 && port <= HIGHEST_PORT, "port", port, "1 to " + HIGHEST_PORT)
        .orThrow();

    Duration drain = ServiceBalancing.orDefault(service.spec().labels()).drain();
    List<Task> candidates =
        only == null
            ? candidates(view, service)
            : Stream.of(only).filter(task -> task.state() == TaskState.RUNNING).toList();
    List<String> refusals = new ArrayList<>();
    for (Task task : candidates) {
      Node node = Confinement.whole(view).node(Objects.requireNonNull(task.nodeId()));
      try {
        if (node == null) {
          throw new ConnectException("its node is gone");
        }
        Socket socket =
            TaskSocket.open(
                streams,
                node.id(),
                new TaskRequest.Connect(task.id(), port, drain),
                service.name(),
                time,
                refusals.size() + 1 < candidates.size() ? CONNECT_TIMEOUT : LAST_CONNECT_TIMEOUT);
        return only == null ? route.through(task.id(), socket) : socket;
      } catch (ConnectException refused) {
        refusals.add(view.nameOf(task) + ": " + refused.getMessage());
      }
    }
    throw new ConnectException(
        "no connection to port "
            + port
            + " of service "
            + service.name()
            + ": "
            + (refusals.isEmpty()
                ? "no task is ready; scale it up, or wait for it with await"
                : String.join("; ", refusals)));
  }

  /**
   * Returns the ready tasks to try for a new connection, starting with the next task in the
   * weighted round-robin.
   */
  private List<Task> candidates(View view, Service service) {
    List<Task> ready =
        new ArrayList<>(
            view.tasksOf(service.id()).stream()
                .filter(task -> task.status().isReady() && task.isDesiredAlive())
                .toList());
    Map<TaskId, Integer> weights = TrafficShares.weights(service, ready);
    ready.removeIf(task -> !weights.containsKey(task.id()));
    if (ready.isEmpty()) {
      return ready;
    }
    long turn = turns.merge(service.id(), 1L, Long::sum);
    if (turn == 1) {
      turns.keySet().removeIf(id -> Confinement.whole(view).service(id) == null);
    }
    Collections.rotate(ready, -indexOf(turn, List.copyOf(weights.values())));
    return ready.subList(0, Math.min(ready.size(), MAX_ATTEMPTS));
  }

  /**
   * Returns the index of the task to use for the given turn of the weighted round-robin. Each task
   * gets as many turns per round as its weight, spread across the round.
   */
  private static int indexOf(long turn, List<Integer> weights) {
    long round = weights.stream().mapToLong(Integer::longValue).sum();
    long position = (turn % round) * (round == weights.size() ? 1 : STRIDE) % round;
    int index = 0;
    while (position >= weights.get(index)) {
      position -= weights.get(index++);
    }
    return index;
  }
}
