package io.swarm4j.engine.internal.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.Swarm;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Surroundings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Reads the output of a real container on the page that the Engine API serves to operators. */
@Timeout(180)
@Tag("integration")
@Tag("engines")
class DashboardOnDockerTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  @Test
  void theOperatorReadsTheOutputOfAContainer(@TempDir Path folder) {
    Surroundings.require(Browser.isInstalled(), "chromium and chromedriver on the search path");
    RuntimeFactory engine =
        (node, time, loop) ->
            DockerRuntime.builder(time, "page/" + node.name())
                .engine(EngineAddress.of(HOSTS.host(0).uri()))
                .pull(PullPolicy.NEVER)
                .build();
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Swarm swarm = Swarm.builder().network(false).runtime(engine).start();
        EngineApi api = EngineApi.of(swarm, "m1").openTcp(any).start();
        Browser browser = Browser.start(folder)) {
      String script =
          "seq 1 50000; until [ -e /go ]; do sleep 0.1; done; echo '<b>late</b>' >&2; sleep 600";
      swarm
          .services()
          .create(
              ServiceSpec.of("web", "swarm4j/base")
                  .withArgs("sh", "-c", script)
                  .withStopGrace(Duration.ofMillis(100)));
      swarm.services().awaitConverged("web", Duration.ofSeconds(90));

      browser.open(
          api.hosts().get(0).replace("tcp:", "http:")
              + "/dashboard/#task/"
              + swarm.tasks().get("web.1").id());
      browser.awaitText("#output-note", "^49000 earlier lines are left out");
      swarm.tasks().exec("web.1", List.of("touch", "/go"), Duration.ofSeconds(30));
      browser.awaitText("#output [data-stream=stderr]", "<b>late</b>$");
      browser.screenshot("container.png");

      swarm.services().remove("web");
      browser.awaitText("#panel-state", "this task is gone");
      assertThat(browser.text("#output")).contains("50000", "<b>late</b>");
    }
  }
}
