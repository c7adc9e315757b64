package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.internal.admission.ReferenceWarnings;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.SingleWriters;
import io.swarm4j.volume.internal.StorageClaims;
import io.swarm4j.volume.internal.WriterWarnings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests single writers in the simulator, which fails a test as soon as a second writer starts. */
class SingleWriterTest {
  private static final String LABEL = "swarm4j.storage.single-writer";
  private static final Mount BIND = Mount.bind("/mnt/share/db", "/data");
  private static final Mount FOLDER =
      Mount.volume("folder", "/data")
          .withDriverOptions(Map.of("type", "none", "o", "bind", "device", "/mnt/share/db"));
  private static final Mount NFS =
      Mount.volume("nfs", "/data")
          .withDriverOptions(Map.of("type", "nfs", "o", "addr=nas,rw", "device", ":/db"));
  private static final Mount PLUGIN = Mount.volume("plugin", "/data").withDriver("rclone");
  private static final Mount LOCAL = Mount.volume("local", "/data");

  /** A volume that only its node can recognize as shared. */
  private static final Mount EXTERNAL =
      Mount.volume("external", "/data").withDriverOptions(Map.of("o", "shared"));

  private static final String LOCAL_DATA = "swarm4j.moves.local-data";
  private static final UpdatePolicy START_FIRST =
      UpdatePolicy.DEFAULT.withOrder(UpdateOrder.START_FIRST);

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(3)
          .workers(2)
          .cluster(ClusterSpec.DEFAULT.withFailover(Duration.ofSeconds(15)))
          .image("db", SimulatedImage.builder().ignoresStop(true).build())
          .image("job", SimulatedImage.exits(Duration.ofSeconds(3), 0))
          .start();
  private final Swarm swarm = sim.swarm();

  @AfterEach
  void close() {
    sim.close();
  }

  private static ServiceSpec plain(String name, Mount mount) {
    return ServiceSpec.of(name, "db").withMount(mount);
  }

  private static ServiceSpec writer(String name, Mount mount) {
    return plain(name, mount).withLabel(LABEL, "/data");
  }

  private void create(ServiceSpec spec) {
    swarm.services().create(spec);
    settle();
  }

  private void settle() {
    sim.pass(Duration.ofSeconds(40));
  }

  private Task running(String service) {
    List<Task> tasks = sim.running(service);
    assertThat(tasks).as(explain(service)).hasSize(1);
    return tasks.get(0);
  }

  private int runningOnMachines() {
    return sim.cluster().machines().stream()
        .mapToInt(machine -> sim.cluster().runtime(machine).running())
        .sum();
  }

  private String machineOf(Task task) {
    return sim.cluster().machineOf(task.nodeId());
  }

  private String explain(String service) {
    return swarm.services().explain(service).toString();
  }

  static List<Mount> storage() {
    return List.of(BIND, FOLDER, NFS, PLUGIN, EXTERNAL);
  }

  @ParameterizedTest
  @MethodSource("storage")
  void aSingleWriterLeavesAKilledNodeAndHasNoHome(Mount mount) {
    create(writer("db", mount).withLabel("swarm4j.moves.local-data", "requires"));
    String first = machineOf(running("db"));

    sim.cluster().kill(first);
    sim.pass(Duration.ofSeconds(15));

    assertThat(machineOf(running("db"))).isNotEqualTo(first);
    assertThat(swarm.services().explain("db").problems()).isEmpty();
    assertThat(swarm.volumes().list()).isEmpty();
  }

  static List<List<Mount>> sameStorage() {
    return List.of(
        List.of(BIND, FOLDER),
        List.of(FOLDER, BIND.withSource("/mnt//share/")),
        List.of(BIND, BIND.withSource("/mnt/share/db/wal")),
        List.of(
            NFS,
            NFS.withSource("other")
                .withDriverOptions(Map.of("type", "nfs4", "device", "nas:/db/"))),
        List.of(PLUGIN, Mount.volume("plugin", "/data")));
  }

  @ParameterizedTest
  @MethodSource("sameStorage")
  void otherWritersWaitUntilTheSingleWriterIsRemoved(List<Mount> mounts) {
    create(writer("db", mounts.get(0)));
    create(plain("global", mounts.get(1)).withMode(new ServiceMode.Global()));
    create(
        plain("job", mounts.get(1)).withImage("job").withMode(new ServiceMode.ReplicatedJob(1, 1)));
    sim.cluster().deposeLeader();
    sim.cluster().crashTask(running("db").id(), 1);
    settle();

    running("db");
    assertThat(runningOnMachines()).isOne();
    assertThat(explain("job")).contains("belongs to db.1", "read-only");

    swarm.services().remove("db");
    settle();
    assertThat(sim.running("global")).hasSize(5);
    assertThat(swarm.services().explain("job").completed()).isOne();
    assertThat(SingleWriters.services(sim.cluster().view())).isEmpty();
  }

  @Test
  void readersOtherFoldersAndOtherScopesDoNotWait() {
    Swarm tenant = swarm.scopes().create("acme", ScopeQuota.NONE);
    tenant.services().create(plain("db", Mount.volume("folder", "/data")));
    create(writer("db", FOLDER));
    create(plain("reader", BIND.withReadOnly(true)));
    create(writer("shards", BIND.withSource("/mnt/share/db{{.Task.Slot}}")).withReplicas(2));
    tenant.services().scale("db", 2);
    settle();

    assertThat(runningOnMachines()).isEqualTo(6);
  }

  @Test
  void aWaitingWriterOnADeadNodeDoesNotBlockTheTakeover() {
    create(writer("db", BIND));
    create(plain("global", BIND).withMode(new ServiceMode.Global()));

    sim.cluster().powerOff(machineOf(running("db")), false);
    settle();

    running("db");
  }

  @Test
  void aSingleWriterWaitsForAnUnfencedWriterOnALostNode() {
    create(plain("db", BIND));
    String lost = machineOf(running("db"));
    sim.cluster().kill(lost);
    swarm.services().update("db", spec -> spec.withLabel(LABEL, "/data"));
    settle();
    assertThat(explain("db")).contains("may still run on node " + lost);

    sim.cluster().heal();
    settle();
    running("db");
  }

  @Test
  void aJobThatTheSingleWriterDependsOnGetsTheStorageFirst() {
    swarm
        .stacks()
        .deployText(
            """
            services:
              db:
                image: db
                volumes: ["/mnt/share:/data"]
                depends_on: {seed: {condition: service_completed_successfully}}
                deploy:
                  labels: {swarm4j.storage.single-writer: /data}
              seed:
                image: job
                volumes: ["/mnt/share:/data"]
                deploy: {mode: replicated-job}
            """,
            ComposeOptions.of("shop"));
    settle();

    running("shop_db");
  }

  @Test
  void addingAndRemovingTheLabelReplacesTheTaskWithoutAnOverlap() {
    create(plain("db", NFS));
    Task first = running("db");

    swarm.services().update("db", spec -> spec.withLabel(LABEL, "/data"));
    settle();
    Task second = running("db");
    assertThat(swarm.volumes().list()).isEmpty();
    swarm.services().update("db", spec -> spec.withLabels(Map.of()).withUpdate(START_FIRST));
    settle();

    assertThat(List.of(first.id(), second.id(), running("db").id())).doesNotHaveDuplicates();
  }

  @Test
  void theNodeLearnsWhichStorageTheServiceHasUsed() {
    create(writer("db", BIND));
    swarm.services().scale("db", 0);
    settle();
    swarm
        .services()
        .update(
            "db",
            spec ->
                spec.withReplicas(1)
                    .withMount(Mount.bind("/mnt/new", "/new"))
                    .withLabel(LABEL, "/data, /new"));

    View view = sim.cluster().view();
    Task next = swarm.services().tasks("db").get(0);
    assertThat(SingleWriters.withUsedMounts(view, next, view.specOf(next)).labels())
        .containsEntry(FenceLabels.USED, "/data");
  }

  @Test
  void aSingleWriterWaitsForANodeWithAGuard() {
    sim.cluster().machines().forEach(machine -> announce(machine, FenceLabels.GUARD, "false"));
    settle();
    create(writer("db", BIND));
    assertThat(explain("db")).contains("lease guard");
    assertThat(
            ReferenceWarnings.ofSettings(
                sim.cluster().view(),
                plain("old", BIND).withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO))))
        .singleElement()
        .asString()
        .contains("cannot stop a fenced task");

    announce("w2", FenceLabels.GUARD, "true");
    settle();
    assertThat(machineOf(running("db"))).isEqualTo("w2");
  }

  private void announce(String machine, String label, String value) {
    SimulatedRuntime runtime = sim.cluster().runtime(machine);
    runtime.describeAs(runtime.describe().withEngineLabels(Map.of(label, value)));
  }

  @Test
  void withoutASuccessfulFenceCommandOnlyAForcedRemovalLetsTheSuccessorStart() {
    announce("m1", FenceLabels.COMMAND, "true");
    create(writer("db", BIND).withConstraint("node.role==worker"));
    String lost = machineOf(running("db"));
    sim.cluster().powerOff(lost, false);
    settle();
    sim.cluster().deposeLeader();
    settle();

    assertThat(runningOnMachines()).isZero();
    assertThat(explain("db")).contains("the leader has no fence command", "docker node rm --force");
    assertThat(WriterWarnings.findings(sim.cluster().view()))
        .singleElement()
        .asString()
        .contains("service db: the fence command must succeed");
    assertThatThrownBy(() -> swarm.nodes().remove(lost, false))
        .hasMessageContaining("not been fenced");

    swarm.nodes().remove(lost, true);
    settle();
    running("db");
  }

  @Test
  void contradictionsAreRejectedWithARemedy() {
    ServiceSpec db = writer("db", FOLDER);
    assertRejected(db.withReplicas(2), "{{.Task.Slot}}");
    assertRejected(
        writer("db", FOLDER.withSource("v{{.Task.Slot}}")).withReplicas(2), "its own storage");
    assertRejected(db.withMode(new ServiceMode.ReplicatedJob(2, 2)), "maxConcurrent");
    assertRejected(db.withMode(new ServiceMode.Global()), "a replicated mode");
    assertRejected(db.withUpdate(START_FIRST), "stop-first");
    assertRejected(db.withRollback(START_FIRST), "stop-first");
    assertRejected(db.withLabel(LABEL, "true"), "choose from /data");
    assertRejected(db.withLabel(LABEL, ""), "choose from /data");
    assertRejected(writer("db", BIND.withReadOnly(true)), "add such a mount");
    assertRejected(writer("db", BIND.withSource("/{{.Node.ID}}")), "remove the placeholders");
    assertRejected(db.withLabel("swarm4j.on-disconnect", "keep"), "always fenced");
    assertRejected(db.withLabel("swarm4j.on-disconnect", "fence:soon"), "fence:15s");

    create(db);
    assertThatThrownBy(() -> swarm.services().scale("db", 2)).hasMessageContaining("at most 1");
  }

  private void assertRejected(ServiceSpec spec, String remedy) {
    assertThatThrownBy(() -> swarm.services().create(spec))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining(remedy);
  }

  @ParameterizedTest
  @CsvSource({"keep, true, 1", "fence, false, 2", "fence:5s, false, 2"})
  void aLabelSelectsTheDisconnectPolicy(String policy, boolean keepsRunning, int tasks) {
    create(ServiceSpec.of("web", "db").withLabel("swarm4j.on-disconnect", policy));
    Task first = running("web");

    sim.faults().now(InjectedFault.isolation(machineOf(first)));
    settle();

    assertThat(sim.cluster().runtime(machineOf(first)).isRunning(first.id()))
        .isEqualTo(keepsRunning);
    assertThat(swarm.services().tasks("web")).hasSize(tasks);
  }

  @Test
  void anUndeclaredFolderHasARecordButAShareHasNone() {
    create(plain("db", NFS).withMount(FOLDER.withTarget("/more")));
    assertThat(swarm.volumes().list()).extracting(Volume::name).containsOnly("folder");

    sim.cluster().powerOff(machineOf(running("db")), false);
    settle();
    assertThat(runningOnMachines()).isZero();

    swarm.volumes().release("folder");
    settle();
    assertThat(runningOnMachines()).isOne();
  }

  @Test
  void thePlanWarnsOnlyOfAnUnfencedWriterOfASharedVolume() {
    assertThat(swarm.services().plan(plain("db", PLUGIN)).toString()).contains("may keep writing");
    assertThat(swarm.services().plan(plain("db", BIND)).toString())
        .doesNotContain("may keep writing");
    assertThat(swarm.services().plan(writer("db", PLUGIN)).toString())
        .doesNotContain("may keep writing");
  }

  @Test
  void declaringAFolderAsSharedEndsItsRecord() {
    create(plain("db", FOLDER));
    swarm.services().update("db", spec -> spec.withLabel(LABEL, "/data"));
    settle();
    assertThat(swarm.volumes().list()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 20, 40})
  void oneWriterRemainsAfterRandomFaults(int faults) {
    create(writer("db", BIND));
    create(writer("standby", FOLDER));

    sim.faults().random(Duration.ofMinutes(4), faults);
    sim.pass(Duration.ofMinutes(5));
    sim.cluster().heal();
    sim.pass(Duration.ofMinutes(2));

    running("db");
    assertThat(sim.running("standby")).isEmpty();
  }

  private static ServiceSpec onWorkers(ServiceSpec spec) {
    return spec.withConstraint("node.role==worker");
  }

  @Test
  void aWaitingJobWithANetworkSaysWhyAndStartsWhenTheStorageIsFree() {
    swarm.networks().create(NetworkSpec.overlay("back"));
    create(writer("db", BIND));
    create(
        plain("job", BIND)
            .withImage("job")
            .withNetwork("back")
            .withMode(new ServiceMode.ReplicatedJob(1, 1)));

    TaskStatus waiting = swarm.services().tasks("job").get(0).status();
    assertThat(waiting.err()).startsWith("its storage allows one writer, and belongs to db.1");
    assertThat(waiting.reason()).isInstanceOf(Reason.AwaitingStorage.class);

    swarm.services().scale("db", 0);
    settle();
    assertThat(swarm.services().explain("job").completed()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "remove, return",
    "remove, reboot",
    "remove, removal",
    "orphan, return",
    "orphan, removal"
  })
  void aTaskThatTheSwarmHasGivenUpKeepsItsStorageUntilItsNodeAnswersOrIsRemoved(
      String loss, String end) {
    swarm.networks().create(NetworkSpec.overlay("back"));
    create(onWorkers(plain("import", BIND)).withNetwork("back"));
    String lost = machineOf(running("import"));
    sim.cluster().kill(lost);
    swarm.services().scale("import", 0);
    settle();
    if (loss.equals("remove")) {
      swarm.services().remove("import");
      settle();
      swarm.networks().remove("back");
    } else {
      sim.cluster()
          .join(
              sim.cluster()
                  .submit(tx ->
                      tx.put(
                          tx.cluster()
                              .withSpec(
                                  tx.cluster().spec().withOrphanAfter(Duration.ofSeconds(5))))));
    }
    sim.cluster().deposeLeader();
    settle();
    assertThat(sim.cluster().view().tasks()).isEmpty();

    create(writer("db", BIND));
    create(plain("elsewhere", BIND.withSource("/mnt/other")));
    assertThat(sim.running("db")).isEmpty();
    assertThat(explain("db")).contains("import.1, which may still run on node " + lost);
    running("elsewhere");

    if (!end.equals("return")) {
      sim.cluster()
          .runtime(lost)
          .tasks()
          .forEach(task -> sim.cluster().runtime(lost).crash(task, 137));
    }
    if (end.equals("removal")) {
      swarm.nodes().remove(lost, false);
    } else {
      sim.cluster().heal();
    }
    settle();
    running("db");
    assertThat(StorageClaims.kept(sim.cluster().view())).isEmpty();
  }

  @Test
  void theClaimOfARemovedServiceDelaysNoTaskWithoutTheLabel() {
    create(onWorkers(plain("import", BIND)));
    sim.cluster().kill(machineOf(running("import")));
    swarm.services().remove("import");
    settle();

    create(plain("import", BIND));

    running("import");
  }

  @Test
  void aRollbackAndAnElectionDoNotShortenTheWaitForAStoppingWriter() {
    sim.cluster()
        .join(sim.cluster().submit(tx -> tx.put(tx.cluster().withSpec(ClusterSpec.DEFAULT))));

    create(onWorkers(writer("db", BIND)));
    Task first = running("db");
    swarm
        .services()
        .update(
            "db",
            spec ->
                spec.withTask(
                    spec.task()
                        .withContainer(
                            spec.task().container().withStopGracePeriod(Duration.ofMinutes(5)))));
    sim.pass(Duration.ofSeconds(15));
    sim.cluster().kill(machineOf(first));
    swarm.services().rollback("db");

    sim.cluster().deposeLeader();

    sim.pass(Duration.ofMinutes(4));
    assertThat(sim.cluster().runtime(machineOf(first)).isRunning(first.id())).isTrue();
    assertThat(runningOnMachines()).isOne();

    sim.pass(Duration.ofMinutes(3));
    assertThat(running("db").id()).isNotEqualTo(first.id());

    assertThat(sim.cluster().view().records("swarm4j.task-grant")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLabelledLocalVolumeKeepsItsHome(boolean labelledFromTheStart) {
    ServiceSpec db = onWorkers(writer("db", LOCAL)).withLabel(LOCAL_DATA, "requires");
    create(labelledFromTheStart ? db : db.withLabels(Map.of(LOCAL_DATA, "requires")));
    String home = machineOf(running("db"));
    swarm.services().remove("db");
    settle();
    sim.cluster().powerOff(home, false);
    settle();

    create(db);
    assertThat(runningOnMachines()).isZero();
    assertThat(explain("db")).contains("is on node " + home, "names the volume local");

    sim.cluster().heal();
    settle();
    assertThat(machineOf(running("db"))).isEqualTo(home);
  }

  @Test
  void aSharedVolumeIgnoresTheHomeThatAnUnlabelledServiceHasGivenIt() {
    create(onWorkers(plain("backup", EXTERNAL.withReadOnly(true))));
    create(onWorkers(writer("db", EXTERNAL)).withLabel(LOCAL_DATA, "requires"));
    swarm.services().remove("backup");
    String first = machineOf(running("db"));

    sim.cluster().powerOff(first, false);
    settle();

    assertThat(machineOf(running("db"))).isNotEqualTo(first);
    assertThat(swarm.services().explain("db").problems()).isEmpty();
  }

  @Test
  void aSingleWriterUsesAFencedNodeOnlyIfNoOtherIsLeft() {
    sim.cluster()
        .join(
            sim.cluster()
                .submit(tx -> {
                  Node node = tx.node(sim.cluster().node("w1"));
                  return tx.put(
                      node.withSpec(
                          node.spec()
                              .withLabels(Map.of(FenceLabels.FENCED, "2026-01-01T00:00:00Z"))));
                }));
    create(onWorkers(writer("db", BIND.withSource("/mnt/db{{.Task.Slot}}"))).withReplicas(2));
    assertThat(sim.running("db")).extracting(this::machineOf).containsExactly("w2", "w2");
    assertThat(WriterWarnings.findings(sim.cluster().view()))
        .singleElement()
        .asString()
        .contains("node w1 was fenced", "--label-rm swarm4j.fenced w1");

    sim.cluster().powerOff("w2", false);
    settle();

    assertThat(sim.running("db")).extracting(this::machineOf).containsExactly("w1", "w1");
  }

  @Test
  void labellingAServiceThatNoNodeCanGuardNamesTheRemedy() {
    sim.cluster().machines().forEach(machine -> announce(machine, FenceLabels.GUARD, "false"));
    create(plain("db", BIND));

    swarm.services().update("db", spec -> spec.withLabel(LABEL, "/data"));
    settle();

    assertThat(
            List.of(
                explain("db"),
                ReferenceWarnings.ofSettings(sim.cluster().view(), writer("db", BIND)).toString(),
                WriterWarnings.findings(sim.cluster().view()).toString()))
        .allSatisfy(text -> assertThat(text).contains("needs a lease guard", "as root"));
  }
}
