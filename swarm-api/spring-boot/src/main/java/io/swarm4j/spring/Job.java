package io.swarm4j.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a Spring bean that runs on some member of the cluster whenever {@link
 * io.swarm4j.Jobs#call} is called with its name.
 *
 * <pre>
 * &#64;Component
 * class Greeter {
 *   &#64;Job(parameters = "name")
 *   String greet(String name) {
 *     return "hello " + name;
 *   }
 *
 *   String greetAnn(Swarm swarm) {
 *     return swarm.jobs().call("greet", Map.of("name", "Ann"), Duration.ofSeconds(30));
 *   }
 * }
 * </pre>
 *
 * <p>The method's arguments receive the parameters of the call, except for an optional argument of
 * type {@link io.swarm4j.Call}. Callers may omit an argument that is annotated with
 * {@code @Nullable}, is an {@code Optional}, or has a default in Kotlin. The method may return a
 * result. Spring's converters convert the arguments from strings, with their type arguments and
 * format annotations, and the result to a string. Dates and times in a result are ISO 8601 texts.
 * See {@code docs/workers.md#arguments-and-results-of-jobs} in the manual.
 *
 * @see io.swarm4j.Workers.Builder#job
 * @since 0.3.0
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Job {

  /**
   * The names of the call's parameters, in the order of the method's arguments. By default the
   * names of the arguments are used, which requires compiling with {@code -parameters}.
   *
   * @return the names of the parameters
   */
  String[] parameters() default {};

  /**
   * The name of the job, under which it appears in the swarm and is called.
   *
   * @return the name, or an empty string to use the name of the method
   */
  String name() default "";
}
