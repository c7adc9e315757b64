package io.swarm4j.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * A test listener that appends to two files in the module's build directory when a test plan
 * finishes. {@code features.txt} has one line per covered feature, with its id, a tab and the
 * passing tests. {@code skipped-tests.txt} exists only if tests were skipped or aborted, and fails
 * the build if {@code CI=true}. Several JVMs may write at the same time. The build deletes both
 * files before a module's tests start.
 *
 * <p>The system property {@code swarm4j.build.directory} names the directory. Without it, as in an
 * IDE, nothing is written.
 */
public final class FeatureReport implements TestExecutionListener {

  private final Path folder;
  private final Map<String, Set<String>> passed = new TreeMap<>();
  private final Map<String, Set<String>> failed = new TreeMap<>();
  private final Set<String> skipped = new TreeSet<>();

  /** Creates a report that writes to the directory in the system property. */
  public FeatureReport() {
    this(Path.of(System.getProperty("swarm4j.build.directory", "")));
  }

  FeatureReport(Path folder) {
    this.folder = folder;
  }

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    passed.clear();
    failed.clear();
    skipped.clear();
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    skipped.add(test.getUniqueId() + ": " + reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == Status.ABORTED) {
      String reason = result.getThrowable().map(Throwable::getMessage).orElse("aborted");
      skipped.add(test.getUniqueId() + ": " + reason);
    } else if (test.isTest() && test.getSource().orElse(null) instanceof MethodSource method) {
      String name = method.getJavaClass().getName() + "#" + method.getMethodName();
      var outcomes = result.getStatus() == Status.SUCCESSFUL ? passed : failed;
      for (String id : Features.of(method)) {
        outcomes.computeIfAbsent(id, key -> new TreeSet<>()).add(name);
      }
    }
  }

  @Override
  public void testPlanExecutionFinished(TestPlan plan) {
    if (folder.toString().isEmpty()) {
      return;
    }
    List<String> lines = new ArrayList<>();
    passed.forEach((id, tests) -> {
      // A parameterized test counts only if none of its invocations has failed.
      tests.removeAll(failed.getOrDefault(id, Set.of()));
      if (!tests.isEmpty()) {
        lines.add(id + "\t" + String.join(" ", tests));
      }
    });
    BuildFile.append(folder.resolve("features.txt"), lines);
    BuildFile.append(folder.resolve("skipped-tests.txt"), skipped);
  }
}
