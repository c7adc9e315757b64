package io.swarm4j.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.TestPropertySource;

/**
 * Runs a Spring Boot test whose context contains only the auto-configured swarm, without the
 * application's web server, database or other beans. Use Spring's {@code @Import} to add the images
 * and other beans that the swarm's tasks need.
 *
 * <pre>
 * &#64;SpringSwarmTest(properties = "swarm4j.workers=2")
 * class NodesTest {
 *   &#64;org.springframework.beans.factory.annotation.Autowired Swarm swarm;
 *
 *   &#64;Test
 *   void hasThreeNodes() {
 *     assertThat(swarm.nodes().list()).hasSize(3);
 *   }
 * }
 * </pre>
 *
 * <p>See {@code docs/embedded-orchestrator.md} in the manual.
 *
 * @since 0.2.0
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@SpringBootTest(classes = SpringSwarmTest.Nothing.class, webEnvironment = WebEnvironment.NONE)
@ImportAutoConfiguration(SwarmAutoConfiguration.class)
@TestPropertySource(properties = "swarm4j.queue-in-memory=true")
public @interface SpringSwarmTest {

  /**
   * Properties to add to the test's Spring environment, such as {@code swarm4j.workers=2}.
   *
   * @return the properties, each in the form {@code key=value}
   */
  @AliasFor(annotation = SpringBootTest.class, attribute = "properties")
  String[] properties() default {};

  /** An empty configuration class, which keeps Spring Boot from loading the real application. */
  final class Nothing {
    private Nothing() {}
  }
}
