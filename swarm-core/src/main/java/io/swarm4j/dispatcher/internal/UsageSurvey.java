package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.internal.UsageRequest;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Usage;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.UsageReport;
import io.swarm4j.model.UsageReport.Missing;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Executes one usage query on the leader. It requests samples from each relevant node, adds them to
 * the {@link UsageLedger}, and builds the report from the ledger.
 *
 * <p>A node that does not respond in time is listed as missing in the report, so one slow node
 * cannot fail the query. An instance holds the responses of one query and is confined to the
 * manager's loop.
 */
final class UsageSurvey {
  private static final Duration RETRY = Duration.ofMillis(100);

  private final UsageRequest.Sum query;
  private final Loop loop;
  private final ControlLoop writes;
  private final NodeStreams streams;
  private final UsageLedger ledger;
  private final UsageHandover handover;
  private final Instant at;
  private final MonotonicTime awaitNodesUntil;
  private final Map<NodeId, List<TaskId>> asked = new LinkedHashMap<>();
  private final Set<NodeId> waiting = new LinkedHashSet<>();
  private final Map<NodeId, List<Sample>> samples = new LinkedHashMap<>();
  private final Map<NodeId, Missing> missing = new LinkedHashMap<>();
  private final CompletableFuture<Void> allResponded = new CompletableFuture<>();
  private boolean concluded;
  private CompletionStage<Void> remembered = CompletableFuture.completedFuture(null);

  UsageSurvey(
      UsageRequest.Sum query,
      Loop loop,
      ControlLoop writes,
      NodeStreams streams,
      UsageLedger ledger,
      UsageHandover handover) {
    this.handover = handover;
    this.query = query;
    this.loop = loop;
    this.writes = writes;
    this.streams = streams;
    this.ledger = ledger;
    this.at = loop.now();
    // Sets the time until which queries to disconnected nodes are retried. This period is counted
    // from the election, because nodes may still be connecting to the new leader during it.
    this.awaitNodesUntil = handover.ledSince().plus(UsageRequest.LIMIT);
  }

  /**
   * Collects usage samples from the nodes, and returns a stage with the resulting report. The stage
   * completes once the state from which the report was computed is committed. It fails if this
   * manager loses leadership first.
   */
  CompletionStage<UsageReport> run(State state) {
    for (Task task : tasks(state)) {
      if (task.nodeId() != null && task.holdsNode()) {
        asked.computeIfAbsent(task.nodeId(), _ -> new ArrayList<>()).add(task.id());
      }
    }
    List<Node> nodes =
        state.nodes().stream()
            .filter(node -> asked.containsKey(node.id()) || mayBalance(node))
            .toList();
    nodes.forEach(node -> waiting.add(node.id()));
    Timer limit =
        loop.schedule(
            UsageRequest.LIMIT,
            () -> nodes.forEach(node -> failed(node, "did not answer in time")));
    nodes.forEach(this::ask);
    if (nodes.isEmpty()) {
      allResponded.complete(null);
    }
    return allResponded.thenCompose(_ -> {
      limit.cancel();
      return writes.submit(this::conclude).thenCompose(report -> remembered.thenApply(_ -> report));
    });
  }

  private static boolean mayBalance(Node node) {
    return node.role() == NodeRole.MANAGER || node.description().relay() != null;
  }

  private void ask(Node node) {
    if (node.status().state() == NodeState.DOWN) {
      failed(node, "is down");

    } else {
      UsageRequest measure = new UsageRequest.Measure(asked.getOrDefault(node.id(), List.of()));
      streams.open(
          node.id(),
          new TaskRequest.Meter(measure),
          0,
          part -> loop.execute(() -> handle(node, part)));
    }
  }

  private void handle(Node node, FromTask part) {
    if (part instanceof FromTask.Measured measured) {
      if (samples.putIfAbsent(node.id(), measured.samples()) != null) {
        return; // Ignore a duplicate message.
      }
      // Adds late samples to the usage totals, although this survey has already returned its
      // report. A node reports each new connection only once, so dropping the samples would lose
      // those connections.
      if (concluded) {
        writes.offer(tx -> {
          var _ = handover.share(tx, ledger.addSamples(tx, node.id(), measured.samples(), false));
        });
        return;
      }
      List<TaskId> silent = new ArrayList<>(asked.getOrDefault(node.id(), List.of()));
      silent.retainAll(Set.copyOf(measured.silent()));
      answered(node, "did not receive usage data from its runtime in time", silent);
    } else if (part instanceof FromTask.End end && end.outcome() instanceof Outcome.Failed) {
      if (waiting.contains(node.id()) && MonotonicTime.now(loop).isBefore(awaitNodesUntil)) {
        loop.schedule(RETRY, () -> ask(node));
      } else {
        failed(node, "is not connected to the leader");
      }
    }
  }

  private void failed(Node node, String why) {
    answered(node, why, asked.getOrDefault(node.id(), List.of()));
  }

  private void answered(Node node, String why, List<TaskId> unmeasured) {
    if (!waiting.remove(node.id())) {
      return;
    }
    if (!unmeasured.isEmpty()) {
      String reason = "node " + node.hostname() + " " + why;
      missing.put(node.id(), new Missing(node.id(), reason, unmeasured));
    }
    if (waiting.isEmpty()) {
      allResponded.complete(null);
    }
  }

  private UsageReport conclude(Transaction tx) {
    concluded = true;
    List<Sample> changed = new ArrayList<>();
    samples.forEach((node, its) -> changed.addAll(ledger.addSamples(tx, node, its, false)));
    if (query.checkpoint()) {
      ledger.checkpoint(tx);
    } else {
      remembered = handover.share(tx, changed);
    }
    return report(tx);
  }

  private List<Task> tasks(State state) {
    if (query.task() != null) {
      Task task = state.task(query.task());
      return task == null ? List.of() : List.of(task);
    }
    return query.service() != null ? state.tasksOf(query.service()) : within(state).tasks();
  }

  private State within(State state) {
    return query.scope() == null ? state : state.in(query.scope());
  }

  private UsageReport report(State state) {
    Sums sums = new Sums(state);
    Map<TaskId, Usage> present = currentUsage(state);
    Map<TaskId, Usage> tasks = new LinkedHashMap<>();
    for (Task task : tasks(state)) {
      Usage usage = cumulative(ledger.accountOf(state, task));
      usage = usage.plus(present.getOrDefault(task.id(), Usage.NONE));
      tasks.put(task.id(), usage);
      sums.add(task.scope(), task.serviceId(), usage);
    }
    if (query.task() == null) {
      for (UsageAccount account : ledger.accounts(state, query.scope())) {
        if (!tasks.containsKey(account.task())
            && (query.service() == null || query.service().equals(account.service()))) {
          sums.add(account.scope(), account.service(), cumulative(account));
        }
      }
    }
    List<Missing> gaps = new ArrayList<>();
    for (Missing gap : missing.values()) {
      List<TaskId> started = gap.tasks().stream().filter(id -> mayRun(state.task(id))).toList();
      if (!started.isEmpty()) {
        gaps.add(new Missing(gap.node(), gap.reason(), started));
      }
    }
    return new UsageReport(at, sums.total, sums.scopes, sums.services, tasks, gaps);
  }

  private static boolean mayRun(@Nullable Task task) {
    return task != null
        && task.holdsNode()
        && (task.state().isAfter(TaskState.READY) || task.desiredState().isAfter(TaskState.READY));
  }

  /**
   * Returns the current memory, processes and open connections of each task. The connections are
   * summed over all nodes, because several nodes can have connections to one task.
   */
  private Map<TaskId, Usage> currentUsage(State state) {
    Map<TaskId, Usage> present = new HashMap<>();
    samples.forEach((node, its) -> {
      for (Sample sample : its) {
        Task task = state.task(sample.task());
        if (task != null && task.holdsNode()) {
          boolean own = node.equals(task.nodeId());
          long memory = own ? sample.memoryBytes() : 0;
          long processes = own ? sample.processes() : 0;
          Usage now = new Usage(Duration.ZERO, memory, processes, sample.open(), 0);
          present.merge(task.id(), now, Usage::plus);
        }
      }
    });
    return present;
  }

  private static Usage cumulative(UsageAccount account) {
    return new Usage(Duration.ofNanos(account.cpuNanos()), 0, 0, 0, account.connections());
  }

  /** Accumulates the usage of the scopes and services that the query covers. */
  private final class Sums {
    final Map<String, Usage> scopes = new LinkedHashMap<>();
    final Map<ServiceId, Usage> services = new LinkedHashMap<>();
    Usage total = Usage.NONE;

    Sums(State state) {
      if (query.service() != null) {
        services.put(query.service(), Usage.NONE);
      } else if (query.task() == null) {
        for (Service service : within(state).services()) {
          if (!service.isRemoved() && !GuestServices.isGuest(service.spec())) {
            services.put(service.id(), Usage.NONE);
          }
        }
        scopes.put(query.scope() == null ? "" : query.scope(), Usage.NONE);
        if (query.scope() == null) {
          state.scopes().stream()
              .filter(scope -> !scope.isRemoved())
              .forEach(scope -> scopes.put(scope.name(), Usage.NONE));
        }
      }
    }

    void add(String scope, @Nullable ServiceId service, Usage usage) {
      total = total.plus(usage);
      scopes.computeIfPresent(scope, (_, sum) -> sum.plus(usage));
      if (service != null) {
        services.computeIfPresent(service, (_, sum) -> sum.plus(usage));
      }
    }
  }
}
