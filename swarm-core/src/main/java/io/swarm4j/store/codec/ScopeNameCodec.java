package io.swarm4j.store.codec;

import io.swarm4j.model.Scope;
import org.jspecify.annotations.Nullable;

/**
 * The scope of an object. The default scope is left out, so that its objects are written as before
 * there were scopes; the objects of another share one copy of its name.
 */
final class ScopeNameCodec extends ValueCodec {

  @Override
  void write(EncodeBuffer out, Object value) {
    out.writeString((String) value);
  }

  @Override
  Object read(Input in) {
    return in.readString().intern();
  }

  @Override
  Object absent() {
    return Scope.DEFAULT;
  }

  @Override
  boolean isAbsent(@Nullable Object value) {
    return value == null || value.equals(Scope.DEFAULT);
  }
}
