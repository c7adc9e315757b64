package io.swarm4j.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.swarm4j.Swarm;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Generates, compiles and runs a test class for each kind of test, each place of the annotation and
 * each way to run tests. Each cell checks which swarm its tests get, and which faults are in force.
 * By default, each kind meets each place and each of five columns at least once. {@code
 * -Dswarm4j.table=all} runs all combinations, which takes many minutes.
 */
@Tag("slow")
@Tag("jvms")
class KindsOfTestsTest {
  private static final String JUPITER = "junit.jupiter.execution.";

  private static final boolean ALL = "all".equals(System.getProperty("swarm4j.table"));

  /** The kinds of tests and containers. Each of them runs the body of a test twice. */
  private enum Kind {
    PLAIN("", "ON @Test void a(Swarm s) { BODY } ON @Test void b(Swarm s) { BODY }"),
    REPEATED("", "ON @RepeatedTest(2) void a(Swarm s) { BODY }"),
    PARAMETERIZED(
        "", "ON @ParameterizedTest @ValueSource(ints = {1, 2}) void a(int n, Swarm s) { BODY }"),
    TEMPLATE("", "@TestTemplate @ExtendWith(TableProbe.Twice.class) ON void a(Swarm s) { BODY }"),
    FACTORY(
        "",
        """
        ON @TestFactory List<DynamicNode> a(Swarm s) {
          return List.of(
              DynamicTest.dynamicTest("a", () -> { BODY }),
              DynamicContainer.dynamicContainer("b", List.of(DynamicTest.dynamicTest("c", () -> { BODY }))));
        }\
        """),
    NESTED("", "@Nested class Inner { @RepeatedTest(2) ON void a(Swarm s) { BODY } }"),
    PARAMETERIZED_CLASS(
        "@ParameterizedClass @ValueSource(ints = {1, 2})",
        "@Parameter int n; INVOCATION ON @Test void a(Swarm s) { BODY }"),
    CLASS_TEMPLATE(
        "@ClassTemplate @ExtendWith(TableProbe.Twice.class)", "ON @Test void a(Swarm s) { BODY }");

    final String onClass;
    final String members;

    Kind(String onClass, String members) {
      this.onClass = onClass;
      this.members = members;
    }
  }

  private enum Place {
    METHOD,
    COMPOSED_ON_METHOD,
    CLASS,
    BASE_CLASS,
    COMPOSED_ON_CLASS;

    boolean isMethod() {
      return this == METHOD || this == COMPOSED_ON_METHOD;
    }
  }

  /** How a build tool divides the classes into executions of one launcher session. */
  private enum Launch {
    TOGETHER,
    FORK,
    RERUN
  }

  private record Column(
      boolean shared, boolean spring, boolean parallel, boolean separateThread, Launch launch) {}

  private static Stream<Column> columns() {
    if (ALL) {
      return Stream.of(Launch.values())
          .flatMap(launch ->
              IntStream.range(0, 16)
                  .mapToObj(
                      n -> new Column((n & 1) > 0, (n & 2) > 0, (n & 4) > 0, (n & 8) > 0, launch)));
    }
    return Stream.of(
        new Column(false, false, false, false, Launch.TOGETHER),
        new Column(false, false, true, true, Launch.TOGETHER),
        new Column(false, true, false, true, Launch.RERUN),
        new Column(true, true, false, false, Launch.FORK),
        new Column(true, true, true, true, Launch.RERUN));
  }

  private record Cell(String name, Kind kind, Place place, Column column) {
    /** Two classes use a shared swarm. */
    List<String> classes() {
      return column.shared() && !place.isMethod()
          ? List.of(name + "$A", name + "$B")
          : List.of(name + "$A");
    }

    String source() {
      // Parallel swarms cannot give one property different values.
      boolean constant = column.parallel() && place.isMethod() && !column.spring();
      String annotation =
          "@SwarmTest(kind = SwarmTest.Kind.IN_JVM, workers = 0, shared = %s, properties = \"table.%s=%s\", setup = Setup.class)"
              .formatted(column.shared(), name, constant ? "1" : "${@proxy}");
      String onClass =
          (column.spring() ? "@SpringJUnitConfig(Bean.class) " : "")
              + kind.onClass
              + (place == Place.CLASS
                  ? annotation
                  : place == Place.COMPOSED_ON_CLASS ? "@Composed" : "");
      String enclosing =
          place.isMethod() ? "" : kind == Kind.PARAMETERIZED_CLASS ? ", 1, 2" : ", 1";
      String members =
          (place.isMethod()
                  ? ""
                  : "@BeforeAll static void all(Swarm s) { TableProbe.scope(s, 1); }")
              + "@BeforeEach void each(Swarm s) { TableProbe.scope(s, 3"
              + enclosing
              + "); }"
              + kind.members
                  .replace(
                      "INVOCATION",
                      place.isMethod()
                          ? ""
                          : "@BeforeParameterizedClassInvocation(injectArguments = false) static void one(Swarm s) { TableProbe.scope(s, 2, 1); }")
                  .replace(
                      "ON ",
                      place == Place.METHOD ? annotation : place.isMethod() ? "@Composed " : "")
                  .replace(
                      "BODY",
                      "TableProbe.test(\"%s\", s, %s); TableProbe.scope(s, 4%s, 3);"
                          .formatted(
                              name,
                              column.spring()
                                  ? "bean.port"
                                  : "Integer.getInteger(\"table." + name + "\")",
                              enclosing));
      return """
      class %1$s {
        static class Bean { @Value("${table.%1$s:0}") int port; }
        @Retention(RetentionPolicy.RUNTIME) %2$s @interface Composed {}
        %3$s abstract static class Base { @Autowired Bean bean; }
        %4$s @Timeout(120) static class A extends Base { %5$s }
        %4$s @Timeout(120) static class B extends Base { %5$s }
      }
      """
          .formatted(
              name, annotation, place == Place.BASE_CLASS ? annotation : "", onClass, members);
    }

    void check(List<Throwable> failures) {
      List<Swarm> swarms = TableProbe.SWARMS_BY_CELL.getOrDefault(name, List.of());
      if (place.isMethod() && (column.shared() || column.spring())) {
        assertThat(swarms).as("the bodies that have run").isEmpty();
        assertThat(failures)
            .isNotEmpty()
            .allSatisfy(failure ->
                assertThat(failure)
                    .isInstanceOf(ExtensionConfigurationException.class)
                    .hasMessageMatching(".*(on the class|annotate both).*"));
        return;
      }
      assertThat(failures).isEmpty();
      int executions = column.launch() == Launch.RERUN ? 2 : 1;
      int perExecution = place.isMethod() && kind != Kind.FACTORY ? 2 : 1;
      assertThat(swarms).as("the runs").hasSize(2 * classes().size() * executions);
      assertThat(swarms.stream().distinct())
          .as("the swarms")
          .hasSize(column.shared() ? 1 : perExecution * executions);
      swarms.forEach(
          swarm -> assertThatThrownBy(swarm.faults()::proxy).hasMessageContaining("closed"));
      assertThat(System.getProperty("table." + name)).isNull();
    }
  }

  @TestFactory
  @Timeout(240)
  Stream<DynamicNode> eachTestHasItsSwarmAndTheFaultsOfItsScopes(@TempDir Path folder) {
    List<Column> columns = columns().toList();
    return IntStream.range(0, columns.size())
        .mapToObj(index -> run(columns.get(index), index, folder));
  }

  private static DynamicNode run(Column column, int index, Path parent) {
    String prefix = "C" + index;
    List<Cell> cells = new ArrayList<>();
    int next = index;
    for (Kind kind : Kind.values()) {
      Place inTurn = Place.values()[next++ % Place.values().length];
      for (Place place :
          ALL
              ? EnumSet.allOf(Place.class)
              : EnumSet.of(inTurn, index == 0 ? Place.METHOD : inTurn)) {
        cells.add(new Cell(prefix + "_" + kind + "_ON_" + place + "_", kind, place, column));
      }
    }
    Map<String, List<Throwable>> failures = new ConcurrentHashMap<>();
    cells.forEach(cell -> failures.put(cell.name(), new CopyOnWriteArrayList<>()));
    Thread thread = Thread.currentThread();
    ClassLoader former = thread.getContextClassLoader();
    try (URLClassLoader loader = compile(cells, parent.resolve(prefix))) {
      thread.setContextClassLoader(loader);
      execute(
          column,
          cells.stream().flatMap(cell -> cell.classes().stream()).toList(),
          failures,
          parent);
    } catch (IOException failure) {
      throw new AssertionError(failure);
    } finally {
      thread.setContextClassLoader(former);
    }
    return dynamicContainer(
        column.toString(),
        cells.stream()
            .map(cell -> dynamicTest(cell.name(), () -> cell.check(failures.get(cell.name())))));
  }

  private static URLClassLoader compile(List<Cell> cells, Path folder) throws IOException {
    String head =
        """
        import io.swarm4j.Swarm;
        import io.swarm4j.junit.*;
        import java.lang.annotation.*;
        import java.util.List;
        import org.junit.jupiter.api.*;
        import org.junit.jupiter.api.extension.ExtendWith;
        import org.junit.jupiter.params.*;
        import org.junit.jupiter.params.provider.ValueSource;
        import org.springframework.beans.factory.annotation.*;
        import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

        class Setup implements SwarmSetup {
          public void inJvm(Swarm.Builder swarm) { swarm.faults(true); }
        }
        """;
    Path source =
        Files.writeString(
            Files.createDirectories(folder).resolve("Cells.java"),
            cells.stream().map(Cell::source).collect(Collectors.joining("", head, "")));
    String classPath = System.getProperty("java.class.path");
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath, source.toString()))
        .isZero();
    return new URLClassLoader(
        new URL[] {folder.toUri().toURL()}, KindsOfTestsTest.class.getClassLoader());
  }

  private static void execute(
      Column column, List<String> classes, Map<String, List<Throwable>> failures, Path reports) {
    List<List<String>> executions =
        switch (column.launch()) {
          case TOGETHER -> List.of(classes);
          case FORK -> classes.stream().map(List::of).toList();
          case RERUN -> List.of(classes, classes);
        };
    TestExecutionListener listener =
        new TestExecutionListener() {
          @Override
          public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            failures.forEach((cell, ofCell) ->
                result
                    .getThrowable()
                    .filter(
                        any -> test.getParentId().isEmpty() || test.getUniqueId().contains(cell))
                    .ifPresent(ofCell::add));
          }
        };
    // The build's listeners would report the plain twin of an annotated method as a skipped test.
    try (LauncherSession session =
        LauncherFactory.openSession(
            LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())) {
      for (List<String> selected : executions) {
        session
            .getLauncher()
            .execute(
                LauncherDiscoveryRequestBuilder.request()
                    .selectors(selected.stream().map(DiscoverySelectors::selectClass).toList())
                    .configurationParameter("swarm4j.reports", reports.toString())
                    .configurationParameter(JUPITER + "parallel.enabled", "" + column.parallel())
                    .configurationParameter(JUPITER + "parallel.mode.default", "concurrent")
                    .configurationParameter(JUPITER + "parallel.config.strategy", "fixed")
                    .configurationParameter(JUPITER + "parallel.config.fixed.parallelism", "4")
                    .configurationParameter(JUPITER + "timeout.lifecycle.method.default", "120 s")
                    .configurationParameter(
                        JUPITER + "timeout.thread.mode.default",
                        column.separateThread() ? "SEPARATE_THREAD" : "SAME_THREAD")
                    .build(),
                listener);
      }
    }
  }
}
