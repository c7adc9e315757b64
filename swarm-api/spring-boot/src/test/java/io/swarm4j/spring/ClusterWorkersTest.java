package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Lease;
import io.swarm4j.Shard;
import io.swarm4j.Swarm;
import io.swarm4j.model.Node;
import io.swarm4j.node.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Tests a rolling upgrade of three instances of an application with annotated workers. */
@Tag("slow")
@Timeout(240)
class ClusterWorkersTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path root;

  private final List<String> addresses = TestCluster.freeAddresses(3);
  private final AnnotationConfigApplicationContext[] members =
      new AnnotationConfigApplicationContext[3];
  private final Map<String, Lease> holders = new ConcurrentHashMap<>();
  private final List<Long> billingTokens = new CopyOnWriteArrayList<>();
  private final List<String> overlaps = new CopyOnWriteArrayList<>();

  class Release1 {
    @Singleton
    void billing(Lease lease) throws InterruptedException {
      billingTokens.add(lease.token());
      hold("billing", lease);
    }

    @Sharded(countString = "${shards}")
    void orders(Shard shard) throws InterruptedException {
      hold(shard.index() + "/" + shard.count(), shard);
    }
  }

  class Release2 extends Release1 {
    @Job(parameters = "name")
    String greet(String name) {
      return "hello " + name;
    }
  }

  private void hold(String work, Lease lease) throws InterruptedException {
    if (holders.putIfAbsent(work, lease) != null || shardCounts().count() > 1) {
      overlaps.add(work + " beside " + holders);
    }
    try {
      lease.awaitEnd();
    } finally {
      holders.remove(work, lease);
    }
  }

  private Stream<Integer> shardCounts() {
    return holders.values().stream()
        .filter(Shard.class::isInstance)
        .map(shard -> ((Shard) shard).count())
        .distinct();
  }

  private void start(int index, int release, SmartInitializingSingleton beforeItIsReady) {
    if (members[index] != null) {
      members[index].close();
    }
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    members[index] = context;
    TestPropertyValues.of(
            "shards=" + (release == 1 ? 3 : 4),
            "swarm4j.cluster.members[0]=" + addresses.get(0),
            "swarm4j.cluster.members[1]=" + addresses.get(1),
            "swarm4j.cluster.members[2]=" + addresses.get(2),
            "swarm4j.cluster.secret=" + TestCluster.SECRET,
            "swarm4j.cluster.failover=20s",
            "swarm4j.cluster.listen=" + addresses.get(index),
            "swarm4j.cluster.hostname=member" + index,
            "swarm4j.data-directory=" + root.resolve("member" + index))
        .applyTo(context);
    if (release == 1) {
      context.registerBean(Release1.class, () -> new Release1());
    } else {
      context.registerBean(Release2.class, () -> new Release2());
    }
    context.registerBean(SmartInitializingSingleton.class, () -> beforeItIsReady);
    context.register(SwarmClusterAutoConfiguration.class, SwarmAutoConfiguration.class);
    context.refresh();
  }

  private Swarm swarm(int index) {
    return members[index].getBean(Swarm.class);
  }

  private void awaitMembers() {
    for (AnnotationConfigApplicationContext member : members) {
      ClusterTroubles troubles = member.getBean(ClusterTroubles.class);
      TestCluster.await(() -> troubles.now().isEmpty(), troubles::now);
    }
    assertThat(
            swarm(1)
                .await(
                    view -> view.nodes().stream().filter(Node::isSchedulable).count() == 3, LIMIT))
        .isTrue();
  }

  private void awaitHolders(String... all) {
    TestCluster.await(
        () -> holders.size() == all.length && holders.keySet().containsAll(List.of(all)),
        holders::toString);
  }

  @AfterEach
  void close() {
    Stream.of(members)
        .filter(member -> member != null)
        .map(member -> CompletableFuture.runAsync(member::close))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void workMovesWithoutOverlapAndEveryMemberCallsTheNewJob() {
    for (int i = 0; i < 3; i++) {
      start(i, 1, () -> {});
    }
    awaitMembers();
    awaitHolders("billing", "0/3", "1/3", "2/3");

    start(0, 2, this::assertTheStartingMemberGetsNoWork);
    assertThat(swarm(0).jobs().call("greet", Map.of("name", "Ann"), LIMIT)).isEqualTo("hello Ann");
    awaitHolders("billing", "0/4", "1/4", "2/4", "3/4");

    awaitMembers();
    start(1, 1, () -> {}); // Start a member with the old version.
    assertThat(swarm(1).jobs().call("greet", Map.of("name", "Bob"), LIMIT)).isEqualTo("hello Bob");
    assertThat(swarm(2).jobs().call("greet", Map.of("name", "Eve"), LIMIT)).isEqualTo("hello Eve");
    awaitHolders("billing", "0/4", "1/4", "2/4", "3/4");

    assertThat(overlaps).isEmpty();
    assertThat(billingTokens).isSorted().doesNotHaveDuplicates();
  }

  private void assertTheStartingMemberGetsNoWork() {
    TestCluster.await(
        () -> node("member0").trouble().contains("its application is starting"),
        () -> node("member0").status());
    awaitHolders("billing", "0/3", "1/3", "2/3");
    assertThat(holders.values())
        .noneMatch(
            lease -> node("member0").id().equals(swarm(1).view().task(lease.task().id()).nodeId()));
  }

  private Node node(String name) {
    return swarm(1).nodes().get(name);
  }
}
