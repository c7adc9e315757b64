package io.swarm4j.junit;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.env.Environment;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.ContextHierarchy;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/**
 * Tests which swarm the beans of a Spring test use. The static classes in here are run by the tests
 * only.
 */
@Tag("slow")
@Timeout(240)
class SpringBeansTest {
  private static final String PORT = "beans.db.local-port";
  private static final AtomicInteger BODIES = new AtomicInteger();

  @Retention(RetentionPolicy.RUNTIME)
  @SwarmTest(
      kind = IN_JVM,
      workers = 0,
      stack = "scopes.yml",
      setup = FaultScopesTest.Servers.class,
      properties = PORT + "=${a:7000}")
  @interface WithDatabase {}

  static final class Client {
    @Value("${" + PORT + ":1}")
    int port;
  }

  static final class Demanding {
    Demanding(Environment environment) {
      environment.getRequiredProperty(PORT);
    }
  }

  static final class Plain {}

  record Settings(int localPort) {}

  static final class BindsRecord {
    BindsRecord(Environment environment) {
      Binder.get(environment).bind("beans.db", Settings.class);
    }
  }

  static final class BindsMap {
    BindsMap(Environment environment) {
      Binder.get(environment).bind("beans.db", Bindable.mapOf(String.class, String.class));
    }
  }

  static void assertIsOfSwarm(int port, Swarm swarm) {
    BODIES.incrementAndGet();
    assertThat(port).isEqualTo(swarm.services().uri("scopes_a", 7000).getPort());
  }

  abstract static class OnMethod {
    @WithDatabase
    void runs() {
      BODIES.incrementAndGet();
    }
  }

  @SpringJUnitConfig(Client.class)
  static final class Placeholder extends OnMethod {}

  @SpringJUnitConfig(Demanding.class)
  static final class WithoutDefault extends OnMethod {}

  @SpringBootTest(classes = BindsRecord.class)
  static final class BoundRecord extends OnMethod {}

  @SpringBootTest(classes = BindsMap.class)
  static final class BoundMap extends OnMethod {}

  @SpringJUnitConfig(Client.class)
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static final class OneInstance extends OnMethod {}

  @SpringJUnitConfig(Client.class)
  @WithDatabase
  static final class OnClassAndMethod extends OnMethod {}

  @SpringJUnitConfig(Plain.class)
  static final class FieldOfTheTest extends OnMethod {
    @Value("${" + PORT + ":1}")
    int port;
  }

  @SpringJUnitConfig(Client.class)
  static final class BeanOfTheOuterClass {
    @Autowired Client client;

    @Nested
    @WithDatabase
    final class Inner {
      @Test
      void runs(Swarm swarm) {
        assertIsOfSwarm(client.port, swarm);
      }
    }
  }

  @ExtendWith(SpringExtension.class)
  @ContextHierarchy({
    @ContextConfiguration(classes = Client.class),
    @ContextConfiguration(classes = Plain.class)
  })
  static final class BeanOfTheParentContext extends OnMethod {}

  @SpringBootTest(classes = Client.class, properties = "spring.main.lazy-initialization=true")
  static final class LazyBean {
    @Autowired Client client;

    @WithDatabase
    void first(Swarm swarm) {
      assertIsOfSwarm(client.port, swarm);
    }
  }

  @BeforeEach
  void reset() {
    BODIES.set(0);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Placeholder.class,
        WithoutDefault.class,
        BoundRecord.class,
        BoundMap.class,
        OneInstance.class,
        OnClassAndMethod.class,
        FieldOfTheTest.class,
        BeanOfTheOuterClass.class,
        BeanOfTheParentContext.class,
        LazyBean.class
      })
  void aTestWhoseBeansHaveAnotherAddressFailsBeforeItsBody(Class<?> test) {
    assertThat(FrameworksTest.run(false, test))
        .singleElement()
        .isInstanceOf(ExtensionConfigurationException.class)
        .asString()
        .contains(PORT, "put @SwarmTest on the class");
    assertThat(BODIES).hasValue(0);
  }

  @SpringBootTest(classes = Plain.class)
  static final class ReadOnEachUse {
    @Autowired Environment environment;

    @WithDatabase
    void first(Swarm swarm) {
      assertIsOfSwarm(environment.getRequiredProperty(PORT, Integer.class), swarm);
    }

    @WithDatabase
    void second(Swarm swarm) {
      first(swarm);
    }
  }

  @SpringJUnitConfig(Client.class)
  static final class SameAsDefault {
    @SwarmTest(kind = IN_JVM, workers = 0, properties = PORT + "=1")
    void runs() {
      BODIES.incrementAndGet();
    }
  }

  @SpringJUnitConfig(Client.class)
  @SwarmTest(kind = IN_JVM, workers = 0, properties = PORT + "=${@proxy}")
  static final class OnClass {
    @Test
    void runs(@Autowired Client client, Swarm swarm) {
      BODIES.incrementAndGet();
      assertThat(client.port).isEqualTo(swarm.faults().proxy().getPort());
    }
  }

  @ExtendWith(SpringExtension.class)
  @ContextHierarchy({
    @ContextConfiguration(classes = Client.class),
    @ContextConfiguration(classes = Plain.class)
  })
  @WithDatabase
  static final class OnClassWithParentContext {
    @Test
    void runs(@Autowired Client client, Swarm swarm) {
      assertIsOfSwarm(client.port, swarm);
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        OnClassWithParentContext.class,
        ReadOnEachUse.class,
        SameAsDefault.class,
        OnClass.class
      })
  void aTestRunsIfNoBeanHoldsAnotherValue(Class<?> test) {
    assertThat(FrameworksTest.run(true, test)).isEmpty();
    assertThat(BODIES).hasPositiveValue();
  }
}
