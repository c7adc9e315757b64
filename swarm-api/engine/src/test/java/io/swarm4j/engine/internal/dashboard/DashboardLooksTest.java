package io.swarm4j.engine.internal.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.testing.Surroundings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the dashboard is usable on phones, in dark mode, by keyboard and with many tasks. */
@Timeout(180)
@Tag("integration")
@Tag("engines")
class DashboardLooksTest {
  private static final String TAB = "\uE004";
  private static final String RIGHT = "\uE014";
  private static final String ENTER = "\uE007";
  private static final String ESCAPE = "\uE00C";

  /**
   * A script that lists the texts whose contrast with their background is below the WCAG 2 minimum.
   */
  private static final String PALE =
      """
      const canvas = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
      const pixel = colours => {
        canvas.clearRect(0, 0, 1, 1);
        for (const colour of colours) { canvas.fillStyle = colour; canvas.fillRect(0, 0, 1, 1); }
        return [...canvas.getImageData(0, 0, 1, 1).data].slice(0, 3).map(value => value / 255);
      };
      const light = colours => pixel(colours)
        .map(value => value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4)
        .reduce((sum, value, i) => sum + value * [0.2126, 0.7152, 0.0722][i], 0);
      const behind = node => node
        ? [...behind(node.parentElement), getComputedStyle(node).backgroundColor] : ['white'];
      const texts = [...document.querySelectorAll('body *')].filter(node => node.checkVisibility() &&
        [...node.childNodes].some(child => child.nodeType === 3 && child.data.trim()));
      return texts.filter(node => {
        const ground = behind(node);
        const pair = [light(ground), light([...ground, getComputedStyle(node).color])].sort((a, b) => a - b);
        return (pair[1] + 0.05) / (pair[0] + 0.05) < 4.5;
      }).map(node => node.tagName + '.' + node.className + ' ' + node.textContent).join('; ');
      """;

  @TempDir private Path folder;
  private Swarm swarm;
  private EngineApi api;
  private Browser browser;

  @BeforeEach
  void start() {
    Surroundings.require(Browser.isInstalled(), "chromium and chromedriver on the search path");
    Map<String, SimulatedImage> images =
        Map.of("fails", SimulatedImage.exits(Duration.ofMillis(10), 1));
    swarm =
        Swarm.builder()
            .workers(30)
            .network(false)
            .runtime((node, time, loop) -> new SimulatedRuntime(loop, time.newChance(), images))
            .start();
    api =
        EngineApi.of(swarm, "m1")
            .openTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .start();
    browser = Browser.start(folder);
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

  private void create(String name, String image, int replicas) {
    swarm.services().create(ServiceSpec.of(name, image).withReplicas(replicas));
  }

  private void open() {
    browser.open(api.hosts().get(0).replace("tcp:", "http:"));
    await("document.querySelectorAll('#nodes .tile').length > 0");
  }

  private void await(String expression) {
    browser.await("return " + expression);
  }

  private String focused() {
    return browser.run("return document.activeElement.textContent").asText();
  }

  @Test
  void everyTextFitsAndStandsOut() {
    create("web", "app", 40);
    create("a-service-with-a-long-name-such-as-generators-give", "fails", 2);
    open();
    await("document.querySelectorAll('#events li').length > 0");
    for (int width : new int[] {390, 1280}) {
      for (String colours : new String[] {"light", "dark"}) {
        browser.show(width, colours);
        assertThat(browser.run(PALE).asText()).as("%s %s", width, colours).isEmpty();
        assertThat(browser.run("return document.documentElement.scrollWidth").asInt())
            .isLessThanOrEqualTo(width);
        browser.screenshot("page-" + width + "-" + colours + ".png");
      }
    }
    browser.run("document.querySelector('#nodes .tile').click()");
    await("document.querySelectorAll('#timeline li').length > 0");
    assertThat(browser.run(PALE).asText()).isEmpty();

    browser.run("document.querySelector('#events').style.color = '#999'");
    browser.show(1280, "light");
    assertThat(browser.run(PALE).asText()).as("the check itself").isNotEmpty();
  }

  @Test
  void theKeyboardLeadsFromTaskToTask() {
    create("web", "app", 62); // This puts two tasks on each node.
    swarm
        .services()
        .awaitConverged("web", Duration.ofSeconds(60)); // From here on, the set of tiles is stable.
    open();
    browser.run("document.querySelector('#nodes h3 a').focus()");

    browser.press(TAB);
    String first = focused();
    browser.press(RIGHT);
    assertThat(focused()).startsWith("● web.").isNotEqualTo(first);
    browser.press(ENTER);
    await("document.querySelector('dialog').open");
    browser.press(ESCAPE);
    await("!document.querySelector('dialog').open");
    assertThat(focused()).startsWith("● web.").isNotEqualTo(first);
    browser.press(TAB);
    assertThat(focused()).isEqualTo("w1"); // Tab has moved on to the next node.
  }

  @Test
  void aSwarmWithThirtyThousandTasksStaysUsable() {
    for (int i = 0; i < 10; i++) {
      create("svc-" + i, "app", 3000);
    }
    assertThat(
            swarm.await(
                view ->
                    view.tasks().stream().filter(task -> task.status().isReady()).count() == 30_000,
                Duration.ofSeconds(120)))
        .isTrue();
    open();
    await("document.querySelector('#summary').textContent.includes('30000 tasks running')");
    assertThat(browser.run("return document.querySelectorAll('*').length").asInt())
        .isLessThan(15_000);
    browser.screenshot("large.png");

    browser.run(
        "const filter = document.querySelector('#filter'); filter.value = 'svc-3.1234';"
            + " filter.dispatchEvent(new Event('input'))");
    await("document.querySelectorAll('#nodes > li:not([hidden]) .tile').length === 1");
    swarm.services().scale("svc-3", 1);
    await("document.querySelectorAll('#nodes > li:not([hidden])').length === 0");
  }
}
