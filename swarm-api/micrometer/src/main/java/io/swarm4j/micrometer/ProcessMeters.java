package io.swarm4j.micrometer;

import io.micrometer.core.instrument.Tags;
import io.swarm4j.Counts;
import io.swarm4j.Swarm;
import io.swarm4j.write.internal.WriteCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Registers the meters for the work of this process: commits, elections, store size, load balancer
 * traffic and DNS queries.
 */
final class ProcessMeters {
  /** How long the counts are cached, so that all meters of one scrape report the same moment. */
  private static final Duration CACHE_DURATION = Duration.ofMillis(500);

  private final Swarm swarm;
  private @Nullable Counts last;
  private Instant readAt = Instant.EPOCH;

  ProcessMeters(Meters meters, Swarm swarm) {
    this.swarm = swarm;
    meters.gauge(
        "swarm.leader",
        Tags.empty(),
        "1 if the manager in this process is the leader, otherwise 0",
        () -> counts().leading() ? 1 : 0);
    meters.time(
        "swarm.commits",
        "Transactions that this manager has committed as the leader, from begin to commit",
        this,
        self -> self.counts().store().commits(),
        self -> self.counts().store().commitTime().toNanos());
    count(
        meters,
        "swarm.elections",
        "How often this manager became the leader",
        c -> c.store().elections());
    for (WriteCheck check : WriteCheck.values()) {
      meters.count(
          "swarm.writes.refused",
          Tags.of("check", check.label()),
          null,
          "Writes that this manager has forwarded as a follower, and that the leader has refused",
          this,
          self -> self.counts().store().refusedWrites().getOrDefault(check.label(), 0L));
    }
    meters.gauge(
        "swarm.managers.differing",
        Tags.empty(),
        "Other managers whose state differs from this manager's at the same revision",
        () -> counts().store().differingManagers());
    meters.bytes("swarm.store.size", "Size of this manager's files", () -> counts().diskBytes());
    count(
        meters,
        "swarm.balancer.connections",
        "Connections that clients have opened to the load balancer",
        c -> c.traffic().connections());
    meters.gauge(
        "swarm.balancer.connections.open",
        Tags.empty(),
        "Load balancer connections that are currently open",
        () -> counts().traffic().open());
    count(
        meters,
        "swarm.balancer.refused",
        "Connections that no task could accept",
        c -> c.traffic().refused());
    count(
        meters,
        "swarm.balancer.failed.connects",
        "Failed attempts to connect to a task",
        c -> c.traffic().failedConnects());
    sent(meters, "client", c -> c.traffic().fromClients());
    sent(meters, "task", c -> c.traffic().toClients());
    count(meters, "swarm.dns.queries", "DNS queries that were answered", c -> c.traffic().names());
  }

  private void count(Meters meters, String name, String description, ToLongFunction<Counts> value) {
    meters.count(
        name, Tags.empty(), null, description, this, self -> value.applyAsLong(self.counts()));
  }

  private void sent(Meters meters, String by, ToLongFunction<Counts> value) {
    meters.count(
        "swarm.balancer.sent",
        Tags.of("by", by),
        "bytes",
        "Bytes that clients and tasks have sent through the balancer",
        this,
        self -> value.applyAsLong(self.counts()));
  }

  private synchronized Counts counts() {
    Instant now = swarm.time().now();
    Counts known = last;
    if (known == null || Duration.between(readAt, now).compareTo(CACHE_DURATION) > 0) {
      known = swarm.counts();
      last = known;
      readAt = now;
    }
    return known;
  }
}
