package io.swarm4j.internal.faults;

import io.swarm4j.Faults;
import io.swarm4j.internal.StateAccess;
import io.swarm4j.internal.TrackedFaults;
import io.swarm4j.internal.Waiting;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.internal.faults.TrafficRule.Effect;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.View;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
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
 * <p>This class owns the list of active faults and the timeline of fault events. Its methods run on
 * the caller's thread, and a lock serializes them. Each fault is in effect when its method returns.
 * Methods that kill a task or restart a node also wait until the managers have noticed.
 *
 * <p>A network fault is rejected if some task could bypass it, because it would then apply only in
 * part. See {@link FaultCoverage}. The outgoing connections of a native program cannot be
 * intercepted, so a test may have to declare with {@link #serverOnly} that such a program opens
 * none.
 */
final class FaultsApi implements TrackedFaults {
  private static final Logger LOG = LoggerFactory.getLogger(FaultsApi.class);
  private static final Duration MAX_LATENCY = Duration.ofHours(1);

  private final Waiting waiting;
  private final Supplier<View> views;
  private final Rules rules;
  private final LocalTasks tasks;
  private final NodePower power;
  private final FaultCoverage coverage;
  private final FaultEffectWaiter settling;
  private final TaskSignals signals;
  private final Outages outages;
  private final Supplier<InetSocketAddress> proxyOpener;
  private final List<ActiveFault> activeFaults = new CopyOnWriteArrayList<>();
  private final List<Event> timeline = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private @Nullable InetSocketAddress proxy;
  private boolean closed;

  FaultsApi(
      Waiting waiting,
      Supplier<View> views,
      FaultEffectWaiter settling,
      FaultCoverage coverage,
      Outages outages,
      Supplier<InetSocketAddress> proxyOpener) {
    this.proxyOpener = proxyOpener;
    this.outages = outages;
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

  private static BiPredicate<Peer, Peer> direction(Predicate<Peer> from, Predicate<Peer> to) {
    return (source, target) ->
        from.test(source) && to.test(target) && (source.isTask() || !source.equals(target));
  }

  /**
   * Returns one rule for each direction between two groups of peers. If a pair of peers matches
   * both directions, only the first rule applies, so that the effect is not counted twice.
   */
  private static List<TrafficRule> bothWays(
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

  private synchronized Active onNetwork(
      List<FaultTarget> named, String text, List<TrafficRule> added) {
    requireOpen();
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
    return fault.begun();
  }

  /** Logs a warning, and also prints it, because many test suites have no logger. */
  static void report(String warning) {
    LOG.warn("{}", warning);
    System.err.println("swarm4j: warning: " + warning);
  }

  @Override
  public synchronized Active freeze(String name) {
    requireOpen();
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
    return new ActiveFault(text, added, Target.PROCESSES, null, () -> signals.thaw(frozen)).begun();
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
      Task known = view.task(task.id());
      if (side.test(task.peer()) && known != null && known.status().container() != null) {
        found.add(task);
      }
    }
    if (found.isEmpty() && side.kind() != FaultTarget.Kind.NODE) {
      throw new ConflictException(
          fault + " is refused, because " + side + " has no running task; await the service first");
    }
    return found;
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
  public synchronized Active kill(String name) {
    requireOpen();
    FaultTarget side = side(name);
    String text = "kill of " + side;
    if (side.kind() == FaultTarget.Kind.NODE) {
      return stopNode(text, side, withoutAgent(side), power::killAgent);
    }
    List<LocalTask> victims = started(side, text);
    signals.kill(text, victims);
    recordEvent(text);
    victims.forEach(task -> settling.awaitEnd(task.id(), task.peer().node()));
    return () -> {};
  }

  @Override
  public synchronized Active outage(String name) {
    requireOpen();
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
    try {
      signals.kill(text, outage.victims());
    } catch (RuntimeException refused) {
      outage.cancel();
      throw refused;
    }
    outage.victims().forEach(task -> settling.awaitEnd(task.id(), task.peer().node()));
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
  public synchronized void loseDisk(String name) {
    requireOpen();
    FaultTarget side = side(name);
    Check.of("Faults.loseDisk")
        .that(side.kind() != FaultTarget.Kind.NODE, "name", name, "a service or a slot")
        .orThrow();
    String text = "disk loss of " + side;
    List<LocalTask> victims = started(side, text);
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
      signals.kill(text, victims);
    } catch (ConflictException refused) {
      disks.forEach(disk -> disk.accept(false));
      throw refused;
    }
    recordEvent(text);
    victims.forEach(task -> settling.awaitEnd(task.id(), task.peer().node()));
  }

  @Override
  public synchronized Active powerOff(String node) {
    requireOpen();
    FaultTarget side =
        side(node, FaultTarget.Kind.NODE, "the name of a node; to stop tasks, use kill");
    TrafficRule dark = TrafficRule.silence((from, to) -> side.test(from) || side.test(to));
    return stopNode("power-off of " + side, side, dark, power::powerOff);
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
  public synchronized void powerOn(String node) {
    requireOpen();
    FaultTarget side = side(node, FaultTarget.Kind.NODE, "the name of a node");
    List<ActiveFault> stops =
        activeFaults.stream().filter(fault -> side.equals(fault.stopped)).toList();
    stops.forEach(ActiveFault::close);
    restart(side);
  }

  private void restart(FaultTarget node) {
    if (!power.hasAgent(node.name())) {
      power.powerOn(node.name());
      settling.awaitNodes(node.name()::equals);
    }
  }

  @Override
  public synchronized Active leaderLoss() {
    return views.get().nodes().stream()
        .filter(node -> node.manager() != null && node.manager().leader())
        .map(Node::hostname)
        .filter(leader -> rules.canCommunicate(leader, leader))
        .findFirst()
        .map(leader -> powerOff("node:" + leader))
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
  public void heal() {
    heal(fault -> true);
  }

  @Override
  public synchronized void heal(Predicate<Active> selected) {
    List<ActiveFault> faults = new ArrayList<>(activeFaults);
    faults.removeIf(selected.negate());
    Collections.reverse(faults);
    RuntimeException first = null;
    for (ActiveFault fault : faults) {
      try {
        fault.close();
      } catch (RuntimeException failure) {
        first = first == null ? failure : first;
      }
    }
    if (!closed && !timeline.isEmpty()) {
      settling.awaitNodes(node -> true);
    }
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
    return List.copyOf(warnings);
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
        report(warning);
        warnings.add(warning);
      }
    }

    void noteIfMissed(LocalTask task) {
      if (target == Target.NETWORK) {
        coverage.findBypass(added, task).ifPresent(why -> missed = why);
      }
    }

    @Override
    public void close() {
      synchronized (FaultsApi.this) {
        if (!activeFaults.remove(this)) {
          return;
        }
        tasks.live().forEach(this::noteIfMissed);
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
      }
      if (missed != null) {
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
