package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Quota;
import io.swarm4j.model.QuotaExceededException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how a program recognizes an exceeded quota, and reads how much of a quota is used. */
class QuotaUseTest {
  private static final ServiceSpec WEB = ServiceSpec.of("web", "app");

  private final SimulatedSwarm sim = SimulatedSwarm.builder().start();
  private final Swarm swarm = sim.swarm();

  @AfterEach
  void close() {
    sim.close();
  }

  private Swarm tenant(String name, Resource resource, long limit) {
    return swarm.scopes().create(name, ScopeQuota.NONE.with(resource, limit));
  }

  private void limitStack() {
    ClusterSpec spec = swarm.view().cluster().spec();
    swarm.update(
        swarm.view().cluster().meta().version(),
        spec.withQuotas(List.of(Quota.ofStack("shop").withTasks(3))));
  }

  private static void deploy(Swarm swarm, String keys) {
    swarm
        .stacks()
        .deployText("services: {web: {image: app, " + keys + "}}", ComposeOptions.of("shop"));
  }

  @Test
  void everyKindOfQuotaAndRequestFailsWithTheSameException() {
    Swarm tasks = tenant("a", Resource.TASKS, 2);
    tasks.services().create(WEB);
    limitStack();
    deploy(swarm, "deploy: {replicas: 2}");
    SecretSpec large = SecretSpec.of("key", "x".repeat(5000));
    List<Runnable> requests =
        List.of(
            () -> tasks.services().scale("web", 3),
            () -> tasks.services().create(WEB.withName("other").withReplicas(2)),
            () -> tasks.transact("r", tx -> tx.apply(WEB.withReplicas(3))),
            () -> deploy(tasks, "deploy: {replicas: 2}"),
            () -> tenant("b", Resource.STORED_BYTES, 1000).secrets().create(large),
            () ->
                tenant("c", Resource.RECORDS, 0).records("note", Records.Codec.TEXT).put("n", "v"),
            () -> swarm.services().scale("shop_web", 4),
            () -> deploy(swarm, "deploy: {replicas: 4}"));

    assertThat(requests)
        .allSatisfy(request ->
            assertThatThrownBy(request::run)
                .isInstanceOf(QuotaExceededException.class)
                .isInstanceOf(InvalidSpecException.class));
  }

  @Test
  void aRequestThatALargerQuotaWouldNotRescueIsMerelyInvalid() {
    Swarm memory = tenant("a", Resource.MEMORY, 1 << 30);
    limitStack();
    List<Runnable> requests =
        List.of(
            () -> memory.services().create(WEB),
            () -> memory.services().create(WEB.withReplicas(-1)),
            () ->
                swarm
                    .services()
                    .create(
                        WEB.withLabel(Quota.NAMESPACE, "shop").withReplicas(4).withSecret("no")));

    assertThat(requests)
        .allSatisfy(request ->
            assertThatThrownBy(request::run).isExactlyInstanceOf(InvalidSpecException.class));
  }

  @Test
  void aTenantSeesItsOwnUsageAndTheOperatorSeesAll() {
    Swarm acme = tenant("acme", Resource.TASKS, 5);
    acme.services().create(WEB.withReplicas(3));
    Swarm globex = tenant("globex", Resource.RECORDS, 9);
    globex.records("note", Records.Codec.TEXT).put("n", "v");
    limitStack();
    deploy(swarm, "deploy: {replicas: 2}");
    QuotaUse ofAcme = new QuotaUse("acme", "", Resource.TASKS, 3, 5);
    QuotaUse ofStack = new QuotaUse("", Quota.NAMESPACE + "=shop", Resource.TASKS, 2, 3);

    assertThat(acme.quotas())
        .extracting(QuotaUse::resource)
        .containsExactly(Resource.TASKS, Resource.STORED_BYTES);
    assertThat(acme.quotas()).startsWith(ofAcme);
    assertThat(swarm.scopes().open("").quotas()).containsExactly(ofStack);
    assertThat(swarm.quotas())
        .filteredOn(use -> use.resource() != Resource.STORED_BYTES)
        .containsExactly(ofStack, ofAcme, new QuotaUse("globex", "", Resource.RECORDS, 1, 9));
  }

  @Test
  void storedBytesGrowWithASecret() {
    Swarm acme = tenant("acme", Resource.STORED_BYTES, 100_000);
    acme.secrets().create(SecretSpec.of("key", "x".repeat(5000)));

    assertThat(acme.quotas().get(0).used()).isBetween(5000L, 6000L);
  }
}
