package io.swarm4j.engine.internal.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that the page works in many tabs, and says what it leaves out. */
class DashboardLimitsTest extends PageInBrowser {

  @Test
  void tenVisibleTabsFollowTheSwarmAndTheOutputOfTheirTasks() {
    run(ServiceSpec.of("web", "talker").withReplicas(10));
    List<String> windows = new ArrayList<>();
    for (int slot = 1; slot <= 10; slot++) {
      windows.add(browser.newWindow());
      open(panelOfTask("web." + slot));
      browser.awaitText("#output", "line 1");
    }

    steps.release(10);
    run(ServiceSpec.of("later", "app"));

    for (String window : windows) {
      browser.switchTo(window);
      browser.awaitText("#output", "line 1\\n.*afterwards$");
      browser.awaitText("#summary", "2 services, 11 tasks running");
    }
    assertThat(swarm.audit().events()).as("one request for each log").hasSize(10);
  }

  @Test
  void shortenedOutputSaysHowMuchIsLeftOutAndStaysWhenItsTaskIsDeleted() {
    run(ServiceSpec.of("web", "talker").withEnv("LINES", "1500"));
    open(panelOfTask("web.1"));
    browser.awaitText("#output-note", "^500 earlier lines are left out");
    steps.release();
    browser.awaitText("#output-note", "^501 earlier lines are left out");

    swarm.services().remove("web");

    browser.awaitText("#panel-state", "this task is gone");
    browser.awaitText("#timeline", "was deleted");
    assertThat(browser.text("#output")).contains("line 502\n", "afterwards");
    assertThat(browser.text("#panel-title")).isEqualTo("web.1");
    screenshots("gone");
  }

  @Test
  void theWaitingTasksAndTheFilterSayWhatIsLeftOut() {
    create(ServiceSpec.of("web", "app").withReplicas(300).withConstraint("node.hostname==nowhere"));
    open("");
    browser.awaitText("#waiting-more", "^60 more waiting tasks are left out");
    screenshots("many-waiting");

    browser.run(
        "const filter = document.querySelector('#filter'); filter.value = 'zzz'; filter.dispatchEvent(new Event('input'))");

    browser.awaitText("main", "No service matches the filter[^]*No node matches the filter");
    assertThat(browser.text("main")).doesNotContain("No services yet");
  }

  @Test
  void aTaskNamesItsNodeInTheDetailsOfItsServiceButNotInThoseOfThatNode() {
    String service = run(ServiceSpec.of("web", "app").withConstraint("node.hostname==w1"));
    open("#node/" + swarm.nodes().get("w1").id());
    browser.awaitText("#panel-tasks small", "^app$");

    browser.run("location.hash = '" + service + "'");
    browser.awaitText("#panel-title", "^web$");
    assertThat(browser.text("#panel-tasks small")).isEqualTo("w1 · app");
  }

  @Test
  void aDoubleClickOpensTheDetailsAndALongLabelLeavesThemRoom() {
    swarm.nodes().update("m1", spec -> spec.withLabels(Map.of("k".repeat(90), "value")));
    open("");
    browser.awaitText("#nodes", "value");
    browser.mouse(browser.moveTo("#nodes h3 a", 0.5), Browser.DOWN, Browser.UP);
    browser.awaitText("#panel-title", "m1");

    // WebDriver cannot wait for the panel between the clicks, so the second one is dispatched here.
    String click =
        "const panel = document.querySelector('dialog'); panel.dispatchEvent(new MouseEvent('click', { clientX: 1, detail: ";
    assertThat(browser.run(click + "2 })); return panel.open").asBoolean()).isTrue();

    assertThat(browser.run("return document.querySelector('dd').offsetWidth").asInt())
        .isGreaterThan(300);
    screenshots("long-label");
    assertThat(browser.run(click + "1 })); return panel.open").asBoolean()).isFalse();
  }
}
