package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Diagnosis;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;

/**
 * A simulated swarm with disks. The image {@code db} declares {@code /data} as a volume, and so is
 * a server, whereas {@code app} declares none. The methods act for a tenant, unless a test has
 * called {@link #actAsOperator}.
 */
abstract class VolumeFixture {
  static final Mount READ = Mount.volume("data", "/data").withReadOnly(true);
  static final ServiceSpec READER = ServiceSpec.of("reader", "reader").withMount(READ);
  static final ServiceSpec JOB =
      ServiceSpec.of("job", "job")
          .withVolume("data", "/data")
          .withMode(new ServiceMode.ReplicatedJob(1, 1))
          .withJob(JobPolicy.builder().onRequest(true).build());
  static final ServiceSpec DB = ServiceSpec.of("db", "db").withVolume("data", "/data");
  static final ServiceSpec APP = ServiceSpec.of("app", "app").withVolume("data", "/data");
  static final Mount FOLDER = Mount.bind("/srv/data", "/data");
  static final Mount SHARE =
      Mount.volume("data", "/data").withDriverOptions(Map.of("type", "nfs", "device", ":/data"));
  static final SimulatedImage SLOW = SimulatedImage.INSTANT.withStopDelay(Duration.ofSeconds(8));
  static final List<String> NODES = List.of("m1", "w1", "w2");

  final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(1)
          .workers(2)
          .image("db", SLOW.withVolumes(List.of("/data")))
          .image("app", SLOW)
          .image("job", SimulatedImage.exits(Duration.ofSeconds(20), 0))
          .start();
  final SimulatedCluster cluster = sim.cluster();
  Swarm user = sim.swarm().scopes().create("acme", ScopeQuota.NONE);
  Held data = new Held(sim.swarm().scopes().get("acme").id(), "data");

  @AfterEach
  void close() {
    sim.close();
  }

  Map<Held, Set<Integer>> disk(String node) {
    return cluster.machine(node).disk.volumes;
  }

  void settle() {
    sim.pass(Duration.ofSeconds(90));
  }

  void createOn(String node, ServiceSpec spec) {
    NODES.stream()
        .filter(other -> !other.equals(node))
        .forEach(other -> sim.swarm().nodes().availability(other, Node.Availability.PAUSE));
    user.services().create(spec);
    settle();
    NODES.forEach(each -> sim.swarm().nodes().availability(each, Node.Availability.ACTIVE));
  }

  List<String> hosts(String service) {
    return user.services().tasks(service).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .map(task -> cluster.machineOf(task.nodeId()))
        .toList();
  }

  void scale(int replicas) {
    user.services().scale("db", replicas);
    settle();
  }

  void rebootWithoutDisk() {
    cluster.powerOff("w1", false);
    disk("w1").clear();
    cluster.powerOn("w1");
    settle();
  }

  void copyTo(String node) {
    disk(node).put(data, new TreeSet<>());
  }

  void moveTo(String node) {
    scale(0);
    copyTo(node);
    user.volumes().accept("data", node);
    scale(1);
  }

  void restore(View backup) {
    cluster.power().restore(backup);
    settle();
  }

  void confirmRestore() {
    sim.swarm().volumes().confirmRestore();
    settle();
  }

  static ServiceSpec preferring(ServiceSpec spec) {
    return spec.withLabel(ConfirmedRows.POLICY, "prefers");
  }

  void set(String node, Node.Availability availability) {
    sim.swarm().nodes().availability(node, availability);
  }

  void scale(String service, int replicas) {
    user.services().scale(service, replicas);
    settle();
  }

  /** Lets the running tasks of a service crash, and waits for their successors. */
  void crash(String service) {
    user.services().tasks(service).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .forEach(task -> cluster.crashTask(task.id(), 1));
    settle();
  }

  /** Runs the job, and returns the machines on which the run has started. */
  List<String> runJob() {
    user.jobs().run("job", Map.of());
    sim.pass(Duration.ofSeconds(15));
    List<String> hosts = hosts("job");
    settle();
    return hosts;
  }

  /**
   * Acts in the default scope from now on, where services may use folders, shares and constraints.
   */
  void actAsOperator() {
    user = sim.swarm();
    data = new Held(null, "data");
  }

  static ServiceSpec mounting(ServiceSpec spec, Mount... mounts) {
    return spec.withContainer(container -> container.withMounts(List.of(mounts)));
  }

  static ServiceSpec onePerNode(ServiceSpec spec) {
    return CarefulOperator.withPlacement(spec, placement -> placement.withMaxReplicasPerNode(1));
  }

  void create(ServiceSpec spec) {
    user.services().create(spec);
    settle();
  }

  void update(String service, UnaryOperator<ServiceSpec> change) {
    user.services().update(service, change);
    settle();
  }

  /** Removes a node by force, and returns the volumes of its machine. */
  Map<Held, Set<Integer>> removeNode(String node) {
    Map<Held, Set<Integer>> volumes = disk(node);
    cluster.powerOff(node, false);
    cluster.removeWorker(node);
    settle();
    return volumes;
  }

  void join(String node, Map<Held, Set<Integer>> volumes) {
    cluster.addWorker(node, Map.of());
    disk(node).putAll(volumes);
    settle();
  }

  /** Leaves the database running in slot 2 on w2, with an outdated copy of slot 1 on w1. */
  void keepOnlySecondSlot(ServiceSpec db) {
    createOn("w1", onePerNode(db));
    set("m1", Node.Availability.PAUSE);
    scale(2);
    // A scale-down keeps the oldest data, so slot 1 gets a younger copy.
    scale(0);
    String first =
        db.task().container().mounts().getFirst().source().replace("{{.Task.Slot}}", "1");
    user.volumes().delete(first + "@w1");
    scale(2);
    scale(1);
    set("m1", Node.Availability.ACTIVE);
    settle();
    assertThat(hosts("db")).containsExactly("w2");
  }

  /** Returns the problems that the doctor finds, or an empty string if the swarm is healthy. */
  String doctor() {
    return sim.swarm().doctor().check().stream()
        .filter(diagnosis -> !diagnosis.isHealthy())
        .map(Diagnosis::toString)
        .collect(Collectors.joining("\n"));
  }

  /** Returns the messages of the tasks of a service that should run and do not. */
  List<String> waits(String service) {
    return user.services().tasks(service).stream()
        .filter(task -> task.isDesiredAlive() && task.state().isBefore(TaskState.RUNNING))
        .map(task -> task.status().err())
        .toList();
  }

  /** Asserts that one task waits, and that its status, the explanation and the doctor say why. */
  void assertWaits(String service, String... texts) {
    assertThat(waits(service)).singleElement().asString().contains(texts);
    assertReported(service, texts);
  }

  /** Asserts that both the explanation of a service and the doctor contain the given texts. */
  void assertReported(String service, String... texts) {
    assertThat(user.services().explain(service).toString()).contains(texts);
    assertThat(doctor()).contains(texts);
  }
}
