package io.swarm4j.network.internal.dns;

import static io.swarm4j.network.internal.allocator.AllocatorFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.allocator.AllocatorFixture;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests name resolution for two scopes that use the same names, and for a router. */
class ScopeNamesTest {
  private static final Map<String, String> ROUTER = Map.of(NetworkLookup.ROUTER_LABEL, "true");
  private static final ServiceSpec WEB =
      spec("web", "app").withEndpoint(EndpointSpec.publish(PortSpec.ingress(0, 80)));

  private final AllocatorFixture swarm =
      new AllocatorFixture(AllocatorOptions.DEFAULT.withAddressForEveryNode(true));
  private final AddressHolders holders = new AddressHolders();
  private final Responder responder =
      new Responder(new Zone(new Discovery(swarm::view), holders, 10), () -> false);
  private Task acme;
  private Task globex;
  private Task router;
  private Task plain;

  @BeforeEach
  void deploy() {
    swarm.ingress();
    swarm.node("m1", "10.77.0.1");
    swarm.overlay("app");
    swarm.network("acme", NetworkSpec.overlay("app"));
    swarm.network("globex", NetworkSpec.overlay("app"));
    // The router label has no effect inside a scope.
    acme = run(swarm.service("acme", WEB.withLabels(ROUTER)));
    globex = run(swarm.service("globex", WEB));
    router = run(swarm.service(spec("router", "app").withLabels(ROUTER)));
    plain = run(swarm.service(WEB));
    holders.reset(swarm.view());
  }

  private Task run(Service service) {
    return swarm.start(swarm.task(service, 1));
  }

  private Dig.Reply dig(Task asker, String name, DnsRecordType type) {
    ByteBuffer reply = ByteBuffer.allocate(Responder.LARGEST_MESSAGE);
    responder.respond(
        ByteBuffer.wrap(Dig.query(name + ".", type, 4096)),
        asker.attachments().stream().map(Attachment::network).toList(),
        asker.id(),
        () -> Responder.Fallback.UPSTREAMS,
        true,
        reply);
    byte[] bytes = new byte[reply.limit()];
    reply.get(0, bytes);
    return Dig.read(bytes);
  }

  private List<String> addresses(Task asker, String name) {
    return dig(asker, name, DnsRecordType.A).answers();
  }

  private static Ip address(Task task, int network) {
    return task.attachments().get(network).address();
  }

  private static String reverse(Ip address) {
    String[] parts = address.toString().split("\\.", -1);
    return String.join(".", parts[3], parts[2], parts[1], parts[0], "in-addr.arpa");
  }

  @Test
  void aNameMeansTheServiceOfTheAskersScope() {
    for (Task task : List.of(acme, globex, plain)) {
      for (String name : List.of("tasks.web", "1.web", "web-1", "tasks.web.app")) {
        assertThat(addresses(task, name)).as(name).containsExactly("0 " + address(task, 0));
      }
      assertThat(dig(task, reverse(address(task, 0)), DnsRecordType.PTR).answers()).hasSize(1);
    }
  }

  @Test
  void aScopeFindsNoNamesOfOthersOrOfNodes() {
    for (String name :
        List.of(
            "router",
            "m1.nodes",
            "web.globex",
            "web.globex.scopes",
            "web.acme.scopes",
            "web.1." + globex.id())) {
      assertThat(dig(acme, name, DnsRecordType.A).code())
          .as(name)
          .isEqualTo(DnsResponseCode.NXDOMAIN);
    }
    for (Task other : List.of(globex, router)) {
      for (Attachment attachment : other.attachments()) {
        assertThat(dig(acme, reverse(attachment.address()), DnsRecordType.PTR).code())
            .isEqualTo(DnsResponseCode.NXDOMAIN);
      }
    }
    assertThat(dig(acme, "_80._tcp.published.web", DnsRecordType.SRV).answers()).isEmpty();
    assertThat(dig(plain, "_80._tcp.published.web", DnsRecordType.SRV).answers()).hasSize(1);
    assertThat(addresses(plain, "m1.nodes")).hasSize(1);
  }

  @Test
  void onlyARouterFindsTheServicesOfAllScopes() {
    Ip virtual = swarm.view().service(acme.serviceId()).endpoint().virtualIps().get(1).address();
    assertThat(addresses(router, "Web.acme.scopes")).containsExactly("10 " + virtual);
    assertThat(addresses(router, "tasks.web.globex.scopes"))
        .containsExactly("0 " + address(globex, 1));
    for (String release : List.of("stable", "next")) {
      assertThat(addresses(router, release + ".web.acme.scopes"))
          .containsExactly("0 " + address(acme, 1));
    }
    assertThat(addresses(router, "1.web.acme.scopes")).containsExactly("0 " + address(acme, 1));
    assertThat(addresses(plain, "web.acme.scopes")).as("on the same networks").isEmpty();
    assertThat(addresses(router, "db.initech.scopes")).isEmpty();

    run(swarm.service("initech", spec("db")));
    assertThat(addresses(router, "db.initech.scopes")).hasSize(1);

    swarm.update(swarm.view().service(router.serviceId()), spec("router", "app"));
    assertThat(addresses(router, "db.initech.scopes")).isEmpty();
  }
}
