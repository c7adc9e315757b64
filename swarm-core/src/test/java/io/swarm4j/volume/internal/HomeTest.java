package io.swarm4j.volume.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Volumes;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the home of a slot is derived from the stored volumes and tasks. */
class HomeTest {
  private static final SlotKey SLOT = new SlotKey.Numbered(1);

  private final Ids ids = new Ids(Chance.seeded(1));
  private final StoreTransaction tx = new StoreTransaction(View.EMPTY, Instant.EPOCH, 100);
  private final NodeId first = tx.put(node(NodeState.READY)).id();
  private final NodeId second = tx.put(node(NodeState.READY)).id();
  private long generations;

  private Node node(NodeState state) {
    return new Node(
        ids.node(),
        Meta.NEW,
        NodeSpec.of(NodeRole.WORKER),
        NodeDescription.UNKNOWN,
        new NodeStatus(state, "", "", Instant.EPOCH),
        NodeRole.WORKER,
        null);
  }

  private static ServiceSpec spec(String policy, String... volumes) {
    ServiceSpec spec = ServiceSpec.of("db", "db:1");
    List<Mount> mounts = Stream.of(volumes).map(name -> Mount.volume(name, "/" + name)).toList();
    return spec.withTask(spec.task().withContainer(spec.task().container().withMounts(mounts)))
        .withLabels(policy.isEmpty() ? Map.of() : Map.of("swarm4j.moves.local-data", policy));
  }

  private Service service(String policy, String... volumes) {
    return tx.put(Service.create(ids.service(), spec(policy, volumes)));
  }

  private Task task(Service service, NodeId node, TaskState state) {
    return tx.put(
        TaskBuilder.builder()
            .id(ids.task())
            .serviceId(service.id())
            .specVersion(service.specVersion())
            .slot(SLOT)
            .nodeId(node)
            .desiredState(TaskState.RUNNING)
            .status(TaskStatus.of(state, Instant.EPOCH, ""))
            .generation(++generations)
            .build());
  }

  private void volume(String name, NodeId home, String user) {
    List<Volume.Claim> claims = List.of(new Volume.Claim(user, SLOT, name, null, ""));
    String hostname = home.equals(first) ? "w1" : "w2";
    tx.put(new Volume(VolumeId.of(name, home), Meta.NEW, name, home, hostname, claims, false));
  }

  private Home home(Service service) {
    return Home.of(tx, service, service.spec(), SLOT);
  }

  @Test
  void serviceHasLocalDataWhileAnyRetainedSpecMountsAVolume() {
    Service with = service("", "data");
    Service without = Service.create(ids.service(), spec(""));

    assertThat(DataPolicies.hasLocalDataInAnySpec(with)).isTrue();
    assertThat(DataPolicies.hasLocalDataInAnySpec(with.withNewSpec(spec(""), 5, Set.of())))
        .isTrue();
    assertThat(
            DataPolicies.hasLocalDataInAnySpec(without.withNewSpec(spec("requires"), 5, Set.of())))
        .isFalse();
  }

  @Test
  void slotWhoseVolumesAreOnDifferentNodesWaitsForAUser() {
    Service db = service("", "files", "data");
    assertThat(home(db).kind()).isEqualTo(Home.Kind.NEW);
    volume("files", second, "web");
    assertThat(home(db).onlyNode()).isEqualTo(second);
    volume("data", first, "db");
    assertThat(home(db).isUndecided()).isTrue();
    assertThat(home(db).reason())
        .isEqualTo("volume files is on node w2, but volume data is on node w1");
  }

  @ParameterizedTest
  @CsvSource({"'', true", "requires, true", "prefers, false"})
  void taskIsTiedToItsNodeUnlessItsVolumeIsACache(String policy, boolean tied) {
    Service db = service(policy, "data");
    volume("data", first, "db");
    Home home = Home.of(tx, task(db, null, TaskState.PENDING));
    assertThat(home.preferred()).isEqualTo(first);
    assertThat(home.onlyNode()).isEqualTo(tied ? first : null);
  }

  @Test
  void volumeIsNoCacheIfAnotherServiceRequiresIt() {
    Service db = service("prefers", "data");
    volume("data", first, "db");
    tx.put(Service.create(ids.service(), spec("", "data").withName("backup")));
    assertThat(home(db).onlyNode()).isEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource({"'', true", "prefers, false"})
  void scopeRequiresDataUnlessTheServiceStatesItsOwnPolicy(String policy, boolean required) {
    int level = tx.cluster().featureLevel();
    tx.put(
        new Scope(
            ids.scope(),
            Meta.NEW,
            "acme",
            ScopeQuota.NONE,
            1,
            null,
            List.of(),
            null,
            level,
            false));
    Service db = tx.in("acme").put(Service.create(ids.service(), spec(policy, "data")));

    assertThat(DataPolicies.isRequired(tx, db)).isEqualTo(required);
  }

  @Test
  void removingANodeGivesNothingUp() {
    Service db = service("", "data");
    volume("data", first, "db");
    tx.delete(first);
    assertThat(home(db).isUndecided()).isTrue();
    assertThat(home(db).text()).startsWith("volume data of db.1 is on node w1, which was removed");
  }

  @Test
  void nodeIsExpectedBackWhileItIsActiveAndRestartsOrHasNotRegistered() {
    Node unknown = node(NodeState.UNKNOWN);
    NodeDescription notice = RestartNotice.add(NodeDescription.UNKNOWN, Duration.ofMinutes(1));

    assertThat(DataPolicies.isExpectedBack(unknown, spec(""))).isTrue();
    assertThat(DataPolicies.isExpectedBack(node(NodeState.READY).withDescription(notice), spec("")))
        .isTrue();
    assertThat(DataPolicies.isExpectedBack(node(NodeState.READY), spec(""))).isFalse();
    assertThat(
            DataPolicies.isExpectedBack(
                unknown.withSpec(unknown.spec().withAvailability(Availability.DRAIN)), spec("")))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({"requires, true", "prefers, false"})
  void slotWithoutAHomeSeeksAnUnrecordedVolumeOnlyIfItRequiresItsData(
      String policy, boolean seeks) {
    Task task = task(service(policy, "data"), null, TaskState.PENDING);

    UnrecordedVolumes.report(tx, second, List.of(new Volumes.Held(null, "data")));

    assertThat(Home.of(tx, task).onlyNode()).isEqualTo(seeks ? second : null);
  }
}
