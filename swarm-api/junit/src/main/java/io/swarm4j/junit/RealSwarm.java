package io.swarm4j.junit;

import io.swarm4j.Faults;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.internal.runtime.Losses;
import io.swarm4j.internal.runtime.ProgramImages;
import io.swarm4j.internal.runtime.TrackedFaults;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.sim.FaultScript;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.time.AdjustableTime;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * The real swarm of a test method or test class. This class starts the swarm, deploys the test's
 * stack, and attaches a report to the exception of a failed test.
 */
final class RealSwarm implements AutoCloseable {
  private static final String REPORTS = "swarm4j.reports";
  private static final Set<Class<?>> OF_SIMULATOR =
      Set.of(SimulatedSwarm.class, FaultScript.class, VirtualTime.class);
  private static final String PROXY = "${@proxy}";
  private static final Pattern INVOCATION = Pattern.compile(":#(\\d+)]");

  private final Swarm swarm;
  private final @Nullable StackFile stack;
  private final @Nullable TrackedFaults faults;
  private final Losses losses;
  private final TaskLogs logs;
  private final FixedPorts ports;
  private final Map<String, String> properties;
  private volatile Instant testStart;
  private boolean hasFixedPorts;

  private RealSwarm(
      Swarm swarm, @Nullable StackFile stack, FixedPorts ports, Map<String, String> properties) {
    this.properties = properties;
    this.ports = ports;
    this.swarm = swarm;
    this.stack = stack;
    this.faults = faultsOf(swarm);
    if (faults != null) {
      faults.checkCallersWith(Step::refuseAbandonedThread);
    }
    this.losses = SwarmInternals.lossesOf(swarm);
    this.logs = new TaskLogs(swarm);
    this.testStart = swarm.time().now();
  }

  /**
   * Returns the swarm's fault injector, or null if fault injection is disabled. This method asks
   * the swarm instead of examining the test's declaration, because a {@link SwarmSetup} can also
   * enable fault injection.
   */
  private static @Nullable TrackedFaults faultsOf(Swarm swarm) {
    try {
      return (TrackedFaults) swarm.faults();
    } catch (SwarmException switchedOff) {
      return null;
    }
  }

  /**
   * Starts the swarm, deploys the test's stack and waits for it to converge. If the stack fails, a
   * report is attached to the exception and the swarm is closed.
   *
   * @param users the test's methods and constructors; fault injection is enabled if one of them has
   *     a {@link Faults} parameter
   */
  static RealSwarm start(
      SwarmTest test, ExtensionContext context, Stream<? extends Executable> users) {
    // Quarkus loads a test class and its libraries a second time. The thread's loader would then
    // find stand-ins and other services that belong to another copy of Swarm4J.
    Thread thread = Thread.currentThread();
    ClassLoader former = thread.getContextClassLoader();
    if (!seesThisCopy(former)) {
      thread.setContextClassLoader(context.getRequiredTestClass().getClassLoader());
    }
    try {
      return startAndDeploy(test, context, users);
    } finally {
      thread.setContextClassLoader(former);
    }
  }

  private static boolean seesThisCopy(@Nullable ClassLoader loader) {
    try {
      return Class.forName(Swarm.class.getName(), false, loader) == Swarm.class;
    } catch (ClassNotFoundException unknown) {
      return false;
    }
  }

  private static RealSwarm startAndDeploy(
      SwarmTest test, ExtensionContext context, Stream<? extends Executable> users) {
    Swarm.Builder builder =
        Swarm.builder()
            .time(new AdjustableTime())
            .queueInMemory()
            .managers(test.managers())
            .workers(test.workers())
            .faults(
                test.shared()
                    || Stream.of(test.properties()).anyMatch(entry -> entry.contains(PROXY))
                    || users.anyMatch(
                        user -> List.of(user.getParameterTypes()).contains(Faults.class)));
    SwarmSetup setup = SwarmRun.setup(test);
    boolean containers = usesContainers(test, context);
    Optional<StackFile> stack =
        StackFile.of(test, context.getRequiredTestClass(), true, containers)
            .map(file -> ExternalServers.apply(file, setup, builder));
    boolean onLocalhost =
        stack.isPresent()
            && (stack.get().isProject() || test.freePorts() || test.properties().length > 0);
    TestPrograms.of(test, stack).forEach(builder::image);
    if (containers) {
      builder.containers(stack.stream().map(StackFile::stack).toArray(Stack[]::new));
    } else {
      stack.ifPresent(file -> builder.standIns(file.stack()));
    }
    builder.publishOnLocalhost(onLocalhost);
    setup.inJvm(builder);
    boolean fixed =
        !test.freePorts() && stack.map(FixedPorts::of).filter(all -> !all.isEmpty()).isPresent();
    RealSwarm started;
    try (LocalPorts local = new LocalPorts(test)) {
      stack = stack.map(local::publish);
      Map<String, String> properties = local.properties(stack);
      started =
          new RealSwarm(builder.start(), stack.orElse(null), new FixedPorts(context), properties);
    }
    started.hasFixedPorts = fixed;
    try {
      started.properties.replaceAll((_, value) -> started.withProxyPort(value));
      if (onLocalhost) {
        // Locks the stack's published ports. A test normally waits for ports that are locked,
        // unless an enclosing context holds them. A swarm that tests share keeps its ports until
        // the whole test run ends, so the root context holds them and no test waits in vain.
        ExtensionContext holder = test.shared() ? context.getRoot() : context;
        started.ports.acquire(stack.orElseThrow(), holder.getUniqueId());
      }
      stack.ifPresent(file -> StackFile.print(file.deploy(started.swarm)));
      if (started.faults != null) {
        started.logs.follow();
      }
      stack.ifPresent(file -> file.await(started.swarm));
      return started;
    } catch (RuntimeException failure) {
      try (started) {
        started.attachReport(failure, context, _ -> true);
      }
      throw failure;
    }
  }

  private String withProxyPort(String value) {
    return value.contains(PROXY)
        ? value.replace(PROXY, "" + swarm.faults().proxy().getPort())
        : value;
  }

  /**
   * Checks whether a test asks for a real swarm instead of a simulated one.
   *
   * @param users the methods and constructors that can receive the swarm
   */
  static boolean isWanted(SwarmTest test, Stream<? extends Executable> users) {
    return test.containers() != SwarmTest.Containers.NEVER
        || switch (test.kind()) {
          case IN_JVM -> true;
          case SIMULATED -> false;
          case DETECTED ->
              (!test.stack().isEmpty() || test.images().length > 0)
                  && users
                      .flatMap(user -> Stream.of(user.getParameterTypes()))
                      .noneMatch(OF_SIMULATOR::contains);
        };
  }

  private static boolean usesContainers(SwarmTest test, ExtensionContext context) {
    if (test.containers() != SwarmTest.Containers.IF_AVAILABLE) {
      return test.containers() == SwarmTest.Containers.ALWAYS;
    }
    Optional<String> obstacle = ContainerRuntimes.obstacle();
    // The choice is printed, because many test suites have no logger.
    System.err.println(
        "swarm4j: "
            + context.getRequiredTestClass().getSimpleName()
            + obstacle.map(why -> " uses stand-ins, because " + why).orElse(" uses containers"));
    return obstacle.isEmpty();
  }

  Swarm swarm() {
    return swarm;
  }

  /** Sets the test's {@link SwarmTest#properties}, with the ports of this swarm filled in. */
  SystemProperties setProperties(ExtensionContext context) {
    String name =
        context.getRequiredTestClass().getName()
            + context.getTestMethod().map(method -> "#" + method.getName()).orElse("");
    return SystemProperties.set(properties, context.getUniqueId(), name);
  }

  /** Returns the time of the swarm, for a test parameter. */
  AdjustableTime time() {
    if (swarm.time() instanceof AdjustableTime time) {
      return time;
    }
    throw new ExtensionConfigurationException(
        "the test has a parameter of type AdjustableTime, but its SwarmSetup sets another time;"
            + " remove one of them");
  }

  private List<Object> warnings() {
    List<Object> warnings = new ArrayList<>(stack == null ? List.of() : stack.stack().warnings());
    warnings.addAll(
        faults == null
            ? losses.known().stream().map(Losses.Loss::cause).toList()
            : faults.warnings());
    warnings.addAll(ports.warnings());
    View view = swarm.knownView();
    for (Service service : view.services()) {
      String image = ImageSupport.normalized(service.spec().task().container().image());
      if (ImageSupport.best(view.nodes(), _ -> true, image) == ImageSupport.LACKS) {
        warnings.add(
            "nothing runs the image "
                + image
                + " of "
                + service.name()
                + "; leave the service out with @SwarmTest(services or excludedServices), name a"
                + " program or a stand-in with @Image, map it to a container with SwarmSetup.externalServers(), or set containers = ALWAYS");
      }
    }
    return warnings;
  }

  /** Marks the start of a test, to which the times in its failure report are relative. */
  void testBegins() {
    testStart = swarm.time().now();
  }

  /** Checks whether the swarm occupies published ports that the compose file has chosen. */
  boolean hasFixedPorts() {
    return hasFixedPorts;
  }

  /** Checks whether no helper container, anchor or engine has been lost since the swarm started. */
  boolean isIntact() {
    return losses.verified().isEmpty();
  }

  /** Checks whether a loss has been noticed already. This method does not block. */
  boolean hasKnownLosses() {
    return !losses.known().isEmpty();
  }

  /**
   * Fails a test whose swarm is not {@linkplain #isIntact intact}, unless it has failed for that.
   */
  void requireIntact(ExtensionContext test) {
    if (test.getExecutionException().filter(ContainersLost.class::isInstance).isEmpty()
        && !isIntact()) {
      throw new ContainersLost(losses.known(), null);
    }
  }

  /** Returns an exception that names the swarm's losses, or the given failure if there are none. */
  Throwable withLosses(Throwable failure) {
    return failure instanceof ContainersLost || isIntact()
        ? failure
        : new ContainersLost(losses.known(), failure);
  }

  /** Ends the faults of a test. Throws if the swarm is not intact, or if a fault was incomplete. */
  void endTest(ExtensionContext test, Predicate<Faults.Active> own) {
    try {
      requireIntact(test);
    } catch (ContainersLost lost) {
      attachReport(lost, test, own);
      Closeables.undoAfter(lost, () -> heal(own));
      throw lost;
    }
    heal(own);
  }

  void heal(Predicate<Faults.Active> selected) {
    if (faults != null) {
      faults.heal(selected);
    }
  }

  boolean injectsFaults() {
    return faults != null;
  }

  List<Faults.Active> activeFaults() {
    return faults == null ? List.of() : faults.active();
  }

  /** Returns a number that grows whenever a fault begins or ends. */
  int faultEvents() {
    return faults == null ? 0 : faults.timeline().size();
  }

  Map<String, String> properties() {
    return properties;
  }

  /** Returns the names of the stack's services that have all their tasks ready. */
  List<String> completeServices() {
    return stack == null
        ? List.of()
        : stack.stack().services().stream()
            .map(ServiceSpec::name)
            .filter(name -> exists(name) && swarm.services().health(name).isComplete())
            .toList();
  }

  private boolean exists(String service) {
    Service found = swarm.knownView().serviceNamed(service);
    return found != null && !found.isRemoved();
  }

  /** Waits until some services of the stack have converged again. */
  void awaitRecovery(List<String> services) {
    for (String service : services) {
      if (stack != null && exists(service) && !swarm.services().health(service).isComplete()) {
        swarm.services().awaitConverged(service, stack.limit());
      }
    }
  }

  /** Waits until the stack has converged again after the faults and changes of earlier tests. */
  void awaitRecovery() {
    if (stack != null && swarm.stacks().list().containsKey(stack.options().stackName())) {
      stack.await(swarm);
    }
  }

  /**
   * Attaches a report of what happened in the swarm to a test failure, unless the failure already
   * has one. This method never throws.
   *
   * @param own selects the faults of the failed test, which this method ends
   */
  void attachReport(Throwable failure, ExtensionContext context, Predicate<Faults.Active> own) {
    if (failure instanceof TestAbortedException
        || Stream.of(failure.getSuppressed()).anyMatch(Explanation.class::isInstance)) {
      return;
    }
    String text;
    try {
      FailureReport report =
          new FailureReport(
              swarm, testStart, faults == null ? List.of() : faults.timeline(), warnings());
      List<List<LogEntry>> lines = readLogs(failure, own);
      text = report.summary(lines) + "\n  " + write(report, failure, lines, context);
    } catch (RuntimeException unavailable) {
      text = "no failure report could be collected from the swarm: " + unavailable;
    }
    failure.addSuppressed(new Explanation(standInDifferences() + text));
  }

  /** Returns a line for each stand-in of the stack that is not the version that its image names. */
  private String standInDifferences() {
    return stack == null
        ? ""
        : stack.stack().services().stream()
            .map(service -> ImageSupport.normalized(service.task().container().image()))
            .flatMap(image -> Stream.ofNullable(ProgramImages.differenceOf(image)))
            .distinct()
            .map(difference -> difference + "\n  ")
            .collect(Collectors.joining());
  }

  /**
   * Ends the test's faults and then reads the logs of the tasks. The faults must end first, because
   * the logs of an unreachable node cannot be read.
   */
  private List<List<LogEntry>> readLogs(Throwable failure, Predicate<Faults.Active> own) {
    try {
      heal(own);
    } catch (SwarmException alsoFailed) {
      failure.addSuppressed(alsoFailed);
    }
    return logs.read();
  }

  private static String write(
      FailureReport report,
      Throwable failure,
      List<List<LogEntry>> lines,
      ExtensionContext context) {
    Path folder = folder(context);
    try {
      LocalFiles.deleteTree(folder);
      report.write(folder, failure, lines);
      context.publishReportEntry("swarm4j.report", folder.toString());
      return "the full report is in " + folder;
    } catch (IOException unwritable) {
      return "the full report cannot be written to "
          + folder
          + " ("
          + unwritable
          + "); name another folder with -D"
          + REPORTS;
    }
  }

  /**
   * Returns the directory for a test's report, which is named after the class, method and
   * invocation. By default it is inside Maven's or Gradle's build directory.
   */
  private static Path folder(ExtensionContext context) {
    String build =
        Files.isDirectory(Path.of("build")) && !Files.exists(Path.of("pom.xml"))
            ? "build"
            : "target";
    Path root = Path.of(context.getConfigurationParameter(REPORTS).orElse(build + "/swarm4j"));
    ExtensionContext named = Contexts.withClass(context);
    String test = named.getTestMethod().map(method -> method.getName()).orElse("before-all");
    String indexes =
        INVOCATION
            .matcher(context.getUniqueId())
            .results()
            .map(index -> "-" + index.group(1))
            .collect(Collectors.joining());
    if (!indexes.equals("-1") || !named.equals(context)) {
      test += indexes;
    }
    return root.toAbsolutePath().resolve(named.getRequiredTestClass().getName()).resolve(test);
  }

  @Override
  public void close() {
    try (ports) {
      logs.close();
      swarm.close();
    }
  }

  /** The failure of a test whose containers have changed although it did not ask for that. */
  private static final class ContainersLost extends IllegalStateException {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN = 5;

    ContainersLost(List<Losses.Loss> losses, @Nullable Throwable consequence) {
      super(
          "the test's containers may have lost their files, connections and faults, because "
              + losses.stream()
                  .limit(SHOWN)
                  .map(Losses.Loss::cause)
                  .collect(Collectors.joining("; "))
              + ". Run the test again, and keep the engine and the connection to it up meanwhile",
          consequence);
    }
  }

  /**
   * A suppressed exception whose message makes the report appear in the stack trace of the failure.
   */
  private static final class Explanation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Explanation(String text) {
      super(text, null, false, false);
    }
  }
}
