package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Epochs;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.volume.internal.PendingDeletions;
import io.swarm4j.volume.internal.VolumeFindings;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A task that requires its data waits for a machine that has left the swarm, and finds it again.
 */
class ReturningVolumesTest {
  private final VirtualTime time = new VirtualTime(1);

  /** The volumes on the disk of each machine, by its host name. */
  private final Map<String, Set<Volumes.Held>> disks = new HashMap<>();

  private final Swarm root =
      Swarm.builder()
          .time(time)
          .workers(2)
          .network(false)
          .runtime((node, _, loop) ->
              withDisk(node.name(), SimulatedRuntime.instant(loop, time.newChance())))
          .start();
  private final Swarm acme = root.scopes().create("acme", ScopeQuota.NONE);

  @AfterEach
  void close() {
    root.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"service", "job", "recreated service", "sharing service"})
  void aTaskWaitsForARemovedNodeAndRunsThereWhenItHasJoinedAgain(String kind) {
    String home = deploy(acme, db("db"));
    remove(home);
    switch (kind) {
      case "job" -> replaceBy(db("dump").withMode(new ServiceMode.ReplicatedJob(1, 1)));
      case "recreated service" -> replaceBy(db("db"));
      case "sharing service" -> replaceBy(db("backup"));
      default -> {}
    }

    assertThat(hosts(acme)).isEmpty();
    Task waiting = wanted(acme).get(0);
    String why = "is on node " + home + ", which was removed from the swarm";
    assertThat(waiting.status().err()).contains(why, "release the volume");
    assertThat(acme.services().explain(waiting.serviceId().toString()).toString()).contains(why);
    assertThat(acme.tasks().explain(waiting.id().toString()).toString()).isNotEmpty();
    assertThat(hosts(acme)).isEmpty();
    assertThat(wanted(acme)).extracting(Task::id).containsExactly(waiting.id());

    join(home);

    assertThat(hosts(acme)).containsExactly(home);
    assertThat(acme.volumes().get("data").home()).isEqualTo(root.nodes().get(home).id());
    assertThat(VolumeFindings.all(root.view())).isEmpty();
  }

  @Test
  void eachSlotReturnsToItsOwnMachineAlthoughTheVolumesHaveOneName() {
    deploy(
        acme,
        db("db")
            .withReplicas(2)
            .withTask(
                db("db")
                    .task()
                    .withPlacement(db("db").task().placement().withMaxReplicasPerNode(1))));
    List<String> before = hosts(acme);
    assertThat(before).doesNotHaveDuplicates();
    before.forEach(this::remove);

    join(before.get(1));
    assertThat(hosts(acme)).containsExactly(before.get(1));
    join(before.get(0));

    assertThat(hosts(acme)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"empty disk", "other name", "other scope"})
  void aMachineThatDoesNotProveToHaveTheDataDoesNotBecomeTheHome(String difference) {
    String home = deploy(acme, db("db"));
    remove(home);
    Set<Volumes.Held> disk = disks.remove(home);
    switch (difference) {
      case "other name" -> disks.put("w9", disk);
      case "other scope" -> disk(home).add(new Volumes.Held(null, "data"));
      default -> {}
    }

    join(difference.equals("other name") ? "w9" : home);

    assertThat(hosts(acme)).isEmpty();
  }

  @Test
  void aVolumeThatIsCopiedToTheNewMachineAfterItHasJoinedIsFound() {
    String home = deploy(acme, db("db"));
    remove(home);
    Set<Volumes.Held> copy = disks.remove(home);
    join(home);
    assertThat(hosts(acme)).isEmpty();

    disk(home).addAll(copy);

    assertThat(hosts(acme)).containsExactly(home);
  }

  @Test
  void aVolumeWithTheNodesIdInItsNameIsNotMoved() {
    String home = deploy(acme, mounting(db("db"), "data-{{.Node.ID}}"));
    remove(home);
    join(home);

    assertThat(hosts(acme)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReleaseLetsTheTaskStartEmptyAndTheReturningCopyIsKeptButNotUsed(boolean removed) {
    String home = deploy(acme, db("db"));
    root.nodes().halt(home);
    if (removed) {
      root.nodes().remove(home, true);
    }
    assertThat(hosts(acme)).isEmpty();

    acme.volumes().release("data");
    List<String> elsewhere = hosts(acme);
    assertThat(elsewhere).hasSize(1).doesNotContain(home);
    join(home);

    assertThat(hosts(acme)).isEqualTo(elsewhere);
    assertThat(disk(home)).hasSize(1);
    acme.services().remove("db");
    assertThat(hosts(acme)).isEmpty();
    acme.volumes().delete("data");
    acme.services().create(db("db").withConstraint("node.hostname==" + home));
    assertThat(hosts(acme)).isEmpty();
    assertThat(wanted(acme).getFirst().status().err()).contains("has a former or released copy");
    acme.volumes().accept("data", home);
    assertThat(hosts(acme)).containsExactly(home);
  }

  @Test
  void aSlotWithoutAHomePrefersTheNodeThatHoldsAnUnrecordedVolumeOfItsName() {
    disk("w2").add(new Volumes.Held(root.scopes().get("acme").id(), "data"));
    root.services()
        .create(ServiceSpec.of("crowd", "web").withReplicas(5).withConstraint("node.hostname==w2"));
    assertThat(hosts(acme)).isEmpty();

    assertThat(deploy(acme, db("db"))).isEqualTo("w2");
  }

  @ParameterizedTest
  @CsvSource({"'', ", "'', true", "acme, false", "acme, "})
  void theRemovalOfANodeFreesNoSlotWhateverThePolicySays(String name, Boolean policy) {
    root.update(
        root.view().cluster().meta().version(),
        root.view()
            .cluster()
            .spec()
            .withScopePolicy(ScopePolicy.NONE.withAwaitsRemovedNodes(policy)));
    Swarm scope = root.scopes().open(name);

    remove(deploy(scope, db("db")));

    assertThat(hosts(scope)).isEmpty();
  }

  @Test
  void aSlotThatOnlyPrefersItsDataDoesNotWait() {
    remove(deploy(acme, db("db").withLabels(Map.of("swarm4j.moves.local-data", "prefers"))));

    assertThat(hosts(acme)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "acme"})
  void aRecoveryCancelsTheDeletionOfAVolumeButNotOfARemovedScope(String name) {
    Swarm scope = root.scopes().open(name);
    String home = deploy(scope, db("db"));
    NodeId node = root.nodes().get(home).id();
    scope.services().remove("db");
    assertThat(hosts(scope)).isEmpty();
    root.nodes().halt(home);
    scope.volumes().delete("data");
    root.scopes().create("globex", ScopeQuota.NONE);
    root.scopes().removeWithData("globex");
    time.advance(Duration.ofMinutes(1));
    assertThat(PendingDeletions.of(root.view(), node)).hasSize(2);

    View recovered = Epochs.begin(root.view(), time.now());

    assertThat(PendingDeletions.of(recovered, node))
        .extracting(PendingDeletions::volume)
        .containsExactly("");
  }

  private Set<Volumes.Held> disk(String host) {
    return disks.computeIfAbsent(host, name -> new HashSet<>());
  }

  private Runtime withDisk(String host, Runtime runtime) {
    return (Runtime)
        Proxy.newProxyInstance(
            Runtime.class.getClassLoader(),
            new Class<?>[] {Runtime.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("heldVolumes")) {
                return CompletableFuture.completedFuture(List.copyOf(disk(host)));
              } else if (method.getName().equals("deleteVolumes")) {
                disk(host).clear();
              } else if (method.getName().equals("create")
                  && arguments[0] instanceof TaskContext task) {
                task.service()
                    .task()
                    .container()
                    .mounts()
                    .forEach(
                        mount -> disk(host).add(new Volumes.Held(task.scope(), mount.source())));
              }
              return method.invoke(runtime, arguments);
            });
  }

  private static ServiceSpec db(String name) {
    return mounting(ServiceSpec.of(name, "db"), "data").withConstraint("node.role==worker");
  }

  private static ServiceSpec mounting(ServiceSpec spec, String volume) {
    return spec.withTask(
        spec.task()
            .withContainer(
                spec.task().container().withMounts(List.of(Mount.volume(volume, "/data")))));
  }

  private String deploy(Swarm scope, ServiceSpec spec) {
    scope.services().create(spec);
    return hosts(scope).get(0);
  }

  private void replaceBy(ServiceSpec spec) {
    acme.services().remove("db");
    assertThat(hosts(acme)).isEmpty();
    acme.services().create(spec);
  }

  private void remove(String host) {
    root.nodes().halt(host);
    root.nodes().remove(host, true);
  }

  private void join(String host) {
    root.nodes().join(NodeOptions.worker(host));
  }

  private List<Task> wanted(Swarm scope) {
    return scope.view().tasks().stream()
        .filter(Task::isDesiredAlive)
        .sorted(Comparator.comparing(Task::slot))
        .toList();
  }

  /**
   * Lets the swarm settle, and returns the hosts of the running tasks in the order of their slots.
   */
  private List<String> hosts(Swarm scope) {
    time.advance(Duration.ofMinutes(3));
    return wanted(scope).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .map(task -> root.view().node(task.nodeId()).hostname())
        .toList();
  }
}
