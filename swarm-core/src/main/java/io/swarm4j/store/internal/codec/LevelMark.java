package io.swarm4j.store.internal.codec;

import io.swarm4j.model.SinceLevel;
import java.lang.reflect.AnnotatedElement;
import org.jspecify.annotations.Nullable;

/**
 * The values of a {@link SinceLevel} annotation, which says at which feature level a stored element
 * was introduced, and what replaces it at lower levels.
 *
 * @param level the first feature level that supports the element
 * @param instead the replacement at lower levels; see {@link SinceLevel#instead}
 */
record LevelMark(int level, String instead) {

  /**
   * Returns the values of the element's {@link SinceLevel} annotation, or null if the element has
   * none and all levels support it.
   */
  static @Nullable LevelMark of(AnnotatedElement element) {
    SinceLevel mark = element.getAnnotation(SinceLevel.class);
    return mark == null ? null : new LevelMark(mark.value(), mark.instead());
  }

  /**
   * Thrown when a value needs a higher feature level and has no replacement at the requested level.
   */
  static final class Failure extends CodecFailure {
    private static final long serialVersionUID = 1L;

    final int level;

    /**
     * Creates a failure for a part of a value that needs a higher feature level. The error message
     * names that part by its path within the value.
     *
     * @param what text to append to the path, or an empty string if the path is enough
     */
    Failure(String what, LevelMark newer) {
      super(what);
      level = newer.level;
    }
  }
}
