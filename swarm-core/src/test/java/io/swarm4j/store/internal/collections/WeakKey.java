package io.swarm4j.store.internal.collections;

/** A key whose hash code is chosen by the test, to force full or partial collisions. */
record WeakKey(int hash, int id) {
  @Override
  public int hashCode() {
    return hash;
  }
}
