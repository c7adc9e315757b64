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

  /** Reports the threads of the executors that the task has created, and all other threads. */
  synchronized void report(String service, List<Thread> ofOwnExecutors, List<Thread> others) {
    if (reported.size() > MAX_REMEMBERED) {
      reported.clear();
    }
    List<String> own = ofOwnExecutors.stream().map(Thread::getName).toList();
    if (isNew(service, own)) {
      LOG.warn(
          "an executor that {} has created outlives its lease with the threads {};"
              + " pass the executor to task().own, so that its work ends before a successor starts",
          service,
          own);
    }
    List<String> names = others.stream().map(Thread::getName).toList();
    if (isNew(service, names)) {
      LOG.warn(
          "a task of {} has ended, and the threads {} that were started during the task keep"
              + " running. If they belong to the application or a library, nothing needs to be"
              + " done. If they work only for this task, start that work with JvmTask.spawn, so"
              + " that it ends with the task",
          service,
          names);
    }
  }

  private boolean isNew(String service, List<String> names) {
    return reported.addAll(
        names.stream().map(name -> service + "/" + name.replaceAll("\\d+", "")).toList());
  }
}
