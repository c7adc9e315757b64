package io.swarm4j;

import java.time.Duration;

/**
 * A summary of the {@linkplain JobRequest enqueued requests} of one job. See {@code
 * docs/job-queues.md} in the manual.
 *
 * <pre>{@code
 * for (JobQueue queue : swarm.jobs().queues()) {
 *   System.out.println(queue.job() + ": " + queue.waiting() + " waiting " + queue.problem());
 * }
 * }</pre>
 *
 * @param job the name of the job, which may no longer exist
 * @param running the number of running requests
 * @param waiting the number of waiting requests, including those that are due later or blocked
 * @param blocked the number of waiting requests whose job or parameters are no longer declared
 * @param failed the number of requests that wait until somebody retries or discards them
 * @param lag for how long the oldest request that waits, or whose first task does not start, has
 *     been due. It is zero if there is none
 * @param problem why requests make no progress, or an empty string. A job that is merely busy has
 *     no problem
 * @since 0.10.0
 */
public record JobQueue(
    String job, int running, int waiting, int blocked, int failed, Duration lag, String problem) {}
