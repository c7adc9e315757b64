package io.swarm4j.engine.internal.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the slider and the address always name the time that the page shows. */
class DashboardTimeTest extends PageInBrowser {
  private static final String END = "\uE010";
  private static final String HOME = "\uE011";
  private static final String LAYOUT =
      "return JSON.stringify(['moment', 'earlier', 'later', 'now'].map(id => document.getElementById(id).getBoundingClientRect()))";

  private void openWithMarks() {
    open("");
    browser.await("return document.querySelectorAll('#marks i').length > 0");
  }

  private void assertShowsThePresent(int replicas) {
    swarm.services().scale("web", replicas);
    browser.awaitText("#services .count", "^" + replicas + "/" + replicas + "$");
    assertThat(browser.text("#shown-time")).isEqualTo("now");
    assertThat(browser.text(".connection")).isEqualTo("live");
    assertThat(browser.run("return location.search").asText()).isEmpty();
  }

  private void awaitTheStart() {
    browser.awaitText("#shown-time", "the start of the history$");
    browser.awaitText("#no-services", "No services yet");
    assertThat(browser.text(".connection")).isEqualTo("past");
  }

  @Test
  void theEndsOfTheSliderAreTheStartOfTheHistoryAndThePresent() {
    run(ServiceSpec.of("web", "app"));
    openWithMarks();

    browser.mouse(
        browser.moveTo("#moment", 0.5), Browser.DOWN, browser.moveTo("#earlier", 0), Browser.UP);
    awaitTheStart();
    assertThat(browser.text(".notice")).isEmpty();
    browser.mouse(
        browser.moveTo("#moment", 0.5), Browser.DOWN, browser.moveTo("#later", 0.9), Browser.UP);
    assertShowsThePresent(2);

    browser.press(HOME);
    awaitTheStart();
    browser.press(END);
    assertShowsThePresent(3);
  }

  @Test
  void draggingMovesNothingButTheThumb() {
    run(ServiceSpec.of("a-service-with-a-long-name-such-as-generators-give", "app"));
    for (int width : new int[] {1280, 390}) {
      browser.show(width, "light");
      openWithMarks();
      String layout = browser.run(LAYOUT).asText();

      browser.mouse(
          browser.moveTo("#moment", 0.9), Browser.DOWN, browser.moveTo("#moment", 0.6), Browser.UP);
      browser.awaitText("#shown-time", "ago");
      assertThat(browser.run(LAYOUT).asText()).isEqualTo(layout);
      browser.run(
          "document.querySelector('#now').click(); document.querySelector('#earlier').click()");
      browser.awaitText("#shown-time", "generators-give was created");

      assertThat(browser.run(LAYOUT).asText()).isEqualTo(layout);
      assertThat(browser.run("return document.querySelector('#moment').offsetWidth").asInt())
          .isGreaterThan(width * 2 / 3);
      browser.screenshot("slider-" + width + ".png");
    }
  }

  @Test
  void aCopiedAddressOpensTheSameTime() {
    run(ServiceSpec.of("web", "app").withReplicas(2));
    swarm.services().scale("web", 4);
    open("");
    browser.awaitText("#events", "service web was changed");
    browser.run("for (let i = 0; i < 2; i++) document.querySelector('#earlier').click()");
    browser.awaitText("#shown-time", "service web was created");
    String query = browser.run("return location.search").asText();

    open(query);

    browser.awaitText("#shown-time", "service web was created");
    browser.awaitText("#services .count", "^0/2$");
    assertThat(browser.run("return location.search").asText()).isEqualTo(query);
    assertThat(browser.text("#events")).doesNotContain("was changed");
  }

  @Test
  void aTaskInThePastHasOnlyEarlierStepsAndOutput() {
    run(ServiceSpec.of("web", "talker"));
    String panel = panelOfTask("web.1");
    String then = now();
    steps.release();
    open(panel);
    browser.awaitText("#output", "afterwards");
    swarm.tasks().kill("web.1").toCompletableFuture().join();
    browser.awaitText("#timeline", "failed");

    open(then + panel);

    browser.awaitText("#timeline", "is running");
    browser.awaitText("#output", "line 1");
    assertThat(browser.text("dialog"))
        .contains("as it was at")
        .doesNotContain("failed", "afterwards");
    screenshots("past-task");
  }

  @Test
  void thePastSaysThatItLeavesOutTheServicesOfTenants() {
    swarm.scopes().create("acme", ScopeQuota.NONE).services().create(ServiceSpec.of("web", "app"));
    open("");
    browser.awaitText("#services", "acme/web\\s+1/1");

    open(now());

    browser.awaitText(".notice", "services of tenants are left out");
  }

  @Test
  void aTimeOutsideOfTheHistoryShowsTheNearestStateAndSaysSo() {
    run(ServiceSpec.of("web", "app"));

    for (String early : List.of("2001-01-01T00:00:00+02:00", "-000100-01-01T00:00:00Z")) {
      open("?at=" + early);
      awaitTheStart();
      assertThat(browser.text(".notice")).contains("does not reach back to");
    }
    screenshots("too-early");

    open("?at=2999-01-01T00:00:00Z");
    browser.awaitText(".notice", "is in the future, so this is the present");
    assertShowsThePresent(2);

    open("?at=<b>soon</b>");
    browser.awaitText(".notice", "no valid time, so this is the present");
    assertShowsThePresent(3);
  }

  @Test
  void anUnknownObjectShowsTheSwarmAndSaysSo() {
    run(ServiceSpec.of("web", "app"));

    for (String fragment :
        List.of("#task/nobody", "#task/..", "#node/" + "0".repeat(25), "#what/ever", "#service")) {
      open(fragment);
      browser.awaitText(".notice", "names an unknown .*, so this is the whole swarm");
      browser.awaitText("#services .count", "1/1");
      assertThat(browser.text("dialog")).isEmpty();
    }
  }

  @Test
  void anObjectOfAnotherTimeLinksToItsNearestState() {
    String before = now();
    String panel = run(ServiceSpec.of("web", "app"));
    swarm.services().remove("web");

    open(before + panel);
    browser.awaitText("dialog", "did not exist yet[^]*first state");
    browser.run("document.querySelector('#panel-facts a').click()");
    browser.awaitText("#panel-state", "0 of 1 tasks ready");

    open(panel);
    browser.awaitText("dialog", "is gone[^]*last state");
    browser.run("document.querySelector('#panel-facts a').click()");
    browser.awaitText("#panel-state", "1 of 1 tasks ready");
  }
}
