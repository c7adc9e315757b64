package io.swarm4j.internal.services;

import io.swarm4j.Convergence;
import io.swarm4j.ImagePin;
import io.swarm4j.ImageResolver;
import io.swarm4j.ImageResolver.ResolvedImage;
import io.swarm4j.Logs;
import io.swarm4j.ServiceAccount;
import io.swarm4j.ServiceHealth;
import io.swarm4j.ServicePlan;
import io.swarm4j.Services;
import io.swarm4j.internal.admission.ImagePins;
import io.swarm4j.internal.admission.ReferenceWarnings;
import io.swarm4j.internal.admission.ServiceLogins;
import io.swarm4j.internal.calls.ControllerGuard;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.calls.OptimisticUpdates;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.explain.TaskTally;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.nodes.UsageApi;
import io.swarm4j.internal.plan.DryRun;
import io.swarm4j.internal.queue.RequestWrites;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageReport;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.orchestrator.internal.FailedStarts;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.stream.internal.LogSource;
import io.swarm4j.time.Ids;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.write.internal.RequestContext;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Services} as transactions on the leader.
 *
 * <p>Each write method first resolves image tags, outside the control loop, and then submits a
 * request that validates and stores the spec. The request may run more than once, for example after
 * admission hooks have reviewed the spec. Read methods work on an immutable view of the state on
 * the caller's thread. This class has no mutable state and is thread-safe.
 *
 * @param verbatim whether updates behave as in Docker. If true, an update that names an image tag
 *     replaces a previously pinned digest. An update with an unchanged spec also gives the service
 *     a new version; see {@link Service#repeated}
 */
public record ServicesApi(Host host, ImageResolver registry, boolean verbatim) implements Services {
  private static final Comparator<Task> BY_SLOT_NEWEST_FIRST =
      Comparator.comparing(Task::slot)
          .thenComparing(task -> task.meta().createdAt(), Comparator.reverseOrder())
          .thenComparing(Task::id);

  @Override
  public Service create(ServiceSpec spec) {
    return host.join(createAsync(spec));
  }

  @Override
  public CompletionStage<Service> createAsync(ServiceSpec spec) {
    return host.call(
        spec,
        context ->
            ImagePins.resolve(
                registry,
                List.of(spec),
                pins ->
                    host.submit(
                        context,
                        tx -> {
                          ReferenceWarnings.log(tx, spec);
                          return created(tx, pins.pin(spec, null), host.ids().service());
                        })));
  }

  @Override
  public Service apply(ServiceSpec spec) {
    return host.join(applyAsync(spec));
  }

  @Override
  public CompletionStage<Service> applyAsync(ServiceSpec spec) {
    ControllerGuard.refuseWrite();
    return host.call(
        spec,
        context ->
            ImagePins.resolve(
                registry,
                List.of(spec),
                pins ->
                    host.submit(
                        context,
                        tx ->
                            FailedStarts.resume(
                                tx, applied(tx, spec, pins, host.ids()::service, false)))));
  }

  public Service applied(
      Transaction tx, ServiceSpec spec, ImagePins pins, Supplier<ServiceId> id, boolean retries) {
    Service present = tx.serviceNamed(spec.name());
    if (present == null) {
      ReferenceWarnings.log(tx, spec);
      return created(tx, pins.pin(spec, null), id.get());
    }
    ServiceSpec wanted = AppliedSpec.of(present, spec, pins, host.admission(tx), retries).spec();
    return wanted.equals(present.spec()) ? present : ServiceWrites.update(tx, present, wanted);
  }

  /**
   * Sets the number of replicas of a service on behalf of an autoscaler. The number that the user
   * originally requested is stored separately in the service. See {@link
   * io.swarm4j.SwarmTransaction#autoscale}.
   */
  public void autoscale(Transaction tx, Service present, int replicas) {
    ServiceSpec wanted = scaled(present.spec(), replicas);
    if (wanted.equals(present.spec())) {
      return;
    }
    Integer declared =
        Objects.requireNonNullElse(
            present.declaredReplicas(),
            ((ServiceMode.Replicated) present.spec().mode()).replicas());
    tx.put(changed(tx, present, wanted).withDeclaredReplicas(declared));
  }

  private Service created(Transaction tx, ServiceSpec spec, ServiceId id) {
    return ServiceWrites.create(tx, id, host.admission(tx).newService(spec));
  }

  @Override
  public ServicePlan plan(ServiceSpec spec) {
    return host.join(planAsync(spec));
  }

  @Override
  public CompletionStage<ServicePlan> planAsync(ServiceSpec spec) {
    RequestContext context = host.context();
    return ImagePins.resolve(registry, List.of(spec), pins -> plan(context, spec, pins));
  }

  private CompletionStage<ServicePlan> plan(
      RequestContext context, ServiceSpec spec, ImagePins pins) {
    AtomicReference<Ids> ofDryRun = new AtomicReference<>();
    Function<Transaction, Service> request =
        tx -> {
          Service present = tx.serviceNamed(spec.name());
          return present == null
              ? created(tx, pins.pin(spec, null), Objects.requireNonNull(ofDryRun.get()).service())
              : changed(tx, present, pinned(spec, present, pins));
        };
    return host.chain()
        .plan(
            context,
            request,
            admitted -> {
              try (DryRun dryRun = new DryRun(host.view(), host.options())) {
                return dryRun.plan((tx, ids) -> {
                  ofDryRun.set(ids);
                  return admitted.apply(tx);
                });
              }
            });
  }

  @Override
  public Service apply(ServicePlan plan) {
    return host.join(applyAsync(plan));
  }

  @Override
  public CompletionStage<Service> applyAsync(ServicePlan plan) {
    Services asPlanned = new ServicesApi(host, ImageResolver.NONE, false);
    return plan.version() == 0
        ? asPlanned.createAsync(plan.spec())
        : asPlanned.updateAsync(plan.spec().name(), plan.version(), plan.spec());
  }

  @Override
  public Service update(String service, UnaryOperator<ServiceSpec> change) {
    return host.join(updateAsync(service, change));
  }

  @Override
  public CompletionStage<Service> updateAsync(String service, UnaryOperator<ServiceSpec> change) {
    return host.updates()
        .run(
            new OptimisticUpdates.Update<ServiceSpec, Service>(
                "service " + service,
                state -> Lookup.TO_CHANGE.service(state, service).spec(),
                change,
                spec ->
                    ImagePins.resolve(registry, List.of(spec))
                        .thenApply(pins -> tx -> replaced(tx, service, spec, pins))));
  }

  private Service replaced(Transaction tx, String service, ServiceSpec spec, ImagePins pins) {
    Service present = Lookup.TO_CHANGE.service(tx, service);
    return changed(tx, present, pinned(spec, present, pins));
  }

  private ServiceSpec pinned(ServiceSpec spec, Service present, ImagePins pins) {
    return verbatim ? spec : pins.pin(spec, present.spec());
  }

  @Override
  public Service update(String service, long version, ServiceSpec spec) {
    return host.join(updateAsync(service, version, spec));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // An unchanged service is the same object.
  public CompletionStage<Service> updateAsync(String service, long version, ServiceSpec spec) {
    return host.call(
        spec,
        context ->
            ImagePins.resolve(
                registry,
                List.of(spec),
                pins ->
                    host.submit(
                        context,
                        tx -> {
                          Service present = Lookup.TO_CHANGE.service(tx, service);
                          requireVersion(present, version);
                          Service after = changed(tx, present, pinned(spec, present, pins));
                          return verbatim && after == present && !present.repeated()
                              ? tx.put(present.withRepeated(true))
                              : after;
                        })));
  }

  private Service changed(Transaction tx, Service present, ServiceSpec spec) {
    return ServiceWrites.update(tx, present, host.admission(tx).changedService(present, spec));
  }

  private static void requireVersion(Service present, long version) {
    if (present.meta().version() != version) {
      throw ConflictException.outOfSequence(
          "service", present.name(), version, present.meta().version());
    }
  }

  @Override
  public Service scale(String service, int replicas) {
    return host.join(scaleAsync(service, replicas));
  }

  @Override
  public CompletionStage<Service> scaleAsync(String service, int replicas) {
    return updateAsync(service, spec -> scaled(spec, replicas));
  }

  private static ServiceSpec scaled(ServiceSpec spec, int replicas) {
    Check.of("ServiceSpec")
        .that(
            spec.mode() instanceof ServiceMode.Replicated,
            Fault.Code.UNSUPPORTED,
            "mode",
            spec.mode(),
            "Replicated: scale can only be used with replicated mode")
        .orThrow();
    return spec.withReplicas(replicas);
  }

  @Override
  public Service rollback(String service) {
    return host.join(rollbackAsync(service));
  }

  @Override
  public CompletionStage<Service> rollbackAsync(String service) {
    return host.submit(tx -> rollback(tx, service, Lookup.TO_CHANGE.service(tx, service)));
  }

  @Override
  public Service rollback(String service, long version) {
    return host.join(rollbackAsync(service, version));
  }

  @Override
  public CompletionStage<Service> rollbackAsync(String service, long version) {
    return host.submit(tx -> {
      Service present = Lookup.TO_CHANGE.service(tx, service);
      requireVersion(present, version);
      return rollback(tx, service, present);
    });
  }

  /**
   * Rolls a service back to its previous spec.
   *
   * @param name the name or id by which the caller referred to the service, for the error message
   */
  private Service rollback(Transaction tx, String name, Service present) {
    if (present.previousSpec() == null) {
      throw new ConflictException("service " + name + " does not have a previous spec");
    }
    return rollback(tx, present, present.previousVersion());
  }

  @Override
  public Service rollbackTo(String service, long specVersion) {
    return host.join(rollbackToAsync(service, specVersion));
  }

  @Override
  public CompletionStage<Service> rollbackToAsync(String service, long specVersion) {
    return host.submit(tx -> {
      Service present = Lookup.TO_CHANGE.service(tx, service);
      return specVersion == present.specVersion() ? present : rollback(tx, present, specVersion);
    });
  }

  private Service rollback(Transaction tx, Service present, long specVersion) {
    ServiceSpec earlier = ServiceWrites.kept(present, specVersion);
    host.admission(tx).changedService(present, earlier);
    return ServiceWrites.rollback(tx, present, specVersion);
  }

  @Override
  public Service promote(String service) {
    return host.join(promoteAsync(service));
  }

  @Override
  public CompletionStage<Service> promoteAsync(String service) {
    return host.submit(tx -> ServiceWrites.promote(tx, Lookup.TO_CHANGE.service(tx, service)));
  }

  @Override
  public Service abort(String service) {
    return host.join(abortAsync(service));
  }

  @Override
  public CompletionStage<Service> abortAsync(String service) {
    return host.submit(tx -> ServiceWrites.abort(tx, Lookup.TO_CHANGE.service(tx, service)));
  }

  @Override
  public void remove(String service) {
    host.join(removeAsync(service));
  }

  @Override
  public CompletionStage<@Nullable Void> removeAsync(String service) {
    return host.submit(tx -> {
      if (!RequestWrites.removeUndeclared(tx, Objects.requireNonNull(service, "name or id"))) {
        RequestWrites.removeWithRequests(tx, Lookup.TO_CHANGE.service(tx, service));
      }
      return null;
    });
  }

  @Override
  public Services asGiven() {
    return new ServicesApi(host, ImageResolver.NONE, true);
  }

  @Override
  public ImagePin image(String service) {
    return host.join(imageAsync(service));
  }

  @Override
  public CompletionStage<ImagePin> imageAsync(String service) {
    Service present;
    try {
      present = get(service);
    } catch (SwarmException fault) {
      return CompletableFuture.failedFuture(fault);
    }
    ImageReference image = new ImageReference(present.spec().task().container().image());
    String tag = image.withoutDigest();
    String digest = image.digest();
    return ServiceLogins.resolve(registry, tag, ServiceLogins.of(tag, List.of(present.spec())))
        .thenApply(now -> new ImagePin(tag, digest, now.map(ResolvedImage::digest).orElse(null)));
  }

  @Override
  public Service get(String service) {
    return Lookup.TO_READ.service(host.view(), service);
  }

  @Override
  public List<Service> list() {
    return host.view().services().stream()
        .filter(service -> !service.isRemoved())
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  @Override
  public List<Task> tasks(String service) {
    return host.view().tasksOf(get(service).id()).stream().sorted(BY_SLOT_NEWEST_FIRST).toList();
  }

  @Override
  public URI uri(String service, int port) {
    View view = host.view();
    Task task = Lookup.TO_READ.taskInSlot(view, service);
    PublishedPorts ports =
        new PublishedPorts(
            Confinement.whole(view),
            Lookup.TO_READ.serviceOfAnyStack(
                view, task == null ? service : task.serviceId().toString()),
            host.nodes().nodeAddresses().keySet());
    URI uri = task == null ? ports.uri(port) : ports.uri(task, port, host.network());
    return host.options().time() instanceof VirtualTime ? unresolvable(uri) : uri;
  }

  /**
   * Turns the address of a simulated node, which could belong to a real machine, into a name that
   * cannot be resolved. The name still contains the address, so that a test can tell nodes apart.
   */
  private static URI unresolvable(URI uri) {
    String address = uri.getHost().replaceAll("[\\[\\]]", "").replaceAll("\\W", "-");
    return URI.create(
        "http://node-" + address + ".simulated-swarm-opens-no-ports.invalid:" + uri.getPort());
  }

  @Override
  public ServiceHealth health(String service) {
    Service found = get(service);
    return host.convergenceOf(host.view(), found, TaskTally.DEFAULT_STEADY_TIME).health(found);
  }

  @Override
  public ServiceAccount explain(String service) {
    View view = host.view();
    return explain(Lookup.TO_READ.service(view, service), view);
  }

  @Override
  public ServiceAccount explain(Service service, View state) {
    if (host.isTenant() && !service.scope().equals(host.scope())) {
      throw new NotFoundException("scope " + host.scope() + " has no such service");
    }
    return host.convergenceOf(state, service, TaskTally.DEFAULT_STEADY_TIME).explanation(service);
  }

  @Override
  public Convergence await(String service, Duration timeout) {
    return await(service, timeout, TaskTally.DEFAULT_STEADY_TIME);
  }

  @Override
  public CompletionStage<Convergence> awaitAsync(String service, Duration timeout) {
    return awaitAsync(service, timeout, TaskTally.DEFAULT_STEADY_TIME);
  }

  @Override
  public Convergence await(String service, Duration timeout, Duration steady) {
    return host.waiting().joinTimed(awaitAsync(service, timeout, steady), timeout);
  }

  @Override
  public CompletionStage<Convergence> awaitAsync(
      String service, Duration timeout, Duration steady) {
    host.watches().requireOpen();
    ServiceId id = get(service).id();
    return host.forUsers(
        OutcomeWait.begin(host, List.of(id), Set.of(), timeout, steady, null)
            .thenApply(outcomes -> Objects.requireNonNull(outcomes.get(id))));
  }

  @Override
  public Convergence.Converged awaitConverged(String service, Duration timeout) {
    Convergence outcome = await(service, timeout);
    if (outcome instanceof Convergence.Converged converged) {
      return converged;
    }
    throw FailedWaits.exception(host, FailedWaits.ofService(service, outcome), List.of(outcome));
  }

  @Override
  public CompletionStage<Convergence.Converged> awaitConvergedAsync(
      String service, Duration timeout) {
    return awaitAsync(service, timeout)
        .thenCompose(outcome ->
            outcome instanceof Convergence.Converged converged
                ? CompletableFuture.completedFuture(converged)
                : FailedWaits.stage(
                    host, FailedWaits.ofService(service, outcome), List.of(outcome)));
  }

  @Override
  public void awaitCompleted(String service, Duration timeout) {
    host.watches().requireOpen();
    Service found = get(service);
    if (!found.spec().mode().isJob()
        && found.spec().task().effectiveRestart().condition() == RestartCondition.ANY) {
      throw new ConflictException(
          "service "
              + found.name()
              + " never completes, because its tasks are always restarted; set its restart"
              + " condition to none or on-failure, or make it a job");
    }
    ServiceId id = found.id();
    CompletionStage<Map<ServiceId, Convergence>> outcomes =
        host.forUsers(
            OutcomeWait.begin(host, List.of(id), Set.of(id), timeout, Duration.ZERO, null));
    Convergence outcome =
        Objects.requireNonNull(host.waiting().joinTimed(outcomes, timeout).get(id));
    if (!outcome.isConverged()) {
      throw FailedWaits.exception(
          host, "service " + found.name() + " has not completed: " + outcome, List.of(outcome));
    }
  }

  @Override
  public Logs logs(String service, LogQuery query) {
    return host.taskAccess().logs(new LogSource.OfService(get(service).id()), query);
  }

  @Override
  public AutoCloseable logs(String service, LogQuery query, LogReceiver receiver) {
    return host.taskAccess().logs(new LogSource.OfService(get(service).id()), query, receiver);
  }

  @Override
  public UsageReport usage(String service) {
    return host.join(usageAsync(service));
  }

  @Override
  public CompletionStage<UsageReport> usageAsync(String service) {
    return new UsageApi(host).ofService(service);
  }

  @Override
  public Socket connect(String service, int port) throws IOException {
    UpdateCall.refuseBlocking();
    View view = host.view();
    Task task = Lookup.TO_READ.taskInSlot(view, service);
    Service meant =
        Lookup.TO_READ.serviceOfAnyStack(
            view, task == null ? service : task.serviceId().toString());
    return host.taskAccess().connections().connect(view, meant, task, port);
  }
}
