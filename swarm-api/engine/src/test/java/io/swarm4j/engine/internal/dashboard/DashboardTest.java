package io.swarm4j.engine.internal.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.NodeOptions;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.testing.Feature;
import io.swarm4j.testing.Surroundings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the dashboard in a headless browser. */
@Timeout(180)
@Tag("integration")
@Tag("engines")
class DashboardTest {
  @TempDir private Path folder;
  private Swarm swarm;
  private EngineApi api;
  private Browser browser;

  @BeforeEach
  void start() {
    Surroundings.require(Browser.isInstalled(), "chromium and chromedriver on the search path");
    swarm =
        Swarm.builder()
            .managers(1)
            .workers(2)
            .network(false)
            .node(
                new NodeOptions(
                    "x1", NodeRole.WORKER, Map.of("label", "<img src=x onerror=alert(1)>")))
            .image("app", task -> task.awaitStop())
            .image(
                "fails",
                task -> {
                  throw new IllegalStateException("<img src=x onerror=alert(2)>");
                })
            .image(
                "talker",
                task -> {
                  task.out().println("\u001b[32m<b>hello</b>\u001b[0m");
                  task.awaitStop();
                })
            .start();
    api =
        EngineApi.of(swarm, "m1")
            .openTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .start();
    browser = Browser.start(folder);
    // The root URL leads to the dashboard.
    browser.open(api.hosts().get(0).replace("tcp:", "http:"));
  }

  @AfterEach
  void stop() {
    if (browser != null) {
      browser.close();
    }
    if (api != null) {
      api.close();
      swarm.close();
    }
  }

  private void await(String expression) {
    browser.await("return " + expression);
  }

  private void run(String name, int replicas) {
    swarm.services().create(ServiceSpec.of(name, "app").withReplicas(replicas));
    swarm.services().awaitConverged(name, Duration.ofSeconds(60));
  }

  @Test
  @Feature({"Q01", "Q02"})
  void showsTheSwarmLive() {
    await("document.querySelectorAll('#nodes > li').length === 4");
    run("web", 5);
    await("document.querySelectorAll('#nodes .tile[data-tone=good]').length === 5");
    await("document.querySelector('#services .count').textContent === '5/5'");
    browser.screenshot("dashboard.png");
    swarm.nodes().halt("w2"); // The state of this node's tasks becomes unknown.
    await("!!document.querySelector('.node:not([data-status=ready]) .tile[data-tone=bad]')");
    swarm.services().scale("web", 2);
    await("document.querySelectorAll('#nodes .tile[data-tone=good]').length === 2");
    swarm.nodes().availability("w1", Availability.DRAIN);
    await("!!document.querySelector('.node[data-availability=drain]')");
    swarm.nodes().remove("w2", true);
    await("![...document.querySelectorAll('#nodes h3')].some(h => h.textContent === 'w2')");
    await("document.querySelector('#events').textContent.includes('node w2 was removed')");
    swarm.services().remove("web");
    await("document.querySelectorAll('#services li').length === 0");
  }

  @Test
  void taskMoveIsShownWithBothNodesAndItsCause() {
    await("document.querySelectorAll('#nodes > li').length === 4");
    run("web", 4);
    swarm.nodes().drain("w1", Duration.ofSeconds(60));
    await(
        "/moved from w1 to .*, because node w1 is drained/"
            + ".test(document.querySelector('#events').textContent)");
    browser.run("location.hash = 'node/" + swarm.nodes().get("w1").id() + "'");
    await("document.querySelector('#panel-facts').textContent.includes('should run no tasks')");
    browser.screenshot("move.png");
    browser.run("location.hash = 'service/" + swarm.services().get("web").id() + "'");
    await(
        "/cores, .* s in all.*0 open, 0 in all/"
            + ".test(document.querySelector('#panel-facts').textContent)");
    browser.screenshot("usage.png");
  }

  @Test
  void worksBehindAPathPrefix() throws Exception {
    try (PrefixProxy proxy =
        new PrefixProxy("/ops/swarm", URI.create(api.hosts().get(0).replace("tcp:", "http:")))) {
      browser.open(proxy.address() + "/dashboard");
      await("document.querySelectorAll('#nodes > li').length === 4");
      run("web", 1);
      await("document.querySelectorAll('#nodes .tile[data-tone=good]').length === 1");
      browser.run("document.querySelector('#nodes .tile').click()");
      await("document.querySelector('#timeline').textContent.includes('is running')");
    }
  }

  @Test
  void theSliderLeadsBackInTime() {
    run("web", 2);
    swarm.services().scale("web", 0);
    await("document.querySelectorAll('#nodes .tile').length === 0");
    await("document.querySelector('#events').textContent.includes('service web was changed')");

    browser.run("document.querySelector('#earlier').click()");
    await("document.querySelector('#shown-time').textContent.includes('service web was changed')");
    await("document.querySelectorAll('#nodes .tile').length === 2");
    browser.screenshot("past.png");

    browser.run("document.querySelector('#now').click()");
    await("document.querySelectorAll('#nodes .tile').length === 0");
    await("document.querySelector('#shown-time').textContent === 'now'");
  }

  @Test
  void reservedResourcesShowPerNode() {
    ServiceSpec spec = ServiceSpec.of("web", "app");
    swarm
        .services()
        .create(
            spec.withTask(
                spec.task()
                    .withPlacement(Placement.constrained("node.hostname==w1"))
                    .withResources(
                        new ResourceRequirements(null, Resources.of(0.5, 1L << 29), 0))));
    await("document.querySelector('#nodes').textContent.includes('0.5 of ')");
    await("[...document.querySelectorAll('meter')].some(meter => meter.value === 0.5)");
    browser.screenshot("reserved.png");
  }

  @Test
  void userSuppliedHtmlIsRenderedAsText() {
    swarm.services().create(ServiceSpec.of("broken", "fails"));
    await("document.querySelector('#nodes').textContent.includes('<img src=x onerror=alert(1)>')");
    await(
        "document.querySelector('#services').textContent.includes('<img src=x onerror=alert(2)>')");
    browser.run("document.querySelector('#services a').click()");
    await("document.querySelector('dialog').textContent.includes('<img src=x onerror=alert(2)>')");
    JsonNode images = browser.run("return document.querySelectorAll('img').length");
    assertThat(images.asInt()).isZero();
  }

  @Test
  void taskDialogShowsTheTimelineAndTakesTheKeyboardFocus() {
    run("web", 1);
    await("document.querySelectorAll('#nodes .tile').length === 1");
    browser.run("document.querySelector('#nodes .tile').focus(); document.activeElement.click()");
    await("document.querySelector('dialog').open");
    await("document.querySelector('#timeline').textContent.includes('is running')");
    assertThat(browser.run("return document.querySelector('#panel-title').textContent").asText())
        .isEqualTo("web.1");
    assertThat(browser.run("return document.activeElement.getAttribute('aria-label')").asText())
        .isEqualTo("Close");
    browser.screenshot("task.png");
  }

  @Test
  void taskDialogShowsTheTasksOutput() {
    swarm.services().create(ServiceSpec.of("web", "talker"));
    await("document.querySelectorAll('#nodes .tile[data-tone=good]').length === 1");
    browser.run("document.querySelector('#nodes .tile').click()");
    await("/(AM|PM|\\\\d)<b>hello<.b>$/.test(document.querySelector('#output').textContent)");
  }

  @Test
  void aRollOutShowsEachSlotAsItHappens() {
    run("web", 3);
    UpdatePolicy slow = UpdatePolicy.DEFAULT.withDelay(Duration.ofHours(1));
    swarm.services().update("web", spec -> spec.withEnv("A", "1").withUpdate(slow));
    await("document.querySelectorAll('#services progress:not([hidden])').length === 1");
    browser.run("document.querySelector('#services a').click()");
    await("document.querySelectorAll('#rollout-slots [data-version=old]').length === 2");
    await("document.querySelector('#rollout-slots [data-version=new]').dataset.tone === 'good'");
    await("document.querySelector('#rollout').textContent.includes('1 of 3 is current')");
    browser.screenshot("rollout.png");
  }

  @Test
  void warningsOfAStackStandThereAsLongAsItsFileHasThem() {
    String file = "services: {web: {image: app, container_name: w}}";
    swarm.stacks().deploy(ComposeFile.read("shop.yml", file, ComposeOptions.of("shop")));
    await("document.querySelector('#warnings').textContent.includes('shop: shop.yml:1:30: ')");
    browser.screenshot("warnings.png");

    String mended = "services: {web: {image: app}}";
    swarm.stacks().deploy(ComposeFile.read("shop.yml", mended, ComposeOptions.of("shop")));
    await("document.querySelector('#warnings-section').hidden");
  }

  @Test
  void waitingTaskIsShownWithItsReason() {
    ServiceSpec spec = ServiceSpec.of("lost", "app");
    swarm
        .services()
        .create(
            spec.withTask(
                spec.task().withPlacement(Placement.constrained("node.hostname==nowhere"))));
    await("!document.querySelector('#waiting-section').hidden");
    await("document.querySelector('#waiting').textContent.includes('no suitable node')");
    browser.run("document.querySelector('#waiting .tile').click()");
    await("document.querySelector('#panel-facts').textContent.includes('would help')");
  }
}
