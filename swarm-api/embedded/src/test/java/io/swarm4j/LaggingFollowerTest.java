package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.internal.workers.WorkerSpecs;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Meta;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.queue.RequestTable;
import io.swarm4j.time.VirtualTime;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Calls every writing method of the Java API on a follower whose stale replica suggests that the
 * call has nothing to do. This test fails for a new API method until the method has a {@link Row}
 * or is listed in {@code STORE_NOTHING}.
 */
class LaggingFollowerTest {
  /** The methods that store nothing, by type. The names omit the suffix {@code Async}. */
  private static final Map<Class<?>, String> STORE_NOTHING =
      Map.ofEntries(
          Map.entry(
              Swarm.class,
              "as audit auditReport await awaitClosed close configs control counts detach doctor equals faults hashCode history imageResolver images jobs knownHistory knownView name nameServers networks nodeAddresses nodes portProblems quotas rebalance records scope scopes secrets services stacks tasks time usage view volumes watch watchEvents watchInBatches workers"),
          Map.entry(WorkerOperations.class, "get list"),
          Map.entry(
              Services.class,
              "asGiven await awaitCompleted awaitConverged connect explain get health image list logs plan tasks uri usage"),
          // Only an embedded swarm, which has no follower, starts and halts nodes.
          Map.entry(
              Nodes.class,
              "awaitDrained drainProgress explain get halt join list plan planDrain tasks volumes"),
          Map.entry(Stacks.class, "await awaitConverged list logs services tasks warnings"),
          Map.entry(Networks.class, "get holders list usage"),
          Map.entry(Secrets.class, "get list users"),
          Map.entry(Configs.class, "get list users"),
          Map.entry(Jobs.class, "await next queues requests result runs"),
          Map.entry(Scopes.class, "get list open"),
          Map.entry(SwarmImages.class, "build logins"),
          Map.entry(Records.class, "find get kind list watch"),
          Map.entry(Rebalance.class, "await last plan"),
          Map.entry(
              SwarmVolumes.class, "archive archivePausingWriters checkRestore explain get list"),
          // These go to the task's node.
          Map.entry(
              Tasks.class,
              "archive attach copyFrom copyTo exec explain extract get kill list logs signal stop usage"));

  /**
   * The methods that return only after the leader and a node have carried them out. These managers
   * have no nodes with files or tasks.
   */
  private static final List<String> AWAIT_THE_LEADER =
      List.of("Jobs.runOnce", "SwarmVolumes.move", "SwarmVolumes.restore");

  private static final ServiceSpec WEB = ServiceSpec.of("web", "web:1").withReplicas(0);
  private static final SecretSpec KEY = SecretSpec.of("key", "hush");
  private static final ConfigSpec CONF = ConfigSpec.of("conf", "text");
  private static final NetworkSpec NET = NetworkSpec.overlay("net");
  private static final ScopeQuota SMALL = ScopeQuota.NONE.withCpus(1);
  private static final Map<String, String> LABELS = Map.of("a", "b");
  private static final Duration MOMENT = Duration.ofSeconds(1);

  /**
   * A test case for one method. The call is made on the leader, undone on the leader, and then
   * repeated on the lagging follower.
   *
   * @param given sets up the state that the call needs
   */
  private record Row(String method, Runnable given, Consumer<Swarm> call, Runnable undo) {}

  private final List<Row> rows = new ArrayList<>();
  private final AtomicInteger requests = new AtomicInteger();
  private VirtualTime time;
  private LaggingFollower managers;
  private Swarm leader;

  @BeforeEach
  void listRows() {
    services();
    nodes();
    stacks();
    payloads();
    logins();
    records();
    workers();
    others();
  }

  private void row(String method, Runnable given, Consumer<Swarm> call, Runnable undo) {
    rows.add(new Row(method, given, call, undo));
  }

  private void row(String method, Consumer<Swarm> call, Runnable undo) {
    row(method, () -> {}, call, undo);
  }

  private static long version(StoreObject object) {
    return object.meta().version();
  }

  private Service web() {
    return leader.services().get("web");
  }

  private void logins() {
    Runnable login = () -> leader.images().login("docker.io", "me", "hush");
    row(
        "SwarmImages.login",
        s -> s.images().login("docker.io", "me", "hush"),
        () -> leader.images().logout("docker.io"));
    row("SwarmImages.logout", login, s -> s.images().logout("docker.io"), login);
  }

  private void services() {
    Runnable create = () -> leader.services().create(WEB);
    Runnable remove = () -> leader.services().remove("web");
    Runnable reset = () -> leader.services().apply(WEB);
    ServiceSpec next = WEB.withImage("web:2");
    Runnable release = () -> leader.services().apply(next);
    Runnable released = () -> List.of(create, release).forEach(Runnable::run);
    row("Services.create", s -> s.services().create(WEB), remove);
    row("Services.remove", create, s -> s.services().remove("web"), create);
    row("Services.apply", s -> s.services().apply(next), reset);
    row("Services.apply", create, s -> s.services().apply(leader.services().plan(next)), reset);
    row("Services.scale", create, s -> s.services().scale("web", 1), reset);
    row("Services.update", create, s -> s.services().update("web", spec -> next), reset);
    row("Services.update", create, s -> s.services().update("web", version(web()), next), reset);
    row("Services.rollback", released, s -> s.services().rollback("web"), release);
    row("Services.rollback", released, s -> s.services().rollback("web", version(web())), release);
    row(
        "Services.rollbackTo",
        released,
        s -> s.services().rollbackTo("web", web().previousVersion()),
        release);
    ServiceSpec held = WEB.withReplicas(1).withUpdate(UpdatePolicy.DEFAULT.withCanaries(1));
    Runnable hold =
        () -> {
          leader.services().list().forEach(service -> remove.run());
          leader.services().create(held);
          leader.services().apply(held.withImage("web:2"));
        };
    row("Services.promote", hold, s -> s.services().promote("web"), hold);
    row("Services.abort", hold, s -> s.services().abort("web"), hold);
  }

  private void nodes() {
    Runnable activate = () -> leader.nodes().availability("w1", Availability.ACTIVE);
    Runnable unlabel = () -> leader.nodes().update("w1", spec -> spec.withLabels(Map.of()));
    row("Nodes.availability", s -> s.nodes().availability("w1", Availability.PAUSE), activate);
    row("Nodes.drain", s -> s.nodes().drain("w1", MOMENT), activate);
    row("Nodes.drainWithVolumes", s -> s.nodes().drainWithVolumes("w1", MOMENT), activate);
    row("Nodes.apply", s -> s.nodes().apply(leader.nodes().planDrain("w1", MOMENT)), activate);
    row("Nodes.update", s -> s.nodes().update("w1", spec -> spec.withLabels(LABELS)), unlabel);
    row(
        "Nodes.update",
        s -> {
          Node node = leader.nodes().get("w1");
          s.nodes().update("w1", version(node), node.spec().withLabels(LABELS));
        },
        unlabel);
    row(
        "Nodes.remove",
        s -> s.nodes().remove("w1", true),
        () -> managers.addNode("w1", NodeRole.WORKER));
  }

  private static String shop(int release) {
    return "services: {web: {image: 'web:"
        + release
        + "', deploy: {replicas: 0}}, db: {image: db, deploy: {replicas: 0}}}";
  }

  private void stacks() {
    ComposeOptions shop = ComposeOptions.of("shop");
    Runnable deploy = () -> leader.stacks().deployText(shop(1), shop);
    row("Stacks.deployText", s -> s.stacks().deployText(shop(2), shop), deploy);
    row(
        "Stacks.deploy",
        s -> s.stacks().deploy(ComposeFile.read("shop.yml", shop(2), shop)),
        deploy);
    row(
        "Stacks.declare",
        s -> s.stacks().declare("own", ServiceSpec.of("cache", "cache:2")),
        () -> leader.stacks().declare("own", ServiceSpec.of("cache", "cache:1")));
    row("Stacks.remove", deploy, s -> s.stacks().remove("shop"), deploy);
  }

  private void payloads() {
    Runnable secret = () -> leader.secrets().create(KEY);
    Runnable noSecret = () -> leader.secrets().remove("key");
    row("Secrets.create", s -> s.secrets().create(KEY), noSecret);
    row("Secrets.apply", secret, s -> s.secrets().apply(KEY), noSecret);
    row("Secrets.remove", secret, s -> s.secrets().remove("key"), secret);
    row("Secrets.addVersion", secret, s -> s.secrets().addVersion(KEY), noSecret);
    row("Secrets.rotate", secret, s -> s.secrets().rotate(KEY, MOMENT), noSecret);
    row(
        "Secrets.updateLabels",
        secret,
        s -> s.secrets().updateLabels("key", version(leader.secrets().get("key")), LABELS),
        () -> leader.secrets().addVersion(KEY));
    Runnable config = () -> leader.configs().create(CONF);
    Runnable noConfig = () -> leader.configs().remove("conf");
    row("Configs.create", s -> s.configs().create(CONF), noConfig);
    row("Configs.apply", config, s -> s.configs().apply(CONF), noConfig);
    row("Configs.remove", config, s -> s.configs().remove("conf"), config);
    row("Configs.addVersion", config, s -> s.configs().addVersion(CONF), noConfig);
    row("Configs.rotate", config, s -> s.configs().rotate(CONF, MOMENT), noConfig);
    row(
        "Configs.updateLabels",
        config,
        s -> s.configs().updateLabels("conf", version(leader.configs().get("conf")), LABELS),
        () -> leader.configs().addVersion(CONF));
  }

  private static Records<String> owners(Swarm swarm) {
    return swarm.records("owner", Records.Codec.TEXT);
  }

  private long door() {
    return owners(leader).find("door").map(Records.Entry::version).orElse(0L);
  }

  private void records() {
    Runnable bob = () -> owners(leader).put("door", "bob");
    row("Records.put", s -> owners(s).put("door", "ann"), bob);
    row("Records.put", bob, s -> owners(s).put("door", door(), "ann"), bob);
    row("Records.remove", bob, s -> owners(s).remove("door"), bob);
    row("Records.remove", bob, s -> owners(s).remove("door", door()), bob);
    row(
        "Swarm.transact",
        s -> s.transact("r" + requests.incrementAndGet(), tx -> tx.put(owners(s), "door", "ann")),
        bob);
    row(
        "Swarm.transact",
        s -> s.transact("r" + requests.incrementAndGet(), tx -> tx.apply(WEB)),
        () -> leader.services().scale("web", 1));
  }

  private void others() {
    Runnable network = () -> leader.networks().create(NET);
    Runnable noNetwork = () -> leader.networks().remove("net");
    row("Networks.create", s -> s.networks().create(NET), noNetwork);
    row("Networks.apply", network, s -> s.networks().apply(NET), noNetwork);
    row("Networks.remove", network, s -> s.networks().remove("net"), network);
    row(
        "Networks.addPool",
        network,
        s -> s.networks().addPool("net", NetworkSpec.IpPool.of("10.99.0.0/24")),
        () -> List.of(noNetwork, network).forEach(Runnable::run));

    Runnable scope = () -> leader.scopes().create("acme", ScopeQuota.NONE);
    row(
        "Scopes.create",
        s -> s.scopes().create("acme", SMALL),
        () -> leader.scopes().remove("acme"));
    row("Scopes.removeWithData", scope, s -> s.scopes().removeWithData("acme"), scope);
    row(
        "Scopes.setPolicy",
        scope,
        s -> s.scopes().setPolicy("acme", ScopePolicy.NONE.withPorts("80")),
        () -> leader.scopes().setPolicy("acme", ScopePolicy.NONE));
    row("Scopes.remove", scope, s -> s.scopes().remove("acme"), scope);
    row(
        "Scopes.update",
        scope,
        s -> s.scopes().update("acme", SMALL),
        () -> leader.scopes().update("acme", ScopeQuota.NONE));

    ServiceSpec spec =
        ServiceSpec.of("job", "job")
            .withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withJob(JobPolicy.AT_ONCE.withOnRequest(true));
    Runnable job = () -> leader.services().apply(spec);
    Runnable run = () -> leader.jobs().run("job", Map.of());
    Runnable cancel = () -> leader.jobs().cancel("job", lastRun());
    row("Jobs.run", job, s -> s.jobs().run("job", Map.of()), cancel);
    row("Jobs.call", job, s -> s.jobs().callAsync("job", Map.of(), Duration.ofMinutes(1)), cancel);
    row(
        "Jobs.cancel",
        () -> List.of(job, run).forEach(Runnable::run),
        s -> s.jobs().cancel("job", lastRun()),
        run);

    Instant later = Instant.parse("2100-01-01T00:00:00Z");
    Consumer<Swarm> enqueue = s -> s.jobs().enqueue("job", Map.of(), later, "k");
    Runnable request = () -> enqueue.accept(leader);
    Runnable waiting = () -> List.of(job, request).forEach(Runnable::run);
    Runnable due = () -> leader.jobs().rescheduleRequest("job", "k", Instant.EPOCH);
    row("Jobs.enqueue", job, enqueue, () -> leader.jobs().cancelRequest("job", "k"));
    row("Jobs.cancelRequest", waiting, s -> s.jobs().cancelRequest("job", "k"), request);
    row(
        "Jobs.rescheduleRequest",
        waiting,
        s -> s.jobs().rescheduleRequest("job", "k", later.plusSeconds(1)),
        () -> leader.jobs().rescheduleRequest("job", "k", later));
    row(
        "Jobs.discardRequest",
        waiting,
        s -> s.jobs().discardRequest("job", firstRequest()),
        request);
    row(
        "Jobs.retryRequest",
        () -> List.of(waiting, due, cancel).forEach(this::run),
        s -> s.jobs().retryRequest("job", firstRequest()),
        cancel);

    Runnable rebalanced = () -> leader.rebalance().start();
    row("Rebalance.start", s -> s.rebalance().start(), () -> leader.rebalance().cancel());
    row(
        "Rebalance.apply",
        s -> s.rebalance().apply(leader.rebalance().plan()),
        () -> leader.rebalance().cancel());
    row("Rebalance.cancel", rebalanced, s -> s.rebalance().cancel(), rebalanced);

    Runnable volume =
        () -> {
          Node home = leader.nodes().get("w1");
          managers.write(tx ->
              tx.put(
                  new Volume(
                      VolumeId.of("data", home.id()),
                      Meta.NEW,
                      "data",
                      home.id(),
                      "w1",
                      List.of(new Volume.Claim("db", new SlotKey.Numbered(1), "data", null, "")),
                      false)));
        };
    row("SwarmVolumes.delete", volume, s -> s.volumes().delete("data"), volume);
    row("SwarmVolumes.release", volume, s -> s.volumes().release("data"), volume);
    row(
        "SwarmVolumes.accept",
        volume,
        s -> s.volumes().accept("data@w1", "m1"),
        () -> {
          leader.volumes().release("data@m1");
          volume.run();
        });
    Payload unconfirmed =
        Encoded.of(
            LostRevisions.class,
            new LostRevisions(List.of(), true, List.of(), List.of(), List.of()));
    Runnable restored =
        () ->
            managers.write(tx -> {
              StoredRecord record =
                  StoredRecord.of(Scope.DEFAULT, "swarm4j.lost-revisions", "all", unconfirmed);
              StoredRecord present = tx.record(record.id());
              tx.put(present == null ? record : record.withMeta(present.meta()));
            });
    row("SwarmVolumes.confirmRestore", restored, s -> s.volumes().confirmRestore(), restored);
    row("Swarm.update", s -> limitHistory(s, 7), () -> limitHistory(leader, 3));
    Runnable older =
        () -> managers.write(tx -> tx.put(tx.cluster().withFeatureLevel(FeatureLevel.OLDEST)));
    row("Swarm.finishUpgrade", Swarm::finishUpgrade, older);
  }

  private void workers() {
    Payload declared = Declaration.encode(WorkerSpecs.job("job", List.of()));
    Runnable declare =
        () ->
            managers.write(tx ->
                tx.nodes()
                    .forEach(node ->
                        tx.put(
                            node.withDescription(
                                node.description()
                                    .withDeclared(List.of(declared))
                                    .withImages(new NodeDescription.Images(List.of(), false))))));
    Runnable pause = () -> leader.workers().pause("job");
    Runnable start = () -> leader.workers().start("job", Map.of());
    Runnable cancel = () -> leader.workers().cancel("job", lastRun());
    Runnable drain =
        () ->
            List.of("m1", "w1")
                .forEach(node -> leader.nodes().availability(node, Node.Availability.DRAIN));
    row(
        "WorkerOperations.pause",
        declare,
        s -> s.workers().pause("job"),
        () -> leader.workers().resume("job"));
    row("WorkerOperations.resume", declare, s -> s.workers().resume("job"), pause);
    row(
        "WorkerOperations.resumeAndMakeUp",
        declare,
        s -> s.workers().resumeAndMakeUp("job"),
        pause);
    row("WorkerOperations.start", declare, s -> s.workers().start("job", Map.of()), cancel);
    row(
        "WorkerOperations.cancel",
        () -> List.of(declare, start).forEach(Runnable::run),
        s -> s.workers().cancel("job", lastRun()),
        start);
    row(
        "WorkerOperations.retry",
        () -> List.of(drain, declare, start, cancel).forEach(Runnable::run),
        s -> s.workers().retry("job", 1),
        cancel);
  }

  private int lastRun() {
    return leader.services().get("job").job().latest().iteration();
  }

  private void limitHistory(Swarm swarm, int tasks) {
    swarm.update(
        version(leader.view().cluster()),
        leader.view().cluster().spec().withTaskHistoryLimit(tasks));
  }

  @TestFactory
  Stream<DynamicTest> aConfirmedCallIsCommittedInItsCallersName() {
    return rows.stream().map(row -> DynamicTest.dynamicTest(row.method(), () -> walk(row)));
  }

  private void walk(Row row) throws Exception {
    time = new VirtualTime(1);
    try (LaggingFollower fresh = new LaggingFollower(time)) {
      managers = fresh;
      leader = fresh.leader;
      run(row.given());
      run(() -> row.call().accept(leader));
      managers.catchUp();
      run(row.undo());
      Set<StoreObject> undone = stored();

      run(() ->
          fresh.follower.as(
              "ann",
              () -> {
                row.call().accept(fresh.follower);
                return true;
              }));

      assertThat(managers.takeAuthors()).as(row.method()).isNotEmpty().containsOnly("ann");
      assertThat(stored()).as(row.method()).isNotEqualTo(undone);
    }
  }

  @TestFactory
  Stream<DynamicTest> anInterruptedCallIsNotSentAgain() {
    return rows.stream()
        .filter(row -> !row.method().equals("Jobs.call")) // this row does not wait
        .map(row -> DynamicTest.dynamicTest(row.method(), () -> interrupt(row)));
  }

  /** Ends the call while its request cannot reach the leader, as an interrupt or a timeout does. */
  private void interrupt(Row row) throws Exception {
    time = new VirtualTime(1);
    try (LaggingFollower fresh = new LaggingFollower(time)) {
      managers = fresh;
      leader = fresh.leader;
      run(row.given());
      run(() -> row.call().accept(leader));
      run(row.undo());
      managers.catchUp();
      managers.holdWrites();

      assertThatThrownBy(() -> row.call().accept(fresh.follower))
          .hasMessageContaining("did not answer within");
      managers.heal();
      time.advance(Duration.ofMinutes(1));

      assertThat(managers.sends()).isZero();
    }
  }

  @TestFactory
  Stream<DynamicTest> aLaggingFollowerGivesTheSameResultAsTheLeader() {
    return rows.stream()
        .flatMap(row ->
            Stream.of(false, true)
                .map(undone ->
                    DynamicTest.dynamicTest(
                        row.method() + (undone ? " after its undoing" : " repeated"),
                        () ->
                            assertThat(result(row, undone, true))
                                .isEqualTo(result(row, undone, false)))));
  }

  /** Makes a call after changes that the follower has not seen, and describes what came of it. */
  private List<String> result(Row row, boolean undone, boolean atFollower) throws Exception {
    time = new VirtualTime(1);
    try (LaggingFollower fresh = new LaggingFollower(time)) {
      managers = fresh;
      leader = fresh.leader;
      run(row.given());
      managers.catchUp();
      run(() -> row.call().accept(leader));
      if (undone) {
        managers.catchUp();
        run(row.undo());
      }
      return fresh.outcomeOf(
          () -> run(() -> row.call().accept(atFollower ? fresh.follower : leader)));
    }
  }

  private String firstRequest() {
    return leader.jobs().requests("job", null, null, 1).stream()
        .map(JobRequest::id)
        .findFirst()
        .orElse("none");
  }

  private void run(Runnable step) {
    step.run();
    time.advance(MOMENT);
  }

  /**
   * Returns all stored objects except the receipts of requests, which even a transaction without
   * effect writes.
   */
  private Set<StoreObject> stored() {
    Set<StoreObject> all = new HashSet<>();
    leader.view().objects().forEach(all::add);
    all.removeIf(object ->
        object instanceof StoredRecord record
            && record.isReserved()
            && !RequestTable.isRequest(record)
            && !Set.of("swarm4j.lost-revisions", "swarm4j.logins").contains(record.kind()));
    return all;
  }

  @Test
  void everyMethodHasARowOrStoresNothing() {
    Set<String> decided = new TreeSet<>();
    Set<String> methods = new TreeSet<>();
    rows.forEach(row -> decided.add(row.method()));
    decided.addAll(AWAIT_THE_LEADER);
    STORE_NOTHING.forEach((type, names) -> {
      Stream.of(names.split(" ")).forEach(name -> decided.add(type.getSimpleName() + "." + name));
      for (Method method : type.getMethods()) {
        if (!Modifier.isStatic(method.getModifiers())
            && method.getDeclaringClass() != Object.class) {
          methods.add(type.getSimpleName() + "." + method.getName().replaceAll("Async$", ""));
        }
      }
    });

    assertThat(methods).containsExactlyElementsOf(decided);
  }
}
