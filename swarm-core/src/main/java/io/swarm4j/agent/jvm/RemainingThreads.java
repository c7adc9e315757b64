package io.swarm4j.agent.jvm;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of the threads that outlive the tasks of one runtime, once for each service and kind of
 * thread. This class is thread-safe.
 */
final class RemainingThreads {
  private static final Logger LOG = LoggerFactory.getLogger(RemainingThreads.class);
  private static final int MAX_REMEMBERED = 1000;

  private final Set<String> reported = new HashSet<>();

  synchronized void report(String service, List<Thread> threads) {
    if (reported.size() > MAX_REMEMBERED) {
      reported.clear();
    }
    List<String> names = threads.stream().map(Thread::getName).toList();
    if (reported.addAll(
        names.stream().map(name -> service + "/" + name.replaceAll("\\d+", "")).toList())) {
      LOG.warn(
          "a task of {} has ended, and the threads {} that were started during the task keep"
              + " running. If they belong to the application or a library, nothing needs to be"
              + " done. If they work only for this task, start that work with JvmTask.spawn, so"
              + " that it ends with the task",
          service,
          names);
    }
  }
}
