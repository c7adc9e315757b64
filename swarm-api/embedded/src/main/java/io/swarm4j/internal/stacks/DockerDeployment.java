package io.swarm4j.internal.stacks;

import io.swarm4j.Stacks;
import io.swarm4j.Stacks.Deployment;
import io.swarm4j.compose.ComposeException;
import io.swarm4j.compose.ComposeFault;
import io.swarm4j.compose.Project;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.leader.StackRemoval;
import io.swarm4j.internal.runtime.ApplicationEngine;
import io.swarm4j.internal.runtime.ApplicationEngine.Survey;
import io.swarm4j.internal.runtime.BuildOrder;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.internal.services.EndedServices;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Surrounds the transaction of a deployment with the steps of {@code docker compose up}, on a swarm
 * with {@code docker()}. It checks the external objects, creates missing folders, pulls and builds
 * images, and surveys the engine. The transaction then updates the services whose tags have moved,
 * and starts those that have ended.
 *
 * <p>The state can lag behind the engine, above all just after the swarm's start. The transaction
 * therefore waits until the nodes have reported each end that the survey shows. If that takes too
 * long, a second transaction starts those services later. An instance serves one deployment, whose
 * steps run one after the other.
 */
final class DockerDeployment {

  private static final Duration SURVEY_LIMIT = Duration.ofSeconds(5);

  /** The limit of waits that end with a build or an outage of the engine, which have no limit. */
  static final Duration UNLIMITED = Duration.ofDays(365);

  private final Host host;
  private final StackFit fit;
  private final EngineChecks checks;
  private final Map<String, Project.Image> images;
  private final Stack stack;
  private final List<ApplicationEngine> engines;

  /** The names of the services whose ended tasks are started. */
  private final Set<String> started;

  /** The names of the services whose tags are compared. */
  private final Set<String> compared;

  private final List<String> warnings = new ArrayList<>();
  private final List<ComposeFault> faults = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> stored = new CompletableFuture<>();

  /** The services that the transaction has kept, although the file no longer has them. */
  private volatile Set<ServiceId> leftIds = Set.of();

  /** Submits the transaction of the deployment. */
  interface Write {

    /**
     * Returns the result of the transaction.
     *
     * @param around runs in the transaction, and receives the function that stores a stack
     */
    CompletionStage<Deployment> submit(
        RequestContext context,
        BiFunction<Transaction, Function<Stack, Deployment>, Deployment> around);
  }

  /**
   * Prepares the deployment of a stack.
   *
   * @param isDeclared whether the stack comes from {@link Stacks#declare}
   */
  DockerDeployment(Host host, Stack given, boolean isDeclared) {
    this.host = host;

    Map<Object, ApplicationEngine> distinct = new LinkedHashMap<>();
    host.options().containers().stream()
        .flatMap(runtimes -> runtimes.engine().stream())
        .forEach(engine -> distinct.putIfAbsent(engine.identity(), engine));
    this.engines = List.copyOf(distinct.values());
    this.fit = new StackFit(host, given, hasOneEngine());
    this.stack = fit.stack();
    this.checks = new EngineChecks(given, fit, host.known());
    this.images =
        host.options().usesDocker() && !host.isTenant() ? BuildOrder.sources(stack) : Map.of();
    faults.addAll(fit.faults());
    this.started = names(spec -> EndedServices.includes(host, spec));
    // A tenant may not be allowed to run the image to which another scope has moved a tag.
    this.compared =
        names(spec ->
            engines.size() == 1
                && !host.isTenant()
                && (started.contains(spec.name()) || isDeclared)
                && !spec.mode().isJob()
                && !EndedServices.isProgram(host, spec));
  }

  private boolean hasOneEngine() {
    List<ContainerRuntimes> runtimes = host.options().containers();
    // The engine of a node that does not run is unknown.
    return (runtimes.size() == 1
            || (engines.size() == 1
                && runtimes.stream().allMatch(each -> each.engine().isPresent())))
        && engines.stream().allMatch(ApplicationEngine::hasOwnNetworks);
  }

  private Set<String> names(Predicate<ServiceSpec> filter) {
    return stack.services().stream()
        .filter(filter)
        .map(ServiceSpec::name)
        .collect(Collectors.toSet());
  }

  /** Returns the stack to deploy. */
  Stack stack() {
    return stack;
  }

  /** Checks whether the deployment may wait for a pull or a build. */
  boolean mayBuild() {
    return !images.isEmpty();
  }

  CompletionStage<Deployment> run(RequestContext context, Write write) {
    if (fit.builds() && faults.isEmpty()) {
      host.options().containers().forEach(runtimes -> runtimes.expect(stack));
    }
    if (!isProject() && started.isEmpty() && compared.isEmpty()) {
      return checks.isEmpty()
          ? write.submit(context, (tx, deploy) -> store(tx, deploy, stack))
          : askEngine()
              .thenCompose(
                  _ -> write.submit(context.renewed(), (tx, deploy) -> store(tx, deploy, stack)));
    }
    Supplier<CompletionStage<Deployment>> steps =
        () ->
            askEngine()
                .thenCompose(_ ->
                    faults.isEmpty() && images.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : rehearse(context, write))
                .thenCompose(_ -> host.forUsers(obtainImages()))
                .thenCompose(_ -> surveyAndWrite(context, write));
    return UpdateCall.send(() -> host.deployments().inOrder(key(), steps));
  }

  /** Returns a stage that fails if the stack would be refused. This changes nothing. */
  CompletionStage<Boolean> check(RequestContext context, Write write) {
    return askEngine().thenCompose(_ -> rehearse(context, write));
  }

  private boolean isProject() {
    return host.options().usesDocker()
        && stack.services().stream().anyMatch(ComposeProject::includes);
  }

  /** Adds the errors that the objects of the engine show, if the engine answers in time. */
  private CompletionStage<?> askEngine() {
    return Optional.of(host.options().containers())
        .filter(_ -> fit.builds() && !checks.isEmpty())
        .flatMap(runtimes -> runtimes.getFirst().inventory())
        .map(listed ->
            inTime(listed)
                .thenAccept(engine -> engine.map(checks::faults).ifPresent(faults::addAll)))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /**
   * Runs the transaction without committing it. The stage fails if the stack is refused, so that no
   * image is pulled or built for such a stack.
   */
  private CompletionStage<Boolean> rehearse(RequestContext context, Write write) {
    AtomicBoolean accepted = new AtomicBoolean();
    return write
        .submit(
            context.renewed(),
            (tx, deploy) -> {
              accepted.set(false);
              store(tx, deploy, stack);
              accepted.set(true);
              throw new ConflictException("the deployment was only checked");
            })
        .handle((_, failure) -> {
          if (!accepted.get()) {
            throw new CompletionException(Failures.cause(failure));
          }
          return true;
        });
  }

  /** Stores a stack, or throws one exception with all its errors. */
  private Deployment store(Transaction tx, Function<Stack, Deployment> deploy, Stack wanted) {
    if (faults.isEmpty()) {
      return Dependents.deploy(tx, wanted, deploy);
    }
    ComposeException refused = ComposeException.of(faults, List.of());
    try {
      var _ = deploy.apply(wanted);
    } catch (ComposeException more) {
      throw refused.with(more);
    } catch (InvalidSpecException more) {
      throw refused.with(more.faults());
    }
    throw refused;
  }

  private String key() {
    return host.scope() + "/" + stack.name();
  }

  private CompletionStage<?> obtainImages() {
    CompletionStage<?> done = CompletableFuture.completedFuture(true);
    Set<List<Object>> obtained = new HashSet<>();
    for (ServiceSpec spec : BuildOrder.of(stack)) {
      Project.Image source = fit.builds() && fit.isContainer(spec) ? images.get(spec.name()) : null;
      if (source != null
          && (source.build() != null || source.refreshes())
          && obtained.add(List.of(spec.task().container().image(), source))) {
        for (ApplicationEngine engine : engines) {
          done =
              done.thenCompose(
                      _ -> engine.obtain(spec, source, name -> ImagesApi.secret(stack, name)))
                  .thenAccept(warning ->
                      Stream.of(warning).filter(text -> !text.isEmpty()).forEach(warnings::add));
        }
      }
    }
    return done;
  }

  private CompletionStage<Deployment> surveyAndWrite(RequestContext context, Write write) {
    View before = host.known();
    CompletableFuture<Survey> settled = survey(before).toCompletableFuture();
    return inTime(settled)
        .thenCompose(survey -> {
          if (survey.isEmpty()) {
            startLater(context, before, settled);
          }
          return write(context.renewed(), write, survey.orElse(Survey.EMPTY));
        });
  }

  /** Returns the engine's answer, or an empty result if the request fails or takes too long. */
  private <T> CompletionStage<Optional<T>> inTime(CompletionStage<T> request) {
    CompletableFuture<Optional<T>> inTime = new CompletableFuture<>();
    Timer limit =
        host.watches().loop().schedule(SURVEY_LIMIT, () -> inTime.complete(Optional.empty()));
    host.watches().untilClosed(inTime);
    Callbacks.whenComplete(
        request,
        (answer, _) -> {
          limit.cancel();
          inTime.complete(Optional.ofNullable(answer));
        });
    return host.forUsers(inTime);
  }

  /** Surveys the engines, and then waits until the state has every end that they show. */
  private CompletionStage<Survey> survey(View before) {
    Set<String> tags = new HashSet<>();
    services(before, compared).forEach(each -> tags.add(each.spec().task().container().image()));
    if (tags.isEmpty() && services(before, started).isEmpty() && leftovers(before).isEmpty()) {
      return CompletableFuture.completedFuture(Survey.EMPTY);
    }
    return engines.stream()
        .map(engine -> engine.survey(tags))
        .reduce((one, other) -> one.thenCombine(other, Survey::plus))
        .map(all -> all.thenCompose(survey -> awaitReports(before, survey)))
        .orElseGet(() -> CompletableFuture.completedFuture(Survey.EMPTY));
  }

  private CompletionStage<Survey> awaitReports(View before, Survey survey) {
    List<TaskId> ended =
        Stream.concat(
                services(before, started).stream(),
                leftovers(before).stream()
                    .filter(each -> EndedServices.includes(host, each.spec())))
            .flatMap(service -> before.tasksOf(service.id()).stream())
            .filter(task -> task.isDesiredAlive() && EndedServices.hasEnded(task, survey))
            .map(Task::id)
            .toList();
    return host.watches()
        .awaitAsync(
            view -> ended.stream().allMatch(task -> EndedServices.isSettled(view, task)), UNLIMITED)
        .thenApply(_ -> survey);
  }

  private static List<Service> services(State state, Set<String> names) {
    return names.stream()
        .sorted()
        .flatMap(name -> Stream.ofNullable(state.serviceNamed(name)))
        .filter(service -> !service.isRemoved())
        .toList();
  }

  /** Starts the ended services once the engine has answered and its node has reported. */
  private void startLater(RequestContext context, View before, CompletionStage<Survey> settled) {
    if (!compared.isEmpty()) {
      warnings.add(
          "moved tags were not looked for, because the container engine or its node has not"
              + " answered; deploy again to update the services whose tags have moved");
    }
    Set<ServiceId> services = new HashSet<>();
    Set<TaskId> tasks = new HashSet<>();
    for (Service service : services(before, started)) {
      services.add(service.id());
      before.tasksOf(service.id()).forEach(task -> tasks.add(task.id()));
    }
    Function<Transaction, Boolean> start =
        tx -> {
          services(tx, started)
              .forEach(each -> EndedServices.start(tx, each, task -> tasks.contains(task.id())));
          return true;
        };
    host.deployments()
        .holdUntil(
            settled
                .thenCombine(stored, (_, done) -> done)
                .thenCompose(_ -> host.submit(context.renewed(), start)),
            services);
  }

  private CompletionStage<Deployment> write(RequestContext context, Write write, Survey survey) {
    BindFolders folders = new BindFolders();
    if (!host.isTenant()) {
      // A recorded folder that is missing has lost its data, so its tasks must wait.
      Set<String> unrecorded = new HashSet<>(stack.project().folders());
      host.known().volumes().forEach(volume -> unrecorded.remove(volume.name()));
      warnings.addAll(folders.create(unrecorded));
    }
    return write
        .submit(context, (tx, deploy) -> write(tx, deploy, survey))
        .whenComplete((_, failure) -> {
          if (failure == null) {
            host.deployments().setLeftovers(key(), leftIds);
            stored.complete(true);
          } else {
            stored.completeExceptionally(failure);
            // After a timeout, the deployment may still take effect.
            if (!(Failures.cause(failure) instanceof UnavailableException)) {
              folders.undo();
            }
          }
        });
  }

  private Deployment write(Transaction tx, Function<Stack, Deployment> deploy, Survey survey) {
    List<ServiceSpec> specs = MovedTags.apply(tx, stack.services(), compared, survey);
    Deployment done = store(tx, deploy, stack.withServices(specs));
    for (Service service : services(tx, started)) {
      EndedServices.start(tx, service, _ -> true);
      EndedServices.resume(tx, service);
    }
    List<String> all = new ArrayList<>(done.warnings());
    all.addAll(warnings);
    List<Service> left = leftovers(tx);
    left.forEach(service -> all.add(leftoverWarning(service.name())));
    leftIds = left.stream().map(Service::id).collect(Collectors.toSet());
    return new Deployment(done.created(), done.updated(), done.unchanged(), done.removed(), all);
  }

  /** Returns the services of the stack that the file no longer has. */
  private List<Service> leftovers(State state) {
    Set<String> written = new HashSet<>(names(_ -> true));
    written.addAll(stack.project().omitted());
    boolean isProject = isProject();
    return state.services().stream()
        .filter(service -> isProject && !service.isRemoved())
        .filter(service -> StackRemoval.owns(stack.name(), service))
        .filter(service -> !written.contains(service.name()))
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  private static String leftoverWarning(String name) {
    return name
        + ": the file no longer has this service, which is kept; remove it with services().remove(\""
        + name
        + "\"), or deploy with Leftovers.PRUNE; both delete its unnamed volumes, but no named one";
  }
}
