package io.swarm4j.network.internal.allocator;

import static io.swarm4j.network.internal.allocator.AllocatorFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.NetworkLookup;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on which networks the services and tasks of scopes get addresses. */
class ScopeNetworksTest {
  private AllocatorFixture swarm;

  private void begin(boolean kernel) {
    swarm = new AllocatorFixture(AllocatorOptions.DEFAULT.withAddressForEveryNode(kernel));
    swarm.ingress();
    swarm.overlay("app");
    for (String scope : List.of("acme", "globex")) {
      swarm.network(scope, NetworkSpec.overlay("app"));
      swarm.network(scope, NetworkSpec.overlay("inner").withInternal(true));
    }
  }

  private String names(Stream<NetworkId> networks) {
    return String.join(
        " ",
        networks
            .map(swarm.view()::network)
            .map(each -> (each.scope().isEmpty() ? "" : each.scope() + "/") + each.name())
            .toList());
  }

  private String networksOf(Task task) {
    return names(task.attachments().stream().map(Attachment::network));
  }

  @ParameterizedTest
  @CsvSource({
    "true,  app,       , acme/app ingress,                acme/app ingress",
    "true,  app,   INGRESS, acme/app ingress,             acme/app ingress",
    "true,     ,       , acme/default ingress,            ingress",
    "true,     ,  INGRESS, acme/default ingress,          ingress",
    "true,     ,     HOST, acme/default ingress,          ingress",
    "true,  inner,     , acme/inner,                      acme/inner",
    "true,  inner, INGRESS, acme/inner acme/default ingress, acme/inner ingress",
    "true,  none,      , '',                              ''",
    "false, app,       , acme/app,                        acme/app",
    "false,    ,       , '',                              ''",
    "false, app,  INGRESS, acme/app ingress,              acme/app ingress"
  })
  void aServiceIsOnNetworksOfItsOwnScope(
      boolean kernel, String named, PortSpec.PublishMode mode, String ofTask, String ofService) {
    begin(kernel);
    ServiceSpec spec = named == null ? spec("web") : spec("web", named);
    if (mode != null) {
      spec =
          spec.withEndpoint(
              EndpointSpec.publish(
                  mode == PortSpec.PublishMode.HOST
                      ? PortSpec.host(0, 80)
                      : PortSpec.ingress(0, 80)));
    }
    swarm.task(swarm.service("globex", spec), 1);
    Service web = swarm.service("acme", spec);

    assertThat(networksOf(swarm.task(web, 1))).isEqualTo(ofTask);
    swarm.changeLeader();
    assertThat(networksOf(swarm.task(web, 2))).isEqualTo(ofTask);
    assertThat(names(swarm.now(web).endpoint().virtualIps().stream().map(VirtualIp::network)))
        .isEqualTo(ofService);
    assertThat(swarm.defects()).isEmpty();
  }

  @Test
  void theIdOfAnothersNetworkLeadsNowhere() {
    begin(true);
    Network foreign = swarm.view().in("globex").networkNamed("app");

    Task task = swarm.task(swarm.service("acme", spec("web", foreign.id().toString())), 1);

    assertThat(task.attachments()).isEmpty();
    assertThat(task.status().reason().toString()).contains("does not exist");
  }

  @Test
  void subnetClashWithAnotherScopeDoesNotRevealItsNetwork() {
    begin(false);
    NetworkSpec wanted =
        NetworkSpec.overlay("own").withPools(List.of(NetworkSpec.IpPool.of("10.9.0.0/24")));
    Network foreign = swarm.network("globex", wanted.withName("hidden"));
    swarm.task(swarm.service("globex", spec("web", "hidden")), 1);
    swarm.network("acme", wanted);

    Task task = swarm.task(swarm.service("acme", spec("web", "own")), 1);

    assertThat(task.status().toString())
        .contains("subnet 10.9.0.0/24 is not available")
        .doesNotContain("hidden", foreign.id().toString());
  }

  @Test
  void aRouterIsOnTheIngressNetwork() {
    begin(true);
    ServiceSpec router =
        spec("router", "app").withLabels(Map.of(NetworkLookup.ROUTER_LABEL, "true"));

    assertThat(networksOf(swarm.task(swarm.service(router), 1))).isEqualTo("app ingress");
    assertThat(networksOf(swarm.task(swarm.service(spec("other", "app")), 1))).isEqualTo("app");
  }
}
