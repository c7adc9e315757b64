package io.swarm4j.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A method of a bean that runs once for each shard, spread over the members of the cluster. It
 * takes a {@link io.swarm4j.Shard}, and works until that ends.
 *
 * @see io.swarm4j.Workers.Builder#sharded
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Sharded {

  /** The number of shards. */
  int value() default 0;

  /** The number of shards as a placeholder, such as <code>${shop.shards}</code>, instead. */
  String countString() default "";

  /** The name of the worker and its service; by default that of the method. */
  String name() default "";
}
