package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Admission;
import io.swarm4j.Swarm;
import io.swarm4j.model.Service;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class AdmissionRoutesTest {
  private static final String BIND =
      ",\"Mounts\":[{\"Type\":\"bind\",\"Source\":\"/\",\"Target\":\"/host\"}]";

  @Test
  void theRoutesThatWriteSpecsPassTheChain() {
    AtomicBoolean frozen = new AtomicBoolean();
    Admission freeze =
        request -> {
          if (frozen.get()) {
            request.refuse("frozen");
          }
        };
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Swarm swarm =
            Swarm.builder()
                .network(false)
                .admission(freeze)
                .admission(Admission.restricted().onAnyRuntime())
                .start();
        EngineApi api = EngineApi.of(swarm, "m1").openTcp(any).start()) {
      Requests docker = new Requests(api.hosts().get(0));
      String web = ApiFixture.service("web", 0, "", "");
      String other = ApiFixture.service("web", 0, ",\"User\":\"other\"", "");
      String binds = ApiFixture.service("web", 0, BIND, "");

      refused(docker.post("/services/create", binds), 400, "mounts[0].type");
      assertThat(docker.post("/services/create", web).status()).isEqualTo(201);
      assertThat(docker.post(update(swarm), web).status()).isEqualTo(200);
      assertThat(swarm.services().get("web").specVersion()).isEqualTo(1);
      assertThat(docker.post(update(swarm), other).status()).isEqualTo(200);
      refused(docker.post(update(swarm), binds), 400, "mounts[0].type");

      frozen.set(true);
      String payload = "{\"Name\":\"a\",\"Data\":\"YQ==\"}";
      refused(docker.post(update(swarm), web), 403, "service web");
      refused(docker.post(update(swarm) + "&rollback=previous", other), 403, "service web");
      refused(docker.send("DELETE", "/services/web", ""), 403, "service web");
      refused(docker.post("/secrets/create", payload), 403, "secret a");
      refused(docker.post("/configs/create", payload), 403, "config a");
      refused(
          docker.post("/networks/create", "{\"Name\":\"a\",\"Driver\":\"overlay\"}"),
          403,
          "network a");
    }
  }

  private static String update(Swarm swarm) {
    Service web = swarm.services().get("web");
    return "/services/web/update?version=" + web.meta().version();
  }

  private static void refused(Requests.Answer answer, int status, String text) {
    assertThat(answer.json().path("message").asText()).contains(text);
    assertThat(answer.status()).isEqualTo(status);
  }
}
