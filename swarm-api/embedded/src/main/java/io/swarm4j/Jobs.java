package io.swarm4j;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Starts, enqueues, awaits and cancels the runs of jobs. A job is a service whose tasks run to
 * completion. Obtain an instance from {@link Swarm#jobs()}.
 *
 * <pre>{@code
 * JobPolicy policy =
 *     JobPolicy.builder().onRequest(true).parameters(Map.of("FORMAT", "pdf")).build();
 * swarm.services().apply(
 *     ServiceSpec.of("report", "report:1")
 *         .withMode(new ServiceMode.ReplicatedJob(1, 1))
 *         .withJob(policy));
 *
 * JobRun started = swarm.jobs().run("report", Map.of("FORMAT", "html"));
 * JobRun ended = swarm.jobs().await("report", started.iteration(), Duration.ofMinutes(1));
 * System.out.println(ended.state());
 * }</pre>
 *
 * <p>You create, update and remove a job through {@link Services}, like any other service. The
 * service's mode makes it a job, and its {@link io.swarm4j.model.JobPolicy} determines when it
 * runs.
 *
 * <p>The methods that start or read runs throw {@link io.swarm4j.model.NotFoundException} if there
 * is no such service, and {@link io.swarm4j.model.InvalidSpecException} if the service is not a
 * job. Implementations are thread-safe. See {@code docs/jobs.md} in the manual.
 */
public interface Jobs {

  /**
   * Starts a run of a job, without waiting for the run to end.
   *
   * @param job the id, name or unique id prefix of the job
   * @param parameters the parameters of the run, by name; the values are not expanded as templates,
   *     and omitted parameters take the job's defaults
   * @return the run that was started
   * @throws io.swarm4j.model.InvalidSpecException if the service is not a job, if a parameter is
   *     unknown, or if a required parameter is missing
   * @throws io.swarm4j.model.ConflictException if the job has reached its limit of concurrent runs,
   *     or is a paused worker
   */
  JobRun run(String job, Map<String, String> parameters);

  /**
   * Starts a run of a job asynchronously. See {@link #run} for the details and the possible
   * failures.
   *
   * @param job the id, name or unique id prefix of the job
   * @param parameters the parameters of the run, by name; omitted parameters take the job's
   *     defaults
   * @return a stage that completes with the run that was started
   */
  CompletionStage<JobRun> runAsync(String job, Map<String, String> parameters);

  /**
   * Runs a job once, waits for the run to end, and returns its {@linkplain #result result}. You can
   * call this method on any manager.
   *
   * <p>If the job is paused or has reached its limit of concurrent runs, the call waits for its
   * turn, in the order of arrival at the leader. An interrupted or cancelled call leaves that
   * queue. The call starts only one run, even if the leader changes or its answer is lost. If the
   * node of the run's task is lost, the task is repeated on another node.
   *
   * @param job the id, name or unique id prefix of the job
   * @param parameters the parameters of the run, by name; the values may total 4 KiB and are not
   *     expanded as templates
   * @param timeout how long to wait for the result, including the wait for a turn
   * @return the result of the run, or an empty string if the job has not set a result
   * @throws io.swarm4j.model.InvalidSpecException if the service is not a job, or if the parameters
   *     are unknown, missing or too large
   * @throws io.swarm4j.model.ConflictException if the run has failed, was cancelled or has exceeded
   *     its deadline; the message contains the error of the run's task
   * @throws io.swarm4j.model.UnavailableException if the timeout expires; the run is then cancelled
   *     if a leader is reachable, but it may already have done its work
   * @throws io.swarm4j.model.OutcomeUnknownException if this manager was cut off while the call may
   *     have run, and the job no longer keeps that run
   * @since 0.3.0
   */
  default String call(String job, Map<String, String> parameters, Duration timeout) {
    throw new UnsupportedOperationException("call");
  }

  /**
   * Runs one container of a spec to its end, and returns its exit code and output. The swarm
   * creates a job for it, whose name is that of the spec with a random suffix, and removes that job
   * before this method returns.
   *
   * <pre>{@code
   * ServiceSpec console = ServiceSpec.of("console", "shop:1").withArgs("rake", "db:seed");
   * String printed = swarm.jobs().runOnce(console, Duration.ofMinutes(5)).outputOrThrow();
   * }</pre>
   *
   * <p>A task that fails is not restarted. If its node is lost, the task is repeated, and the
   * result is that of the last attempt.
   *
   * @param spec the container, networks, mounts and placement of the task. Its mode, restart policy
   *     and job policy are replaced
   * @param timeout how long the run may take, including the pull of its image
   * @return the exit code, which need not be 0, and the task's log, in which each line ends with a
   *     line feed
   * @throws io.swarm4j.model.ConflictException if the task cannot start, exceeds the timeout, or
   *     prints more than a sixteenth of the heap
   * @throws io.swarm4j.model.UnavailableException if a part of the output is lost
   * @since 0.13.0
   */
  default ExecResult runOnce(ServiceSpec spec, Duration timeout) {
    throw new UnsupportedOperationException("runOnce");
  }

  /**
   * Runs a job once and provides its result asynchronously. See {@link #call} for the details and
   * the possible failures.
   *
   * @param job the id, name or unique id prefix of the job
   * @param parameters the parameters of the run, by name; the values may total 4 KiB and are not
   *     expanded as templates
   * @param timeout how long to wait for the result, including any time that the call is queued
   *     behind other runs
   * @return a stage that completes with the result of the run, or an empty string if the job has
   *     not set a result
   * @since 0.3.0
   */
  default CompletionStage<String> callAsync(
      String job, Map<String, String> parameters, Duration timeout) {
    throw new UnsupportedOperationException("callAsync");
  }

  /**
   * Returns the {@linkplain io.swarm4j.agent.jvm.JvmTask#result result} that a run has produced. If
   * several tasks of the run have set a result, the result of the first slot is returned.
   *
   * @param job the id, name or unique id prefix of the job
   * @param iteration the number of the run
   * @return the result, or empty if no task of the run has completed with a result
   * @throws io.swarm4j.model.NotFoundException if the run does not exist or the swarm no longer
   *     keeps it
   * @since 0.3.0
   */
  default Optional<String> result(String job, int iteration) {
    throw new UnsupportedOperationException("result");
  }

  /**
   * Cancels a run and stops all its tasks. A run that has already ended is not changed.
   *
   * @param job the id, name or unique id prefix of the job
   * @param iteration the number of the run
   * @return the run after the cancellation
   * @throws io.swarm4j.model.NotFoundException if the run does not exist or the swarm no longer
   *     keeps it
   */
  JobRun cancel(String job, int iteration);

  /**
   * Cancels a run asynchronously. See {@link #cancel} for the details and the possible failures.
   *
   * @param job the id, name or unique id prefix of the job
   * @param iteration the number of the run
   * @return a stage that completes with the run after the cancellation
   */
  CompletionStage<JobRun> cancelAsync(String job, int iteration);

  /**
   * Returns the runs of a job that the swarm still keeps, including skipped runs.
   *
   * @param job the id, name or unique id prefix of the job
   * @return the runs, newest first
   */
  List<JobRun> runs(String job);

  /**
   * Returns the time of the next scheduled run of a job.
   *
   * @param job the id, name or unique id prefix of the job
   * @return the time, or empty if the job has no schedule or is paused, or if the schedule has no
   *     further due time
   */
  Optional<Instant> next(String job);

  /**
   * Waits until a run has ended or the timeout expires. A timeout does not cause an exception, so
   * check the state of the returned run. The message of a run that is still active names the last
   * error of its tasks.
   *
   * @param job the id, name or unique id prefix of the job
   * @param iteration the number of the run
   * @param timeout how long to wait
   * @return the run, which is still active if the timeout has expired
   * @throws io.swarm4j.model.NotFoundException if the run does not exist or the swarm no longer
   *     keeps it
   */
  @CheckReturnValue
  JobRun await(String job, int iteration, Duration timeout);

  /**
   * Waits asynchronously until a run has ended or the timeout expires. See {@link #await} for the
   * details and the possible failures.
   *
   * @param job the id, name or unique id prefix of the job
   * @param iteration the number of the run
   * @param timeout how long to wait
   * @return a stage that completes with the run, which is still active if the timeout has expired
   */
  @CheckReturnValue
  CompletionStage<JobRun> awaitAsync(String job, int iteration, Duration timeout);

  /**
   * Stores a request to run a job, and returns when the request is committed. The run starts when
   * the job has room for it, even if this process has ended by then. A failed run is retried. You
   * can call this method on any manager. See {@code docs/job-queues.md} in the manual.
   *
   * @param job the name of the job
   * @param parameters the parameters of the run, by name; they may total 4 KiB and are not expanded
   *     as templates
   * @return the id of the request, which is also the {@link Call#key} of all its attempts
   * @throws io.swarm4j.model.InvalidSpecException if the parameters are unknown, missing or too
   *     large, or if the scope's quota is exceeded
   * @throws io.swarm4j.model.ConflictException if the queue or the manager's memory is full, or if
   *     some nodes need an upgrade
   * @throws io.swarm4j.model.UnavailableException if no leader has confirmed the request, which may
   *     still have been stored
   * @throws io.swarm4j.model.SwarmException if the swarm has no data directory, unless it was built
   *     with {@link Swarm.Builder#queueInMemory}
   * @since 0.10.0
   */
  default String enqueue(String job, Map<String, String> parameters) {
    return enqueue(job, parameters, null, null).orElseThrow();
  }

  /**
   * Stores a request with a due time, a key or both. See {@link #enqueue(String, Map)} for the
   * details and the possible failures.
   *
   * @param job the name of the job
   * @param parameters the parameters of the run, by name; they may total 4 KiB and are not expanded
   *     as templates
   * @param due the earliest time at which the run starts, or null to start it as soon as possible
   * @param key 1 to 255 characters that identify the request within its scope and job, or null for
   *     no key
   * @return the id of the new request, or empty if nothing was added because a waiting or running
   *     request has the key. A blocked request gives up its key, and is kept as failed
   * @throws io.swarm4j.model.ConflictException if the request that has the key is already running
   *     with other parameters
   * @since 0.10.0
   */
  default Optional<String> enqueue(
      String job, Map<String, String> parameters, @Nullable Instant due, @Nullable String key) {
    throw new UnsupportedOperationException("enqueue");
  }

  /**
   * Stores a request to run a job asynchronously. See {@link #enqueue(String, Map)} for the details
   * and the possible failures.
   *
   * @param job the name of the job
   * @param parameters the parameters of the run, by name; they may total 4 KiB and are not expanded
   *     as templates
   * @return a stage that completes with the id of the request
   * @since 0.10.0
   */
  default CompletionStage<String> enqueueAsync(String job, Map<String, String> parameters) {
    throw new UnsupportedOperationException("enqueueAsync");
  }

  /**
   * Stores a request with a due time, a key or both asynchronously. See {@link #enqueue(String,
   * Map)} for the details and the possible failures.
   *
   * @param job the name of the job
   * @param parameters the parameters of the run, by name; they may total 4 KiB and are not expanded
   *     as templates
   * @param due the earliest time at which the run starts, or null to start it as soon as possible
   * @param key 1 to 255 characters that identify the request within its scope and job, or null for
   *     no key
   * @return a stage that completes with the id of the new request, or with an empty value if a
   *     waiting or running request has the key
   * @since 0.10.0
   */
  default CompletionStage<Optional<String>> enqueueAsync(
      String job, Map<String, String> parameters, @Nullable Instant due, @Nullable String key) {
    throw new UnsupportedOperationException("enqueueAsync");
  }

  /**
   * Removes the waiting request that has a key. A running or failed request is not changed.
   *
   * @param job the name of the job
   * @param key the key with which the request was enqueued
   * @return whether a waiting request had the key
   * @throws io.swarm4j.model.NotFoundException if neither the job nor any request for it exists
   * @since 0.10.0
   */
  default boolean cancelRequest(String job, String key) {
    throw new UnsupportedOperationException("cancelRequest");
  }

  /**
   * Changes the due time of the waiting request that has a key. A running or failed request is not
   * changed.
   *
   * @param job the name of the job
   * @param key the key with which the request was enqueued
   * @param due the earliest time at which the request's next attempt starts
   * @return whether a waiting request had the key
   * @throws io.swarm4j.model.NotFoundException if neither the job nor any request for it exists
   * @since 0.10.0
   */
  default boolean rescheduleRequest(String job, String key, Instant due) {
    throw new UnsupportedOperationException("rescheduleRequest");
  }

  /**
   * Makes a failed request due again, and resets its count of failed attempts. The request keeps
   * its id.
   *
   * @param job the name of the job
   * @param id the id of the request
   * @throws io.swarm4j.model.NotFoundException if the job has no such request
   * @throws io.swarm4j.model.ConflictException if the request has not failed, or if another request
   *     holds its key
   * @since 0.10.0
   */
  default void retryRequest(String job, String id) {
    throw new UnsupportedOperationException("retryRequest");
  }

  /**
   * Removes a waiting or failed request, or a request whose run cannot end because a thread ignores
   * its interrupt. The next run then starts although that thread still runs.
   *
   * @param job the name of the job
   * @param id the id of the request
   * @throws io.swarm4j.model.NotFoundException if the job has no such request
   * @throws io.swarm4j.model.ConflictException if the request is running, or its task is fenced and
   *     has not ended
   * @since 0.10.0
   */
  default void discardRequest(String job, String id) {
    throw new UnsupportedOperationException("discardRequest");
  }

  /**
   * Returns a summary for each job of this scope that has requests, even if the job is no longer
   * declared.
   *
   * @return the summaries, sorted by the names of the jobs
   * @since 0.10.0
   */
  default List<JobQueue> queues() {
    throw new UnsupportedOperationException("queues");
  }

  /**
   * Returns one page of a job's requests. The running requests come first, then those without a due
   * time, then those with one, and finally the failed requests. A request that changes between two
   * pages can be missed or listed twice.
   *
   * @param job the name of the job
   * @param state the state of the wanted requests, or null for all
   * @param after the {@link JobRequest#cursor} of the previous page's last request, or null for the
   *     first page
   * @param limit the size of a page, from 1 to 1,000
   * @return the requests, which are fewer than {@code limit} on the last page
   * @throws io.swarm4j.model.NotFoundException if neither the job nor any request for it exists
   * @since 0.10.0
   */
  default List<JobRequest> requests(
      String job, JobRequest.@Nullable State state, @Nullable String after, int limit) {
    throw new UnsupportedOperationException("requests");
  }
}
