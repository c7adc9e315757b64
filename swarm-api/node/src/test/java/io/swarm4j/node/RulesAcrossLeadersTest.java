package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static io.swarm4j.node.ThreeMembers.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Logs;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.stream.LogQuery;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks scopes, quotas and filters on three members with real connections. Requests enter through
 * a follower, and the tasks themselves record where they have started.
 */
@Tag("slow")
@Timeout(300)
class RulesAcrossLeadersTest {
  private static final List<Start> STARTS = new CopyOnWriteArrayList<>();
  private static ThreeMembers members;

  private record Start(String secret, int member) {}

  private static final class Licence implements Filter {
    @Override
    public String name() {
      return "licence";
    }

    @Override
    public boolean accepts(ServiceSpec spec, Node node) {
      return !spec.labels().containsKey("licensed") || node.hostname().equals("m2");
    }
  }

  @BeforeAll
  static void start(@TempDir Path root) {
    members = new ThreeMembers(root);
    for (int member = 0; member < 3; member++) {
      members.nodes[member] =
          members.cluster.start(
              members
                  .cluster
                  .builder(member)
                  .images(images(member))
                  .placement(PlacementOptions.builder().filter(new Licence()).build()));
    }
    eventually(() -> TestCluster.awaitWhole(List.of(members.nodes)));
  }

  @AfterAll
  static void close() {
    members.close();
  }

  private static JvmImages images(int member) {
    return JvmImages.builder()
        .image(
            "app",
            task -> {
              String secret = new String(task.secret("key"), UTF_8);
              STARTS.add(new Start(secret, member));
              task.out().println(secret);
              task.awaitStop();
            })
        .build();
  }

  private static int leader() {
    int[] leader = {0};
    eventually(() -> leader[0] = members.leader());
    return leader[0];
  }

  private static Swarm follower() {
    return members.nodes[(leader() + 1) % 3].swarm();
  }

  /** Creates a tenant whose secret {@code key} contains the tenant's name. */
  private static Swarm tenant(String name) {
    Swarm tenant = follower().scopes().create(name, ScopeQuota.NONE);
    tenant.secrets().create(SecretSpec.of("key", name));
    return tenant;
  }

  private static ServiceSpec web() {
    return ServiceSpec.of("web", "app").withSecret("key");
  }

  private static List<Integer> startsOf(String tenant) {
    return STARTS.stream()
        .filter(start -> start.secret().equals(tenant))
        .map(Start::member)
        .toList();
  }

  @Test
  void aTenantReachesOnlyItsOwnSecretAndTasksThroughEveryMember() {
    tenant("acme").services().create(web().withConstraint("node.hostname==m1"));
    Swarm globex = tenant("globex");
    globex.services().create(web().withConstraint("node.hostname==m2"));
    globex.services().awaitConverged("web", LIMIT);
    String foreign = globex.services().tasks("web").get(0).id().toString();

    for (SwarmNode node : members.nodes) {
      Swarm acme = node.swarm().scopes().open("acme");
      acme.services().awaitConverged("web", LIMIT);
      try (Logs logs = acme.services().logs("web", LogQuery.FOLLOW)) {
        assertThat(logs.next().text()).isEqualTo("acme");
      }
      assertThatThrownBy(() -> acme.tasks().logs(foreign, LogQuery.ALL).close())
          .isInstanceOf(NotFoundException.class);
      assertThatThrownBy(() -> acme.tasks().exec(foreign, List.of("env"), LIMIT))
          .isInstanceOf(NotFoundException.class);
    }

    assertThat(startsOf("acme")).containsOnly(1);
    eventually(() -> assertThat(startsOf("globex")).containsOnly(2));
  }

  @Test
  void aNewLeaderAppliesTheFilterToATenantsUpdateAndGlobalService() {
    Swarm tenant = tenant("cad");
    ServiceSpec licensed = web().withLabel("licensed", "yes");
    tenant.services().create(licensed.withReplicas(2));
    tenant.services().awaitConverged("web", LIMIT);

    members.depose(leader());
    tenant = follower().scopes().open("cad");
    tenant.services().update("web", spec -> spec.withEnv("VERSION", "2"));
    tenant.services().create(licensed.withName("agent").withMode(new ServiceMode.Global()));

    eventually(() -> assertThat(startsOf("cad")).hasSizeGreaterThanOrEqualTo(5));
    assertThat(startsOf("cad")).containsOnly(2);
  }

  @Test
  void aNewLeaderCountsTheRunningTasksAgainstTheQuota() {
    Swarm tenant = tenant("small");
    tenant.services().create(web());
    tenant.services().create(web().withName("late").withConstraint("node.labels.open==yes"));
    tenant.services().awaitConverged("web", LIMIT);
    follower().scopes().update("small", ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, 1));

    members.depose(leader());
    follower().nodes().update("m1", spec -> spec.withLabels(Map.of("open", "yes")));

    assertThat(
            tenant.await(
                view ->
                    view.tasks().stream()
                        .anyMatch(task -> task.status().reason() instanceof Reason.Quota),
                LIMIT))
        .isTrue();
    // The scheduler has seen the label once it has placed another tenant's task by that label.
    Swarm other = tenant("other");
    other.services().create(web().withConstraint("node.labels.open==yes"));
    other.services().awaitConverged("web", LIMIT);
    assertThat(tenant.services().tasks("late"))
        .singleElement()
        .matches(task -> task.nodeId() == null);

    follower().scopes().update("small", ScopeQuota.NONE);
    tenant.services().awaitConverged("late", LIMIT);
  }
}
