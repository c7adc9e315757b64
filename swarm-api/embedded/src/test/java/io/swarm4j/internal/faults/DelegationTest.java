package io.swarm4j.internal.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.Runtime;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the fault-injection wrappers delegate every method. A default method that is not
 * delegated would change the swarm's behaviour as soon as faults are enabled.
 */
class DelegationTest {

  @Test
  void wrappersPassOnEveryMethod() {
    assertThat(inherited(ObservedRuntime.class, Runtime.class)).isEmpty();
    assertThat(inherited(TaskRelays.RelayedNames.class, NameResolver.class)).isEmpty();
  }

  private static Stream<Method> inherited(Class<?> wrapper, Class<?> type) {
    return Stream.of(wrapper.getMethods()).filter(method -> method.getDeclaringClass() == type);
  }
}
