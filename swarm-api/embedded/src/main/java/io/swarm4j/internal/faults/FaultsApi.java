package io.swarm4j.internal.faults;

import io.swarm4j.Faults;
import io.swarm4j.internal.calls.Uninterruptibly;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.faults.TrafficRule.Effect;
import io.swarm4j.internal.runtime.Losses;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.internal.runtime.TrackedFaults;
import io.swarm4j.model.Check;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.View;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Faults} through {@link NetworkFaults} and {@link ProcessFaults}.
 *
 * <p>A lock serializes the changes. Each change runs to its end on a thread of its own while the
 * caller holds that lock, so an interrupt of the caller cannot leave a fault half applied. Each
 * fault is in effect when its method returns. Methods that kill a task or restart a node also wait
 * until the managers have noticed.
 *
 * <p>A network fault is rejected if some task could bypass it, because it would then apply only in
 * part. See {@link FaultCoverage}. The outgoing connections of a native program cannot be
 * intercepted, so a test may have to declare with {@link #serverOnly} that such a program opens
 * none.
 */
final class FaultsApi implements TrackedFaults {

  private static final Duration MAX_LATENCY = Duration.ofHours(1);

  private final Waiting waiting;
  private final Supplier<View> views;
  private final FaultCoverage coverage;
  private final ActiveFaults active;
  private final NetworkFaults network;
  private final ProcessFaults processes;
  private final Supplier<InetSocketAddress> proxyOpener;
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
    this.waiting = waiting;
    this.views = views;
    this.coverage = coverage;
    this.active = new ActiveFaults(waiting, settling, coverage, losses, this::end);
    this.network = new NetworkFaults(active, coverage, settling);
    this.processes =
        new ProcessFaults(views, active, network, settling, new TaskSignals(waiting), outages);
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

  private synchronized void end(ActiveFaults.ActiveFault fault) {
    if (active.all().contains(fault)) {
      complete(fault::end);
    }
  }

  private FaultTarget side(String name) {
    return FaultTarget.checked(views.get(), name);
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
        network.bothWays(anyOf(one), anyOf(other), Effect.SILENCE, 0));
  }

  private static Predicate<Peer> anyOf(List<FaultTarget> sides) {
    return peer -> sides.stream().anyMatch(side -> side.test(peer));
  }

  @Override
  public Active isolation(String name) {
    FaultTarget side = side(name);
    return onNetwork(
        List.of(side),
        "isolation of " + side,
        network.bothWays(side, side.negate(), Effect.SILENCE, 0));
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
    return onNetwork(named, text, List.of(TrafficRule.silence(network.direction(from, to))));
  }

  @Override
  public Link between(String one, String other) {
    return new Between(side(one), side(other));
  }

  private Active onNetwork(List<FaultTarget> named, String text, List<TrafficRule> added) {
    return begin(() -> network.addRules(named, text, added, proxy != null));
  }

  @Override
  public Active freeze(String name) {
    return begin(() -> processes.freeze(name));
  }

  @Override
  public Active kill(String name) {
    return begin(() -> processes.kill(name));
  }

  @Override
  public Active outage(String name) {
    return begin(() -> processes.beginOutage(name));
  }

  @Override
  public void loseDisk(String name) {
    begin(() -> {
      processes.loseDisk(name);
      return ProcessFaults.NOTHING_TO_END;
    });
  }

  @Override
  public Active powerOff(String node) {
    return begin(() -> processes.powerOff(node));
  }

  @Override
  public void powerOn(String node) {
    begin(() -> {
      processes.powerOn(node);
      return ProcessFaults.NOTHING_TO_END;
    });
  }

  @Override
  public Active leaderLoss() {
    return begin(processes::powerOffLeader);
  }

  @Override
  public void serverOnly(String service) {
    coverage.serverOnly(
        FaultTarget.checked(views.get(), service, FaultTarget.Kind.SERVICE, "the name of a service")
            .name());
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
    return List.copyOf(active.all());
  }

  @Override
  public synchronized void heal() {
    callerCheck.run();
    heal(_ -> true);
  }

  @Override
  public synchronized void heal(Predicate<Active> selected) {
    if (!closed && !active.timeline().isEmpty()) {
      complete(() -> active.heal(selected));
    }
  }

  @Override
  public List<Event> timeline() {
    return active.timeline();
  }

  @Override
  public List<String> warnings() {
    return active.warnings();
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
    active.endForClose();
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
          network.bothWays(one, other, effect, amount));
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
