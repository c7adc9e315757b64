package io.swarm4j.compose;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * A node of a YAML document in which every node knows its place; aliases and merge keys are
 * resolved, scalars are not interpolated yet.
 */
sealed interface Yaml {
  /** What YAML takes for "no value" if it stands without quotes. */
  Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

  /** Where it begins. */
  Mark mark();

  /** Number of characters and nodes that it stands for when all aliases are written out. */
  long weight();

  /** What it is, for messages. */
  String kind();

  /** A single value. */
  record Scalar(Mark mark, String text, boolean plain) implements Yaml {
    boolean isNull() {
      return plain && NULLS.contains(text);
    }

    @Override
    public long weight() {
      return 1L + text.length();
    }

    @Override
    public String kind() {
      return isNull() ? "nothing" : "a single value";
    }
  }

  /** A list. */
  record Sequence(Mark mark, List<Yaml> items, long weight) implements Yaml {
    @Override
    public String kind() {
      return "a list";
    }
  }

  /** A mapping; entries in the order of the file, merged ones last. */
  record Mapping(Mark mark, Map<String, Entry> entries, long weight) implements Yaml {

    /** Names all entries but those that were taken away. */
    void forEach(BiConsumer<String, Entry> receiver) {
      entries.forEach(
          (key, entry) -> {
            if (entry.below() != Below.REMOVED) {
              receiver.accept(key, entry);
            }
          });
    }

    @Override
    public String kind() {
      return "a mapping";
    }
  }

  /**
   * A value under a key, where the key stands, and what becomes of the value in files below.
   *
   * @param anchored whether the value has an anchor, and so is a template for other places
   */
  record Entry(Mark mark, Yaml value, Below below, boolean anchored) {
    public Entry(Mark mark, Yaml value, Below below) {
      this(mark, value, below, false);
    }

    Entry(Mark mark, Yaml value) {
      this(mark, value, Below.MERGED);
    }
  }

  /** What becomes of a value when another file is laid over it. */
  enum Below {
    MERGED,
    /** It counts no more, with the tag {@code !override}. */
    REPLACED,
    /** It is taken away with its key, with the tag {@code !reset}. */
    REMOVED
  }
}
