package io.swarm4j.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a JUnit test with its own swarm, which is either simulated or real.
 *
 * <pre>
 * class WebTest {
 *   &#64;SwarmTest(managers = 3, workers = 5, seeds = 20)
 *   void survivesTheLossOfANode(SimulatedSwarm sim, FaultScript faults) {
 *     sim.swarm().services().create(ServiceSpec.of("web", "nginx").withReplicas(3));
 *     sim.awaitConverged("web");
 *
 *     faults.now(InjectedFault.powerOff("w1"));
 *     sim.pass(Duration.ofSeconds(30));
 *
 *     assertThat(sim.running("web")).hasSize(3);
 *   }
 * }
 * </pre>
 *
 * <p>Without a {@link #stack}, the swarm is {@linkplain Kind#DETECTED by default} simulated, and
 * the test runs once for each seed. The test can have parameters of the types {@link
 * io.swarm4j.Swarm}, {@link io.swarm4j.SimulatedSwarm}, {@link io.swarm4j.sim.FaultScript} and
 * {@link io.swarm4j.time.VirtualTime}. Virtual time advances while the test waits for something.
 * All invariants of the engine are checked after each step and again at the end. A failure shows
 * the latest events and the seed, and {@code -Dswarm4j.seed=N} runs only that seed.
 *
 * <p>With {@code kind = IN_JVM} the swarm is real, and the test can have parameters of the types
 * {@link io.swarm4j.Swarm}, {@link io.swarm4j.Faults} and {@link io.swarm4j.time.AdjustableTime}.
 * Fault injection is enabled if there is a {@code Faults} parameter. A failure shows the injected
 * faults, the history, the status of each service and the last output lines of each task. The full
 * report is written to a directory under {@code target/swarm4j}, or under the directory that {@code
 * -Dswarm4j.reports} names.
 *
 * <p>With {@link #containers} the swarm is real too, and runs the services of the {@link #stack} as
 * containers.
 *
 * <p>Beside an annotation such as {@code RepeatedTest} or {@code ParameterizedTest}, each
 * invocation of the method gets its own swarm. The dynamic tests of a {@code TestFactory} share the
 * swarm of their factory. {@link #seeds} must be 1 in these cases.
 *
 * <p>Tests can run in parallel, because their swarms share nothing.
 *
 * <p>On a class, this annotation requires a real swarm and starts one swarm for all tests of the
 * class. These tests, including those of all invocations of a parameterized class, run one after
 * another. After each test its faults are ended, and the next test begins when the stack has
 * converged again. A fault that begins in a {@code BeforeAll} method lasts until the class ends.
 * Any other changes that a test makes remain.
 *
 * <p>See {@code docs/testing.md}, {@code docs/faults.md} and {@code docs/simulation.md} in the
 * manual.
 */
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@TestTemplate
@ExtendWith(SwarmExtension.class)
public @interface SwarmTest {

  /**
   * The number of manager nodes, which are named m1, m2 and so on. Managers also run tasks.
   *
   * @return the number of managers
   */
  int managers() default 1;

  /**
   * The number of worker nodes, which are named w1, w2 and so on.
   *
   * @return the number of workers
   */
  int workers() default 2;

  /**
   * The number of times that a simulated test runs, each time with a different seed.
   *
   * @return the number of runs, at least 1
   */
  int seeds() default 1;

  /**
   * The seed of the first run of a simulated test. Each further run uses the next higher number.
   *
   * @return the first seed
   */
  long firstSeed() default 1;

  /**
   * Whether the swarm is simulated in virtual time or really runs in this JVM. A test with a real
   * swarm runs once and has no seed.
   *
   * @return the kind of swarm
   */
  Kind kind() default Kind.DETECTED;

  /**
   * Whether the services of the {@link #stack} run as containers, as with {@code docker compose
   * up}. Services that have a program remain programs. Any value other than the default makes the
   * swarm real, as {@code kind = IN_JVM} does.
   *
   * <pre>
   * &#64;SwarmTest(stack = "compose.yml", containers = SwarmTest.Containers.ALWAYS)
   * class ShopTest {}
   * </pre>
   *
   * <p>Containers require a container engine and the artifact {@code swarm-docker}. See {@code
   * docs/containers-in-tests.md} in the manual.
   *
   * @return when to use containers
   * @since 0.6.0
   */
  Containers containers() default Containers.NEVER;

  /**
   * A class that customizes the swarm before it starts, for example with images or settings.
   *
   * @return the setup class, which must have a constructor without parameters
   */
  Class<? extends SwarmSetup> setup() default SwarmSetup.None.class;

  /**
   * A compose file to deploy before the test. The test starts when the stack has converged.
   *
   * <p>The stack is named after the file, so the service {@code web} in {@code shop.yml} becomes
   * {@code shop_web}. For {@code compose.yml} and {@code docker-compose.yml}, the stack is named
   * after the file's directory. Variables in the file come from system properties and the
   * environment. A file that was written for {@code docker compose} is read with the semantics of
   * Docker Compose, and its fixed ports are opened on localhost.
   *
   * @return a path relative to the working directory, the name of a class path resource outside a
   *     jar, or an empty string for no stack
   * @since 0.3.0
   */
  String stack() default "";

  /**
   * The compose profiles to enable in the {@link #stack}. By default, the profiles in the variable
   * {@code COMPOSE_PROFILES} are enabled.
   *
   * @return the names of the profiles
   * @since 0.4.0
   */
  String[] profiles() default {};

  /**
   * Further compose files, each of which overrides the {@link #stack} and the files before it, as
   * with {@code docker compose -f}. A {@code compose.override.yml} is read only if it is named
   * here.
   *
   * @return paths or resources, like that of the {@link #stack}
   * @since 0.5.0
   */
  String[] overrides() default {};

  /**
   * The services of the {@link #stack} to start, together with the services that they depend on, as
   * with {@code docker compose up SERVICE...}. By default, all services start.
   *
   * @return the names that the services have in the file
   * @since 0.5.0
   */
  String[] services() default {};

  /**
   * The services of the {@link #stack} to leave out, even if other services depend on them.
   *
   * @return the names that the services have in the file
   * @since 0.5.0
   */
  String[] excludedServices() default {};

  /**
   * Values for the variables in the {@link #stack}. They take precedence over system properties,
   * the environment and the file {@code .env}.
   *
   * @return entries of the form {@code NAME=value}
   * @since 0.5.0
   */
  String[] variables() default {};

  /**
   * Whether to reject the {@link #stack} file if it has any key that Swarm4J would ignore. By
   * default, a key that Docker ignores too causes only a warning.
   *
   * @return true to reject such a file
   * @since 0.5.0
   */
  boolean strict() default false;

  /**
   * Whether to publish the ports of the {@link #stack} at free ports of localhost, in place of the
   * numbers in the file. The test finds a port with {@link #properties} or {@link
   * io.swarm4j.Services#uri}.
   *
   * @return true to replace the published ports
   * @since 0.5.0
   */
  boolean freePorts() default false;

  /**
   * System properties that tell an application in the test's JVM where its services are. If the
   * annotation is on a class, the properties are set before a test instance is created, and before
   * a framework starts the application, whatever the order of the annotations. If it is on a
   * method, they are set only when the swarm of that method starts, which is normally after the
   * test instance was created. Such a test fails if a Spring bean has already read another value.
   * The properties are restored after the tests.
   *
   * <pre>
   * &#64;SwarmTest(
   *     kind = SwarmTest.Kind.IN_JVM,
   *     stack = "compose.yml",
   *     properties = "spring.datasource.url=jdbc:postgresql://localhost:${postgres:5432}/shop")
   * class ShopTest {}
   * </pre>
   *
   * <p>{@code ${SERVICE:PORT}} stands for the port of localhost that leads to that port of the
   * service. If the file does not publish the port, it is published at a free one. <code>
   * ${&#64;proxy}</code> stands for the port of the swarm's {@linkplain io.swarm4j.Faults#proxy
   * SOCKS5 proxy}, and enables fault injection. A test fails if a test that runs in parallel has
   * set one of its properties to another value.
   *
   * @return entries of the form {@code name=value}
   * @since 0.5.0
   */
  String[] properties() default {};

  /**
   * Whether all test classes with an equal annotation use one swarm, which keeps running until the
   * test run ends. This lets the classes share a cached Spring context. Put the annotation on a
   * base class or on an annotation of your own, so that it is written once.
   *
   * <p>Fault injection is always enabled in a shared swarm. Its tests run one after another, and
   * the data that one test leaves is there for the next.
   *
   * @return true to share the swarm among classes
   * @since 0.5.0
   */
  boolean shared() default false;

  /**
   * How long the services of the {@link #stack} may take to converge before the test fails.
   *
   * @return the time limit in seconds, at least 1
   * @since 0.3.0
   */
  int awaitSeconds() default 120;

  /**
   * The services of the {@link #stack} that must have exited successfully before a test begins,
   * such as a service that seeds the database. Each may take up to {@link #awaitSeconds}.
   *
   * @return the names that the services have in the file
   * @since 0.6.0
   */
  String[] awaitCompleted() default {};

  /**
   * Programs to register as images in a real swarm, in addition to the programs that the {@link
   * #stack} defines. A program given here replaces the stack's program for the same image.
   *
   * @return the images
   * @since 0.3.0
   */
  Image[] images() default {};

  /**
   * Registers a {@link io.swarm4j.Program} as an image of a real swarm. Set exactly one of {@link
   * #jar}, {@link #main}, {@link #command} and {@link #standIn}. This requires the artifact {@code
   * swarm-programs}.
   *
   * <pre>
   * &#64;SwarmTest(
   *     kind = SwarmTest.Kind.IN_JVM,
   *     stack = "shop.yml",
   *     images = &#64;SwarmTest.Image(name = "orders", jar = "target/orders.jar", ports = 8080))
   * class ShopTest {
   *   &#64;Test
   *   void hasAReadyTask(Swarm swarm) {
   *     assertThat(swarm.services().health("shop_orders").ready()).isPositive();
   *   }
   * }
   * </pre>
   *
   * <p>See {@code docs/faults.md} in the manual.
   *
   * @since 0.3.0
   */
  @Target({})
  @Retention(RetentionPolicy.RUNTIME)
  @interface Image {
    /**
     * The name of the image, such as {@code shop/orders:1}. For an image of the {@link
     * SwarmTest#stack}, you can also give the name without its tag, or the name of a service in the
     * compose file.
     *
     * @return the name of the image or service
     */
    String name();

    /**
     * An executable jar that each task of the image runs.
     *
     * @return the path of the jar, relative to the working directory
     */
    String jar() default "";

    /**
     * A class on the test's class path whose {@code main} method each task of the image runs.
     *
     * @return the main class
     */
    Class<?> main() default void.class;

    /**
     * An arbitrary executable that each task of the image runs.
     *
     * @return the executable, followed by its arguments
     */
    String[] command() default {};

    /**
     * The name of another image whose stand-in each task of this image runs. A {@link
     * io.swarm4j.StandIn} is a locally installed program that replaces a container image. For
     * example, specify {@code postgres:16} to run the local PostgreSQL in place of the image {@code
     * pgvector/pgvector}.
     *
     * @return the image that has a stand-in
     * @since 0.5.0
     */
    String standIn() default "";

    /**
     * The TCP ports on which the program listens. A task is ready only when it listens on these
     * ports.
     *
     * @return the ports
     */
    int[] ports() default {};
  }

  /**
   * The choices of {@link SwarmTest#containers}.
   *
   * @since 0.6.0
   */
  enum Containers {
    /** Images run as programs, as Java code or as {@linkplain io.swarm4j.StandIn stand-ins}. */
    NEVER,
    /**
     * The test uses containers if a container engine answers, and otherwise stand-ins. It prints
     * which of the two it uses.
     */
    IF_AVAILABLE,
    /** The test uses containers, and fails if no container engine answers. */
    ALWAYS
  }

  /** The kinds of swarm that a test can use. */
  enum Kind {
    /** A {@link io.swarm4j.SimulatedSwarm}, which runs in virtual time with simulated tasks. */
    SIMULATED,
    /**
     * A real {@link io.swarm4j.Swarm}, which runs in real time and whose tasks are Java code in
     * this JVM or separate programs.
     */
    IN_JVM,
    /**
     * The default. A test with a {@link #stack} or {@link #images} is real, unless it has a
     * parameter of the type {@link io.swarm4j.SimulatedSwarm}, {@link io.swarm4j.sim.FaultScript}
     * or {@link io.swarm4j.time.VirtualTime}. Any other test is simulated.
     *
     * @since 0.13.0
     */
    DETECTED
  }
}
