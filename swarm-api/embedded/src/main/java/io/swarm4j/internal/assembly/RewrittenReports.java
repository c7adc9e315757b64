package io.swarm4j.internal.assembly;

import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToManager.TaskReport;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A link from an agent to the leader that changes the reported statuses of tasks.
 *
 * @param rewrite returns the report to send, or null to leave the task out
 */
record RewrittenReports(Managers.Link link, Function<TaskReport, @Nullable TaskReport> rewrite)
    implements Managers.Link {

  static Managers of(Managers managers, Function<TaskReport, @Nullable TaskReport> rewrite) {
    return (receiver, closed) -> new RewrittenReports(managers.connect(receiver, closed), rewrite);
  }

  @Override
  public void send(ToManager message) {
    link.send(
        message instanceof ToManager.Report report
            ? new ToManager.Report(
                report.session(),
                report.sequence(),
                report.tasks().stream().map(rewrite).filter(Objects::nonNull).toList(),
                report.description(),
                report.usage())
            : message);
  }

  @Override
  public void close() {
    link.close();
  }
}
