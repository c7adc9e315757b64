package io.swarm4j.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a Spring bean that runs on only one member of the cluster at a time. If that
 * member fails, the method starts on another member.
 *
 * <pre>
 * &#64;Component
 * class Billing {
 *   &#64;Singleton
 *   void bill(Lease lease) throws InterruptedException {
 *     while (lease.isHeld()) {
 *       System.out.println("billing with token " + lease.token());
 *       Thread.sleep(1000);
 *     }
 *   }
 * }
 * </pre>
 *
 * <p>The method must return {@code void}, and may have a {@link io.swarm4j.Lease} parameter. It
 * should work until the lease ends, at which point its thread is interrupted. If it returns or
 * throws an exception earlier, it is started again. See {@code docs/workers.md} in the manual.
 *
 * @see io.swarm4j.Workers.Builder#singleton
 * @since 0.3.0
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Singleton {

  /**
   * The name of the singleton, which is also the name of its service in the swarm.
   *
   * @return the name, or an empty string to use the name of the method
   */
  String name() default "";
}
