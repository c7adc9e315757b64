package io.swarm4j.junit;

import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The use of a swarm by one test class. The class's system properties are set until this object is
 * closed. Closing also closes the swarm, unless the swarm is shared by the whole test run.
 */
@SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource
record ClassUse(SharedSwarm swarm, boolean ownsSwarm, SystemProperties properties)
    implements AutoCloseable, ExtensionContext.Store.CloseableResource {

  static ClassUse begin(SwarmTest test, ExtensionContext context) {
    SharedSwarm swarm =
        test.shared()
            ? context
                .getRoot()
                .getStore(ExtensionContext.Namespace.create(ClassUse.class))
                .getOrComputeIfAbsent(
                    SharedSwarm.key(test, context.getRequiredTestClass()),
                    key -> new SharedSwarm(test, context),
                    SharedSwarm.class)
            : new SharedSwarm(test, context);
    return new ClassUse(swarm, !test.shared(), swarm.setProperties());
  }

  @Override
  public void close() {
    properties.restore();
    if (ownsSwarm) {
      swarm.close();
    }
  }
}
