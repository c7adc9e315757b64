package io.swarm4j.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a Spring bean that runs once for each of a fixed number of shards. The shards
 * are spread over the members of the cluster.
 *
 * <pre>
 * &#64;Component
 * class Orders {
 *   &#64;Sharded(16)
 *   void consume(Shard shard) throws InterruptedException {
 *     while (shard.isHeld()) {
 *       System.out.println("polling shard " + shard.index() + " of " + shard.count());
 *       Thread.sleep(1000);
 *     }
 *   }
 * }
 * </pre>
 *
 * <p>The method must return {@code void}. It takes a {@link io.swarm4j.Shard} parameter, and should
 * work until the lease on that shard ends. Set exactly one of {@link #value} and {@link
 * #countString}. See {@code docs/workers.md} in the manual.
 *
 * @see io.swarm4j.Workers.Builder#sharded
 * @since 0.3.0
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Sharded {

  /**
   * The number of shards.
   *
   * @return a number from 1 to 1,024, or 0 if {@link #countString} is set instead
   */
  int value() default 0;

  /**
   * The number of shards as a string, so that it can be a property placeholder such as <code>
   * ${shop.shards}</code>.
   *
   * @return the number or placeholder, or an empty string if {@link #value} is set instead
   */
  String countString() default "";

  /**
   * The name of the sharded work, which is also the name of its service in the swarm.
   *
   * @return the name, or an empty string to use the name of the method
   */
  String name() default "";
}
