package io.swarm4j;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.services.FailedWaits;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Deploys and removes stacks. A stack consists of the services, networks, secrets and configs of
 * one compose file, or of the services that a program {@linkplain #declare declares}. Obtain an
 * instance from {@link Swarm#stacks()}.
 *
 * <pre>{@code
 * swarm.stacks().deploy("shop", Path.of("shop.yml"));
 * swarm.stacks().awaitConverged("shop", Duration.ofMinutes(1));
 * swarm.stacks().remove("shop");
 * }</pre>
 *
 * <p>A deployment is stored completely or not at all. Implementations are thread-safe. See {@code
 * docs/compose.md} in the manual.
 */
public interface Stacks {

  /**
   * Creates or updates a stack from a compose file, without waiting for its tasks to start. Only
   * the objects that have changed in the file are updated, and services that are no longer in the
   * file keep running. If the file has an error, nothing is stored.
   *
   * @param name the name of the stack, which becomes the prefix of its objects' names
   * @param composeFile the path of the compose file
   * @return a summary of what was created and updated
   * @throws io.swarm4j.model.InvalidSpecException if the file has errors; the message gives the
   *     file, line, column and remedy for each error
   */
  Deployment deploy(String name, Path composeFile);

  /**
   * Creates or updates a stack from a compose file that is read with the given options. Errors in
   * the file are reported together with errors that only the swarm can detect, such as a missing
   * external secret.
   *
   * <p>On a swarm with {@code docker()}, a file with Compose's meaning is deployed as {@code docker
   * compose up} does it. The call then also builds images and starts services that have ended, and
   * it blocks for as long as a build takes.
   *
   * @param composeFile the path of the compose file
   * @param options the name of the stack, the variables for interpolation, and other options
   * @return a summary of what was created and updated
   * @throws io.swarm4j.model.InvalidSpecException if the file has errors; the message gives the
   *     file, line, column and remedy for each error
   */
  Deployment deploy(Path composeFile, ComposeOptions options);

  /**
   * Creates or updates a stack from the text of a compose file, such as a file that a customer has
   * submitted. The text is always read as {@linkplain ComposeOptions.Builder#selfContained
   * self-contained}, so it cannot refer to files on this machine.
   *
   * @param text the content of the compose file
   * @param options the name of the stack, the variables for interpolation, and other options
   * @return a summary of what was created and updated
   * @throws io.swarm4j.model.InvalidSpecException if the text has errors; the message gives the
   *     line, column and remedy for each error
   * @since 0.3.0
   */
  default Deployment deployText(String text, ComposeOptions options) {
    ComposeOptions confined = options.toBuilder().selfContained(true).build();
    return deploy(ComposeFile.read(options.stackName(), text, confined));
  }

  /**
   * Creates or updates a stack that has already been parsed. Services that are no longer part of
   * the stack keep running.
   *
   * @param stack the parsed stack, for example from {@link ComposeFile}
   * @return a summary of what was created and updated
   * @throws io.swarm4j.model.InvalidSpecException if the swarm rejects an object of the stack as
   *     invalid
   */
  default Deployment deploy(Stack stack) {
    return deploy(stack, Leftovers.KEEP);
  }

  /**
   * Creates or updates a stack that has already been parsed, and optionally removes the services
   * that are no longer part of it.
   *
   * @param stack the parsed stack, for example from {@link ComposeFile}
   * @param leftovers whether to keep or remove the services that are no longer part of the stack
   * @return a summary of what was created, updated and removed
   * @throws io.swarm4j.model.InvalidSpecException if the swarm rejects an object of the stack as
   *     invalid
   */
  Deployment deploy(Stack stack, Leftovers leftovers);

  /**
   * Creates or updates a parsed stack asynchronously. See {@link #deploy(Stack, Leftovers)} for the
   * details and the possible failures.
   *
   * @param stack the parsed stack, for example from {@link ComposeFile}
   * @param leftovers whether to keep or remove the services that are no longer part of the stack
   * @return a stage that completes with a summary of what was created, updated and removed
   */
  CompletionStage<Deployment> deployAsync(Stack stack, Leftovers leftovers);

  /**
   * Makes the given services the whole content of a stack, without waiting for their tasks to
   * start. A program can call this method at each start, so that a service which the program has
   * renamed or dropped does not keep running.
   *
   * <pre>{@code
   * ServiceSpec db = ServiceSpec.of("db", "postgres:17");
   * swarm.stacks().declare("shop", db, ServiceSpec.of("web", "adminer:4"));
   * swarm.stacks().awaitConverged("shop", Duration.ofMinutes(5));
   * }</pre>
   *
   * <p>Each spec is {@linkplain Services#apply(ServiceSpec) applied}, and keeps its name without a
   * prefix. An existing service of that name joins the stack if it has no stack and no owner, which
   * replaces none of its tasks. The stack's other services are removed, but their named volumes
   * stay. A new service that writes to such a volume starts after the removed tasks have ended.
   * With {@code docker()} on one engine, a service whose tag now names another image is updated.
   *
   * @param name the name of the stack
   * @param specs all services of the stack
   * @return a summary of what was created, updated and removed
   * @throws io.swarm4j.model.InvalidSpecException if a spec is invalid, two specs have the same
   *     name, or there is no spec
   * @throws ConflictException if a compose file has deployed the stack, or a service of one of the
   *     names belongs to another stack or has an owner
   * @since 0.12.0
   */
  default Deployment declare(String name, ServiceSpec... specs) {
    throw new UnsupportedOperationException("declare");
  }

  /**
   * Removes a stack with its services, networks, secrets and configs. Objects that other services
   * still use are kept. This method blocks until the stack's tasks have stopped, except for tasks
   * on nodes that are down.
   *
   * @param name the name of the stack
   * @throws io.swarm4j.model.NotFoundException if there is no such stack
   * @throws io.swarm4j.model.UnavailableException if the tasks have not stopped within one minute;
   *     call this method again to continue the removal
   */
  void remove(String name);

  /**
   * Removes a stack asynchronously. See {@link #remove} for the details and the possible failures.
   *
   * @param name the name of the stack
   * @return a stage that completes when the stack has been removed and its tasks have stopped
   */
  CompletionStage<Void> removeAsync(String name);

  /**
   * {@return the names of all stacks in alphabetical order, each mapped to its number of services}
   */
  Map<String, Integer> list();

  /**
   * Returns the warnings from the last deployment of each stack.
   *
   * <p>Warnings are not part of the swarm's state, so only deployments by this process are
   * included. Because the swarm's web dashboard displays these warnings, a warning about a key that
   * may hold a password gives only the key's location.
   *
   * @return the warnings by stack name, without the stacks that have no warnings
   * @since 0.2.0
   */
  default Map<String, List<String>> warnings() {
    return Map.of();
  }

  /**
   * Returns the services of a stack.
   *
   * @param name the name of the stack
   * @return the services, sorted by name, or an empty list if there is no such stack
   */
  List<Service> services(String name);

  /**
   * Returns the tasks of all services of a stack, including ended tasks that the swarm still keeps.
   *
   * @param name the name of the stack
   * @return the tasks, sorted by service and slot and with the newest task of each slot first, or
   *     an empty list if there is no such stack
   */
  List<Task> tasks(String name);

  /**
   * Waits until all services of a stack match their specs, or until the timeout expires. If one
   * service can no longer converge, the wait ends early. The other services then get a few more
   * seconds before they are reported as timed out.
   *
   * <p>In a file for {@code docker compose}, a service that only calls a client such as {@code
   * psql} has converged when it has completed. To wait for the end of any other service, use {@link
   * Services#awaitCompleted}.
   *
   * @param name the name of the stack
   * @param timeout how long to wait
   * @return the outcome for each service
   * @throws io.swarm4j.model.NotFoundException if there is no such stack
   * @throws io.swarm4j.model.UnavailableException if the swarm is closed before or during the wait
   */
  @CheckReturnValue
  StackConvergence await(String name, Duration timeout);

  /**
   * Waits asynchronously for all services of a stack to match their specs. See {@link #await} for
   * the details and the possible failures.
   *
   * @param name the name of the stack
   * @param timeout how long to wait
   * @return a stage that completes with the outcome for each service
   */
  @CheckReturnValue
  CompletionStage<StackConvergence> awaitAsync(String name, Duration timeout);

  /**
   * Waits until all services of a stack match their specs, and throws an exception for any other
   * outcome.
   *
   * @param name the name of the stack
   * @param timeout how long to wait
   * @return the successful outcome for each service
   * @throws io.swarm4j.model.NotFoundException if there is no such stack
   * @throws ConflictException if a service has not converged; the message explains the status of
   *     each such service
   * @throws io.swarm4j.model.UnavailableException if the swarm is closed before or during the wait
   * @since 0.3.0
   */
  default StackConvergence awaitConverged(String name, Duration timeout) {
    return converged(name, await(name, timeout));
  }

  /**
   * Waits asynchronously until all services of a stack match their specs, and fails for any other
   * outcome. See {@link #awaitConverged} for the details and the possible failures.
   *
   * @param name the name of the stack
   * @param timeout how long to wait
   * @return a stage that completes with the successful outcome for each service
   * @since 0.3.0
   */
  default CompletionStage<StackConvergence> awaitConvergedAsync(String name, Duration timeout) {
    return awaitAsync(name, timeout).thenApply(outcome -> converged(name, outcome));
  }

  private StackConvergence converged(String name, StackConvergence outcome) {
    if (outcome.isConverged()) {
      return outcome;
    }
    throw new ConflictException(
        FailedWaits.ofStack(name, outcome, warnings().getOrDefault(name, List.of())));
  }

  /**
   * Specifies what a deployment does with services that are no longer in the stack's compose file.
   */
  enum Leftovers {
    /**
     * Services that are no longer in the file keep running, which is also the default of {@code
     * docker stack deploy}.
     */
    KEEP,
    /** Services that are no longer in the file are removed. */
    PRUNE
  }

  /**
   * Reads the output of all services of a stack, ordered by time. {@link Services#logs(String,
   * LogQuery)} describes the details.
   *
   * @param name the name of the stack
   * @param query selects the lines
   * @return an iterator over the lines, which the caller must close
   * @throws io.swarm4j.model.NotFoundException if there is no such stack
   */
  Logs logs(String name, LogQuery query);

  /**
   * Passes the output of all services of a stack to a receiver, in the background.
   *
   * @param name the name of the stack
   * @param query selects the lines
   * @param receiver receives the lines on a thread of the swarm, one call at a time
   * @return a handle that stops the reading when it is closed
   * @throws io.swarm4j.model.NotFoundException if there is no such stack
   */
  AutoCloseable logs(String name, LogQuery query, LogReceiver receiver);

  /**
   * A summary of the changes that deploying a stack has made.
   *
   * @param created the names of the objects that were created
   * @param updated the names of the objects that were updated
   * @param unchanged the names of the objects that already matched the file
   * @param removed the names of the services that were removed because they are no longer in the
   *     file
   * @param warnings the warnings from reading the file and from checking it against the swarm
   */
  record Deployment(
      List<String> created,
      List<String> updated,
      List<String> unchanged,
      List<String> removed,
      List<String> warnings) {}
}
