package io.swarm4j.examples.apps;

import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmTask;

/**
 * A sample application for demonstrating rolling updates. It exists in several versions, and {@code
 * GET /} returns the version number.
 */
record Payroll(int version) implements JvmImage {

  @Override
  public void run(JvmTask task) throws Exception {
    task.out().println("payroll, version " + version);
    new Site(task, "payroll")
        .page("/", request -> Reply.text("payroll version " + version + " - " + task.name()))
        .serve();
  }
}
