package io.swarm4j.junit;

import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The use of a swarm by one test class. The class's system properties are set until this object is
 * closed. Closing also closes the swarm, unless the swarm is shared by the whole test run.
 */
@SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource
record ClassUse(SharedSwarm swarm, boolean ownsSwarm, SystemProperties properties)
    implements AutoCloseable, ExtensionContext.Store.CloseableResource {

  /**
   * Starts or finds the swarm of a class, and sets its properties.
   *
   * @param retriable whether a shared swarm that fails to start may be started again
   */
  static ClassUse begin(SwarmTest test, ExtensionContext context, boolean retriable) {
    SharedSwarm swarm =
        test.shared() ? shared(test, context, retriable) : SharedSwarm.start(test, context);
    try {
      swarm.admit(context, false);
      return new ClassUse(swarm, !test.shared(), swarm.setProperties(context));
    } catch (RuntimeException clash) {
      if (!test.shared()) {
        swarm.close();
      }
      throw clash;
    }
  }

  private static SharedSwarm shared(SwarmTest test, ExtensionContext context, boolean retriable) {
    ExtensionContext.Store store =
        context.getRoot().getStore(ExtensionContext.Namespace.create(ClassUse.class));
    Object key = SharedSwarm.key(test, context.getRequiredTestClass());
    try {
      return store
          .getOrComputeIfAbsent(
              key,
              _ -> KeptSwarms.take(key, context, () -> SharedSwarm.start(test, context)),
              KeptSwarms.Use.class)
          .swarm();
    } catch (RuntimeException failure) {
      if (retriable) {
        // The store has cached the failure, and throws it again when it removes the entry.
        store.remove(key);
      }
      throw failure;
    }
  }

  @Override
  public void close() {
    properties.restore();
    if (ownsSwarm) {
      swarm.close();
    }
  }
}
