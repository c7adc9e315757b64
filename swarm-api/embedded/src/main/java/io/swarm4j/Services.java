package io.swarm4j;

import io.swarm4j.internal.services.FailedWaits;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageReport;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Creates, updates, inspects and removes the services of a swarm. Obtain an instance from {@link
 * Swarm#services()}.
 *
 * <pre>{@code
 * Services services = swarm.services();
 * services.apply(ServiceSpec.of("web", "web:1").withReplicas(3).withPort(8080, 80));
 * services.awaitConverged("web", Duration.ofSeconds(30));
 * URI address = services.uri("web", 8080);
 *
 * services.update("web", spec -> spec.withImage("web:2")); // Starts a rolling update.
 * services.awaitConverged("web", Duration.ofMinutes(2));
 * }</pre>
 *
 * <p>A method that changes a service returns as soon as the change is committed. The swarm then
 * carries out the change in the background, and you can wait for the result with {@link #await} or
 * {@link #awaitConverged}.
 *
 * <p>A method that changes or removes a service accepts an id prefix only if the prefix has at
 * least four characters.
 *
 * <p>Besides the exceptions that they list, methods throw {@link ConflictException} if an id prefix
 * is ambiguous, {@link io.swarm4j.model.PermissionDeniedException} if an {@linkplain Admission
 * admission hook} rejects the request, and {@link io.swarm4j.model.UnavailableException} if the
 * swarm has no leader or is closed.
 *
 * <p>Implementations are thread-safe. See {@code docs/java-api.md} in the manual.
 */
public interface Services {

  /**
   * Creates a service. If the swarm has an {@link ImageResolver} that knows the image, the image
   * tag is stored together with its current digest. To create or update a service, use {@link
   * #apply(ServiceSpec)} instead.
   *
   * @param spec the description of the service
   * @return the stored service, whose tasks may not have started yet
   * @throws io.swarm4j.model.InvalidSpecException if the spec is invalid, for example because it
   *     refers to a network or secret that does not exist
   * @throws ConflictException if a service with this name already exists
   */
  Service create(ServiceSpec spec);

  /**
   * Creates a service asynchronously. See {@link #create} for the details and the possible
   * failures.
   *
   * @param spec the description of the service
   * @return a stage that completes with the stored service, whose tasks may not have started yet
   */
  CompletionStage<Service> createAsync(ServiceSpec spec);

  /**
   * Creates a service, or updates the service that has the same name, in one atomic step.
   *
   * <p>If the service already has this spec, it gets no new version. Every instance of a program
   * can therefore call this method at every start, through any manager. A paused update is resumed
   * only if its new task never started, for example without its image.
   *
   * <p>If the spec's {@code forceUpdate} counter is 0, the service keeps its current counter, so
   * that its tasks are not replaced again after a forced update. Applying the same spec also does
   * not undo the scaling of an {@link Autoscaler}, and does not retry a release that was aborted or
   * rolled back before it had completed. To retry such a release, pass the spec to {@link
   * #update(String, UnaryOperator)}, or increase its {@code forceUpdate} counter.
   *
   * @param spec the desired description of the service
   * @return the stored service, whose tasks may not match the spec yet
   * @throws io.swarm4j.model.InvalidSpecException if the spec is invalid, for example because it
   *     refers to a network or secret that does not exist
   * @since 0.3.0
   */
  default Service apply(ServiceSpec spec) {
    throw new UnsupportedOperationException("apply");
  }

  /**
   * Creates or updates a service asynchronously. See {@link #apply(ServiceSpec)} for the details
   * and the possible failures.
   *
   * @param spec the desired description of the service
   * @return a stage that completes with the stored service, whose tasks may not match the spec yet
   * @since 0.3.0
   */
  default CompletionStage<Service> applyAsync(ServiceSpec spec) {
    throw new UnsupportedOperationException("applyAsync");
  }

  /**
   * Changes the spec of a service by applying a function to the current spec. If the change affects
   * the tasks, they are replaced according to the service's update policy. If the function returns
   * an equal spec, nothing changes, except that a paused update resumes.
   *
   * @param service the id, name or unique id prefix of the service
   * @param change a function that returns the new spec; it is called again if a concurrent update
   *     comes first, so it must depend only on its argument
   * @return the updated service
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws io.swarm4j.model.InvalidSpecException if the new spec is invalid
   * @throws ConflictException if {@code change} makes a blocking call to the swarm
   */
  Service update(String service, UnaryOperator<ServiceSpec> change);

  /**
   * Changes the spec of a service asynchronously. See {@link #update(String, UnaryOperator)} for
   * the details and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @param change a function that returns the new spec; it is called again if a concurrent update
   *     comes first, so it must depend only on its argument
   * @return a stage that completes with the updated service
   */
  CompletionStage<Service> updateAsync(String service, UnaryOperator<ServiceSpec> change);

  /**
   * Replaces the spec of a service, provided that the service has not changed since the caller read
   * it.
   *
   * @param service the id, name or unique id prefix of the service
   * @param version the value of {@code meta().version()} in the service that the caller has read
   * @param spec the new spec
   * @return the updated service
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws io.swarm4j.model.InvalidSpecException if the new spec is invalid
   * @throws ConflictException if the service has changed since the caller read it
   */
  Service update(String service, long version, ServiceSpec spec);

  /**
   * Replaces the spec of a service asynchronously, provided that the service has not changed. See
   * {@link #update(String, long, ServiceSpec)} for the details and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @param version the value of {@code meta().version()} in the service that the caller has read
   * @param spec the new spec
   * @return a stage that completes with the updated service
   */
  CompletionStage<Service> updateAsync(String service, long version, ServiceSpec spec);

  /**
   * Predicts what a spec would do, without storing anything. The plan shows which fields would
   * change, which tasks would start and stop, when and where they would do so, how few tasks would
   * be running in the meantime, and the outcome.
   *
   * <p>The swarm simulates the change on a copy of the current state, in virtual time. The
   * simulation occupies the calling thread for as long as the managers would need to process the
   * change.
   *
   * @param spec the spec of a new service, or the new spec of the service that has the same name
   * @return the plan, which you can pass to {@link #apply(ServicePlan)}
   * @throws io.swarm4j.model.InvalidSpecException if the swarm would reject the spec as invalid
   */
  ServicePlan plan(ServiceSpec spec);

  /**
   * Predicts asynchronously what a spec would do. The simulation runs on the thread that completes
   * the stage. See {@link #plan} for the details and the possible failures.
   *
   * @param spec the spec of a new service, or the new spec of the service that has the same name
   * @return a stage that completes with the plan, which you can pass to {@link #apply(ServicePlan)}
   */
  CompletionStage<ServicePlan> planAsync(ServiceSpec spec);

  /**
   * Stores the spec of a plan, provided that the service has not changed since the plan was
   * created.
   *
   * @param plan a plan from {@link #plan}
   * @return the stored service
   * @throws ConflictException if the service has been changed or created since the plan was created
   * @throws io.swarm4j.model.NotFoundException if the service has been removed since the plan was
   *     created
   */
  Service apply(ServicePlan plan);

  /**
   * Stores the spec of a plan asynchronously. See {@link #apply(ServicePlan)} for the details and
   * the possible failures.
   *
   * @param plan a plan from {@link #plan}
   * @return a stage that completes with the stored service
   */
  CompletionStage<Service> applyAsync(ServicePlan plan);

  /**
   * Sets the number of replicas of a replicated service.
   *
   * @param service the id, name or unique id prefix of the service
   * @param replicas the new number of replicas, which may be 0
   * @return the updated service
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws io.swarm4j.model.InvalidSpecException if the service is not in replicated mode, or if
   *     the number is out of range
   */
  Service scale(String service, int replicas);

  /**
   * Sets the number of replicas of a service asynchronously. See {@link #scale} for the details and
   * the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @param replicas the new number of replicas, which may be 0
   * @return a stage that completes with the updated service
   */
  CompletionStage<Service> scaleAsync(String service, int replicas);

  /**
   * Rolls a service back to its previous spec, according to its rollback policy. A second call
   * undoes the rollback.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the updated service
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws ConflictException if the service has no previous spec
   */
  Service rollback(String service);

  /**
   * Rolls a service back to its previous spec asynchronously. See {@link #rollback(String)} for the
   * details and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @return a stage that completes with the updated service
   */
  CompletionStage<Service> rollbackAsync(String service);

  /**
   * Rolls a service back to its previous spec, provided that the service has not changed since the
   * caller read it.
   *
   * @param service the id, name or unique id prefix of the service
   * @param version the value of {@code meta().version()} in the service that the caller has read
   * @return the updated service
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws ConflictException if the service has changed since the caller read it, or has no
   *     previous spec
   */
  Service rollback(String service, long version);

  /**
   * Rolls a service back asynchronously, provided that the service has not changed. See {@link
   * #rollback(String, long)} for the details and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @param version the value of {@code meta().version()} in the service that the caller has read
   * @return a stage that completes with the updated service
   */
  CompletionStage<Service> rollbackAsync(String service, long version);

  /**
   * Rolls a service back to any earlier spec that it still keeps, according to its rollback policy.
   *
   * @param service the id, name or unique id prefix of the service
   * @param specVersion the version of the spec, as listed in {@link Service#history}
   * @return the updated service
   * @throws io.swarm4j.model.NotFoundException if there is no such service, or if the service does
   *     not keep a spec with that version
   */
  Service rollbackTo(String service, long specVersion);

  /**
   * Rolls a service back to an earlier spec asynchronously. See {@link #rollbackTo} for the details
   * and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @param specVersion the version of the spec, as listed in {@link Service#history}
   * @return a stage that completes with the updated service
   */
  CompletionStage<Service> rollbackToAsync(String service, long specVersion);

  /**
   * Promotes a held release, so that it replaces the old tasks. A release is held when the
   * service's update policy requires jobs, canary tasks or approval before the rollout.
   *
   * <p>The canaries replace the same number of old tasks, and the remaining tasks are replaced
   * according to the update policy. If the release's jobs or canaries are not ready yet, the
   * promotion takes effect as soon as they are. See {@code docs/held-releases.md} in the manual.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the updated service
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws ConflictException if the service has no held release, or if the release has failed
   * @see io.swarm4j.model.Hold
   * @since 0.3.0
   */
  default Service promote(String service) {
    throw new UnsupportedOperationException("promote");
  }

  /**
   * Asynchronously continues a service update that is on hold. See {@link #promote} for the details
   * and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @return a stage that completes with the updated service
   * @since 0.3.0
   */
  default CompletionStage<Service> promoteAsync(String service) {
    throw new UnsupportedOperationException("promoteAsync");
  }

  /**
   * Aborts a service update that is on hold, waiting for jobs, canary tasks or approval. The
   * canaries are stopped, and the service returns to the spec that it had before the update,
   * without restarting the tasks of that spec. A job that the update has already started runs to
   * completion.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the updated service
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws ConflictException if no update of the service is on hold, or if the service's first
   *     spec is on hold
   * @since 0.3.0
   */
  default Service abort(String service) {
    throw new UnsupportedOperationException("abort");
  }

  /**
   * Asynchronously aborts a service update that is waiting for jobs, canaries or approval. See
   * {@link #abort} for the details and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @return a stage that completes with the updated service
   * @since 0.3.0
   */
  default CompletionStage<Service> abortAsync(String service) {
    throw new UnsupportedOperationException("abortAsync");
  }

  /**
   * Removes a service. Its name can be reused immediately, while its tasks stop in the background.
   *
   * @param service the id, name or unique id prefix of the service
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   */
  void remove(String service);

  /**
   * Removes a service asynchronously. See {@link #remove} for the details and the possible
   * failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @return a stage that completes when the change is committed
   */
  CompletionStage<Void> removeAsync(String service);

  /**
   * Returns a view of the same services that stores specs exactly as they are given, without
   * resolving image tags to digests.
   *
   * @return a view that bypasses the {@link ImageResolver}
   */
  Services asGiven();

  /**
   * Returns the image tag of a service, the digest that its tasks run, and the digest that the tag
   * refers to now. The current digest is looked up through the swarm's {@link ImageResolver}, and
   * this method fails if that lookup fails.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the tag and the two digests
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   */
  ImagePin image(String service);

  /**
   * Looks up the tag and the digests of a service's image asynchronously. See {@link #image} for
   * the details and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @return a stage that completes with the tag and the two digests
   */
  CompletionStage<ImagePin> imageAsync(String service);

  /**
   * Returns a service by its id or name.
   *
   * @param service the id, name or unique id prefix of the service
   * @return an immutable snapshot of the service
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   */
  Service get(String service);

  /** {@return all services, sorted by name} */
  List<Service> list();

  /**
   * Returns the tasks of a service, including ended tasks that the swarm still keeps.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the tasks, sorted by slot and with the newest task of each slot first
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   */
  List<Task> tasks(String service);

  /**
   * Returns an address at which clients can reach a published TCP port of a service, such as {@code
   * http://127.1.0.2:8080}. The address belongs to a node that is ready. For a port in host mode,
   * it belongs to the node of a running task. A simulated swarm opens no ports, so it returns a
   * host below {@code .invalid} whose first label contains the node's address.
   *
   * @param service the id or name of the service; the stack's prefix may be omitted if only one
   *     stack has such a service. A slot such as {@code web.2} selects the current task of that
   *     slot, whose port does not need to be published in an embedded swarm.
   * @param port the published port, or the port on which the tasks listen, which is useful if the
   *     swarm has chosen the published port
   * @return a URI with the scheme {@code http} and no path; clients of other protocols can use its
   *     host and port
   * @throws io.swarm4j.model.NotFoundException if there is no such service, or if the service does
   *     not publish the port
   * @throws io.swarm4j.model.UnavailableException if the port is not open on any node yet
   * @since 0.3.0
   */
  default URI uri(String service, int port) {
    throw new UnsupportedOperationException("uri");
  }

  /**
   * Counts the running, ready, starting and unhealthy tasks of a service, and lists its ports that
   * are not open.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the current health summary
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   */
  ServiceHealth health(String service);

  /**
   * Explains the status of a service. The report gives the service's desired state, its actual
   * state, why they differ, and what the swarm is doing about the difference.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the status report, whose {@code toString()} is a sentence for users
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @since 0.2.0
   */
  default ServiceAccount explain(String service) {
    throw new UnsupportedOperationException("explain");
  }

  /**
   * Explains the status of a service from a snapshot that the caller supplies. This method never
   * blocks, so it also works while the swarm has no leader.
   *
   * @param service the service
   * @param state a snapshot of the swarm's state, such as {@link Swarm#knownView()}
   * @return the status report
   * @since 0.2.0
   */
  default ServiceAccount explain(Service service, View state) {
    return explain(service.id().toString());
  }

  /**
   * Waits until a service matches its spec, until it can no longer do so without your intervention,
   * or until the timeout expires.
   *
   * <p>A service has converged when its tasks run the current spec, are reachable at their
   * published ports, and have been running for 300 milliseconds. That delay ensures that a program
   * which fails immediately does not count. A timeout or a failed update does not cause an
   * exception, so check the result, or use {@link #awaitConverged} instead.
   *
   * <p>With {@link Swarm.Builder#docker}, the wait also lasts until each container accepts a
   * connection on the target of each published TCP port, or has run for 30 seconds. A port that
   * stays closed never causes a timeout. A health check, {@link
   * io.swarm4j.model.HealthCheck#DISABLED} and a steady time of zero each skip these probes.
   *
   * @param service the id, name or unique id prefix of the service
   * @param timeout how long to wait
   * @return the outcome of the wait
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws io.swarm4j.model.UnavailableException if the swarm is closed before or during the wait
   */
  @CheckReturnValue
  Convergence await(String service, Duration timeout);

  /**
   * Waits asynchronously for a service to match its spec. See {@link #await(String, Duration)} for
   * the details and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @param timeout how long to wait
   * @return a stage that completes with the outcome of the wait
   */
  @CheckReturnValue
  CompletionStage<Convergence> awaitAsync(String service, Duration timeout);

  /**
   * Waits for a service to match its spec, with a custom time for which its tasks must have been
   * running. In all other respects, this method behaves like {@link #await(String, Duration)},
   * which uses 300 milliseconds.
   *
   * @param service the id, name or unique id prefix of the service
   * @param timeout how long to wait
   * @param steady how long all tasks must have been running; with zero, the wait ends as soon as
   *     they are ready
   * @return the outcome of the wait
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws io.swarm4j.model.UnavailableException if the swarm is closed before or during the wait
   * @since 0.2.0
   */
  @CheckReturnValue
  default Convergence await(String service, Duration timeout, Duration steady) {
    return await(service, timeout);
  }

  /**
   * Waits asynchronously for a service to match its spec, with a custom time for which its tasks
   * must have been running. See {@link #await(String, Duration, Duration)} for the details and the
   * possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @param timeout how long to wait
   * @param steady how long all tasks must have been running; with zero, the wait ends as soon as
   *     they are ready
   * @return a stage that completes with the outcome of the wait
   * @since 0.2.0
   */
  @CheckReturnValue
  default CompletionStage<Convergence> awaitAsync(
      String service, Duration timeout, Duration steady) {
    return awaitAsync(service, timeout);
  }

  /**
   * Waits until a service matches its spec, and throws an exception for any other outcome. {@link
   * #await(String, Duration)} describes when a service has converged.
   *
   * @param service the id, name or unique id prefix of the service
   * @param timeout how long to wait
   * @return the successful outcome
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws ConflictException if the service has not converged, for example because the timeout has
   *     expired; the message explains why. In the default scope, it ends with the last lines of the
   *     failed task
   * @throws io.swarm4j.model.UnavailableException if the swarm is closed before or during the wait
   * @since 0.3.0
   */
  default Convergence.Converged awaitConverged(String service, Duration timeout) {
    return converged(service, await(service, timeout));
  }

  /**
   * Waits asynchronously until a service matches its spec, and fails for any other outcome. See
   * {@link #awaitConverged} for the details and the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @param timeout how long to wait
   * @return a stage that completes with the successful outcome
   * @since 0.3.0
   */
  default CompletionStage<Convergence.Converged> awaitConvergedAsync(
      String service, Duration timeout) {
    return awaitAsync(service, timeout).thenApply(outcome -> converged(service, outcome));
  }

  /**
   * Waits until all tasks of a service have exited successfully, such as those of a service that
   * seeds a database. For a job, this is the same as {@link #awaitConverged}.
   *
   * @param service the id, name or unique id prefix of the service
   * @param timeout how long to wait
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws io.swarm4j.model.ConflictException if the service has failed, still runs after the
   *     timeout, or always restarts its tasks; the message has the last error of its tasks
   * @since 0.6.0
   */
  default void awaitCompleted(String service, Duration timeout) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  private static Convergence.Converged converged(String service, Convergence outcome) {
    if (outcome instanceof Convergence.Converged converged) {
      return converged;
    }
    throw new ConflictException(FailedWaits.ofService(service, outcome));
  }

  /**
   * Reads the output of all current and ended tasks of a service, from all nodes, ordered by time.
   *
   * <p>If some output is unavailable, for example because a node is unreachable or a task has no
   * node, {@link Logs#gaps()} reports it and the other lines still arrive. The output of a task is
   * deleted when the swarm deletes the task. A query that follows the log ends when the service has
   * been removed and its last task has ended.
   *
   * @param service the id, name or unique id prefix of the service
   * @param query selects the lines, for example {@link LogQuery#ALL} or {@link LogQuery#FOLLOW}
   * @return an iterator over the lines, which the caller must close
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   */
  Logs logs(String service, LogQuery query);

  /**
   * Passes the output of all tasks of a service to a receiver, in the background. The receiver gets
   * the lines that {@link #logs(String, LogQuery)} would return.
   *
   * @param service the id, name or unique id prefix of the service
   * @param query selects the lines
   * @param receiver receives the lines on a thread of the swarm, one call at a time; a receiver
   *     that blocks delays only its own lines
   * @return a handle that stops the reading when it is closed
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   */
  AutoCloseable logs(String service, LogQuery query, LogReceiver receiver);

  /**
   * Returns the current resource usage of a service, and the accumulated usage of all tasks that it
   * has ever had. Nodes that do not respond within two seconds are listed as missing in the report.
   * See {@code docs/usage.md} in the manual.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the usage report
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws io.swarm4j.model.UnavailableException if the swarm has no leader
   * @since 0.3.0
   */
  default UsageReport usage(String service) {
    throw new UnsupportedOperationException("usage");
  }

  /**
   * Collects the resource usage of a service asynchronously. See {@link #usage} for the details and
   * the possible failures.
   *
   * @param service the id, name or unique id prefix of the service
   * @return a stage that completes with the usage report
   * @since 0.3.0
   */
  default CompletionStage<UsageReport> usageAsync(String service) {
    throw new UnsupportedOperationException("usageAsync");
  }

  /**
   * Opens a TCP connection to a ready task of a service, on any node. The port does not need to be
   * published, and the service does not need a network.
   *
   * <p>Successive connections are balanced over the tasks. If a task does not accept the
   * connection, the next task is tried. The data is relayed through the leader, so the connection
   * is reset when the leader changes.
   *
   * @param service the id or name of the service, as for {@link #uri}; a slot such as {@code web.2}
   *     selects only the task of that slot
   * @param port the port on which the tasks listen
   * @return a connected socket that has no channel; the read timeout is the only socket option that
   *     has an effect
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   * @throws java.net.ConnectException if no task is ready or no task accepts the connection; the
   *     message lists the reasons
   * @throws IOException if another I/O error occurs
   * @since 0.3.0
   */
  default Socket connect(String service, int port) throws IOException {
    throw new UnsupportedOperationException("connect");
  }
}
