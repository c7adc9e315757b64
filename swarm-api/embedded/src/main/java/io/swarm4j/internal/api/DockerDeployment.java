package io.swarm4j.internal.api;

import io.swarm4j.Stacks;
import io.swarm4j.Stacks.Deployment;
import io.swarm4j.compose.Stack;
import io.swarm4j.compose.Warning;
import io.swarm4j.internal.ApplicationEngine;
import io.swarm4j.internal.ApplicationEngine.Survey;
import io.swarm4j.internal.DockerReading;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.ImageSource;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Surrounds the transaction of a deployment with the steps of {@code docker compose up}, on a swarm
 * with {@code docker()}. It creates missing folders, pulls and builds images, and surveys the
 * engine. The transaction then updates the services whose tags have moved, and starts those that
 * have ended.
 *
 * <p>The state can lag behind the engine, above all just after the swarm's start. The transaction
 * therefore waits until the nodes have reported each end that the survey shows. If that takes too
 * long, a second transaction starts those services later. An instance serves one deployment, whose
 * steps run one after the other.
 */
final class DockerDeployment {

  private static final Logger LOG = LoggerFactory.getLogger(Stacks.class);
  private static final Duration SURVEY_LIMIT = Duration.ofSeconds(5);

  /** The limit of waits that end with a build or an outage of the engine, which have no limit. */
  static final Duration UNLIMITED = Duration.ofDays(365);

  private final Host host;
  private final DockerReading reading;
  private final Stack stack;
  private final List<ApplicationEngine> engines;

  /** The names of the services whose ended tasks are started. */
  private final Set<String> started;

  /** The names of the services whose tags are compared. */
  private final Set<String> compared;

  private final List<String> warnings = new ArrayList<>();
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
   * @throws io.swarm4j.compose.ComposeException if a key that takes effect here has an error
   */
  DockerDeployment(Host host, Stack given, boolean isDeclared) {
    this.host = host;
    this.reading = host.options().usesDocker() ? DockerReading.of(given) : DockerReading.NONE;
    logHint(given.name(), reading);
    this.stack = reading.get().map(forDocker -> merged(given, forDocker)).orElse(given);
    Map<Object, ApplicationEngine> distinct = new LinkedHashMap<>();
    host.options().containers().stream()
        .flatMap(runtimes -> runtimes.engine().stream())
        .forEach(engine -> distinct.putIfAbsent(engine.identity(), engine));
    this.engines = List.copyOf(distinct.values());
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

  /** Names the option for Compose's meaning, if a file seems to need it. */
  static void logHint(String stack, DockerReading reading) {
    if (!reading.composeKey().isEmpty()) {
      LOG.warn(
          "stack={} is read as by docker stack deploy, although only Compose reads its key {}; to"
              + " run it as docker compose up does, set ComposeOptions.meaning(Meaning.COMPOSE)",
          stack,
          reading.composeKey());
    }
  }

  private Set<String> names(Predicate<ServiceSpec> filter) {
    return stack.services().stream()
        .filter(filter)
        .map(ServiceSpec::name)
        .collect(Collectors.toSet());
  }

  /** Returns the reading for the engine, in which programs keep their ordinary specs. */
  private Stack merged(Stack ordinary, Stack forDocker) {
    Map<String, ServiceSpec> programs = new HashMap<>();
    ordinary.services().stream()
        .filter(spec -> EndedServices.isProgram(host, spec))
        .forEach(spec -> programs.put(spec.name(), spec));
    Predicate<Warning> ofProgram =
        warning ->
            programs.keySet().stream()
                .map(name -> "services." + name.substring(ordinary.name().length() + 1) + ".")
                .anyMatch(warning.path()::startsWith);
    return new Stack(
        forDocker.name(),
        forDocker.services().stream()
            .map(spec -> programs.getOrDefault(spec.name(), withPullByNode(spec)))
            .toList(),
        forDocker.networks(),
        forDocker.secrets(),
        forDocker.configs(),
        forDocker.externals(),
        Stream.concat(
                forDocker.warnings().stream().filter(ofProgram.negate()),
                ordinary.warnings().stream().filter(ofProgram))
            .toList());
  }

  /** Leaves a tenant's pull to the node, which uses only the tenant's login. */
  private ServiceSpec withPullByNode(ServiceSpec spec) {
    ImageSource source = reading.images().get(spec.name());
    return host.isTenant() && source != null && source.refreshes()
        ? spec.withTask(spec.task().withContainer(spec.task().container().withPull(true)))
        : spec;
  }

  /** Returns the stack to deploy. */
  Stack stack() {
    return stack;
  }

  /** Checks whether the deployment may wait for a pull or a build. */
  boolean mayBuild() {
    return !reading.images().isEmpty();
  }

  CompletionStage<Deployment> run(RequestContext context, Write write) {
    if (reading.stack() == null && started.isEmpty() && compared.isEmpty()) {
      return write.submit(context, (tx, deploy) -> deploy.apply(stack));
    }
    Supplier<CompletionStage<Deployment>> steps =
        () -> host.forUsers(obtainImages()).thenCompose(obtained -> surveyAndWrite(context, write));
    return UpdateCall.send(() -> host.deployments().inOrder(key(), steps));
  }

  private String key() {
    return host.scope() + "/" + stack.name();
  }

  private CompletionStage<?> obtainImages() {
    CompletionStage<?> done = CompletableFuture.completedFuture(true);
    Set<List<Object>> obtained = new HashSet<>();
    for (ServiceSpec spec : stack.services()) {
      ImageSource source = sourceOf(spec);
      if (source != null && obtained.add(List.of(spec.task().container().image(), source))) {
        for (ApplicationEngine engine : engines) {
          done =
              done.thenCompose(earlier -> engine.obtain(spec, source, this::secret))
                  .thenAccept(warning ->
                      Stream.of(warning).filter(text -> !text.isEmpty()).forEach(warnings::add));
        }
      }
    }
    return done;
  }

  /** Returns how this deployment obtains the image of a service, or null if it does not. */
  private @Nullable ImageSource sourceOf(ServiceSpec spec) {
    ImageSource source = reading.images().get(spec.name());
    if (source == null || EndedServices.isProgram(host, spec)) {
      return null;
    } else if (source.build() != null && (host.isTenant() || engines.size() != 1)) {
      warnings.add(
          spec.name()
              + ": nothing is built, because "
              + (host.isTenant() ? "the stack is a tenant's" : "the nodes do not share one engine")
              + "; push the image to a registry, and name it in image");
      source = new ImageSource(source.policy(), null);
    }
    return !host.isTenant() && (source.build() != null || source.refreshes()) ? source : null;
  }

  private Payload secret(String name) {
    return stack.secrets().stream()
        .filter(secret -> secret.name().equals(name))
        .findFirst()
        .orElseThrow(() -> NotFoundException.of("secret", name))
        .data();
  }

  private CompletionStage<Deployment> surveyAndWrite(RequestContext context, Write write) {
    View before = host.known();
    CompletableFuture<Survey> settled = survey(before).toCompletableFuture();
    CompletableFuture<Optional<Survey>> inTime = new CompletableFuture<>();
    Timer limit =
        host.watches().loop().schedule(SURVEY_LIMIT, () -> inTime.complete(Optional.empty()));
    host.watches().untilClosed(inTime);
    Callbacks.whenComplete(
        settled,
        (survey, failure) -> {
          limit.cancel();
          inTime.complete(Optional.ofNullable(survey));
        });
    return host.forUsers(inTime)
        .thenCompose(survey -> {
          if (survey.isEmpty()) {
            startLater(context, before, settled);
          }
          return write(context.renewed(), write, survey.orElse(Survey.EMPTY));
        });
  }

  /** Surveys the engines, and then waits until the state has every end that they show. */
  private CompletionStage<Survey> survey(View before) {
    Set<String> images = new HashSet<>();
    services(before, compared).forEach(each -> images.add(each.spec().task().container().image()));
    if (images.isEmpty() && services(before, started).isEmpty() && leftovers(before).isEmpty()) {
      return CompletableFuture.completedFuture(Survey.EMPTY);
    }
    return engines.stream()
        .map(engine -> engine.survey(images))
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
        .thenApply(reported -> survey);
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
                .thenCombine(stored, (survey, done) -> done)
                .thenCompose(done -> host.submit(context.renewed(), start)),
            services);
  }

  private CompletionStage<Deployment> write(RequestContext context, Write write, Survey survey) {
    BindFolders folders = new BindFolders();
    if (!host.isTenant()) {
      // A recorded folder that is missing has lost its data, so its tasks must wait.
      Set<String> unrecorded = new HashSet<>(reading.folders());
      host.known().volumes().forEach(volume -> unrecorded.remove(volume.name()));
      warnings.addAll(folders.create(unrecorded));
    }
    return write
        .submit(context, (tx, deploy) -> write(tx, deploy, survey))
        .whenComplete((done, failure) -> {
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
    Deployment done =
        deploy.apply(
            new Stack(
                stack.name(),
                specs,
                stack.networks(),
                stack.secrets(),
                stack.configs(),
                stack.externals(),
                stack.warnings()));
    for (Service service : services(tx, started)) {
      EndedServices.start(tx, service, task -> true);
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
    Set<String> written = new HashSet<>(names(spec -> true));
    written.addAll(reading.omitted());
    return state.services().stream()
        .filter(service -> reading.stack() != null && !service.isRemoved())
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
