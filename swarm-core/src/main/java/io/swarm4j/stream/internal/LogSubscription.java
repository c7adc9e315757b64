package io.swarm4j.stream.internal;

/** Controls an active subscription to the logs of tasks. Implementations are thread-safe. */
public interface LogSubscription extends AutoCloseable {

  /**
   * Requests the given number of additional lines. Lines are delivered only as far as they have
   * been requested.
   */
  void request(long lines);

  /**
   * Cancels this subscription. The cancellation is asynchronous, and the receiver is not called
   * after it has taken effect.
   */
  @Override
  void close();
}
