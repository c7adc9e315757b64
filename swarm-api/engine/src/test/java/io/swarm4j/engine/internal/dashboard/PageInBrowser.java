package io.swarm4j.engine.internal.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.engine.LivePage;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import io.swarm4j.testing.Surroundings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests that open the live page of an embedded swarm in a headless browser. */
@Timeout(180)
@Tag("integration")
@Tag("engines")
abstract class PageInBrowser {
  static final Duration LIMIT = Duration.ofSeconds(60);

  /** Each permit lets one task of the image {@code step} complete. */
  final Semaphore steps = new Semaphore(0);

  /** Each permit lets one task of the image {@code crashes} fail. */
  final Semaphore crashes = new Semaphore(0);

  Swarm swarm;
  Browser browser;
  private LivePage page;

  @BeforeEach
  void start(@TempDir Path folder) {
    Surroundings.require(Browser.isInstalled(), "chromium and chromedriver on the search path");
    swarm =
        Swarm.builder()
            .workers(2)
            .network(false)
            .image("app", task -> task.awaitStop())
            .image("step", task -> steps.acquire())
            .image(
                "crashes",
                task -> {
                  crashes.acquire();
                  throw new IllegalStateException("crashed");
                })
            .image(
                "talker",
                task -> {
                  int lines = Integer.parseInt(task.env().getOrDefault("LINES", "1"));
                  for (int i = 1; i <= lines; i++) {
                    task.out().println("line " + i);
                  }
                  steps.acquire();
                  task.out().println("afterwards");
                  task.awaitStop();
                })
            .start();
    page = LivePage.open(swarm, 0);
    browser = Browser.start(folder);
  }

  @AfterEach
  void stop() {
    if (browser != null) {
      browser.close();
    }
    if (page != null) {
      page.close();
      swarm.close();
    }
  }

  /** Loads the page with the given query and fragment. */
  void open(String rest) {
    browser.open("about:blank");
    browser.open(page.uri() + rest);
  }

  /** Creates a service, waits until it has converged, and returns the fragment of its panel. */
  String run(ServiceSpec spec) {
    String panel = create(spec);
    swarm.services().awaitConverged(spec.name(), LIMIT);
    return panel;
  }

  /** Creates a service, and returns the fragment of its panel. */
  String create(ServiceSpec spec) {
    swarm.services().create(spec);
    return "#service/" + swarm.services().get(spec.name()).id();
  }

  String panelOfTask(String name) {
    return "#task/" + swarm.tasks().get(name).id();
  }

  /** Returns the query that leads back to the current time. */
  String now() {
    return "?at=" + swarm.time().now();
  }

  void await(Predicate<View> condition) {
    assertThat(swarm.await(condition, LIMIT)).isTrue();
  }

  void awaitTasks(TaskState state, int count) {
    await(view -> view.tasks().stream().filter(task -> task.state() == state).count() == count);
  }

  /** Saves screenshots at the widths of a phone and a desktop. */
  void screenshots(String name) {
    for (int width : new int[] {390, 1280}) {
      browser.show(width, "light");
      browser.screenshot(name + "-" + width + ".png");
    }
  }
}
