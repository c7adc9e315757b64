package io.swarm4j.store.internal.codec;

import io.swarm4j.model.Scope;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the name of an object's scope. The default scope is omitted, so that its objects have the
 * same encoding as before scopes were introduced. Decoded names are interned, so the objects of a
 * scope share one string.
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
