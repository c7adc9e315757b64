package io.swarm4j.examples.apps;

import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmTask;
import java.time.Duration;

/**
 * A sample application that takes a given time to exit after a stop request. It is killed earlier
 * if its stop grace period is shorter.
 */
record SlowStop(Duration takes) implements JvmImage {

  @Override
  public void run(JvmTask task) throws InterruptedException {
    task.awaitStop();
    task.out().println("received a stop request; stopping takes " + takes.toSeconds() + " s");
    Thread.sleep(takes.toMillis());
    task.out().println("stopped");
  }
}
