package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.VirtualService;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and configures the swarm's nftables tables, interfaces and routes in the network namespaces
 * of tasks. All methods block, and this class is not thread-safe.
 */
final class TaskNamespaces {
  private static final Logger log = LoggerFactory.getLogger(TaskNamespaces.class);

  /**
   * The idle limit of an {@code nft} session, measured in calls of {@link #closeIdleSessions}. A
   * session is closed when it has been unused for more than this number of calls.
   */
  static final int IDLE_ROUNDS = 6;

  private final NamespaceTools host;

  /**
   * The nft processes that are kept running for tasks whose services changed recently, by task id.
   * The next change can reuse such a process instead of starting a new one.
   */
  private final Map<String, NftChanges> sessions = new TreeMap<>();

  private final Map<String, Integer> idleRounds = new TreeMap<>();
  private boolean movesFlows;

  TaskNamespaces(NamespaceTools host) {
    this.host = host;
  }

  /**
   * Recreates the swarm's nftables tables in the network namespace of each task.
   *
   * @param withFlows whether the kernel has the nftables features with which {@link StaleFlows}
   *     redirects UDP flows away from tasks that are gone
   */
  void replace(List<LocalTask> tasks, boolean withFlows) {
    movesFlows = withFlows;
    tasks.forEach(this::replace);
  }

  /**
   * Updates the tasks' namespaces from the currently applied configuration {@code before} to the
   * configuration {@code after}.
   */
  void change(KernelConfig before, KernelConfig after) {
    connect(changeTables(before.tasks(), after.tasks()), after);
  }

  private NamespaceTools in(LocalTask task) {
    return new NamespaceTools(task.namespace(), host.commands());
  }

  private void replace(LocalTask task) {
    forget(task.id());
    List<String> commands = createInTask(NatTable.ofTask(Family.V4, task.services()));
    if (task.usesIpv6()) {
      commands.addAll(createInTask(NatTable.ofTask(Family.V6, task.services())));
    }
    NameDetour detour = task.detour();
    if (detour instanceof BeforeEngine) {
      unlessGone(task.namespace(), () -> BeforeEngine.prepare(in(task), List.of()));
    }
    if (detour != null) {
      commands.addAll(detour.create());
    }
    if (movesFlows && detour instanceof ToOtherNode away) {
      commands.addAll(away.moveFlows());
    }
    unlessGone(task.namespace(), () -> in(task).nft(commands));
    unlessGone(task.namespace(), () -> FlowTimeouts.inTask(in(task)));
  }

  /**
   * Adds nftables rules that redirect the DNS queries of a starting container to the node's DNS
   * server. The rules are temporary, and are replaced when the container's complete nftables table
   * is installed. May be called from any thread.
   */
  void redirectDns(NetworkNamespace container, Ip server) {
    List<String> commands = new ArrayList<>(List.of("add table " + Family.V4.table()));
    commands.addAll(new Redirect(EngineResolver.ADDRESS, server).create());
    BeforeEngine.prepare(new NamespaceTools(container, host.commands()), commands);
  }

  /**
   * Returns the Docker Engine's DNS resolver in a container's namespace, or an empty optional if
   * there is none.
   */
  Optional<EngineResolver> resolverIn(NetworkNamespace namespace) {
    return namespace.exists()
        ? EngineResolver.among(new NamespaceTools(namespace, host.commands()).listeners())
        : Optional.empty();
  }

  /** Removes the swarm's NAT tables from a namespace that outlives its last task. */
  void vacate(NetworkNamespace namespace) {
    NamespaceTools tools = new NamespaceTools(namespace, host.commands());
    for (Family family : Family.values()) {
      unlessGone(
          namespace,
          () -> {
            if (tools.table(family) != null) {
              tools.nft(family.removal());
            }
          });
    }
  }

  private List<String> createInTask(NatTable table) {
    List<String> commands = table.create(false);
    if (movesFlows) {
      commands.addAll(StaleFlows.createInTask(table.family()));
    }
    return commands;
  }

  /** Closes a task's nft session, if one is open. */
  void forget(String task) {
    idleRounds.remove(task);
    NftChanges open = sessions.remove(task);
    if (open != null) {
      open.close();
    }
  }

  /**
   * Closes the {@code nft} sessions of tasks whose rules have not changed recently. A session is
   * closed once it has been unused for more than {@link #IDLE_ROUNDS} calls of this method. Each
   * open session costs a process and a thread.
   */
  void closeIdleSessions() {
    for (String task : List.copyOf(sessions.keySet())) {
      if (idleRounds.merge(task, 1, Integer::sum) > IDLE_ROUNDS) {
        forget(task);
      }
    }
  }

  /**
   * Updates the nftables table in each task's network namespace. The table is created from scratch
   * if the task is new, or if its namespace or DNS redirection has changed. Returns the tasks for
   * which this was done.
   */
  @SuppressWarnings("ReferenceEquality")
  private List<LocalTask> changeTables(List<LocalTask> before, List<LocalTask> after) {
    Map<String, LocalTask> old = new LinkedHashMap<>();
    before.forEach(task -> old.put(task.id(), task));
    Set<String> gone = new HashSet<>(old.keySet());
    after.forEach(task -> gone.remove(task.id()));
    gone.forEach(this::forget);
    IdentityHashMap<List<VirtualService>, Map<List<VirtualService>, List<String>>> worked =
        new IdentityHashMap<>();
    List<LocalTask> added = new ArrayList<>();
    for (LocalTask task : after) {
      LocalTask known = old.get(task.id());
      if (known == null
          || !known.namespace().equals(task.namespace())
          || !Objects.equals(known.detour(), task.detour())) {
        replace(task);
        added.add(task);
      } else if (known.services() != task.services()) {
        List<String> changes =
            worked
                .computeIfAbsent(known.services(), _ -> new IdentityHashMap<>())
                .computeIfAbsent(task.services(), _ -> changes(known, task));
        if (!changes.isEmpty()) {
          idleRounds.remove(task.id());
          unlessGone(
              task.namespace(),
              () ->
                  sessions
                      .computeIfAbsent(task.id(), _ -> host.commands().nft(task.namespace()))
                      .apply(changes));
        }
      }
    }
    return added;
  }

  private List<String> changes(LocalTask before, LocalTask after) {
    ListDifference<VirtualService> services =
        ListDifference.of(before.services(), after.services());
    List<String> changes = new ArrayList<>();
    for (Family family : Family.values()) {
      NatTable next = NatTable.ofTask(family, services.added());
      NatTable old = NatTable.ofTask(family, services.gone());
      if (family == Family.V6 && !next.isEmpty() && !before.usesIpv6()) {
        changes.addAll(createInTask(next));
      } else {
        changes.addAll(old.changesTo(next));
        changes.addAll(movesFlows ? StaleFlows.changesInTask(old, next) : List.of());
      }
    }
    return changes;
  }

  /**
   * Runs an action that configures a task's network namespace, unless the namespace no longer
   * exists. A task may exit at any time, so a failure is ignored if the namespace has disappeared
   * in the meantime.
   */
  static void unlessGone(NetworkNamespace namespace, Runnable change) {
    if (!namespace.exists()) {
      return;
    }
    try {
      change.run();
    } catch (KernelException e) {
      if (namespace.exists()) {
        throw e;
      }
      log.debug("The namespace {} is gone", namespace.path(), e);
    }
  }

  /**
   * Attaches the tasks' interfaces to the bridges of their overlay networks, and corrects their MAC
   * addresses and default routes.
   */
  void connect(List<LocalTask> tasks, KernelConfig config) {
    if (tasks.isEmpty()) {
      return;
    }
    Links ends = host.links();
    for (LocalTask task : tasks) {
      unlessGone(
          task.namespace(),
          () -> {
            Links own = in(task).links();
            MisplacedInterface.find(ends, own, task, config)
                .forEach(stray -> host.ip(stray.repairCommands()));
            WrongLinkAddress.find(ends, own, task, config).forEach(wrong -> wrong.repair(in(task)));
            DefaultRoute.set(task, config.overlays(), host.commands());
          });
    }
  }

  private List<Difference> differences(LocalTask task, Links ends, KernelConfig config) {
    List<Difference> found = new ArrayList<>();
    Links own = in(task).links();
    MisplacedInterface.find(ends, own, task, config)
        .forEach(stray -> found.add(stray.difference()));
    WrongLinkAddress.find(ends, own, task, config).forEach(wrong -> found.add(wrong.difference()));
    String place = "nftables of task " + task.id();
    Differences.add(place, in(task), NatTable.ofTask(Family.V4, task.services()), found);
    if (task.usesIpv6()) {
      NatTable ipv6 = NatTable.ofTask(Family.V6, task.services());
      Differences.add(place + " for IPv6", in(task), ipv6, found);
    }
    return found;
  }

  /**
   * Returns the differences between the tasks' actual interfaces and tables and the given
   * configuration.
   */
  List<Difference> differences(KernelConfig config) {
    List<Difference> found = new ArrayList<>();
    Links ends = host.links();
    for (LocalTask task : config.tasks()) {
      List<Difference> ofTask = new ArrayList<>();
      unlessGone(task.namespace(), () -> ofTask.addAll(differences(task, ends, config)));
      if (task.namespace().exists()) { // Ignore a task that has exited, possibly during the check.
        found.addAll(ofTask);
      }
    }
    return found;
  }

  void close() {
    sessions.values().forEach(NftChanges::close);
    sessions.clear();
    idleRounds.clear();
  }
}
