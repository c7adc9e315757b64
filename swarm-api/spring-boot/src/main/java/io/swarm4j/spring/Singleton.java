package io.swarm4j.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A method of a bean that one member of the cluster runs at a time. It may take a {@link
 * io.swarm4j.Lease}, and works until that ends.
 *
 * @see io.swarm4j.Workers.Builder#singleton
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Singleton {

  /** The name of the worker and its service; by default that of the method. */
  String name() default "";
}
