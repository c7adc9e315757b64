package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * Stored cumulative usage: of one task, of the deleted tasks of a service, or of the deleted
 * services of a scope. Each unit is in exactly one account, so a total is a sum of accounts. They
 * are objects of their own, so that counting changes the version of no task or service.
 *
 * @param service null in the account of a scope
 * @param task null in the account of a service or scope
 */
@Internal
@SinceLevel(3)
public record UsageAccount(
    UsageAccountId id,
    Meta meta,
    @Nullable ServiceId service,
    @Nullable TaskId task,
    long cpuNanos,
    long connections)
    implements StoreObject {

  @Override
  public UsageAccount withMeta(Meta newMeta) {
    return new UsageAccount(id, newMeta, service, task, cpuNanos, connections);
  }

  /** The same with more CPU time and connections. */
  public UsageAccount plus(long moreNanos, long moreConnections) {
    return new UsageAccount(
        id, meta, service, task, cpuNanos + moreNanos, connections + moreConnections);
  }
}
