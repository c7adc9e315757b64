package io.swarm4j.internal.assembly;

import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.ThreadStarts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts down all managers in this JVM concurrently. If they were closed one after another, the
 * remaining managers would briefly elect new leaders.
 */
record MemberGroup(SwarmOptions options, List<ManagerAssembly> members) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberGroup.class);
  private static final Duration REST_LIMIT = Duration.ofSeconds(2);

  @Override
  public void close() {
    stopReconcilers();
    if (options.time() instanceof VirtualTime) {
      List<ManagerAssembly> reversed = new ArrayList<>(members);
      java.util.Collections.reverse(reversed);
      reversed.forEach(Closeables::quietly);
      return;
    }
    ThreadFactory threads = options.time().newThreads("swarm-" + options.name() + "-close");
    List<Thread> closing = new ArrayList<>();
    for (ManagerAssembly member : members) {
      Thread thread = threads.newThread(() -> Closeables.quietly(member));
      ThreadStarts.startOrWait(thread, options.time());
      closing.add(thread);
    }
    for (Thread thread : closing) {
      join(thread);
    }
  }

  /**
   * Stops all managers from making further changes of their own, and waits briefly for pending
   * commits. Without this step, a manager that becomes leader during the shutdown would start its
   * reconcilers, and their changes could no longer be committed.
   */
  private void stopReconcilers() {
    CompletableFuture<?>[] resting =
        members.stream()
            .map(member -> member.manager().rest().toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    try {
      new Waiting(options.time()).join(CompletableFuture.allOf(resting), REST_LIMIT);
    } catch (UnavailableException undecided) {
      LOG.debug("the swarm is closing while changes are still being committed", undecided);
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
