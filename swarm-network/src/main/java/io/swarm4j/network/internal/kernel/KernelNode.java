package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.LanNetworks;
import io.swarm4j.network.internal.dataplane.AppliedRevision;
import io.swarm4j.network.internal.dns.Askers.Outlook;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelPlanner.ConnectedContainer;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the kernel of one node in sync with the swarm's state. It computes a {@link KernelConfig}
 * from the state and the local tasks, and passes it to a {@link KernelPlane}.
 *
 * <p>This class owns the planner, the network namespaces of the local tasks, and the callers that
 * wait for a configuration. Only one configuration is applied at a time. Changes that arrive in the
 * meantime are combined into the next configuration, so the kernel may skip revisions. A failed
 * configuration is retried every second.
 *
 * <p>The state is confined to the loop that is passed to the constructor. {@link #reset} and the
 * listener's methods must be called on that loop. All other methods are thread-safe.
 */
public final class KernelNode {
  private static final Logger log = LoggerFactory.getLogger(KernelNode.class);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration ENCRYPTION_RETRY = Duration.ofSeconds(30);

  private final NodeId node;
  private final KernelPlane plane;
  private final Consumer<Map<NetworkId, Overlay>> onOverlays;
  private final Loop loop;
  private final KernelPlanner intended;
  private final Map<TaskId, NetworkNamespace> namespaces = new TreeMap<>();

  /**
   * The latest network namespace that was passed to {@link #joined} for each task. The setup of a
   * namespace is asynchronous. It is skipped if this map shows that the task has left the namespace
   * in the meantime.
   */
  private final Map<TaskId, NetworkNamespace> joining = new TreeMap<>();

  private final AppliedRevision applied = new AppliedRevision();

  /**
   * Lets callers wait until a change on this node, such as the start of a task, has been applied to
   * the kernel. These changes are numbered separately, because they do not advance the revision of
   * the swarm's state.
   */
  private final AppliedRevision local = new AppliedRevision();

  private final ConnectedTasks connected;
  private final List<Ready> waiting = new ArrayList<>();

  /** Opens the name server before the first configuration; null if that is not needed any more. */
  private @Nullable Function<Map<NetworkId, Ip>, CompletionStage<?>> firstListen;

  private boolean awaitsNameServer;

  /** The containers whose DNS queries the applied configuration sends to no other node. */
  private List<LocalTask> askingThisNode = List.of();

  private volatile View view;
  private volatile List<Overlay> overlays = List.of();
  private volatile Set<MissingInterface> missing = Set.of();
  private volatile Map<TaskId, Outlook> outlooks = Map.of();
  private volatile String obstacle = "";
  private long generation;
  private boolean dirty = true;
  private boolean hasBegun;
  private @Nullable KernelConfig applying;
  private boolean retrying;
  private boolean retryingEncryption;
  private boolean encryptionCheckDue;

  /** The reason why the applied configuration omits encrypted networks; empty if it omits none. */
  private String noEncryption = "";

  private record Ready(Task task, CompletableFuture<Map<NetworkId, Overlay>> done) {}

  /**
   * Creates an instance. Call {@link #reset} to apply the first configuration.
   *
   * @param loop the loop on which this object runs; it is never blocked
   * @param onOverlays is called on the loop with the applied overlay networks whenever their
   *     bridges or the node's addresses on them change
   */
  public KernelNode(
      NodeId node,
      KernelPlane plane,
      Loop loop,
      View start,
      Consumer<Map<NetworkId, Overlay>> onOverlays) {
    this.node = node;
    this.plane = plane;
    this.onOverlays = onOverlays;
    this.loop = loop;
    this.view = start;
    this.connected = new ConnectedTasks(loop);
    this.intended = new KernelPlanner(node, start);
  }

  /**
   * Returns a listener that applies each commit to this node. The listener must be called on this
   * node's loop.
   *
   * @param onLost is run if the listener has fallen behind the change feed and missed commits
   */
  public ChangeFeed.Listener listener(Runnable onLost) {
    return new ChangeFeed.Listener() {
      @Override
      public void changed(Commit commit, List<Change> changes) {
        follow(commit);
      }

      @Override
      public void lost(long revision) {
        onLost.run();
      }
    };
  }

  /**
   * Recomputes and applies the whole configuration from a state. Must be called on this node's
   * loop.
   */
  public void reset(View state) {
    findInterfaces();
    view = state;
    intended.reset(state);
    hasBegun = true;
    dirty = true;
    apply();
  }

  /**
   * Reads the host's interfaces again, and recomputes and applies the configuration from the newest
   * state.
   */
  public void refresh() {
    loop.execute(() -> reset(view));
  }

  /**
   * Sets the prefixes that the tasks of tenants may not reach beside the private ones, and the
   * exceptions for all tenants. Any thread may call this method.
   */
  public void confine(List<Subnet> closed, List<Subnet> allowed) {
    loop.execute(() -> {
      intended.confine(closed, allowed);
      dirty = true;
      if (hasBegun) {
        apply();
      }
    });
  }

  /**
   * Returns the error message of the last attempt to apply a configuration, or an empty string if
   * that attempt succeeded.
   */
  public String obstacle() {
    return obstacle;
  }

  /**
   * Reads the host's interfaces and their addresses asynchronously. They are needed for ports that
   * are bound to an interface.
   */
  private void findInterfaces() {
    plane.interfaces().thenAccept(found -> loop.execute(() -> updateInterfaces(found)));
  }

  private void updateInterfaces(Map<String, List<Ip>> found) {
    if (intended.know(found)) {
      dirty = true;
      apply();
    }
  }

  private void follow(Commit commit) {
    view = commit.after();
    dirty |= intended.apply(commit.changes(), view);
    apply();
  }

  private void apply() {
    if (applying != null || awaitsNameServer || view.revision() == 0) {
      // Do nothing while another configuration is being applied, or before the node has received
      // the swarm's state. In the second case, a restarted node keeps its earlier kernel
      // configuration.
      return;
    }
    if (!dirty) {
      reached(view.revision());
      return;
    }
    KernelConfig config = intended.config(view, namespaces);
    if (firstListen != null) {
      listenFirst(firstListen, config);
      return;
    }
    dirty = false;
    missing = intended.missing();
    outlooks = intended.outlooks();
    if (config.revision() < applied.revision()) {
      // The node has changed to a Raft group with lower revisions, which the plane would ignore.
      applied.rewind();
      plane.startOver();
    }
    applying = config;
    long asOf = generation;
    if (encryptionCheckDue) {
      encryptionCheckDue = false;
      plane.checkEncryption();
    }
    plane
        .apply(config)
        .whenComplete((_, failure) -> loop.execute(() -> finish(config, asOf, failure)));
  }

  private void listenFirst(
      Function<Map<NetworkId, Ip>, CompletionStage<?>> listen, KernelConfig config) {
    firstListen = null;
    awaitsNameServer = true;
    Map<NetworkId, Ip> addresses = new TreeMap<>();
    byNetwork(view, config.overlays())
        .forEach((id, overlay) -> addresses.put(id, overlay.address()));
    listen
        .apply(addresses)
        .whenComplete((_, _) ->
            loop.execute(() -> {
              awaitsNameServer = false;
              apply();
            }));
  }

  private void finish(KernelConfig config, long asOf, @Nullable Throwable failure) {
    applying = null;
    obstacle = failure == null ? "" : Failures.message(failure);
    if (failure == null) {
      List<String> before = bridges();
      noteEncryption(config);
      overlays = (noEncryption.isEmpty() ? config : config.withoutEncrypted()).overlays();
      if (!bridges().equals(before)) {
        onOverlays.accept(byNetwork(view, overlays));
      }
      askingThisNode =
          config.tasks().stream().filter(task -> !(task.detour() instanceof ToOtherNode)).toList();
      local.reached(asOf);
      reached(config.revision());
      retryLater();
      apply();
    } else {
      log.warn(
          "node {} could not apply the network configuration of revision {} to the kernel, and will"
              + " retry",
          node,
          config.revision(),
          failure);
      dirty = true;
      loop.schedule(RETRY, this::apply);
    }
  }

  /**
   * Records whether the plane has left out encrypted networks. In that case the host is checked
   * again later, because the operator may install what it lacks.
   */
  private void noteEncryption(KernelConfig config) {
    String lack =
        config.overlays().stream().anyMatch(Overlay::encrypted) ? plane.noEncryption() : "";
    if (!lack.isEmpty() && !lack.equals(noEncryption)) {
      log.warn("node {} does not connect to encrypted networks, because {}", node, lack);
    }
    noEncryption = lack;
    if (!lack.isEmpty() && !retryingEncryption) {
      retryingEncryption = true;
      loop.schedule(
          ENCRYPTION_RETRY,
          () -> {
            retryingEncryption = false;
            encryptionCheckDue = true;
            dirty = true;
            apply();
          });
    }
  }

  private void reached(long revision) {
    applied.reached(revision);
    waiting.removeIf(this::completeIfReady);
  }

  /**
   * Schedules a retry if published ports are blocked by host programs or missing interfaces,
   * because either cause may go away.
   */
  private void retryLater() {
    if (!retrying && !(plane.held().isEmpty() && missing.isEmpty())) {
      retrying = true;
      loop.schedule(RETRY, this::retry);
    }
  }

  private void retry() {
    retrying = false;
    if (!missing.isEmpty()) {
      findInterfaces();
    }
    if (!plane.held().isEmpty()) {
      dirty = true;
      apply();
    }
    retryLater();
  }

  /** Returns the published ports that are not open because other programs on the host use them. */
  public List<PublishedPort> held() {
    return plane.held();
  }

  /**
   * Returns the published ports that are not open because they are bound to an interface that does
   * not exist.
   */
  public Set<MissingInterface> missing() {
    return missing;
  }

  private boolean completeIfReady(Ready ready) {
    for (Attachment attachment : ready.task().attachments()) {
      Network network = view.network(attachment.network());
      if (!noEncryption.isEmpty() && network != null && network.spec().encrypted()) {
        String message =
            "this node cannot encrypt the network "
                + network.name()
                + ", because "
                + noEncryption
                + "; install what is missing, or keep the service off this node with a constraint";
        ready.done().completeExceptionally(new KernelException(message));
        return true;
      }
    }
    return isReady(ready.task()) && ready.done().complete(overlaysFor(ready.task()));
  }

  /**
   * Returns whether the kernel has all of the task's networks set up with this node's current
   * addresses. If a new configuration is being applied, it must contain these addresses too.
   *
   * <p>It is not enough that a network exists in the kernel, because the node's address on it may
   * be outdated. The node gives up that address when its last task leaves the network, and gets a
   * new address for the next task.
   */
  private boolean isReady(Task task) {
    Task known = view.task(task.id());
    Node self = view.node(node);
    if (known == null || self == null || !node.equals(known.nodeId())) {
      // The task is not ready, because this node's copy of the swarm's state does not yet show the
      // task as assigned to this node.
      return false;
    }
    KernelConfig next = applying;
    return known.attachments().stream()
        .filter(attachment -> !LanNetworks.isOnLan(view, attachment.network()))
        .allMatch(attachment ->
            self.attachments().stream()
                .filter(own -> own.network().equals(attachment.network()))
                .filter(own -> own.address().isV4() == attachment.address().isV4())
                .anyMatch(
                    own -> has(overlays, own) && (next == null || has(next.overlays(), own))));
  }

  private boolean has(List<Overlay> present, Attachment own) {
    Network network = view.network(own.network());
    return network != null
        && present.stream()
            .anyMatch(overlay -> overlay.vni() == network.vni() && overlay.isAt(own.address()));
  }

  private @Nullable Overlay overlay(NetworkId id, List<Overlay> among) {
    Network network = view.network(id);
    for (Overlay overlay : among) {
      if (network != null && overlay.vni() == network.vni()) {
        return overlay;
      }
    }
    return null;
  }

  /**
   * Waits until this node has a bridge for each of the task's networks. The returned stage then
   * completes with the node's overlay networks. It fails with a {@link KernelException} if the host
   * cannot encrypt one of the task's networks.
   *
   * <p>If the task belongs to a tenant, the result contains only that tenant's networks. Such a
   * task is connected to the ingress network later, by {@link #started}.
   */
  public CompletionStage<Map<NetworkId, Overlay>> ready(Task task) {
    CompletableFuture<Map<NetworkId, Overlay>> done = new CompletableFuture<>();
    loop.execute(() -> {
      Ready ready = new Ready(task, done);
      if (!completeIfReady(ready)) {
        waiting.add(ready);
      }
    });
    return done;
  }

  private Map<NetworkId, Overlay> overlaysFor(Task task) {
    return byNetwork(task.scope().isEmpty() ? view : view.in(task.scope()), overlays);
  }

  private List<String> bridges() {
    return overlays.stream().map(overlay -> overlay.bridge() + overlay.address()).toList();
  }

  private Map<NetworkId, Overlay> byNetwork(View state, List<Overlay> among) {
    Map<NetworkId, Overlay> byNetwork = new TreeMap<>();
    for (Network network : state.networks()) {
      Overlay overlay = overlay(network.id(), among);
      if (overlay != null) {
        byNetwork.put(network.id(), overlay);
      }
    }
    return byNetwork;
  }

  /**
   * Reports that a task has a network namespace, and configures that namespace.
   *
   * @return a stage that completes once the task can reach services through their virtual addresses
   */
  public CompletionStage<Void> started(TaskId task, NetworkNamespace namespace) {
    return CompletableFuture.supplyAsync(() -> enter(task, namespace), loop)
        .thenCompose(done -> done);
  }

  private CompletionStage<Void> enter(TaskId task, NetworkNamespace namespace) {
    namespaces.put(task, namespace);
    return applyLocalChange()
        .thenRun(() -> {
          if (namespace.equals(namespaces.get(task))) {
            connected.add(task, namespace);
          }
        });
  }

  /**
   * Makes the first DNS queries of a starting container wait until {@link #joined} has configured
   * the container's network namespace. This method blocks.
   *
   * @param asksEngine whether the container is configured to use another DNS server, so that its
   *     queries must be redirected to this node's server
   * @return true on success. The result is false if the task's network is not set up yet, if {@code
   *     namespace} is still the host's namespace, or if it no longer exists
   */
  public boolean starting(TaskId task, NetworkNamespace namespace, boolean asksEngine) {
    Task known = view.task(task);
    Overlay overlay =
        known == null || known.attachments().isEmpty()
            ? null
            : overlay(known.attachments().getFirst().network(), overlays);
    if (overlay == null || !plane.isSeparateFromHost(namespace)) {
      return false;
    }
    connected.expect(task, namespace);
    try {
      if (asksEngine) {
        plane.redirectDns(namespace, overlay.address());
      }
      return true;
    } catch (KernelException gone) {
      log.debug(
          "cannot yet redirect the DNS queries of task={} to the node's name server", task, gone);
      return false;
    }
  }

  /**
   * Returns a stage that completes once a task can reach services through their virtual addresses,
   * or after a timeout of a few seconds. The task's program starts slightly before the services are
   * reachable, and a connection that it opens in that interval is lost.
   */
  public CompletionStage<Void> connected(TaskId task) {
    return connected.await(task);
  }

  /**
   * Configures the network namespace of a container that was connected to the task's network after
   * the container was created. Use this method instead of {@link #started} for such a container.
   * The container may have several tasks, one for each network that it is connected to.
   *
   * @param server the address to which the Docker Engine forwards the container's DNS queries, or
   *     null if there is none. It is a current or former address of this node
   * @return a stage that completes once the container can resolve and reach services
   */
  public CompletionStage<Void> joined(
      TaskId task, NetworkNamespace namespace, @Nullable Ip server) {
    loop.execute(() -> joining.put(task, namespace));
    return plane
        .resolverIn(namespace)
        .thenComposeAsync(
            found -> {
              if (!namespace.equals(joining.get(task))) {
                // Does not configure this network namespace, because it is outdated. The task has
                // left it in the meantime, or the container has restarted in another namespace.
                return applyLocalChange();
              }
              intended.know(
                  task, found.map(each -> new ConnectedContainer(server, each)).orElse(null));
              return enter(task, namespace);
            },
            loop);
  }

  /**
   * Records which ports of a task's container are published by the Docker Engine instead of by the
   * swarm. The engine's proxy for these ports runs on the host, so the host needs a route to them.
   */
  public void proxied(TaskId task, Set<Integer> ports) {
    loop.execute(() -> {
      if (intended.proxy(task, Set.copyOf(ports))) {
        applyLocalChange();
      }
    });
  }

  /**
   * Returns the networks and the fallback resolver to use for DNS queries from the task's
   * container. These settings exist only if the container is shared by several tasks, or its DNS
   * queries are redirected. For any other container the result is null, and the container can
   * resolve only the names on its task's networks.
   */
  public @Nullable Outlook outlook(TaskId task) {
    return outlooks.get(task);
  }

  /** Reports that a task's network namespace no longer exists, or will never be created. */
  public void ended(TaskId task) {
    left(task);
  }

  /**
   * Reports that a task has left its network namespace, which may continue to exist.
   *
   * @return a stage that completes once the task's rules have been removed from the namespace
   */
  public CompletionStage<Void> left(TaskId task) {
    plane.forget(task.toString());
    return CompletableFuture.supplyAsync(() -> leave(task), loop).thenCompose(done -> done);
  }

  private CompletionStage<Void> leave(TaskId task) {
    NetworkNamespace namespace = namespaces.remove(task);
    joining.remove(task);
    connected.remove(task);
    intended.know(task, null);
    intended.proxy(task, Set.of());
    waiting.removeIf(ready -> ready.task().id().equals(task) && ready.done().cancel(false));
    if (namespace == null || namespaces.containsValue(namespace)) {
      return applyLocalChange();
    }
    CompletionStage<Void> vacated = plane.vacate(namespace);
    return applyLocalChange().thenCompose(_ -> vacated);
  }

  private CompletionStage<Void> applyLocalChange() {
    dirty = true;
    CompletionStage<Void> done = local.whenReached(++generation);
    apply();
    return done;
  }

  /**
   * Compares the kernel's actual configuration with the configuration for the newest state.
   *
   * @param repair whether to fix any differences, and to recompute the configuration from the state
   * @return a stage with the differences that were found before any repair; it fails with a {@link
   *     KernelException} if the kernel cannot be inspected
   */
  public CompletionStage<List<Difference>> diagnose(boolean repair) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    loop.execute(() -> inForce(view.revision()).thenRun(() -> reached.complete(null)));
    return reached
        .thenCompose(_ -> plane.diagnose(repair))
        .thenApply(found -> {
          if (repair && !found.isEmpty()) {
            refresh();
          }
          return found;
        });
  }

  /**
   * Repairs the Linux bridges of the overlay networks after the Docker Engine has created or
   * removed one of its networks.
   *
   * <p>If the Docker Engine creates a network just after this node has removed the overlay's
   * bridge, the engine creates the bridge itself. When the engine later removes that network, it
   * deletes the bridge too, even if the overlay is using the bridge again.
   *
   * @return a stage that completes once the bridges are intact, or a complete reconfiguration has
   *     been scheduled
   */
  public CompletionStage<Void> restoreBridges() {
    return plane
        .restoreBridges()
        .exceptionally(_ -> {
          loop.execute(this::applyLocalChange);
          return null;
        });
  }

  private List<String> tasksAskingThisNode() {
    List<String> names = new ArrayList<>();
    namespaces.forEach((id, namespace) -> {
      Task task = view.task(id);
      if (task != null
          && task.isDesiredAlive()
          && !task.state().isTerminal()
          && !task.attachments().isEmpty()
          && askingThisNode.stream().anyMatch(each -> each.namespace().equals(namespace))) {
        names.add(view.nameOf(task));
      }
    });
    return names;
  }

  /** Returns the MTU of unencrypted overlay networks on this node, in bytes. */
  public CompletionStage<Integer> mtu() {
    return plane.mtu();
  }

  /**
   * Returns a stage that completes once the given revision or a later one has been applied to the
   * kernel.
   */
  public CompletionStage<Void> inForce(long revision) {
    return applied.whenReached(revision);
  }

  /** Returns the latest revision that has been applied to the kernel. */
  public long appliedRevision() {
    return applied.revision();
  }

  /**
   * Delays the first configuration until the node's name server has tried to listen. That
   * configuration takes back the queries that an earlier process has {@linkplain #handOverNames
   * handed over}. Call this method before the node receives its first state.
   *
   * @param listen opens the name server on those of the node's addresses that the host still has
   */
  public void beginAfter(Function<Map<NetworkId, Ip>, CompletionStage<?>> listen) {
    loop.execute(() -> firstListen = listen);
  }

  /**
   * Redirects the DNS queries of this node's containers to other nodes, because this process is
   * about to end. The next process of the node takes the queries back.
   *
   * @return a stage that completes with the names of the tasks for which no other node can answer
   */
  public CompletionStage<List<String>> handOverNames() {
    return CompletableFuture.supplyAsync(
            () -> {
              intended.handOverNames();
              return applyLocalChange();
            },
            loop)
        .thenCompose(done -> done)
        .thenApplyAsync(_ -> tasksAskingThisNode(), loop);
  }

  /**
   * Sets the tasks of other nodes that get no new connections from this node, because they do not
   * answer. A service that has no other ready task keeps them.
   */
  public void avoid(Set<TaskId> silent) {
    loop.execute(() -> {
      intended.avoid(silent);
      applyLocalChange();
    });
  }
}
