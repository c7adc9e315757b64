package io.swarm4j;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Stacks: services, networks, secrets and configs that come from one compose file. Thread-safe. */
public interface Stacks {

  /**
   * Creates or updates a stack from a compose file. Only what has changed in the file changes in
   * the swarm, and nothing is stored if the file has an error.
   *
   * @throws io.swarm4j.model.InvalidSpecException with file, line, column and remedy of every fault
   */
  Deployment deploy(String name, Path composeFile);

  /**
   * The same with options, such as the stack's name and variables. Errors of the file are reported
   * together with those that only the swarm can find, such as missing external secrets.
   *
   * @throws io.swarm4j.model.InvalidSpecException with file, line, column and remedy of every fault
   */
  Deployment deploy(Path composeFile, ComposeOptions options);

  /**
   * The same for the text of a compose file, such as one that a customer has sent. The text is
   * {@linkplain ComposeOptions.Builder#selfContained self-contained}: it can name no file.
   *
   * @throws io.swarm4j.model.InvalidSpecException with line, column and remedy of every fault
   */
  default Deployment deployText(String text, ComposeOptions options) {
    ComposeOptions confined = options.toBuilder().selfContained(true).build();
    return deploy(ComposeFile.read(options.stackName(), text, confined));
  }

  /**
   * Creates or updates a stack that was read before, and keeps services that are no longer in it.
   */
  default Deployment deploy(Stack stack) {
    return deploy(stack, Leftovers.KEEP);
  }

  /** Creates or updates a stack that was read before. */
  Deployment deploy(Stack stack, Leftovers leftovers);

  /** Asynchronous version of {@link #deploy(Stack, Leftovers)}. */
  CompletionStage<Deployment> deployAsync(Stack stack, Leftovers leftovers);

  /**
   * Removes a stack with everything that belongs to it. Returns when its tasks have ended, except
   * for those on nodes that are down.
   */
  void remove(String name);

  /** Asynchronous version of {@link #remove}. */
  CompletionStage<Void> removeAsync(String name);

  /** The number of services of each stack, by name of the stack. */
  Map<String, Integer> list();

  /**
   * The warnings of the last deployment of each stack, by stack; stacks without warnings are left
   * out. Warnings are not part of the swarm's state, so this has only deployments by this process.
   * The live page shows them, so those about a key that may hold a password name only its place.
   */
  default Map<String, List<String>> warnings() {
    return Map.of();
  }

  /** The services of a stack, by name. */
  List<Service> services(String name);

  /** The tasks of a stack's services, by service and slot, newest first. */
  List<Task> tasks(String name);

  /**
   * Waits until all services of a stack are what their specs say. If one cannot become so, the
   * others get a few more seconds, and then count as timed out.
   */
  @CheckReturnValue
  StackConvergence await(String name, Duration timeout);

  /** Asynchronous version of {@link #await}. */
  @CheckReturnValue
  CompletionStage<StackConvergence> awaitAsync(String name, Duration timeout);

  /**
   * Like {@link #await}, for callers that accept no other outcome.
   *
   * @throws ConflictException if a service has not converged; the message explains each of those
   */
  default StackConvergence awaitConverged(String name, Duration timeout) {
    return converged(name, await(name, timeout));
  }

  /** Asynchronous version of {@link #awaitConverged}. */
  default CompletionStage<StackConvergence> awaitConvergedAsync(String name, Duration timeout) {
    return awaitAsync(name, timeout).thenApply(outcome -> converged(name, outcome));
  }

  private StackConvergence converged(String name, StackConvergence outcome) {
    if (outcome.isConverged()) {
      return outcome;
    }
    Map<String, Convergence> behind = new LinkedHashMap<>(outcome.services());
    behind.values().removeIf(Convergence::isConverged);
    throw new ConflictException(
        "stack "
            + name
            + " has not converged:\n"
            + new StackConvergence(behind)
            + warnings().getOrDefault(name, List.of()).stream()
                .map(warning -> "\nwarning: " + warning)
                .collect(Collectors.joining()));
  }

  /** What happens to services that are no longer in the file of their stack. */
  enum Leftovers {
    /** They keep running, the default of {@code docker stack deploy}. */
    KEEP,
    /** They are removed. */
    PRUNE
  }

  /** Reads the output of all services of a stack; see {@link Services#logs(String, LogQuery)}. */
  Logs logs(String name, LogQuery query);

  /** Like {@link #logs(String, LogQuery)}, but passes the lines to a receiver. */
  AutoCloseable logs(String name, LogQuery query, LogReceiver receiver);

  /**
   * What a deployment did.
   *
   * @param created names of new objects
   * @param updated names of changed objects
   * @param unchanged names of unchanged objects
   * @param removed names of removed services, which are no longer in the file
   * @param warnings the warnings of the stack, and those of the swarm
   */
  record Deployment(
      List<String> created,
      List<String> updated,
      List<String> unchanged,
      List<String> removed,
      List<String> warnings) {

    /** Without warnings. */
    public Deployment(
        List<String> created, List<String> updated, List<String> unchanged, List<String> removed) {
      this(created, updated, unchanged, removed, List.of());
    }
  }
}
