package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * A stored total of cumulative usage. An account covers one task, the deleted tasks of a service,
 * or the deleted services of a scope.
 *
 * <p>All usage is recorded in exactly one account, so any total is a sum of accounts. Accounts are
 * separate objects so that recording usage does not change the version of a task or service.
 *
 * @param id the id of the account
 * @param meta the version, timestamps and scope of this object
 * @param service the id of the service, or null in the account of a scope
 * @param task the id of the task, or null in the account of a service or scope
 * @param cpuNanos the CPU time consumed, in nanoseconds
 * @param connections the number of client connections
 * @since 0.3.0
 */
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

  /**
   * {@return a copy of this account with the given usage added}
   *
   * @param moreNanos the additional CPU time, in nanoseconds
   * @param moreConnections the number of additional connections
   */
  public UsageAccount plus(long moreNanos, long moreConnections) {
    return new UsageAccount(
        id, meta, service, task, cpuNanos + moreNanos, connections + moreConnections);
  }
}
