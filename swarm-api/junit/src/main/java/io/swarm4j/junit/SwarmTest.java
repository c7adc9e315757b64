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
 * A test that gets a swarm of its own, once for each seed.
 *
 * <p>Parameters may be of type {@link io.swarm4j.Swarm} and, if the swarm is simulated, {@link
 * io.swarm4j.SimulatedSwarm}, {@link io.swarm4j.sim.FaultScript} and {@link
 * io.swarm4j.time.VirtualTime}. A simulated swarm lets time pass while the test waits for
 * something, and checks all invariants of the engine after each step and once more at the end. A
 * failure shows what happened last and its seed; {@code -Dswarm4j.seed=N} runs just that one.
 *
 * <p>A real swarm has {@link io.swarm4j.Faults} switched on if a parameter asks for them. A failure
 * shows the faults, the history, what each service lacks and the last lines of each task, and
 * writes them to a folder below {@code target/swarm4j}; {@code -Dswarm4j.reports} names another.
 *
 * <p>Tests may run in parallel: nothing is shared between their swarms.
 *
 * <p>On a class, this gives one real swarm to all its tests, which are plain {@code @Test} methods
 * and run one after the other. After each of them its faults end, and the next begins when the
 * stack has converged again. Other changes that a test makes remain.
 */
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@TestTemplate
@ExtendWith(SwarmExtension.class)
public @interface SwarmTest {

  /** Number of managers, m1, m2, …; they run tasks, too. */
  int managers() default 1;

  /** Number of workers, w1, w2, …. */
  int workers() default 2;

  /** How many runs there are, each from a seed of its own. */
  int seeds() default 1;

  /** The first seed; the others follow it. */
  long firstSeed() default 1;

  /** Simulated on virtual time, or real in this JVM. A real swarm runs once, without a seed. */
  Kind kind() default Kind.SIMULATED;

  /** What is added to the swarm before it starts: images, settings. */
  Class<? extends SwarmSetup> setup() default SwarmSetup.None.class;

  /**
   * A compose file that is deployed and awaited before the test: a path from the working directory,
   * or a resource. The stack has the file's name, so {@code shop.yml} has a service {@code
   * shop_web}; for {@code compose.yml} that of its folder. Its variables come from system
   * properties and the environment. A file that was written for {@code docker compose} has
   * Compose's meaning, and its fixed ports are open on localhost.
   */
  String stack() default "";

  /** The profiles of the {@link #stack} to enable; by default those of {@code COMPOSE_PROFILES}. */
  String[] profiles() default {};

  /** How long the services of the {@link #stack} may take to converge. */
  int awaitSeconds() default 120;

  /** Programs that a real swarm has as images, beside those that the {@link #stack} names. */
  Image[] images() default {};

  /**
   * A {@link io.swarm4j.Program} under an image name, by exactly one of {@link #jar}, {@link #main}
   * and {@link #command}. It needs the artifact {@code swarm-programs}.
   */
  @Target({})
  @Retention(RetentionPolicy.RUNTIME)
  @interface Image {
    /**
     * Such as {@code shop/orders:1}. For the images of the {@link SwarmTest#stack} also the name
     * without its tag, or the name of a service in the file.
     */
    String name();

    /** An executable jar, as a path from the working directory. */
    String jar() default "";

    /** A main class on the test's own class path. */
    Class<?> main() default void.class;

    /** Any other program, with its arguments. */
    String[] command() default {};

    /** The ports that it listens on once it is ready. */
    int[] ports() default {};
  }

  /** Kinds of swarms. */
  enum Kind {
    /** {@link io.swarm4j.SimulatedSwarm}: virtual time, simulated tasks. */
    SIMULATED,
    /** {@link io.swarm4j.Swarm}: real time, tasks are Java code of this JVM or programs. */
    IN_JVM
  }
}
