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

/**
 * Implements the operations that tenants can request. All state is stored in the swarm, so any
 * process can serve any request.
 */
final class Platform {
  static final int APP_PORT = 8080;
  private static final ScopeQuota QUOTA = ScopeQuota.NONE.withCpus(4).withMemory(4L << 30);
  private static final ResourceRequirements SIZE =
      new ResourceRequirements(Resources.of(0.5, 512L << 20), null, 0);

  record Tenant(String tokenHash) {}

  /**
   * A version of an app that a tenant deploys.
   *
   * @param migration the image that runs the migration, or null to use the app's own image
   */
  record Release(String image, String migration, int replicas) {
    Release {
      if (image == null || replicas < 1) {
        throw new IllegalArgumentException("a release needs an image and at least 1 replica");
      }
    }
  }

  record Status(String image, String stage, List<String> running, String details) {}

  final Swarm swarm;
  final Records<Tenant> tenants;
  final Records<App> apps; // The key is the app's host name.
  final Records<Bill> bills; // The key is the tenant's name.

  Platform(Swarm swarm) {
    this.swarm = swarm;
    tenants = swarm.records("tenant", JsonCodec.of(Tenant.class));
    apps = swarm.records("app", JsonCodec.of(App.class));
    bills = swarm.records("bill", JsonCodec.of(Bill.class));
  }

  /**
   * Creates a tenant with its scope and an empty bill. Does nothing if the name is already taken.
   */
  void signUp(String name, Tenant tenant) {
    swarm.transact(
        UUID.randomUUID().toString(),
        tx -> {
          if (tx.get(tenants, name).isEmpty()) {
            tx.put(tenants, name, tenant);
            tx.applyScope(name, QUOTA).ownedBy(tenants, name);
            tx.put(bills, name, Bill.empty(tx.now())).ownedBy(tenants, name);
          }
        });
  }

  /**
   * Stores a release and applies its services in one transaction. The swarm then rolls the release
   * out. A repeated request with the same id takes effect only once.
   */
  void deploy(String requestId, String tenant, String name, Release release) {
    String host = App.host(tenant, name);
    swarm.transact(
        tenant + "/" + requestId,
        host + " " + release,
        tx -> {
          App app = new App(tenant, name, release, false, tx.now(), -1);
          tx.put(apps, host, app).ownedBy(tenants, tenant);
          // The Sleep controller also applies the app, but only here can a rejection reach the
          // tenant.
          apply(app, tx);
        });
  }

  /**
   * Creates or updates the migration job and the web service of an app. Both specs are derived from
   * the app's record alone.
   */
  void apply(App app, SwarmTransaction tx) {
    String host = App.host(app.tenant(), app.name());
    ServiceSpec migration = migration(app.name() + "-migrate", app.release());
    ServiceSpec web = web(app.name(), app.release(), migration.name());
    tx.in(app.tenant()).apply(migration).ownedBy(apps, host);
    tx.in(app.tenant()).apply(app.asleep() ? web.withReplicas(0) : web).ownedBy(apps, host);
  }

  /**
   * Returns the spec of the migration job. The job's task is never restarted, so the migration runs
   * at most once per release.
   */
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

  /**
   * Returns the services API of a tenant's scope. The API cannot reach the services of other
   * tenants.
   */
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

  /**
   * Returns the stage of the service's current release. A held release is in stage JOBS, CANARIES,
   * READY (for promotion) or FAILED. Otherwise the stage is ROLLING during the roll-out, and DONE
   * if no release is in progress.
   */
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

  /**
   * Registers the controllers that put idle apps to sleep and update the bills. Every process calls
   * this method, but the swarm runs the controllers only on the leader.
   */
  void control(Duration idle) {
    swarm.control(apps, new Sleep(this, idle));
    swarm.control(bills, new Billing(this));
  }
}
