package io.swarm4j.internal.nodes;

import io.swarm4j.DrainProgress;
import io.swarm4j.MovePlan;
import io.swarm4j.NodeAccount;
import io.swarm4j.NodeOptions;
import io.swarm4j.Nodes;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.Volumes;
import io.swarm4j.dispatcher.internal.Orphans;
import io.swarm4j.internal.admission.LabelCheck;
import io.swarm4j.internal.admission.ManagerQuorum;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.calls.OptimisticUpdates;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.explain.LeavingTasks;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.plan.DryRun;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Drain;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.volume.internal.StorageClaims;
import io.swarm4j.volume.internal.TransferPlans;
import io.swarm4j.volume.internal.VolumeFindings;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Nodes}. Node objects are changed in transactions on the leader, and nodes in
 * this JVM are started and halted directly.
 */
public record NodesApi(Host host) implements Nodes {
  private static final Logger LOG = LoggerFactory.getLogger(NodesApi.class);
  private static final Duration JOIN_LIMIT = Duration.ofSeconds(30);

  @Override
  public Node join(NodeOptions options) {
    return host.waiting().join(joinAsync(options), JOIN_LIMIT.plusSeconds(5));
  }

  @Override
  public CompletionStage<Node> joinAsync(NodeOptions options) {
    return host.nodes()
        .startNode(options)
        .thenCompose(id ->
            host.watches()
                .awaitAsync(
                    view -> {
                      Node node = view.node(id);
                      return node == null || node.status().state() == NodeState.READY;
                    },
                    JOIN_LIMIT)
                .thenApply(_ ->
                    Objects.requireNonNull(
                        host.known().node(id), "the node was removed while it joined")));
  }

  @Override
  public void halt(String node) {
    UpdateCall.refuseBlocking();
    NodeId id = get(node).id();
    if (!host.nodes().haltNode(id)) {
      throw new NotFoundException("node " + node + " does not run in this JVM");
    }
    // The managers detect the broken connection slightly later. Wait for that, so that subsequent
    // calls no longer see the node as ready.
    host.watches()
        .await(
            view -> {
              Node halted = view.node(id);
              return halted == null || halted.status().state() != Node.NodeState.READY;
            },
            JOIN_LIMIT);
  }

  @Override
  public Node update(String node, UnaryOperator<NodeSpec> change) {
    return host.join(updateAsync(node, change));
  }

  @Override
  public CompletionStage<Node> updateAsync(String node, UnaryOperator<NodeSpec> change) {
    return host.updates()
        .run(
            new OptimisticUpdates.Update<NodeSpec, Node>(
                "node " + node,
                state -> Lookup.TO_CHANGE.node(state, node).spec(),
                change,
                spec ->
                    CompletableFuture.completedFuture(
                        tx -> specify(tx, Lookup.TO_CHANGE.node(tx, node), spec))));
  }

  private Node specify(Transaction tx, Node present, NodeSpec spec) {
    if (present.role() == Node.NodeRole.MANAGER && spec.role() == Node.NodeRole.WORKER) {
      ManagerQuorum.requireWithout(tx, present);
    }
    if (present.spec().role() != spec.role()) {
      if (!host.nodes().areProcesses()) {
        throw new ConflictException(
            "nodes of an embedded swarm keep the role that they were started with; nodes that are"
                + " processes are promoted and demoted while they run");
      }
    }
    if (spec.equals(present.spec())) {
      return present;
    }
    if (!spec.labels().equals(present.spec().labels())) {
      SpecValidator.nodeLabels(spec.labels());
      LabelCheck.node(spec.labels(), present.spec().labels());
    }
    return tx.put(present.withSpec(spec));
  }

  @Override
  public Node update(String node, long version, NodeSpec spec) {
    return host.join(updateAsync(node, version, spec));
  }

  @Override
  public CompletionStage<Node> updateAsync(String node, long version, NodeSpec spec) {
    return host.submit(tx -> {
      Node present = Lookup.TO_CHANGE.node(tx, node);
      if (present.meta().version() != version) {
        throw ConflictException.outOfSequence(
            "node", present.hostname(), version, present.meta().version());
      }
      return specify(tx, present, spec);
    });
  }

  @Override
  public Optional<DrainProgress> drainProgress(String node) {
    View view = host.view();
    return progress(view, Lookup.TO_READ.node(view, node));
  }

  private Optional<DrainProgress> progress(View view, Node node) {
    Drain drain = node.drain();
    return drain == null
        ? Optional.empty()
        : Optional.of(
            new DrainProgress(
                node.hostname(),
                drain.since(),
                drain.until(),
                drain.tasks(),
                new LeavingTasks(view, host.placement(), host.now()).from(node),
                VolumeFindings.ofDrain(Confinement.whole(view), node),
                TransferPlans.isEmptied(node)));
  }

  @Override
  public boolean awaitDrained(String node, Duration timeout) {
    NodeId id = get(node).id();
    host.watches().await(view -> isOver(view, id), timeout);
    return reportDrain(host.view(), id);
  }

  @Override
  public CompletionStage<Boolean> awaitDrainedAsync(String node, Duration timeout) {
    NodeId id = get(node).id();
    return host.watches()
        .awaitAsync(view -> isOver(view, id), timeout)
        .thenApply(_ -> reportDrain(host.known(), id));
  }

  /** Returns whether the node has been emptied. If not, logs what its tasks are waiting for. */
  private boolean reportDrain(View view, NodeId id) {
    Node node = view.node(id);
    if (node != null && !isOver(view, id)) {
      progress(view, node)
          .ifPresent(progress -> LOG.warn("the wait for a drain has timed out; {}", progress));
    }
    return isEmptied(view, id);
  }

  private static boolean isOver(View view, NodeId id) {
    return !isDrained(view, id) || isEmptied(view, id);
  }

  private static boolean isEmptied(View view, NodeId id) {
    Node node = view.node(id);
    return node != null
        && isDrained(view, id)
        && LeavingTasks.isEmpty(view, id)
        && (!TransferPlans.isEmptied(node)
            || TransferPlans.onlyOn(Confinement.whole(view), node).isEmpty());
  }

  private static boolean isDrained(View view, NodeId id) {
    Node node = view.node(id);
    return node != null && node.spec().availability() == Availability.DRAIN;
  }

  @Override
  public MovePlan plan(String node, UnaryOperator<NodeSpec> change) {
    View view = host.view();
    Node present = Lookup.TO_READ.node(view, node);
    try (DryRun dryRun = new DryRun(view, host.options())) {
      return dryRun.plan(
          present, tx -> specify(tx, Lookup.TO_READ.node(tx, node), change.apply(present.spec())));
    }
  }

  @Override
  public Volumes volumes(String node) {
    NodeId id = Lookup.TO_READ.node(host.known(), node).id();
    return new GuardedVolumes(host, node, id, ownVolumes(id));
  }

  @Override
  public void remove(String node, boolean force) {
    host.join(removeAsync(node, force));
  }

  @Override
  public CompletionStage<@Nullable Void> removeAsync(String node, boolean force) {
    return host.call(context -> remove(context, node, force));
  }

  private CompletionStage<@Nullable Void> remove(
      RequestContext context, String node, boolean force) {
    return host.submit(
            context,
            tx -> {
              Node present = Lookup.TO_CHANGE.node(tx, node);
              if (present.role() == Node.NodeRole.MANAGER) {
                throw new ConflictException(
                    "node "
                        + present.hostname()
                        + " is a cluster manager and is a member of the raft cluster. It must be"
                        + " demoted to worker before removal");
              }
              if (!force && present.status().state() == NodeState.READY) {
                throw new ConflictException(
                    "node "
                        + node
                        + " is not down and can't be removed; stop it first, or use force");
              }
              if (force) {
                Orphans.orphanAll(
                    tx, present.id(), "Task belonged to a node that has been deleted");
              } else if (tx.tasksOn(present.id()).stream()
                  .anyMatch(task -> StorageClaims.needsFence(tx, task))) {
                throw new ConflictException(
                    "node "
                        + node
                        + " may still run a single writer, and has not been fenced yet; wait for the fence command, or switch the machine off and use force");
              }
              tx.delete(present.id());
              return present.id();
            })
        // Halts the node on a callback thread, because halting blocks.
        .thenAcceptAsync(host.nodes()::haltNode, host.watches().callbacks());
  }

  @Override
  public Node get(String node) {
    return Lookup.TO_READ.node(host.view(), node);
  }

  @Override
  public NodeAccount explain(String node) {
    View view = host.view();
    return explain(Lookup.TO_READ.node(view, node), view);
  }

  @Override
  public NodeAccount explain(Node node, View state) {
    return host.judgementsOf(state).of(node);
  }

  @Override
  public List<Node> list() {
    return host.view().nodes().stream().sorted(Comparator.comparing(Node::hostname)).toList();
  }

  @Override
  public List<Task> tasks(String node) {
    return host.view().tasksOn(get(node).id()).stream()
        .sorted(
            Comparator.comparing((Task task) -> task.meta().createdAt())
                .reversed()
                .thenComparing(Task::id))
        .toList();
  }

  private Volumes ownVolumes(NodeId node) {
    Runtime runtime = host.nodes().runtimes().get(node);
    if (runtime == null) {
      throw new UnavailableException(
          "node "
              + node
              + " does not run in this process; access its volumes through the API of that node");
    }
    return runtime.volumes();
  }
}
