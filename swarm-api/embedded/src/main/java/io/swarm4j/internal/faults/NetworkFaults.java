package io.swarm4j.internal.faults;

import io.swarm4j.Faults.Active;
import io.swarm4j.internal.faults.ActiveFaults.ActiveFault;
import io.swarm4j.internal.faults.ActiveFaults.Target;
import io.swarm4j.internal.faults.TrafficRule.Effect;
import io.swarm4j.model.ConflictException;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Builds the traffic rules of network faults, and puts them into effect unless a task could bypass
 * them.
 */
final class NetworkFaults {
  private final ActiveFaults active;
  private final FaultCoverage coverage;
  private final Rules rules;
  private final LocalTasks tasks;

  NetworkFaults(ActiveFaults active, FaultCoverage coverage, FaultEffectWaiter settling) {
    this.active = active;
    this.coverage = coverage;
    this.rules = settling.rules();
    this.tasks = settling.tasks();
  }

  BiPredicate<Peer, Peer> direction(Predicate<Peer> from, Predicate<Peer> to) {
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
  List<TrafficRule> bothWays(
      Predicate<Peer> one, Predicate<Peer> other, Effect effect, long amount) {
    BiPredicate<Peer, Peer> there = direction(one, other);
    return List.of(
        new TrafficRule(there, effect, amount),
        new TrafficRule(direction(other, one).and(there.negate()), effect, amount));
  }

  Active addRules(List<FaultTarget> named, String text, List<TrafficRule> added, boolean hasProxy) {
    boolean namesApplication =
        named.stream().anyMatch(side -> side.kind() == FaultTarget.Kind.APPLICATION);
    coverage
        .findBypass(added)
        .ifPresent(why -> {
          throw new ConflictException(text + " is refused, because it " + why);
        });
    ActiveFault fault = active.create(text, added, Target.NETWORK, null, () -> {});
    fault.includesApplication = namesApplication || named.size() == 1;
    fault.needsConnect =
        named.size() <= 2 && namesApplication && !coverage.reachesApplication(added, hasProxy);
    rules.add(added);
    String bypass = coverage.findDirectBypass(added).orElse(null);
    if (bypass != null) {
      rules.remove(added);
      throw new ConflictException(text + " is refused, because it " + bypass);
    }
    coverage.unguardedAddresses(added).forEach(gap -> ActiveFaults.report(text + " " + gap));
    return fault.begun();
  }
}
