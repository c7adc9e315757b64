package platform;

import io.swarm4j.Records;
import io.swarm4j.Services;
import io.swarm4j.Swarm;
import io.swarm4j.SwarmTransaction;
import io.swarm4j.jackson.JsonCodec;
import io.swarm4j.model.*;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** What tenants can do. All state is in the swarm, so any process serves any request. */
final class Platform {
  static final int APP_PORT = 8080;
  private static final ScopeQuota QUOTA = ScopeQuota.NONE.withCpus(4).withMemory(4L << 30);
  private static final ResourceRequirements SIZE =
      new ResourceRequirements(Resources.of(0.5, 512L << 20), null, 0);

  record Tenant(String tokenHash) {}

  /** The {@code migration} is an image, too; null for that of the app. */
  record Release(String image, String migration, int replicas) {
    Release {
      if (image == null || replicas < 1) {
        throw new IllegalArgumentException("give an image, and 1 or more replicas");
      }
    }
  }

  record Status(String image, String stage, List<String> running, String details) {}

  final Swarm swarm;
  final Records<Tenant> tenants;
  final Records<App> apps; // by host name
  final Records<Bill> bills; // by tenant

  Platform(Swarm swarm) {
    this.swarm = swarm;
    tenants = swarm.records("tenant", JsonCodec.of(Tenant.class));
    apps = swarm.records("app", JsonCodec.of(App.class));
    bills = swarm.records("bill", JsonCodec.of(Bill.class));
  }

  /** Does nothing if the name is taken. */
  void signUp(String name, Tenant tenant) {
    swarm.transact(UUID.randomUUID().toString(), tx -> {
      if (tx.get(tenants, name).isEmpty()) {
        tx.put(tenants, name, tenant);
        tx.applyScope(name, QUOTA).ownedBy(tenants, name);
        tx.put(bills, name, Bill.empty(tx.now())).ownedBy(tenants, name);
      }
    });
  }

  /** Stores a release whole, and once for each request id. The swarm carries it out. */
  void deploy(String requestId, String tenant, String name, Release release) {
    String host = App.host(tenant, name);
    swarm.transact(tenant + "/" + requestId, host + " " + release, tx -> {
      App app = new App(tenant, name, release, false, tx.now(), -1);
      tx.put(apps, host, app).ownedBy(tenants, tenant);
      apply(app, tx); // here too, so that a refusal reaches the tenant
    });
  }

  /** The services of an app, made from its record alone. */
  void apply(App app, SwarmTransaction tx) {
    String host = App.host(app.tenant(), app.name());
    ServiceSpec migration = migration(app.name() + "-migrate", app.release());
    ServiceSpec web = web(app.name(), app.release(), migration.name());
    tx.in(app.tenant()).apply(migration).ownedBy(apps, host);
    tx.in(app.tenant()).apply(app.asleep() ? web.withReplicas(0) : web).ownedBy(apps, host);
  }

  /** It is never restarted, so it runs at most once for a release. */
  private static ServiceSpec migration(String name, Release release) {
    String image = release.migration() == null ? release.image() : release.migration();
    RestartPolicy never = RestartPolicy.DEFAULT.withCondition(RestartPolicy.RestartCondition.NONE);
    return ServiceSpec.of(name, image)
        .withTask(TaskSpec.of(image).withResources(SIZE).withRestart(never))
        .withArgs("migrate")
        .withMode(new ServiceMode.ReplicatedJob(1, 1))
        .withJob(JobPolicy.builder().onRequest(true).deadline(Duration.ofMinutes(10)).build());
  }

  private static ServiceSpec web(String name, Release release, String migration) {
    UpdatePolicy policy =
        UpdatePolicy.DEFAULT
            .withBefore(List.of(migration))
            .withCanaries(1)
            .withCanaryShare(20)
            .withOrder(UpdatePolicy.UpdateOrder.START_FIRST)
            .withMonitor(Duration.ofSeconds(1))
            .withFailureAction(UpdatePolicy.FailureAction.ROLLBACK);
    ContainerSpec container = ContainerSpec.of(release.image()).withExposedPorts(List.of(APP_PORT));
    return ServiceSpec.of(name, release.image())
        .withTask(TaskSpec.of(release.image()).withResources(SIZE).withContainer(container))
        .withReplicas(release.replicas())
        .withUpdate(policy);
  }

  /** The services of one tenant; no name given to them reaches those of another. */
  Services servicesOf(String tenant) {
    return swarm.scopes().open(tenant).services();
  }

  Status status(String tenant, String name) {
    var view = swarm.view();
    Service service = view.in(tenant).serviceNamed(name);
    if (service == null) {
      throw NotFoundException.of("app", name);
    }
    List<String> running =
        view.tasksOf(service.id()).stream()
            .filter(task -> task.state() == TaskState.RUNNING && task.isDesiredAlive())
            .map(task -> view.specOf(task).task().container().image())
            .sorted()
            .toList();
    String image = service.spec().task().container().image();
    return new Status(image, stage(service), running, servicesOf(tenant).explain(name).toString());
  }

  /** JOBS, CANARIES, READY for promotion, FAILED, ROLLING, or DONE if no release is under way. */
  static String stage(Service service) {
    if (service.hold() != null) {
      return service.hold().stage().name();
    }
    UpdateStatus update = service.updateStatus();
    return update == null || update.completedAt() != null ? "DONE" : "ROLLING";
  }

  void wake(String host) {
    swarm.transact(
        UUID.randomUUID().toString(),
        tx -> tx.get(apps, host).ifPresent(app -> tx.put(apps, host, app.awake(tx.now()))));
  }

  /** Every process registers the controllers; the swarm runs them in the one that leads. */
  void control(Duration idle) {
    swarm.control(apps, new Sleep(this, idle));
    swarm.control(bills, new Billing(this));
  }
}
