package io.swarm4j.internal.faults;

import io.swarm4j.Faults;
import io.swarm4j.internal.Losses;
import io.swarm4j.internal.StateAccess;
import io.swarm4j.internal.TrackedFaults;
import io.swarm4j.internal.Uninterruptibly;
import io.swarm4j.internal.Waiting;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.internal.faults.TrafficRule.Effect;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.View;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Faults} by adding {@link Rules}, sending signals to tasks, and stopping and
 * starting nodes.
 *
 * <p>This class owns the list of active faults and the timeline of fault events. A lock serializes
 * the changes. Each change runs to its end on a thread of its own while the caller holds that lock,
 * so an interrupt of the caller cannot leave a fault half applied. Each fault is in effect when its
 * method returns. Methods that kill a task or restart a node also wait until the managers have
 * noticed.
 *
 * <p>A network fault is rejected if some task could bypass it, because it would then apply only in
 * part. See {@link FaultCoverage}. The outgoing connections of a native program cannot be
 * intercepted, so a test may have to declare with {@link #serverOnly} that such a program opens
 * none.
 */
final class FaultsApi implements TrackedFaults {
  private static final Logger LOG = LoggerFactory.getLogger(FaultsApi.class);
  private static final Duration MAX_LATENCY = Duration.ofHours(1);
  private static final Active NOTHING_TO_END = () -> {};

  private final Waiting waiting;
  private final Supplier<View> views;
  private final Rules rules;
  private final LocalTasks tasks;
  private final NodePower power;
  private final FaultCoverage coverage;
  private final FaultEffectWaiter settling;
  private final TaskSignals signals;
  private final Outages outages;
  private final Losses losses;
  private final Supplier<InetSocketAddress> proxyOpener;
  private final List<ActiveFault> activeFaults = new CopyOnWriteArrayList<>();
  private final List<Event> timeline = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Map<Socket, TaskId> unrelayed = new ConcurrentHashMap<>();
  private @Nullable InetSocketAddress proxy;
  private volatile Runnable callerCheck = () -> {};
  private boolean closed;

  FaultsApi(
      Waiting waiting,
      Supplier<View> views,
      FaultEffectWaiter settling,
      FaultCoverage coverage,
      Outages outages,
      Losses losses,
      Supplier<InetSocketAddress> proxyOpener) {
    this.proxyOpener = proxyOpener;
    this.outages = outages;
    this.losses = losses;
    this.waiting = waiting;
    this.views = views;
    this.settling = settling;
    this.rules = settling.rules();
    this.tasks = settling.tasks();
    this.power = settling.power();
    this.coverage = coverage;
    this.signals = new TaskSignals(waiting);
    tasks.onEnd(task -> activeFaults.forEach(fault -> fault.noteIfMissed(task)));
  }

  @Override
  public void checkCallersWith(Runnable check) {
    callerCheck = check;
  }

  /** Runs a change that begins a fault, unless the swarm is closed or the caller is refused. */
  private synchronized Active begin(Supplier<Active> change) {
    requireOpen();
    callerCheck.run();
    AtomicReference<Active> begun = new AtomicReference<>();
    complete(() -> begun.set(change.get()));
    return Objects.requireNonNull(begun.get());
  }

  /** Runs a change to its end, and preserves an interrupt. The change must not take the lock. */
  private synchronized void complete(Runnable change) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    Uninterruptibly.run(
        waiting.time(),
        "swarm-fault-change-",
        () -> {
          Thread.currentThread().setContextClassLoader(loader);
          change.run();
        });
  }

  private FaultTarget side(String name) {
    Check.of("Faults").present(name, "name").orThrow();
    return FaultTarget.named(views.get(), name);
  }

  private FaultTarget side(String name, FaultTarget.Kind kind, String accepted) {
    FaultTarget side = side(name);
    Check.of("Faults").that(side.kind() == kind, "name", name, accepted).orThrow();
    return side;
  }

  @Override
  public Active partition(List<String> some, List<String> others) {
    List<FaultTarget> one = some.stream().map(this::side).toList();
    List<FaultTarget> other = others.stream().map(this::side).toList();
    Check.of("Faults.partition")
        .that(!one.isEmpty(), "some", some, "at least one name")
        .that(!other.isEmpty(), "others", others, "at least one name")
        .that(
            Collections.disjoint(one, other),
            "others",
            others,
            "only names that are not in the first group")
        .orThrow();
    return onNetwork(
        Stream.concat(one.stream(), other.stream()).toList(),
        "partition of " + one + " from " + other,
        bothWays(anyOf(one), anyOf(other), Effect.SILENCE, 0));
  }

  private static Predicate<Peer> anyOf(List<FaultTarget> sides) {
    return peer -> sides.stream().anyMatch(side -> side.test(peer));
  }

  private BiPredicate<Peer, Peer> direction(Predicate<Peer> from, Predicate<Peer> to) {
    return (source, target) ->
        selects(from, source, target)
            && selects(to, target, source)
            && (source.isTask() || !source.equals(target));
  }

  /**
   * Checks whether one side of a fault includes a peer. In traffic with the application, the name
   * of a sidecar stands for the whole network namespace that the sidecar shares.
   */
  private boolean selects(Predicate<Peer> side, Peer peer, Peer partner) {
    return side.test(peer) || (partner.isApplication() && tasks.sidecarsOf(peer).anyMatch(side));
  }

  /**
   * Returns one rule for each direction between two groups of peers. If a pair of peers matches
   * both directions, only the first rule applies, so that the effect is not counted twice.
   */
  private List<TrafficRule> bothWays(
      Predicate<Peer> one, Predicate<Peer> other, Effect effect, long amount) {
    BiPredicate<Peer, Peer> there = direction(one, other);
    return List.of(
        new TrafficRule(there, effect, amount),
        new TrafficRule(direction(other, one).and(there.negate()), effect, amount));
  }

  @Override
  public Active isolation(String name) {
    FaultTarget side = side(name);
    return onNetwork(
        List.of(side), "isolation of " + side, bothWays(side, side.negate(), Effect.SILENCE, 0));
  }

  @Override
  public Active cut(String from, String to) {
    FaultTarget source = side(from);
    FaultTarget target = side(to);
    return oneWay(List.of(source, target), "cut from " + source + " to " + target, source, target);
  }

  @Override
  public Active muteness(String name) {
    FaultTarget side = side(name);
    return oneWay(List.of(side), "muteness of " + side, side, side.negate());
  }

  @Override
  public Active deafness(String name) {
    FaultTarget side = side(name);
    return oneWay(List.of(side), "deafness of " + side, side.negate(), side);
  }

  private Active oneWay(
      List<FaultTarget> named, String text, Predicate<Peer> from, Predicate<Peer> to) {
    return onNetwork(named, text, List.of(TrafficRule.silence(direction(from, to))));
  }

  @Override
  public Link between(String one, String other) {
    return new Between(side(one), side(other));
  }

  private Active onNetwork(List<FaultTarget> named, String text, List<TrafficRule> added) {
    return begin(() -> addRules(named, text, added));
  }

  private Active addRules(List<FaultTarget> named, String text, List<TrafficRule> added) {
    boolean namesApplication =
        named.stream().anyMatch(side -> side.kind() == FaultTarget.Kind.APPLICATION);
    if (named.size() <= 2
        && namesApplication
        && !coverage.reachesApplication(added, proxy != null)) {
      throw new ConflictException(
          text
              + " is refused, because it cannot affect a connection: the application reaches only"
              + " containers and published ports, so publish a port of the other side, or open Faults.proxy() first");
    }
    coverage
        .findBypass(added)
        .ifPresent(
            why -> {
              throw new ConflictException(text + " is refused, because it " + why);
            });
    ActiveFault fault = new ActiveFault(text, added, Target.NETWORK, null, () -> {});
    fault.includesApplication = namesApplication || named.size() == 1;
    rules.add(added);
    String bypass = coverage.findDirectBypass(added).orElse(null);
    if (bypass != null) {
      rules.remove(added);
      throw new ConflictException(text + " is refused, because it " + bypass);
    }
    coverage.unguardedAddresses(added).forEach(gap -> report(text + " " + gap));
    Active begun = fault.begun();
    unrelayed.keySet().removeIf(Socket::isClosed);
    unrelayed.values().forEach(fault::warnIfBypassed);
    return begun;
  }

  void noteUnrelayed(TaskId task, Socket socket) {
    unrelayed.keySet().removeIf(Socket::isClosed);
    unrelayed.put(socket, task);
    activeFaults.forEach(fault -> fault.warnIfBypassed(task));
  }

  private void warn(String warning) {
    report(warning);
    warnings.add(warning);
  }

  /** Logs a warning, and also prints it, because many test suites have no logger. */
  static void report(String warning) {
    LOG.warn("{}", warning);
    System.err.println("swarm4j: warning: " + warning);
  }

  @Override
  public Active freeze(String name) {
    return begin(() -> freezeNow(name));
  }

  private Active freezeNow(String name) {
    FaultTarget side = side(name);
    String text = "freeze of " + side;
    List<LocalTask> frozen = started(side, text);
    signals.freeze(text, frozen);
    List<TrafficRule> added = new ArrayList<>();
    if (side.kind() == FaultTarget.Kind.NODE) {
      added.add(withoutAgent(side));
      added.addAll(bothWays(side, side.negate(), Effect.SILENCE, 0));
    }
    try {
      rules.add(added);
    } catch (RuntimeException refused) {
      signals.thaw(frozen);
      throw refused;
    }
    ActiveFault fault =
        new ActiveFault(text, added, Target.PROCESSES, null, () -> signals.thaw(frozen));
    frozen.forEach(task -> fault.affected.add(task.id()));
    Set<TaskId> paused = Set.copyOf(fault.affected);
    fault.escapesFreeze =
        task ->
            side.test(task.peer()) && !paused.contains(task.id()) && hasStarted(views.get(), task);
    return fault.begun();
  }

  private void killTasks(String fault, List<LocalTask> victims) {
    View view = views.get();
    List<TaskId> withoutPolicy =
        victims.stream()
            .map(victim -> view.task(victim.id()))
            .filter(task -> task != null && ComposeProject.lacksRestartPolicy(view.specOf(task)))
            .map(Task::id)
            .toList();
    outages.markKilled(withoutPolicy, true);
    try {
      signals.kill(fault, victims);
    } catch (RuntimeException refused) {
      outages.markKilled(withoutPolicy, false);
      throw refused;
    }
    release(victims);
  }

  /** Records that the test itself has ended the freeze of some tasks, by killing them. */
  private void release(List<LocalTask> killed) {
    for (ActiveFault fault : activeFaults) {
      if (fault.target == Target.PROCESSES) {
        killed.forEach(task -> fault.affected.remove(task.id()));
      }
    }
  }

  /**
   * Returns the started tasks of the given node, service or slot.
   *
   * @throws ConflictException if a service or slot has no started task; a node may have none
   */
  private List<LocalTask> started(FaultTarget side, String fault) {
    if (side.kind() == FaultTarget.Kind.APPLICATION) {
      throw new ConflictException(
          fault + " is refused, because only network faults reach the application");
    }
    View view = views.get();
    List<LocalTask> found = new ArrayList<>();
    for (LocalTask task : tasks.live()) {
      if (side.test(task.peer()) && hasStarted(view, task)) {
        found.add(task);
      }
    }
    if (found.isEmpty() && side.kind() != FaultTarget.Kind.NODE) {
      throw new ConflictException(
          fault + " is refused, because " + side + " has no running task; await the service first");
    }
    return found;
  }

  private static boolean hasStarted(View view, LocalTask task) {
    Task known = view.task(task.id());
    return known != null && known.status().container() != null;
  }

  /**
   * Returns a fault rule that blocks the traffic of the node's agent and manager. The rule does not
   * block traffic from or to tasks, because the node's load balancer runs independently of the
   * agent.
   */
  private static TrafficRule withoutAgent(FaultTarget node) {
    return TrafficRule.silence(
        (from, to) -> !from.isTask() && !to.isTask() && (node.test(from) || node.test(to)));
  }

  @Override
  public Active kill(String name) {
    return begin(() -> killNow(name));
  }

  private Active killNow(String name) {
    FaultTarget side = side(name);
    String text = "kill of " + side;
    if (side.kind() == FaultTarget.Kind.NODE) {
      return stopNode(text, side, withoutAgent(side), power::killAgent);
    }
    List<LocalTask> victims = started(side, text);
    killTasks(text, victims);
    recordEvent(text);
    victims.forEach(task -> settling.awaitEnd(task.id(), task.peer().node()));
    return NOTHING_TO_END;
  }

  @Override
  public Active outage(String name) {
    return begin(() -> beginOutage(name));
  }

  private Active beginOutage(String name) {
    FaultTarget side = side(name);
    Check.of("Faults.outage")
        .that(
            side.kind() != FaultTarget.Kind.NODE,
            "name",
            name,
            "a service or a slot; to stop a node, use powerOff")
        .orThrow();
    String text = "outage of " + side;
    started(side, text).forEach(task -> requireLastingFiles(text, task));
    Outages.Outage outage = outages.begin(side);
    List<LocalTask> victims = outage.victims();
    try {
      killTasks(text, victims);
    } catch (RuntimeException refused) {
      outage.cancel();
      throw refused;
    }
    victims.forEach(task -> settling.awaitEnd(task.id(), task.peer().node()));
    return new ActiveFault(text, List.of(), Target.SERVICE, null, outage::end).begun();
  }

  private void requireLastingFiles(String fault, LocalTask task) {
    View view = views.get();
    Task known = view.task(task.id());
    if (known == null) {
      return;
    }
    ServiceSpec spec = view.specOf(known);
    if (spec.mode().isJob()) {
      throw new ConflictException(fault + " is refused, because it is a job; use kill or freeze");
    } else if (!tasks.isJavaCode(task)
        && (tasks.disk(task) == null || !ComposeProject.includes(spec))) {
      throw new ConflictException(
          fault
              + " is refused, because task "
              + task.peer().slot()
              + " would lose its files; run it as a program or container from a file with"
              + " Compose's meaning, or scale the service to 0 and back");
    }
  }

  @Override
  public void loseDisk(String name) {
    begin(
        () -> {
          loseDiskNow(name);
          return NOTHING_TO_END;
        });
  }

  private void loseDiskNow(String name) {
    FaultTarget side = side(name);
    Check.of("Faults.loseDisk")
        .that(side.kind() != FaultTarget.Kind.NODE, "name", name, "a service or a slot")
        .orThrow();
    String text = "disk loss of " + side;
    List<LocalTask> victims = started(side, text);
    List<String> spared = slotsWithout(side, victims);
    List<Consumer<Boolean>> disks = new ArrayList<>();
    for (LocalTask task : victims) {
      Consumer<Boolean> disk = tasks.disk(task);
      if (disk == null) {
        throw new ConflictException(
            text
                + " is refused, because task "
                + task.peer().slot()
                + " is not a program or a container of the test, so its files cannot be erased");
      }
      disks.add(disk);
    }
    disks.forEach(disk -> disk.accept(true));
    try {
      killTasks(text, victims);
    } catch (ConflictException refused) {
      disks.forEach(disk -> disk.accept(false));
      throw refused;
    }
    recordEvent(text);
    if (!spared.isEmpty()) {
      warn(text + " has skipped " + spared + ", where no task runs; await the service first");
    }
    victims.forEach(task -> settling.awaitEnd(task.id(), task.peer().node()));
  }

  /** Returns the slots of the target that should have a task, but have none of the given tasks. */
  private List<String> slotsWithout(FaultTarget side, List<LocalTask> running) {
    if (side.kind() != FaultTarget.Kind.SERVICE) {
      return List.of();
    }
    View view = views.get();
    return FaultTarget.services(view, side.name()).stream()
        .flatMap(service -> view.tasksOf(service.id()).stream())
        .filter(Task::isDesiredAlive)
        .map(view::qualifiedNameOf)
        .filter(slot -> running.stream().noneMatch(task -> task.peer().slot().equals(slot)))
        .distinct()
        .sorted()
        .toList();
  }

  @Override
  public Active powerOff(String node) {
    return begin(() -> powerOffNow(node));
  }

  private Active powerOffNow(String node) {
    FaultTarget side =
        side(node, FaultTarget.Kind.NODE, "the name of a node; to stop tasks, use kill");
    TrafficRule dark = TrafficRule.silence((from, to) -> side.test(from) || side.test(to));
    List<LocalTask> victims = tasks.live().stream().filter(task -> side.test(task.peer())).toList();
    Active fault = stopNode("power-off of " + side, side, dark, power::powerOff);
    release(victims);
    return fault;
  }

  /**
   * Stops a node and returns the active fault. The node's traffic is blocked first, so that its
   * peers see silence, as after a crash, instead of closed connections.
   */
  private Active stopNode(
      String text, FaultTarget node, TrafficRule silence, Predicate<String> stop) {
    List<TrafficRule> added = List.of(silence);
    rules.add(added);
    boolean stopped = false;
    try {
      stopped = stop.test(node.name());
    } finally {
      if (!stopped) {
        rules.remove(added);
      }
    }
    if (!stopped) {
      throw new ConflictException(
          text + " is refused, because the node is not running; start it with powerOn");
    }
    return new ActiveFault(text, added, Target.PROCESSES, node, () -> {}).begun();
  }

  @Override
  public void powerOn(String node) {
    begin(
        () -> {
          powerOnNow(node);
          return NOTHING_TO_END;
        });
  }

  private void powerOnNow(String node) {
    FaultTarget side = side(node, FaultTarget.Kind.NODE, "the name of a node");
    List<ActiveFault> stops =
        activeFaults.stream().filter(fault -> side.equals(fault.stopped)).toList();
    stops.forEach(ActiveFault::end);
    restart(side);
  }

  private void restart(FaultTarget node) {
    if (!power.hasAgent(node.name())) {
      power.powerOn(node.name());
      settling.awaitNodes(node.name()::equals);
    }
  }

  @Override
  public Active leaderLoss() {
    return begin(this::powerOffLeader);
  }

  private Active powerOffLeader() {
    return views.get().nodes().stream()
        .filter(node -> node.manager() != null && node.manager().leader())
        .map(Node::hostname)
        .filter(leader -> rules.canCommunicate(leader, leader))
        .findFirst()
        .map(leader -> powerOffNow("node:" + leader))
        .orElseThrow(() -> new UnavailableException("no manager leads the swarm at the moment"));
  }

  @Override
  public void serverOnly(String service) {
    coverage.serverOnly(side(service, FaultTarget.Kind.SERVICE, "the name of a service").name());
  }

  @Override
  public synchronized InetSocketAddress proxy() {
    requireOpen();
    if (proxy == null) {
      proxy = proxyOpener.get();
    }
    return proxy;
  }

  @Override
  public synchronized List<Active> active() {
    return List.copyOf(activeFaults);
  }

  @Override
  public synchronized void heal() {
    callerCheck.run();
    heal(fault -> true);
  }

  @Override
  public synchronized void heal(Predicate<Active> selected) {
    if (!closed && !timeline.isEmpty()) {
      complete(() -> healNow(selected));
    }
  }

  private void healNow(Predicate<Active> selected) {
    List<ActiveFault> faults = new ArrayList<>(activeFaults);
    faults.removeIf(selected.negate());
    Collections.reverse(faults);
    RuntimeException first = null;
    for (ActiveFault fault : faults) {
      try {
        fault.end();
      } catch (RuntimeException failure) {
        first = first == null ? failure : first;
      }
    }
    settling.awaitNodes(node -> true);
    if (first != null) {
      throw first;
    }
  }

  @Override
  public List<Event> timeline() {
    return List.copyOf(timeline);
  }

  @Override
  public List<String> warnings() {
    return Stream.concat(warnings.stream(), losses.known().stream().map(Losses.Loss::cause))
        .toList();
  }

  private void recordEvent(String text) {
    LOG.info("fault: {}", text);
    timeline.add(new Event(waiting.time().now(), text));
  }

  private void requireOpen() {
    if (closed) {
      throw new UnavailableException(StateAccess.CLOSED);
    }
  }

  /**
   * Ends the network and freeze faults, which would delay stopping the tasks, and rejects further
   * faults. Nodes that were killed or powered off stay down, as do services in an outage.
   */
  synchronized void close() {
    closed = true;
    for (ActiveFault fault : activeFaults) {
      if (fault.stopped == null && fault.target != Target.SERVICE) {
        rules.remove(fault.added);
        fault.undo.run();
        fault.warnIfWithoutEffect();
      }
    }
    activeFaults.clear();
  }

  private enum Target {
    NETWORK,
    PROCESSES,
    SERVICE
  }

  private final class ActiveFault implements Active {
    private final String text;
    private final List<TrafficRule> added;
    private final Target target;
    private final @Nullable FaultTarget stopped;
    private final Runnable undo;
    private final int earlierLosses = losses.known().size();

    /** The tasks that this fault has frozen, or whose traffic it has concerned. */
    private final Set<TaskId> affected = ConcurrentHashMap.newKeySet();

    private final Set<String> reportedGaps = ConcurrentHashMap.newKeySet();
    private Predicate<LocalTask> escapesFreeze = task -> false;
    private volatile @Nullable String missed;
    private boolean includesApplication;

    /**
     * Creates the handle of a fault whose rules have already been added.
     *
     * @param stopped the node to restart when the fault ends, or null if the fault did not stop a
     *     node
     */
    ActiveFault(
        String text,
        List<TrafficRule> added,
        Target target,
        @Nullable FaultTarget stopped,
        Runnable undo) {
      this.text = text;
      this.added = added;
      this.target = target;
      this.stopped = stopped;
      this.undo = undo;
    }

    ActiveFault begun() {
      activeFaults.add(this);
      recordEvent("begins: " + text);
      return this;
    }

    /**
     * Reports and records a warning if this is a network fault that has not affected any
     * connection. This is not an error, because a test may inject a fault to verify that a program
     * does not depend on a connection.
     */
    private void warnIfWithoutEffect() {
      if (target == Target.NETWORK && added.stream().noneMatch(TrafficRule::wasApplied)) {
        String warning =
            text
                + " has affected no connection; "
                + (includesApplication
                    ? "send traffic while the fault lasts, to a published port or a container's"
                        + " address, because connections to a slot's uri bypass all faults"
                    : "if the test's own connections were meant, name Faults.APPLICATION as one"
                        + " side");
        warn(warning);
      }
    }

    private void warnOnce(String gap) {
      if (reportedGaps.add(gap)) {
        warn(text + " " + gap);
      }
    }

    /**
     * Warns if this fault covers the application's traffic with a task that has an unrelayed
     * connection.
     */
    void warnIfBypassed(TaskId id) {
      LocalTask task = tasks.get(id);
      if (target == Target.NETWORK && task != null && coverage.concernsApplication(added, task)) {
        warnOnce(
            "does not affect the connections of Services.connect to "
                + task.peer().service()
                + "; connect to a published port with Services.uri, or use Faults.proxy()");
      }
    }

    void noteIfMissed(LocalTask task) {
      if (escapesFreeze.test(task)) {
        warnOnce(
            "has not paused a task of "
                + task.peer().slot()
                + " that started later; freeze the slot again when its new task runs");
      }
      if (target == Target.NETWORK) {
        coverage.findBypass(added, task).ifPresent(why -> missed = why);
        if (coverage.concerns(added, task)) {
          affected.add(task.id());
        }
      }
    }

    @Override
    public void close() {
      synchronized (FaultsApi.this) {
        if (activeFaults.contains(this)) {
          complete(this::end);
        }
      }
    }

    void end() {
      tasks.live().forEach(this::noteIfMissed);
      if (!activeFaults.remove(this)) {
        return;
      }
      Losses.Loss loss =
          losses.verified().stream()
              .skip(earlierLosses)
              .filter(each -> !Collections.disjoint(each.tasks(), affected))
              .findFirst()
              .orElse(null);
      if (target == Target.NETWORK) {
        coverage.findDirectBypass(added).ifPresent(why -> missed = why);
      }
      rules.remove(added);
      undo.run();
      recordEvent("ends: " + text);
      warnIfWithoutEffect();
      if (stopped != null
          && activeFaults.stream().noneMatch(other -> stopped.equals(other.stopped))) {
        restart(stopped);
      }
      if (loss != null) {
        throw new ConflictException(text + " has ended early, because " + loss.cause());
      } else if (missed != null) {
        throw new ConflictException(text + " has ended, but was incomplete: it " + missed);
      }
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private final class Between implements Link {
    private final FaultTarget one;
    private final FaultTarget other;

    Between(FaultTarget one, FaultTarget other) {
      this.one = one;
      this.other = other;
    }

    private Active inject(String what, Effect effect, long amount) {
      return onNetwork(
          List.of(one, other),
          what + " between " + one + " and " + other,
          bothWays(one, other, effect, amount));
    }

    @Override
    public Active partition() {
      return inject("partition", Effect.SILENCE, 0);
    }

    @Override
    public Active latency(Duration oneWay) {
      Check.of("Faults.latency").present(oneWay, "oneWay").orThrow();
      Check.of("Faults.latency")
          .that(
              !oneWay.isNegative() && oneWay.compareTo(MAX_LATENCY) <= 0,
              "oneWay",
              oneWay,
              "a duration from zero to one hour")
          .orThrow();
      return inject("latency of " + oneWay.toMillis() + " ms", Effect.LATENCY, oneWay.toNanos());
    }

    @Override
    public Active bandwidth(long bytesPerSecond) {
      Check.of("Faults.bandwidth")
          .that(
              bytesPerSecond > 0,
              "bytesPerSecond",
              bytesPerSecond,
              "1 or more; to block all traffic, use partition")
          .orThrow();
      return inject("bandwidth of " + bytesPerSecond + " B/s", Effect.BANDWIDTH, bytesPerSecond);
    }

    @Override
    public Active reset() {
      return inject("reset", Effect.RESET, 0);
    }
  }
}
