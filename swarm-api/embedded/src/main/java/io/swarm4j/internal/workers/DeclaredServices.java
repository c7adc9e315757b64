package io.swarm4j.internal.workers;

import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a service for each singleton, sharded worker and job that an application declares in
 * code with {@link io.swarm4j.Workers}. Each node reports its declarations to the leader in its
 * node description.
 *
 * <p>Only a manager's declaration can define a service, because a worker node could otherwise grant
 * itself access to every secret. A worker node's declaration counts only if a manager has the same
 * declaration. The declarations of a node that is down continue to count until its tasks become
 * {@code ORPHANED}.
 *
 * <p>If a declaration changes its kind or its number of shards, the service is replaced. Each new
 * task then waits until all tasks of the old service have stopped.
 */
public final class DeclaredServices implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(DeclaredServices.class);

  private final RenameWarnings renames = new RenameWarnings();
  private Map<Payload, Optional<Declaration>> decoded = Map.of();
  private Map<String, String> refusals = Map.of();
  private Map<NodeId, Absence> absences = new HashMap<>();

  /**
   * Whether the swarm has any declared workers, either in a node's description or as a service.
   * Declared workers are the singletons, shards and jobs that an application defines in code. While
   * this is false, changes of nodes are ignored.
   */
  private boolean inUse;

  @SuppressWarnings("NullAway.Init") // Initialized by begin, which is called first.
  private Control control;

  /**
   * Returns whether the leader may be about to create a service with the given name. The leader
   * creates a service for each singleton, set of shards and job that an application declares. The
   * result is true if a node has declared this name, or if a node has not reported its declarations
   * yet.
   */
  public static boolean isExpected(State state, String name) {
    return state.nodes().stream().anyMatch(DeclaredServices::isAwaited)
        || state.nodes().stream()
            .flatMap(node -> node.description().declared().stream())
            .flatMap(encoded -> read(encoded).stream())
            .anyMatch(declaration -> declaration.key().equalsIgnoreCase(name));
  }

  /**
   * Returns whether a node has joined but has not reported its description yet. Until it does, it
   * is unknown which singletons, shards and jobs the node's application defines in code.
   */
  private static boolean isAwaited(Node node) {
    NodeState state = node.status().state();
    return node.description().images() == null
        && (state == NodeState.UNKNOWN || state == NodeState.DISCONNECTED);
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    if (isUsedIn(tx)) {
      check(tx);
    }
  }

  private static boolean isUsedIn(State state) {
    for (Node node : state.nodes()) {
      if (!node.description().declared().isEmpty()) {
        return true;
      }
    }
    for (Service service : state.in(Scope.DEFAULT).services()) {
      if (WorkerLabels.isWorker(service.spec())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    if (changes.stream().anyMatch(this::matters)) {
      check(tx);
    }
  }

  private boolean matters(Change change) {
    if (change.latest() instanceof Node node) {
      return inUse || !node.description().declared().isEmpty();
    }
    if (change.latest() instanceof Service service) {
      return (change.after() == null || service.isRemoved())
          && (WorkerLabels.isWorker(service.spec()) || !refusals.isEmpty());
    }
    return inUse
        && (change.latest() instanceof Cluster
            || (!refusals.isEmpty() && !(change.latest() instanceof Task)));
  }

  private void check(Transaction tx) {
    Map<String, Candidates> declared = declarations(tx);
    List<Service> workers =
        tx.in(Scope.DEFAULT).services().stream()
            .filter(service -> WorkerLabels.isWorker(service.spec()))
            .toList();
    inUse = !decoded.isEmpty() || !workers.isEmpty();
    // Checks whether every joining node has reported the singletons, shards and jobs that its
    // application declares. Their services are created and removed only after that. Nodes that
    // start together thus get equal shares of the tasks, and the services survive when one node
    // replaces another.
    boolean complete = tx.nodes().stream().noneMatch(DeclaredServices::isAwaited);
    boolean understood =
        hasDescribedManager(tx) && decoded.values().stream().allMatch(Optional::isPresent);
    for (Service worker : workers) {
      if (complete && understood && !worker.isRemoved() && !declared.containsKey(key(worker))) {
        LOG.info("no node declares the worker {} any more: it is removed", worker.name());
        tx.put(worker.withRemoved(tx.now()));
      }
    }
    Map<String, String> refused = new HashMap<>();
    declared.forEach((name, candidates) -> {
      try {
        if (complete || tx.serviceNamed(name) != null) {
          keep(tx, name, candidates);
        }
      } catch (SwarmException refusal) {
        refused.put(name, String.valueOf(refusal.getMessage()));
        if (!Objects.equals(refusal.getMessage(), refusals.get(name))) {
          LOG.error("the declaration of worker {} is refused: {}", name, refusal.getMessage());
        }
      }
    });
    refusals = refused;
    renames.check(declared);
  }

  /**
   * Checks whether any manager has reported its declarations. After a restore, the only manager is
   * a new node, which is down and reports nothing for as long as its application is starting.
   */
  private static boolean hasDescribedManager(State state) {
    return state.nodes().stream()
        .filter(node -> node.role() == Node.NodeRole.MANAGER)
        .anyMatch(node ->
            node.description().images() != null || node.status().state() == NodeState.READY);
  }

  private Map<String, Candidates> declarations(Transaction tx) {
    Map<String, Candidates> declared = new TreeMap<>();
    Map<Payload, Optional<Declaration>> known = new HashMap<>();
    Map<NodeId, Absence> absent = new HashMap<>();
    Set<Payload> ofManagers = new HashSet<>();
    for (Node node : tx.nodes()) {
      if (node.role() == Node.NodeRole.MANAGER || MemberReplacement.isReplaced(tx, node.id())) {
        ofManagers.addAll(node.description().declared());
      }
    }
    for (Node node : tx.nodes()) {
      List<Payload> own =
          node.description().declared().stream().filter(ofManagers::contains).toList();
      if (!own.isEmpty() && node.status().state() == NodeState.DOWN) {
        Absence absence = absences.remove(node.id());
        if (absence == null || !absence.since.equals(node.status().since())) {
          absence = new Absence(node.status().since(), tx.cluster().spec().orphanAfter());
        }
        absent.put(node.id(), absence);
        if (absence.expired) {
          continue;
        }
      }
      for (Payload encoded : own) {
        known
            .computeIfAbsent(
                encoded, each -> decoded.containsKey(each) ? decoded.get(each) : read(each))
            .ifPresent(each ->
                declared.computeIfAbsent(each.key(), _ -> new Candidates()).add(each, node));
      }
    }
    decoded = known;
    absences.values().forEach(ended -> ended.timer.cancel());
    absences = absent;
    return declared;
  }

  /**
   * A timer for a node that this leader has seen as down. The node's application has declared
   * singletons, shards or jobs in code. When the timer expires, the leader starts to ignore the
   * node's declarations.
   */
  private final class Absence {
    private final Instant since;
    private final Timer timer;
    private boolean expired;

    Absence(Instant since, Duration limit) {
      this.since = since;
      this.timer = control.after(limit, this::expire);
    }

    private void expire(Transaction tx) {
      expired = true;
      check(tx);
    }
  }

  private static Optional<Declaration> read(Payload encoded) {
    try {
      return Optional.of(Declaration.decode(encoded))
          .filter(declaration -> WorkerLabels.isWorker(declaration.spec()));
    } catch (SwarmException unreadable) {
      LOG.warn("a node declares a worker that only a later version can read", unreadable);
      return Optional.empty();
    }
  }

  private void keep(Transaction tx, String name, Candidates candidates) {
    Service present = tx.serviceNamed(name);
    if (present != null && !WorkerLabels.isWorker(present.spec())) {
      throw new ConflictException(
          "service "
              + present.name()
              + " exists and is not a worker; remove the service, or rename the worker");
    }
    ServiceSpec spec = candidates.choose(present == null ? null : present.spec());
    spec = WorkerPauses.inherit(tx, present, spec);
    boolean replaces = present != null && !image(present.spec()).equals(image(spec));
    if (present != null && spec.equals(present.spec())) {
      return;
    }

    new SpecValidator(tx.in(Scope.DEFAULT), _ -> List.of(), List.of())
        .declaredService(present, spec);
    if (present != null && !replaces) {
      ServiceWrites.update(tx, present, spec);
      return;
    }
    if (present != null) {
      LOG.info("worker {} changes from {} to {}", name, image(present.spec()), image(spec));
      tx.put(present.withRemoved(tx.now()));
    }
    tx.put(Service.create(control.ids().service(), spec));
  }

  private static String key(Service service) {
    return service.name().toLowerCase(Locale.ROOT);
  }

  private static String image(ServiceSpec spec) {
    return spec.task().container().image();
  }

  @Override
  public void end() {
    decoded = Map.of();
    refusals = Map.of();
    absences.clear();
    renames.check(Map.of());
    inUse = false;
  }
}
