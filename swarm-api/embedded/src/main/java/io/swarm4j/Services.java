package io.swarm4j;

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
 * The services of a swarm.
 *
 * <p>You can name a service by id, name or unique id prefix. Blocking methods return when the
 * change is committed; the swarm then carries it out in the background, see {@link #await}. All
 * methods throw, or fail with, {@link io.swarm4j.model.InvalidSpecException} for an invalid
 * request, {@link io.swarm4j.model.NotFoundException}, {@link io.swarm4j.model.ConflictException}
 * and {@link io.swarm4j.model.UnavailableException}. Thread-safe.
 */
public interface Services {

  /**
   * Creates a service. If the swarm has an {@link ImageResolver} that knows the image, its tag is
   * stored with the digest.
   */
  Service create(ServiceSpec spec);

  /** Asynchronous version of {@link #create}. */
  CompletionStage<Service> createAsync(ServiceSpec spec);

  /**
   * Creates the service, or updates the one of that name, in one atomic step. If the service has
   * this spec already, nothing changes: it gets no new version, and a paused update stays paused.
   * So every instance of a program can call this at every start, through any manager.
   *
   * <p>A spec whose {@code forceUpdate} is 0 keeps the service's counter, so that it does not
   * replace the tasks again after a forced update. Nor does the same spec undo what an {@link
   * Autoscaler} has done, or restart a release that was aborted or rolled back before it had
   * completed. To try that again, pass the spec to {@link #update(String, UnaryOperator)}, or raise
   * its {@code forceUpdate}.
   */
  default Service apply(ServiceSpec spec) {
    throw new UnsupportedOperationException("apply");
  }

  /** Asynchronous version of {@link #apply(ServiceSpec)}. */
  default CompletionStage<Service> applyAsync(ServiceSpec spec) {
    throw new UnsupportedOperationException("applyAsync");
  }

  /**
   * Changes a service's spec. If necessary, tasks are replaced under its update policy. An equal
   * spec changes nothing, but continues a paused update.
   *
   * @param change returns the new spec; it must depend on its argument only, because it may be
   *     called more than once
   * @throws io.swarm4j.model.ConflictException if {@code change} makes a blocking call to the swarm
   */
  Service update(String service, UnaryOperator<ServiceSpec> change);

  /** Asynchronous version of {@link #update(String, UnaryOperator)}. */
  CompletionStage<Service> updateAsync(String service, UnaryOperator<ServiceSpec> change);

  /**
   * Replaces a service's spec, if the service still has the version that the caller has read.
   *
   * @param version {@code service.meta().version()} of what was read
   */
  Service update(String service, long version, ServiceSpec spec);

  /** Asynchronous version of {@link #update(String, long, ServiceSpec)}. */
  CompletionStage<Service> updateAsync(String service, long version, ServiceSpec spec);

  /**
   * Shows what a spec would do to the service of its name, or to a new one: which fields change,
   * which tasks start and stop, when and where, how few run meanwhile, and how it ends. Nothing is
   * stored.
   *
   * <p>The engine applies the spec to a copy of the current state, in virtual time. This takes the
   * caller's thread for as long as the managers would be busy with the change. An invalid spec is
   * refused as in {@link #create}.
   */
  ServicePlan plan(ServiceSpec spec);

  /** Asynchronous version of {@link #plan}; the thread that completes the stage makes the plan. */
  CompletionStage<ServicePlan> planAsync(ServiceSpec spec);

  /**
   * Carries out a plan, if the service has not changed since.
   *
   * @throws io.swarm4j.model.ConflictException if the service has been changed, removed or created
   *     meanwhile
   */
  Service apply(ServicePlan plan);

  /** Asynchronous version of {@link #apply(ServicePlan)}. */
  CompletionStage<Service> applyAsync(ServicePlan plan);

  /** Sets the number of replicas of a replicated service. */
  Service scale(String service, int replicas);

  /** Asynchronous version of {@link #scale}. */
  CompletionStage<Service> scaleAsync(String service, int replicas);

  /** Returns to the previous spec. A second call undoes the first. */
  Service rollback(String service);

  /** Asynchronous version of {@link #rollback(String)}. */
  CompletionStage<Service> rollbackAsync(String service);

  /**
   * Returns to the previous spec, if the service still has the version that the caller has read.
   */
  Service rollback(String service, long version);

  /** Asynchronous version of {@link #rollback(String, long)}. */
  CompletionStage<Service> rollbackAsync(String service, long version);

  /**
   * Returns to any spec that the service keeps, under its rollback policy.
   *
   * @param specVersion version of that spec, see {@link Service#history}
   */
  Service rollbackTo(String service, long specVersion);

  /** Asynchronous version of {@link #rollbackTo}. */
  CompletionStage<Service> rollbackToAsync(String service, long specVersion);

  /**
   * Lets the release that a service holds replace the old one: its canaries take the place of as
   * many old tasks, and the others are replaced under the update policy. If its jobs or canaries
   * are not ready yet, that happens as soon as they are.
   *
   * @throws ConflictException if the service holds no release, or one that has failed
   * @see io.swarm4j.model.Hold
   */
  default Service promote(String service) {
    throw new UnsupportedOperationException("promote");
  }

  /** Asynchronous version of {@link #promote}. */
  default CompletionStage<Service> promoteAsync(String service) {
    throw new UnsupportedOperationException("promoteAsync");
  }

  /**
   * Gives up the release that a service holds: its canaries end, and the spec before it is in force
   * again, without a restart of its tasks. A job that has begun runs to its end.
   *
   * @throws ConflictException if the service holds no release, or its first one
   */
  default Service abort(String service) {
    throw new UnsupportedOperationException("abort");
  }

  /** Asynchronous version of {@link #abort}. */
  default CompletionStage<Service> abortAsync(String service) {
    throw new UnsupportedOperationException("abortAsync");
  }

  /** Removes a service. Its name is free at once; its tasks end soon after. */
  void remove(String service);

  /** Asynchronous version of {@link #remove}. */
  CompletionStage<Void> removeAsync(String service);

  /** Access to the same services that stores specs unchanged, without resolving tags to digests. */
  Services asGiven();

  /**
   * The tag of a service's image, the digest that its tasks run, and the digest that the tag has
   * now.
   *
   * @see ImageResolver
   */
  ImagePin image(String service);

  /** Asynchronous version of {@link #image}; fails if the resolver fails. */
  CompletionStage<ImagePin> imageAsync(String service);

  /** One service. */
  Service get(String service);

  /** All services, by name. */
  List<Service> list();

  /** The tasks of a service, by slot, newest first. */
  List<Task> tasks(String service);

  /**
   * Where clients reach a published TCP port of a service, such as {@code http://127.1.0.2:8080}:
   * on a node that is ready or, for a port in host mode, on the node of a running task.
   *
   * @param service its id or name; also its name within a stack, if only one stack has it. A slot
   *     such as {@code web.2} gives the address of the task that is in it now; in an embedded swarm
   *     its port need not be published
   * @param port the published port; or the port that the tasks listen on, which also finds a port
   *     that the swarm has chosen
   * @return a URI with the scheme {@code http} and no path; clients of other protocols take its
   *     host and port
   * @throws io.swarm4j.model.NotFoundException if the service publishes no such port
   * @throws io.swarm4j.model.UnavailableException if no node has the port yet
   */
  default URI uri(String service, int port) {
    throw new UnsupportedOperationException("uri");
  }

  /** The number of running, ready, starting and unhealthy tasks of a service. */
  ServiceHealth health(String service);

  /** What a service should be, what it is, why the two differ, and what the swarm does about it. */
  default ServiceAccount explain(String service) {
    throw new UnsupportedOperationException("explain");
  }

  /**
   * Explains a service by a state that the caller has, such as {@link Swarm#knownView()}; never
   * waits.
   */
  default ServiceAccount explain(Service service, View state) {
    return explain(service.id().toString());
  }

  /**
   * Waits until the service is what its spec says, or cannot become so by itself. It has converged
   * when its tasks run the current spec, answer at their published ports, and have done so for a
   * moment, so that code which fails on its first line does not count.
   *
   * @throws io.swarm4j.model.UnavailableException if the swarm is closed, also while this method
   *     waits
   */
  @CheckReturnValue
  Convergence await(String service, Duration timeout);

  /** Asynchronous version of {@link #await}. */
  @CheckReturnValue
  CompletionStage<Convergence> awaitAsync(String service, Duration timeout);

  /**
   * Like {@link #await(String, Duration)}, with the time that tasks have to run before they count.
   *
   * @param steady how long all tasks have to run; zero returns as soon as they run
   */
  @CheckReturnValue
  default Convergence await(String service, Duration timeout, Duration steady) {
    return await(service, timeout);
  }

  /** Asynchronous version of {@link #await(String, Duration, Duration)}. */
  @CheckReturnValue
  default CompletionStage<Convergence> awaitAsync(
      String service, Duration timeout, Duration steady) {
    return awaitAsync(service, timeout);
  }

  /**
   * Like {@link #await(String, Duration)}, for callers that accept no other outcome.
   *
   * @throws ConflictException if the service has not converged; the message explains why
   */
  default Convergence.Converged awaitConverged(String service, Duration timeout) {
    return converged(service, await(service, timeout));
  }

  /** Asynchronous version of {@link #awaitConverged}. */
  default CompletionStage<Convergence.Converged> awaitConvergedAsync(
      String service, Duration timeout) {
    return awaitAsync(service, timeout).thenApply(outcome -> converged(service, outcome));
  }

  private static Convergence.Converged converged(String service, Convergence outcome) {
    if (outcome instanceof Convergence.Converged converged) {
      return converged;
    }
    throw new ConflictException("service " + service + " has not converged: " + outcome);
  }

  /**
   * Reads the output of all tasks of a service, old and new, on all nodes, ordered by time.
   *
   * <p>{@link Logs#gaps()} names missing output, for example of an unreachable node or of a task
   * without a node; everything else still arrives. When the swarm forgets a task, its output is
   * deleted, too. A log that is followed ends when the service is removed and its last task has
   * ended.
   */
  Logs logs(String service, LogQuery query);

  /**
   * Like {@link #logs(String, LogQuery)}, but passes the lines to a receiver.
   *
   * @param receiver called on a thread of the swarm, one call at a time; one that blocks delays
   *     only its own lines
   * @return ends the reading
   */
  AutoCloseable logs(String service, LogQuery query, LogReceiver receiver);

  /**
   * What a service uses, and has used with all tasks that it ever had. Nodes that do not answer
   * within two seconds are named as missing.
   *
   * @throws io.swarm4j.model.UnavailableException if no manager leads
   */
  default UsageReport usage(String service) {
    throw new UnsupportedOperationException("usage");
  }

  /** Asynchronous version of {@link #usage}. */
  default CompletionStage<UsageReport> usageAsync(String service) {
    throw new UnsupportedOperationException("usageAsync");
  }

  /**
   * Opens a TCP connection to a ready task of a service, on any node. The port need not be
   * published, and the service needs no network. Tasks take turns; if one does not accept, the next
   * is tried. The bytes pass the leader, so the connection is reset when another manager leads.
   *
   * @param service as for {@link #uri}; a slot such as {@code web.2} means its task alone
   * @param port the port on which the tasks listen
   * @return a connected socket without a channel; of its options, only the timeout has an effect
   * @throws java.net.ConnectException if no task is ready or none accepts, with the reasons
   */
  default Socket connect(String service, int port) throws IOException {
    throw new UnsupportedOperationException("connect");
  }
}
