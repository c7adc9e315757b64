package io.swarm4j.internal.stacks;

import io.swarm4j.Convergence;
import io.swarm4j.Logs;
import io.swarm4j.StackConvergence;
import io.swarm4j.Stacks;
import io.swarm4j.compose.ComposeException;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.compose.Warning;
import io.swarm4j.internal.admission.ImagePins;
import io.swarm4j.internal.admission.ReferenceWarnings;
import io.swarm4j.internal.explain.TaskTally;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.leader.StackOwnership;
import io.swarm4j.internal.leader.StackRemoval;
import io.swarm4j.internal.services.EndedServices;
import io.swarm4j.internal.services.FailedWaits;
import io.swarm4j.internal.services.OutcomeWait;
import io.swarm4j.internal.services.ServicesApi;
import io.swarm4j.internal.services.StuckStackDetector;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.Names;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.store.internal.TaskErrors;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.stream.internal.LogSource;
import io.swarm4j.write.internal.RequestContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Stacks}.
 *
 * <p>Each deployment is a single transaction on the leader (see {@link StackDeployment}). A removal
 * takes two transactions, because it waits for the stack's tasks to stop (see {@link
 * StackRemoval}). Compose files are read on the caller's thread. The record has no mutable state
 * and is thread-safe.
 */
public record StacksApi(Host host) implements Stacks {
  private static final Logger LOG = LoggerFactory.getLogger(Stacks.class);
  private static final Duration REMOVAL_LIMIT = Duration.ofMinutes(1);

  @Override
  public Deployment deploy(String name, Path composeFile) {
    return deploy(composeFile, ComposeOptions.of(name));
  }

  @Override
  public Deployment deploy(Path composeFile, ComposeOptions options) {
    ComposeOptions usable =
        host.isTenant() && options.confinedTo().isEmpty()
            ? options.toBuilder().selfContained(true).build()
            : options;
    return deploy(read(() -> ComposeFile.read(composeFile, usable)));
  }

  @Override
  public Deployment deployText(String text, ComposeOptions options) {
    return deploy(
        read(() ->
            ComposeFile.read(
                options.stackName(), text, options.toBuilder().selfContained(true).build())));
  }

  private Stack read(Supplier<Stack> reader) {
    try {
      return reader.get();
    } catch (ComposeException refused) {
      throw refused.rest().map(rest -> withFaults(rest, refused)).orElse(refused);
    }
  }

  /**
   * Looks for further errors in a compose file that has already been rejected, so that the user
   * sees all errors at once. The services that could be read are validated against the swarm's
   * state.
   *
   * @param rest the part of the compose file that could be read
   * @param refused the exception with the errors that were found so far
   * @return {@code refused}, extended with any further errors
   */
  private ComposeException withFaults(Stack rest, ComposeException refused) {
    try {
      DockerDeployment steps = new DockerDeployment(host, rest, false);
      List<ServiceSpec> together = new ArrayList<>(steps.stack().services());
      refused.refusedServices().stream()
          .filter(Names::isDnsLabel)
          .forEach(name -> together.add(ServiceSpec.of(name, "refused")));
      DockerDeployment.Write transaction =
          (context, around) ->
              host.submit(
                  context,
                  tx ->
                      around.apply(
                          tx,
                          each ->
                              deployment(tx, each, together, ImagePins.NONE).run(Leftovers.KEEP)));
      host.join(host.call(context -> steps.check(context, transaction)));
      return refused;
    } catch (ComposeException more) {
      return refused.with(more);
    } catch (InvalidSpecException more) {
      return refused.with(more.faults());
    } catch (SwarmException notNow) {
      // The errors in the file are more useful to the caller than the reason why the swarm could
      // not check the rest.
      return refused;
    }
  }

  private StackDeployment deployment(
      Transaction tx, Stack stack, List<ServiceSpec> together, ImagePins pins) {
    return new StackDeployment(
        tx, host.ids(), host.admission(tx, together), host.network().surroundings(tx), stack, pins);
  }

  @Override
  public Deployment deploy(Stack stack, Leftovers leftovers) {
    return deploy(
        new DockerDeployment(host, new ImagesApi(host).buildAll(stack), false),
        each -> each.run(leftovers),
        logOf(stack));
  }

  @Override
  public CompletionStage<Deployment> deployAsync(Stack stack, Leftovers leftovers) {
    if (stack.project().confinement() != null
        && stack.project().images().values().stream().anyMatch(image -> image.build() != null)) {
      String actor = Actor.current();
      ThreadFactory threads =
          host.options().time().newThreads("swarm-" + host.options().name() + "-deployment");
      return host.forUsers(
          CompletableFuture.supplyAsync(
              () -> Actor.as(actor, () -> deploy(stack, leftovers)),
              step -> threads.newThread(step).start()));
    }
    return deployAsync(
        new DockerDeployment(host, stack, false), each -> each.run(leftovers), logOf(stack));
  }

  @Override
  public Deployment declare(String name, ServiceSpec... specs) {
    Stack stack = StackOwnership.declared(name, List.of(specs));
    return deploy(new DockerDeployment(host, stack, true), StackDeployment::declare, logOf(stack));
  }

  private Consumer<String> logOf(Stack stack) {
    String name = host.isTenant() ? host.scope() + "/" + stack.name() : stack.name();
    return warning -> LOG.warn("stack={}: {}", name, Printable.line(warning));
  }

  /** Deploys a stack without logging its warnings, for a command that prints them itself. */
  public Deployment deployWithoutLog(Stack stack) {
    return deploy(
        new DockerDeployment(host, stack, false), each -> each.run(Leftovers.KEEP), _ -> {});
  }

  private Deployment deploy(
      DockerDeployment steps, Function<StackDeployment, Deployment> write, Consumer<String> log) {
    CompletionStage<Deployment> done = deployAsync(steps, write, log);
    return steps.mayBuild()
        ? host.waiting().join(done, DockerDeployment.UNLIMITED)
        : host.join(done);
  }

  private CompletionStage<Deployment> deployAsync(
      DockerDeployment steps, Function<StackDeployment, Deployment> write, Consumer<String> log) {
    Stack stack = steps.stack();
    // An image that is never pulled need not be the one that a registry has under its tag.
    List<ServiceSpec> pulled =
        stack.services().stream()
            .filter(spec -> !Boolean.FALSE.equals(spec.task().container().pull()))
            .toList();
    DockerDeployment.Write transaction =
        (context, around) ->
            ImagePins.resolve(
                host.registry(),
                pulled,
                pins ->
                    host.submit(
                        context,
                        tx ->
                            around.apply(
                                tx,
                                each -> write.apply(deployment(tx, each, each.services(), pins)))));
    return host.call(
        stack,
        context ->
            steps.run(context, transaction).thenApply(done -> withWarnings(done, stack, log)));
  }

  private Deployment withWarnings(Deployment done, Stack stack, Consumer<String> log) {
    List<String> ofSwarm = new ArrayList<>(done.warnings());
    stack
        .services()
        .forEach(service -> ofSwarm.addAll(ReferenceWarnings.of(host.known(), service)));
    boolean ofTest =
        stack.services().stream()
            .anyMatch(each -> each.labels().containsKey(Disclosure.TEST_LABEL));
    List<String> shown = texts(stack, ofTest ? warning -> warning : StacksApi::summary, ofSwarm);
    shown.forEach(log);
    host.stackWarnings().put(stack.name(), shown);
    return new Deployment(
        done.created(),
        done.updated(),
        done.unchanged(),
        done.removed(),
        texts(stack, warning -> warning, ofSwarm));
  }

  private static List<String> texts(
      Stack stack, UnaryOperator<Warning> form, List<String> ofSwarm) {
    return Stream.concat(
            stack.warnings().stream().map(form).map(Warning::toString), ofSwarm.stream())
        .toList();
  }

  private static Warning summary(Warning warning) {
    return new Warning(
        warning.mark(), warning.path(), Disclosure.warningAt(warning.path(), warning.message()));
  }

  @Override
  public void remove(String name) {
    host.waiting().join(removeAsync(name), REMOVAL_LIMIT.multipliedBy(2));
  }

  @Override
  public CompletionStage<@Nullable Void> removeAsync(String name) {
    return host.call(context -> remove(context, name));
  }

  private CompletionStage<@Nullable Void> remove(RequestContext context, String name) {
    return host.submit(context, tx -> StackRemoval.begin(tx, name))
        .thenCompose(removal ->
            host.watches()
                .awaitAsync(
                    view ->
                        removal.services().stream()
                            .noneMatch(service -> awaitsTasks(view, service)),
                    REMOVAL_LIMIT)
                .thenCompose(gone -> finish(context.renewed(), removal, gone)))
        .thenAccept(_ -> {});
  }

  private CompletionStage<String> finish(
      RequestContext context, StackRemoval removal, boolean gone) {
    if (!gone) {
      throw new UnavailableException(
          "tasks of stack "
              + removal.stack()
              + " have not ended within "
              + Durations.rounded(REMOVAL_LIMIT)
              + " ("
              + remainingTasks(removal)
              + "); remove the stack again to continue");
    }
    host.stackWarnings().remove(removal.stack());
    return host.submit(context, removal::finish);
  }

  private String remainingTasks(StackRemoval removal) {
    View view = host.known();
    return removal.services().stream()
        .flatMap(service -> view.tasksOf(service.id()).stream())
        .limit(5)
        .map(task ->
            (view.nameOf(task)
                    + " is "
                    + task.state().name().toLowerCase(Locale.ROOT)
                    + " "
                    + TaskErrors.forExplanation(view, task).err())
                .strip())
        .collect(Collectors.joining(", "));
  }

  /**
   * Returns whether the service still has tasks that the removal must wait for. Tasks on a node
   * that is down are ignored, because they are stopped when the node returns.
   */
  private static boolean awaitsTasks(View view, Service service) {
    return view.tasksOf(service.id()).stream()
        .map(task -> task.nodeId() == null ? null : view.node(task.nodeId()))
        .anyMatch(node -> node == null || node.status().state() != NodeState.DOWN);
  }

  @Override
  public Map<String, Integer> list() {
    return stacks(host.view());
  }

  private static Map<String, Integer> stacks(View view) {
    Map<String, Integer> stacks = new TreeMap<>();
    for (Service service : view.services()) {
      String stack = service.spec().labels().get(Stack.NAMESPACE_LABEL);
      if (stack != null && !service.isRemoved()) {
        stacks.merge(stack, 1, Integer::sum);
      }
    }
    return stacks;
  }

  @Override
  public Map<String, List<String>> warnings() {
    Map<String, List<String>> warnings = new TreeMap<>(host.stackWarnings());
    warnings.keySet().retainAll(stacks(host.known()).keySet());
    warnings.values().removeIf(List::isEmpty);
    return warnings;
  }

  @Override
  public List<Service> services(String name) {
    return host.view().services().stream()
        .filter(service -> !service.isRemoved())
        .filter(service -> StackRemoval.owns(name, service))
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  @Override
  public List<Task> tasks(String name) {
    return services(name).stream()
        .flatMap(service ->
            new ServicesApi(host, host.options().registry(), false)
                .tasks(service.id().toString()).stream())
        .toList();
  }

  @Override
  public StackConvergence await(String name, Duration timeout) {
    return host.waiting().joinTimed(awaitAsync(name, timeout), timeout);
  }

  @Override
  public CompletionStage<StackConvergence> awaitAsync(String name, Duration timeout) {
    host.watches().requireOpen();
    List<Service> services =
        services(name).stream()
            .filter(service -> !EndedServices.isEndedLeftover(host, service))
            .toList();
    if (services.isEmpty()) {
      throw NotFoundException.of("stack", name);
    }
    List<ServiceId> ids = services.stream().map(Service::id).toList();
    Set<ServiceId> oneShots =
        services.stream()
            .filter(service ->
                SeedServices.includes(host, service.spec())
                    || EndedServices.mustComplete(host, service))
            .map(Service::id)
            .collect(Collectors.toSet());
    return host.forUsers(
        OutcomeWait.begin(
                host,
                ids,
                oneShots,
                timeout,
                TaskTally.DEFAULT_STEADY_TIME,
                new StuckStackDetector(host, ids))
            .thenApply(outcomes -> named(services, outcomes)));
  }

  @Override
  public StackConvergence awaitConverged(String name, Duration timeout) {
    StackConvergence outcome = await(name, timeout);
    if (outcome.isConverged()) {
      return outcome;
    }
    throw FailedWaits.exception(host, failure(name, outcome), outcome.services().values());
  }

  @Override
  public CompletionStage<StackConvergence> awaitConvergedAsync(String name, Duration timeout) {
    return awaitAsync(name, timeout)
        .thenCompose(outcome ->
            outcome.isConverged()
                ? CompletableFuture.completedFuture(outcome)
                : FailedWaits.stage(host, failure(name, outcome), outcome.services().values()));
  }

  private String failure(String name, StackConvergence outcome) {
    return FailedWaits.ofStack(name, outcome, warnings().getOrDefault(name, List.of()));
  }

  private static StackConvergence named(
      List<Service> services, Map<ServiceId, Convergence> outcomes) {
    Map<String, Convergence> byName = new LinkedHashMap<>();
    services.forEach(
        service -> byName.put(service.name(), Objects.requireNonNull(outcomes.get(service.id()))));
    return new StackConvergence(byName);
  }

  @Override
  public Logs logs(String name, LogQuery query) {
    return host.taskAccess().logs(source(name), query);
  }

  @Override
  public AutoCloseable logs(String name, LogQuery query, LogReceiver receiver) {
    return host.taskAccess().logs(source(name), query, receiver);
  }

  private LogSource source(String name) {
    if (services(name).isEmpty()) {
      throw NotFoundException.of("stack", name);
    }
    return new LogSource.OfLabel(Stack.NAMESPACE_LABEL, name);
  }
}
