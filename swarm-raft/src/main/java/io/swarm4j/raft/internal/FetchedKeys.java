package io.swarm4j.raft.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.internal.KeySource;
import io.swarm4j.store.internal.seal.KeyRing;
import java.util.function.Supplier;

/** Fetches the data keys that a manager has missed, and stores them in its vault. May block. */
record FetchedKeys(RaftOptions options) implements Supplier<KeyRing>, KeySource {
  @Override
  public KeyRing get() {
    Supplier<KeyRing> source = options.missingKeys();
    KeyRing known = options.keys().ring();
    if (source != null) {
      try {
        known = known.and(source.get());
      } catch (UnavailableException noAnswer) {
        throw new KeysUnavailableException(noAnswer);
      }
      options.keys().store(known);
    }
    return known;
  }

  @Override
  public void lacks(int number) {
    if (options.missingKeys() != null && number > 0 && number < options.keys().ring().newest()) {
      throw new KeysUnavailableException(number);
    }
  }
}
