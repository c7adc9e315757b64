package io.swarm4j.engine.internal.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Checks that the page judges services as the swarm does, in the present and in the past. */
class DashboardJudgementsTest extends PageInBrowser {

  private void awaitHeading(String tone, String text) {
    browser.awaitText("#panel-state[data-tone=" + tone + "]", text);
  }

  @Test
  void allTasksAreCurrentAfterARollback() {
    UpdatePolicy policy =
        UpdatePolicy.DEFAULT
            .withFailureAction(UpdatePolicy.FailureAction.ROLLBACK)
            .withMonitor(Duration.ofMillis(200));
    String panel =
        run(
            ServiceSpec.of("web", "app")
                .withReplicas(5)
                .withUpdate(policy)
                .withRollback(policy.withFailureAction(UpdatePolicy.FailureAction.PAUSE)));
    open(panel);

    swarm.services().update("web", spec -> spec.withImage("missing"));

    browser.awaitText("#rollout-state", "^rollback completed · 5 of 5 are current");
    awaitHeading("good", "5 of 5 tasks ready");
    browser.awaitText("#panel-facts", "it keeps its former spec: update rolled back");
    screenshots("rollback");

    String then = now();
    swarm.services().update("web", spec -> spec.withEnv("A", "1").withReplicas(1));
    open(then + panel);
    browser.awaitText("#rollout-state", "^rollback completed · 5 of 5 are current");
  }

  @Test
  void scalingDuringAnUpdateMakesNoTaskOld() {
    String panel = run(ServiceSpec.of("web", "app").withReplicas(4));
    UpdatePolicy slow =
        UpdatePolicy.DEFAULT.withDelay(Duration.ofSeconds(1)).withMonitor(Duration.ofMillis(200));
    open(panel);
    swarm.services().update("web", spec -> spec.withEnv("A", "1").withUpdate(slow));
    Predicate<Task> isUpdated = task -> task.specVersion() == 2 && task.status().isServing();
    await(view -> view.tasks().stream().anyMatch(isUpdated));
    String early =
        "?at="
            + Collections.min(
                swarm.view().tasks().stream()
                    .filter(isUpdated)
                    .map(task -> task.meta().updatedAt())
                    .toList());

    swarm.services().scale("web", 5);

    browser.awaitText("#rollout-state", "completed · 5 of 5 are current");
    open(early + panel);
    browser.awaitText("#rollout-state", "1 of 4 is current");
    browser.await(
        "return document.querySelectorAll('#rollout-slots [data-version=old]').length === 3");
    awaitHeading("busy", "4 of 4 tasks ready");
    screenshots("past-rollout");
  }

  @Test
  void aHeldReleaseHasOldTasksAndACanary() {
    UpdatePolicy held = UpdatePolicy.DEFAULT.withCanaries(1).withMonitor(Duration.ofMillis(200));
    open(run(ServiceSpec.of("web", "app").withReplicas(2).withUpdate(held)));

    swarm.services().update("web", spec -> spec.withEnv("A", "1"));

    assertThat(swarm.services().await("web", LIMIT).isHeld()).isTrue();
    browser.awaitText("#rollout", "0 of 2 are current[^]*1 old[^]*2 old[^]*canary");
    awaitHeading("busy", "2 of 2 tasks ready");
  }

  @Test
  void aJobCountsItsCompletions() {
    String panel =
        create(ServiceSpec.of("batch", "step").withMode(new ServiceMode.ReplicatedJob(3, 3)));
    steps.release(1);
    awaitTasks(TaskState.COMPLETE, 1);
    String early = now();
    steps.release(2);

    open("");
    browser.awaitText("#services [data-tone=good] .count", "^3/3 completed$");
    open(early + panel);
    awaitHeading("busy", "1 of 3 tasks completed");
    browser.awaitText("#panel-facts", "run 1 is in progress");
  }

  @Test
  void aGlobalServiceWithoutANodeHasAProblem() {
    String panel =
        create(
            ServiceSpec.of("agent", "app")
                .withMode(new ServiceMode.Global())
                .withConstraint("node.labels.gpu==yes"));
    String early = now();
    open("");
    browser.awaitText("#services [data-tone=bad] .trouble", "no node satisfies .*gpu==yes");

    swarm.nodes().update("w1", spec -> spec.withLabels(Map.of("gpu", "yes")));

    browser.awaitText("#services [data-tone=good] .count", "^1/1$");
    open(early + panel);
    awaitHeading("bad", "0 of 0");
    browser.awaitText("#panel-facts", "no node satisfies");
  }

  @Test
  void aGlobalJobWithoutANodeHasAProblem() {
    create(
        ServiceSpec.of("sweep", "step")
            .withMode(new ServiceMode.GlobalJob())
            .withConstraint("node.labels.gpu==yes"));
    open("");
    browser.awaitText("#services [data-tone=bad] .trouble", "no node satisfies .*gpu==yes");

    steps.release();
    swarm.nodes().update("w1", spec -> spec.withLabels(Map.of("gpu", "yes")));
    browser.awaitText("#services [data-tone=good] .count", "^1/1 completed$");
  }

  @Test
  void aCrashLoopShowsBetweenTheCrashesUntilATaskKeepsRunning() {
    RestartPolicy quick = RestartPolicy.DEFAULT.withDelay(Duration.ofMillis(100));
    create(ServiceSpec.of("web", "crashes").withRestart(quick));
    crashes.release(2);
    awaitTasks(TaskState.FAILED, 2);
    awaitTasks(TaskState.RUNNING, 1);
    // The third task has just started at this time, so it has not yet outlived the second one.
    String between = "?at=" + swarm.tasks().get("web.1").meta().updatedAt();

    open("");
    browser.awaitText("#services [data-tone=good] .count", "^1/1$");

    open(between);
    browser.awaitText("#services [data-tone=bad] .count", "^0/1$");
    browser.awaitText("#services .trouble", "^crash loop of 1 replica");
    browser.awaitText("#nodes .tile[data-tone=bad]", "running: crash loop");
    screenshots("crash-loop");

    swarm.services().remove("web");
    create(ServiceSpec.of("slow", "crashes").withRestart(quick.withDelay(Duration.ofSeconds(2))));
    crashes.release(1000);
    open("");
    browser.awaitText("#services [data-tone=bad] .trouble", "^crash loop of 1 replica");
  }

  @Test
  void theReasonOfAWaitingTaskFollowsTheNodes() {
    create(ServiceSpec.of("train", "app").withConstraint("node.labels.gpu==yes"));
    await(view ->
        view.tasks().stream()
            .anyMatch(task -> task.status().reason() instanceof Reason.NoSuitableNode));
    String panel = panelOfTask("train.1");
    String early = now();
    open(panel);
    browser.awaitText("#panel-facts", "not on w1\\s.*has none");

    swarm.nodes().update("w1", spec -> spec.withLabels(Map.of("gpu", "true")));

    browser.awaitText("#panel-facts", "not on w1\\s.*true");
    screenshots("waiting");
    open(early + panel);
    browser.awaitText("#panel-facts", "not on w1\\s.*has none");
  }

  @Test
  void aTaskOnALostNodeDatesTheOutageFromTheNode() {
    run(ServiceSpec.of("web", "app").withConstraint("node.hostname==w1"));
    String panel = panelOfTask("web.1");
    open(panel);

    swarm.nodes().halt("w1");

    await(view -> view.nodes().stream().anyMatch(node -> node.status().state() == NodeState.DOWN));
    String since =
        "new Date('" + swarm.nodes().get("w1").status().since() + "').toLocaleTimeString()";
    String expected = browser.run("return " + since).asText();
    awaitHeading("bad", "last seen running; its node is down since .*" + expected);
    browser.awaitText("#panel-facts", "waiting for a report from w1, since .*" + expected);
  }
}
