package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.engine.ClientCertificates;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Node;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Three members of a release continue with their workers, tokens and client certificates. */
@Tag("slow")
@Timeout(240)
class ReleasedClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration FAILOVER = Duration.ofSeconds(20);
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final List<Integer> KEPT_PORTS = List.of(23810, 23820, 23830);

  private final List<String> addresses = TestCluster.freeAddresses(NAMES.size());
  private final List<SwarmNode> members = new ArrayList<>();
  private final Map<String, CompletableFuture<Long>> firstTokens = new ConcurrentHashMap<>();
  @TempDir Path directory;
  private Properties expected;

  @AfterEach
  void close() {
    members.parallelStream().forEach(SwarmNode::close);
  }

  @ParameterizedTest
  @MethodSource("io.swarm4j.compatibility.Released#sinceLevel3")
  void theMembersContinueWithAllThatTheyHad(Released released) throws Exception {
    expected = Released.expected(released.unpack("cluster", directory));
    for (String name : NAMES) {
      moveToFreePorts(directory.resolve(name));
      members.add(start(name));
    }
    for (SwarmNode member : members) {
      member.whenMember().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    members.forEach(this::awaitNewAddresses);
    Swarm swarm = members.get(1).swarm();

    assertThat(swarm.jobs().call("greet", Map.of("name", "Ann"), TIMEOUT))
        .isEqualTo("hello Ann in run 2");
    assertThat(swarm.jobs().result("greet", 1)).contains("hello Zoë in run 1");
    assertThat(swarm.view().cluster().id()).hasToString(expected.getProperty("cluster.id"));
    assertThat(swarm.view().cluster().spec().failover()).isEqualTo(FAILOVER);
    assertThat(swarm.nodes().list())
        .map(node -> node.hostname() + " " + node.role() + " " + node.id())
        .containsOnly(expected.getProperty("nodes").split(", "));
    assertThat(swarm.services().get("billing").id())
        .hasToString(expected.getProperty("billing.id"));
    JobRun report =
        swarm.jobs().runs("report").stream()
            .filter(run -> run.iteration() == 1)
            .findFirst()
            .orElseThrow();
    assertThat(report.state()).isEqualTo(JobRun.State.COMPLETED);
    assertThat(report.due()).hasToString(expected.getProperty("report.due"));
    assertThat(ClientCertificates.of(swarm).list("acme"))
        .as("the certificate of bob is revoked")
        .map(each -> each.name() + " " + each.role() + " " + each.fingerprint())
        .containsExactly(expected.getProperty("ann.certificate"));
    for (String holder : List.of("billing", "orders-0-of-3", "orders-1-of-3", "orders-2-of-3")) {
      assertThat(firstToken(holder).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .as("the token of " + holder)
          .isGreaterThan(Long.parseLong(expected.getProperty("token." + holder)));
    }
  }

  /**
   * Replaces the stored ports with free ports. Each member uses its listed port, and the next port
   * for Raft.
   */
  private void moveToFreePorts(Path member) throws IOException {
    for (String name : List.of("cluster.properties", "node.properties", "places.properties")) {
      String text = Released.editableText(member.resolve(name));
      for (int i = 0; i < NAMES.size(); i++) {
        int port = Integer.parseInt(addresses.get(i).split(":")[1]);
        text = text.replace(":" + KEPT_PORTS.get(i), ":" + port);
        text = text.replace(":" + (KEPT_PORTS.get(i) + 1), ":" + (port + 1));
      }
      Files.writeString(member.resolve(name), text);
    }
  }

  /**
   * Waits until the state has the members' new addresses. It has the stored addresses until the
   * members have found each other.
   */
  private void awaitNewAddresses(SwarmNode member) {
    boolean moved =
        member
            .swarm()
            .await(
                view ->
                    view.nodes().stream()
                            .filter(node -> addresses.contains(node.manager().address()))
                            .count()
                        == NAMES.size(),
                TIMEOUT);
    assertThat(moved)
        .as(() -> "" + member.swarm().knownView().nodes().stream().map(Node::manager).toList())
        .isTrue();
  }

  private SwarmNode start(String name) {
    Workers workers =
        Workers.builder()
            .version("1.2.0")
            .singleton(
                "billing",
                lease -> {
                  firstToken("billing").complete(lease.token());
                  lease.awaitEnd();
                })
            .sharded(
                "orders",
                3,
                shard -> {
                  firstToken("orders-" + shard.index() + "-of-3").complete(shard.token());
                  shard.awaitEnd();
                })
            .scheduled(
                "report", expected.getProperty("report.cron"), ZoneId.of("Asia/Tokyo"), call -> {})
            .job(
                "greet",
                List.of("name"),
                call -> "hello " + call.parameter("name") + " in run " + call.run())
            .customize("billing", spec -> spec.withStopGrace(Duration.ofSeconds(3)))
            .build();
    return SwarmNode.builder(directory.resolve(name))
        .hostname(name)
        .listen(addresses.get(NAMES.indexOf(name)))
        .members(addresses)
        .secret("the secret of the kept cluster")
        .failover(FAILOVER)
        .cluster(ClusterSpec.DEFAULT.withCertificateExpiry(Duration.ofDays(3650)))
        .images(JvmImages.builder().image("web", task -> task.awaitStop()).build())
        .declare(workers)
        .start();
  }

  private CompletableFuture<Long> firstToken(String holder) {
    return firstTokens.computeIfAbsent(holder, name -> new CompletableFuture<>());
  }
}
