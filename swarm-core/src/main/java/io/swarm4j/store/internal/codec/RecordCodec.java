package io.swarm4j.store.internal.codec;

import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.UnknownLevelException;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.NewerDataException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes immutable model objects in a compact binary format, and decodes them.
 *
 * <p>The supported types are records, enums, sealed interfaces of those, {@code String}, {@code
 * boolean}, {@code int}, {@code long}, {@code double} and their wrapper types, {@code byte[]},
 * {@code Instant}, {@code Duration}, and {@code List}, {@code Set} and {@code Map} of supported
 * types. Record components may be null, but collection elements may not. Records are decoded
 * through their canonical constructors, so their validation runs. Decoded collections are
 * unmodifiable and keep their order.
 *
 * <p>The format contains no component names, which keeps it small but restricts how a type may
 * evolve:
 *
 * <ul>
 *   <li>Record components may be renamed or appended, but never reordered, removed or given another
 *       type. A reader skips unknown components. For components that the writer did not have, the
 *       constructor receives null, 0, false, or an empty collection.
 *   <li>Enum constants and the permitted types of a sealed interface are identified by their simple
 *       names. They may be added, reordered and moved, but not renamed. Old code rejects new
 *       constants and types.
 * </ul>
 *
 * <p>This class is thread-safe. It caches a codec for each type, and the first use of a type is
 * slow, so create one instance and reuse it.
 */
public final class RecordCodec {
  private static final Logger LOG = LoggerFactory.getLogger(RecordCodec.class);

  /** The capacity in bytes up to which a buffer is kept for reuse. */
  private static final int MAX_SPARE_BYTES = 128 << 10;

  private final Map<Type, ValueCodec> codecs = new ConcurrentHashMap<>(ScalarCodec.all());

  /** A buffer that the next encoding reuses, or null while an encoding uses it. */
  private final AtomicReference<@Nullable EncodeBuffer> spare = new AtomicReference<>();

  private final AtomicBoolean warned = new AtomicBoolean();

  private RecordCodec() {}

  /** Creates a codec with an empty type cache. */
  public static RecordCodec create() {
    return new RecordCodec();
  }

  /**
   * Encodes a value.
   *
   * @param type the type as which the value will be decoded; for a sealed interface, the actual
   *     subtype is encoded too
   * @throws SwarmException if the type contains an unsupported type, a collection contains null, or
   *     records are nested more than 100 levels deep
   */
  public <T> byte[] encode(Class<T> type, T value) {
    EncodeBuffer buffer = Objects.requireNonNullElseGet(spare.getAndSet(null), EncodeBuffer::new);
    encode(type, value, buffer);
    byte[] encoded = buffer.toByteArray();
    if (buffer.capacity() <= MAX_SPARE_BYTES) {
      buffer.reset();
      spare.set(buffer);
    }
    return encoded;
  }

  /**
   * Encodes a value and appends it to a buffer. If a {@link SwarmException} is thrown, the buffer
   * keeps its previous contents.
   *
   * @throws SwarmException in the same cases as {@link #encode(Class, Object)}
   */
  public <T> void encode(Class<T> type, T value, EncodeBuffer buffer) {
    Objects.requireNonNull(value, "value");
    ValueCodec codec = codec(type);
    int start = buffer.size();
    try {
      codec.write(buffer, value);
      if (buffer.takeChangedText() && !warned.getAndSet(true)) {
        LOG.warn(
            "A label, variable or other text contains an unpaired surrogate, such as half of an"
                + " emoji. It becomes a question mark on disk and on other nodes. Cut text only"
                + " between code points. Further cases may not be logged.");
      }
    } catch (CodecFailure failure) {
      buffer.rollBack(start);
      throw new SwarmException(
          "Cannot encode " + failure.place(type) + ": " + failure.getMessage(), failure);
    }
  }

  /**
   * Decodes a value that occupies the whole array.
   *
   * @throws CorruptDataException if the bytes are not a valid encoding of the type; the message
   *     names the failing component
   */
  public <T> T decode(Class<T> type, byte[] bytes) {
    Input in = new Input(bytes, 0, bytes.length);
    T value = decode(type, in, 0);
    if (in.remaining() > 0) {
      throw new CorruptDataException(
          String.format(
              Locale.ROOT,
              "Cannot decode %s: %d of %d bytes are left over",
              type.getSimpleName(),
              in.remaining(),
              bytes.length));
    }
    return value;
  }

  /**
   * Decodes a value that starts at the buffer's position, and advances the position past the value.
   * A buffer without an accessible array is copied first.
   *
   * @throws CorruptDataException if the bytes are not a valid encoding of the type; the message
   *     names the failing component, and the position is unchanged
   */
  public <T> T decode(Class<T> type, ByteBuffer buffer) {
    int start = buffer.position();
    byte[] bytes;
    int from;
    if (buffer.hasArray()) {
      bytes = buffer.array();
      from = buffer.arrayOffset() + start;
    } else {
      bytes = new byte[buffer.remaining()];
      buffer.get(start, bytes);
      from = 0;
    }
    Input in = new Input(bytes, from, from + buffer.remaining());
    T value = decode(type, in, from);
    buffer.position(start + in.position() - from);
    return value;
  }

  private <T> T decode(Class<T> type, Input in, int from) {
    ValueCodec codec = codec(type);
    try {
      return type.cast(codec.read(in));
    } catch (CodecFailure failure) {
      if (failure.getCause() instanceof UnknownLevelException newer) {
        throw new NewerDataException(String.valueOf(newer.getMessage()), failure);
      }
      throw new CorruptDataException(
          String.format(
              Locale.ROOT,
              "Cannot decode %s, at byte %d: %s",
              failure.place(type),
              in.position() - from,
              failure.getMessage()),
          failure);
    }
  }

  /**
   * Converts a value to a form that nodes of the given feature level can read. Returns the value
   * itself if it needs no conversion, or otherwise a copy in which newer parts are replaced by
   * their older equivalents.
   *
   * @throws FeatureLevelException if a part has no older equivalent; the message names that part
   */
  public <T> T atLevel(Class<T> type, T value, int level) {
    return atLevel(type, value, null, level);
  }

  /**
   * Converts a value to a form that nodes with the given feature level can read. Nested values that
   * are shared with {@code known} need no conversion, and are skipped.
   *
   * @param known a previous version of the value that is already valid at that level, or null if
   *     there is none
   * @throws FeatureLevelException if a nested value cannot be expressed at that level; the message
   *     names that value
   */
  public <T> T atLevel(Class<T> type, T value, @Nullable T known, int level) {
    if (level >= FeatureLevel.LATEST) {
      return value;
    }
    try {
      return type.cast(codec(type).atLevel(value, known, level));
    } catch (LevelMark.Failure unknown) {
      throw new FeatureLevelException(
          unknown.place(value.getClass()) + unknown.getMessage(), unknown.level, level);
    }
  }

  /**
   * Creates the codec for a type in advance, so that the first use of the type is fast.
   *
   * @throws SwarmException if the type contains an unsupported type; the message names that type
   */
  public void prepare(Class<?> type) {
    codec(type);
  }

  private ValueCodec codec(Class<?> type) {
    ValueCodec known = codecs.get(type);
    return known != null ? known : make(type);
  }

  /**
   * Creates the codecs for a type and the types that it contains. They are published to other
   * threads only after all of them are initialized.
   */
  private synchronized ValueCodec make(Class<?> type) {
    @Nullable ValueCodec known = codecs.get(type);
    if (known != null) {
      return known;
    }
    CodecFactory factory = new CodecFactory(codecs);
    ValueCodec codec = factory.codec(type, "the top-level type");
    codecs.putAll(factory.codecs());
    return codec;
  }
}
