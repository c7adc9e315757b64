package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Diagnosis;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Notice;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.VolumeFindings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;

/** A simulated swarm with disks and a tenant, whose services require their data by default. */
abstract class VolumeFixture {
  static final Mount READ = Mount.volume("data", "/data").withReadOnly(true);
  static final ServiceSpec READER = ServiceSpec.of("reader", "reader").withMount(READ);
  static final ServiceSpec JOB =
      ServiceSpec.of("job", "job")
          .withVolume("data", "/data")
          .withMode(new ServiceMode.ReplicatedJob(1, 1))
          .withJob(JobPolicy.builder().onRequest(true).build());
  static final ServiceSpec DB = ServiceSpec.of("db", "db").withVolume("data", "/data");
  static final List<String> NODES = List.of("m1", "w1", "w2");

  final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(1)
          .workers(2)
          .image("db", SimulatedImage.INSTANT.withStopDelay(Duration.ofSeconds(8)))
          .image("job", SimulatedImage.exits(Duration.ofSeconds(20), 0))
          .start();
  final SimulatedCluster cluster = sim.cluster();
  final Swarm acme = sim.swarm().scopes().create("acme", ScopeQuota.NONE);
  final Held data = new Held(sim.swarm().scopes().get("acme").id(), "data");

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
    acme.services().create(spec);
    settle();
    NODES.forEach(each -> sim.swarm().nodes().availability(each, Node.Availability.ACTIVE));
  }

  List<String> hosts(String service) {
    return acme.services().tasks(service).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .map(task -> cluster.machineOf(task.nodeId()))
        .toList();
  }

  void scale(int replicas) {
    acme.services().scale("db", replicas);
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
    acme.volumes().accept("data", node);
    scale(1);
  }

  void restore(View backup) {
    cluster.power().restore(backup);
    settle();
  }

  String doctor() {
    return String.join("\n", VolumeFindings.all(cluster.view()));
  }

  static ServiceSpec preferring(ServiceSpec spec) {
    return spec.withLabel(ConfirmedRows.POLICY, "prefers");
  }

  static ServiceSpec with(String policy, ServiceSpec spec) {
    return spec.withLabel(ConfirmedRows.POLICY, policy);
  }

  void set(String node, Node.Availability availability) {
    sim.swarm().nodes().availability(node, availability);
  }

  void scale(String service, int replicas) {
    acme.services().scale(service, replicas);
    settle();
  }

  /** Lets the running tasks of a service crash, and waits for their successors. */
  void crash(String service) {
    acme.services().tasks(service).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .forEach(task -> cluster.crashTask(task.id(), 1));
    settle();
  }

  /** Runs the job, and returns the machines on which the run has started. */
  List<String> runJob() {
    acme.jobs().run("job", Map.of());
    sim.pass(Duration.ofSeconds(15));
    List<String> hosts = hosts("job");
    settle();
    return hosts;
  }

  /** Leaves the database running in slot 2 on w2, with an older copy of slot 1 on w1. */
  void keepOnlySecondSlot(ServiceSpec db) {
    createOn("w1", db);
    set("m1", Node.Availability.PAUSE);
    scale(2);
    cluster.powerOff("w1", false);
    set("w2", Node.Availability.PAUSE);
    settle();
    scale(1);
    cluster.heal();
    NODES.forEach(node -> set(node, Node.Availability.ACTIVE));
    settle();
    assertThat(hosts("db")).containsExactly("w2");
  }

  List<Notice> notices(Notice.Kind kind) {
    List<Diagnosis> diagnoses = sim.swarm().doctor().check();
    assertThat(diagnoses).allMatch(Diagnosis::isHealthy);
    return diagnoses.stream()
        .flatMap(diagnosis -> diagnosis.notices().stream())
        .filter(notice -> notice.kind() == kind)
        .toList();
  }

  /**
   * Asserts that the doctor and the service's explanation both give a notice with the given texts.
   */
  void assertNotice(Notice.Kind kind, String service, String... texts) {
    assertThat(List.of(notices(kind).toString(), acme.services().explain(service).toString()))
        .allSatisfy(text -> assertThat(text).contains(texts));
  }
}
