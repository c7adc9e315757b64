package io.swarm4j.compose;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * A node of a YAML document, with its position in the file. Aliases and merge keys are already
 * resolved, but variables in scalars are not yet substituted.
 */
sealed interface Yaml {
  /** The unquoted scalars that YAML interprets as null. */
  Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

  /** Returns the position at which this node begins. */
  Mark mark();

  /**
   * Returns the size of this node with all aliases expanded, in the unit of {@link
   * Limits#PRODUCED}.
   */
  long weight();

  /** Returns the type of this node as error messages name it, such as "a list". */
  String kind();

  /**
   * A YAML scalar.
   *
   * @param plain whether the scalar is unquoted and not tagged as a string, so that it can mean
   *     null
   */
  record Scalar(Mark mark, String text, boolean plain) implements Yaml {
    boolean isNull() {
      return plain && NULLS.contains(text);
    }

    @Override
    public long weight() {
      return Limits.PER_OBJECT + text.length();
    }

    @Override
    public String kind() {
      return isNull() ? "nothing" : "a single value";
    }
  }

  /** A YAML sequence, which error messages call a list. */
  record Sequence(Mark mark, List<Yaml> items, long weight) implements Yaml {
    @Override
    public String kind() {
      return "a list";
    }
  }

  /**
   * A YAML mapping. The entries are in the order of the file, followed by those that a merge key
   * ({@code <<}) has added.
   */
  record Mapping(Mark mark, Map<String, Entry> entries, long weight) implements Yaml {

    /**
     * Passes each entry to {@code receiver}, except for the entries that are tagged {@code !reset}.
     */
    void forEach(BiConsumer<String, Entry> receiver) {
      entries.forEach((key, entry) -> {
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
   * An entry of a YAML mapping.
   *
   * @param mark the position of the key in the file
   * @param below whether this entry merges with, replaces or removes the entry with the same key in
   *     earlier compose files
   * @param anchored whether the value has a YAML anchor, which indicates a template for use
   *     elsewhere in the file
   */
  record Entry(Mark mark, Yaml value, Below below, boolean anchored) {
    public Entry(Mark mark, Yaml value, Below below) {
      this(mark, value, below, false);
    }

    Entry(Mark mark, Yaml value) {
      this(mark, value, Below.MERGED);
    }
  }

  /**
   * Specifies how an entry affects the entry with the same key in an earlier file when compose
   * files are merged.
   */
  enum Below {
    MERGED,
    /**
     * The entry has the tag {@code !override} and replaces the earlier value instead of being
     * merged with it.
     */
    REPLACED,
    /**
     * The entry has the tag {@code !reset}, so it removes the entry with the same key from the
     * earlier compose files.
     */
    REMOVED
  }
}
