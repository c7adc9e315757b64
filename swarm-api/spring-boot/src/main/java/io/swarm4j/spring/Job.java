package io.swarm4j.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A method of a bean that {@link io.swarm4j.Jobs#call} runs on some member of the cluster. Its
 * arguments, except a {@link io.swarm4j.Call}, are the parameters of the call, and it may return a
 * result. Spring's converters turn both from and into strings.
 *
 * @see io.swarm4j.Workers.Builder#job
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Job {

  /** The names of the parameters, in the order of the arguments; by default their own names. */
  String[] parameters() default {};

  /** The name of the worker and its service; by default that of the method. */
  String name() default "";
}
