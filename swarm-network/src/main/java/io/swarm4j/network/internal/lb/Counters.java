package io.swarm4j.network.internal.lb;

import java.util.concurrent.atomic.LongAdder;

/**
 * The connection counters that cover the whole lifetime of a balancer. This class is thread-safe.
 */
final class Counters {
  final LongAdder accepted = new LongAdder();
  final LongAdder refused = new LongAdder();
  final LongAdder connectFailures = new LongAdder();
}
