package io.swarm4j.docker.internal.pod;

import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.internal.runtime.Losses;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Times;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the helpers and anchors of one swarm that have ended although the swarm did not stop
 * them. This class is thread-safe.
 */
final class PodLosses implements Losses {
  private static final Logger LOG = LoggerFactory.getLogger(PodLosses.class);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);
  private static final Duration RECONNECT_LIMIT = Duration.ofSeconds(20);
  private static final long POLL_MILLIS = 50;

  private final List<Loss> losses = new CopyOnWriteArrayList<>();
  private final Map<HelperContainer, Watched> helpers = new LinkedHashMap<>();
  private volatile @Nullable Anchor anchor;
  private volatile Supplier<Set<TaskId>> tasksWithoutHelper = Set::of;
  private volatile boolean closing;

  private record Watched(String user, Supplier<Set<TaskId>> tasks) {}

  /**
   * Watches a helper until it ends.
   *
   * @param user the name of the task or service that the helper serves
   * @param tasks returns the tasks that lose their network with the helper
   */
  void watch(HelperContainer helper, String user, Supplier<Set<TaskId>> tasks) {
    synchronized (this) {
      helpers.put(helper, new Watched(user, tasks));
    }
    Callbacks.thenAccept(helper.ended(), _ -> collect());
  }

  /**
   * Includes the anchor in the checks.
   *
   * @param withoutHelper returns the tasks for which only the anchor shows a loss of the engine
   */
  void watch(Anchor watched, Supplier<Set<TaskId>> withoutHelper) {
    anchor = watched;
    tasksWithoutHelper = withoutHelper;
  }

  /** Records the loss of the anchor or of the whole engine. */
  void ofEngine(String cause) {
    add(cause, tasksWithoutHelper.get());
  }

  private void add(String cause, Set<TaskId> tasks) {
    if (!closing) {
      losses.add(new Loss(cause, tasks));
      LOG.warn("{}", cause);
    }
  }

  /** Records the helpers that are lost, and returns those that still run. */
  private synchronized List<HelperContainer> collect() {
    for (HelperContainer helper : List.copyOf(helpers.keySet())) {
      Watched watched = helper.ended().isDone() ? helpers.remove(helper) : null;
      if (watched != null && helper.isLost()) {
        add(
            "the helper container of "
                + watched.user()
                + " has ended, since it was killed, the container engine restarted or the connection to"
                + " the engine broke",
            watched.tasks().get());
      }
    }
    return List.copyOf(helpers.keySet());
  }

  @Override
  public List<Loss> known() {
    return List.copyOf(losses);
  }

  @Override
  public List<Loss> verified() {
    Anchor watched = anchor;
    if (watched == null || closing) {
      return known();
    }
    boolean interrupted = Thread.interrupted();
    try {
      List<HelperContainer> all = new ArrayList<>(collect());
      HelperContainer contact = watched.contact();
      if (contact != null) {
        all.add(contact);
      }
      awaitAnswers(all);
      collect();
      awaitAnchor(watched);
    } catch (InterruptedException stop) {
      interrupted = true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    return known();
  }

  private static void awaitAnswers(List<HelperContainer> all) throws InterruptedException {
    try {
      CompletableFuture.allOf(
              all.stream().map(HelperContainer::ping).toArray(CompletableFuture<?>[]::new))
          .get(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException unanswered) {
      // A helper that has ended is collected next. A helper that is merely slow is not lost.
      LOG.debug("a helper container has not answered", unanswered);
    }
  }

  /** Waits until a reconnection has shown whether the anchor kept running. */
  private void awaitAnchor(Anchor watched) throws InterruptedException {
    for (long polls = RECONNECT_LIMIT.toMillis() / POLL_MILLIS; losses.isEmpty(); polls--) {
      HelperContainer contact = watched.contact();
      if (closing || contact == null || !contact.ended().isDone()) {
        return;
      } else if (polls == 0) {
        ofEngine("the container engine has become unreachable");
      }
      Times.sleep(POLL_MILLIS);
    }
  }

  /** Ignores all further losses, because the swarm is about to remove its containers. */
  void prepareToClose() {
    closing = true;
  }
}
