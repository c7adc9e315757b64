package io.swarm4j.store.internal.collections;

import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable hash map with structural sharing. A modified map shares everything but the modified
 * path with the original.
 *
 * <p>Every map is a snapshot, so snapshots are free. Use {@link #put} and {@link #remove} for
 * single changes. For many changes, use an {@link Editor}, which copies each path once instead of
 * once per change.
 *
 * <p>The iteration order depends only on the keys' {@code hashCode}, not on how the map was built.
 * Two entries keep their relative order when other entries are added or removed. Only keys with
 * equal hash codes are visited in insertion order. If hash codes depend only on the keys' values,
 * the order is therefore the same in every run.
 *
 * <p>Null keys and values are not permitted. This class is thread-safe.
 *
 * @param <K> the key type, which must be immutable and implement {@code equals} and {@code
 *     hashCode} by value
 * @param <V> the value type; replacing a value with the same instance leaves the map unchanged
 */
public final class PersistentMap<K, V> implements Iterable<Map.Entry<K, V>> {
  private static final int WIDTH = 2;
  private static final PersistentMap<Object, Object> EMPTY = new PersistentMap<>(HashTrie.EMPTY, 0);

  private final Object root;
  private final int size;

  private PersistentMap(Object root, int size) {
    this.root = root;
    this.size = size;
  }

  /** Returns the empty map. */
  @SuppressWarnings("unchecked") // The empty map never returns a key or value.
  public static <K, V> PersistentMap<K, V> empty() {
    return (PersistentMap<K, V>) EMPTY;
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /** Returns the value for the key, or null if the key is absent. */
  @SuppressWarnings("unchecked") // Only values of type V are stored.
  public @Nullable V get(K key) {
    return (V) HashTrie.get(root, WIDTH, key);
  }

  public boolean containsKey(K key) {
    return HashTrie.get(root, WIDTH, key) != null;
  }

  /**
   * Returns a map that also contains the given entry. Returns this map if the key is already mapped
   * to the same instance.
   */
  public PersistentMap<K, V> put(K key, V value) {
    TrieEdit edit = new TrieEdit(WIDTH, root, size);
    edit.put(key, value);
    return with(edit);
  }

  /** Returns a map without the given key. Returns this map if the key is absent. */
  public PersistentMap<K, V> remove(K key) {
    TrieEdit edit = new TrieEdit(WIDTH, root, size);
    edit.remove(key);
    return with(edit);
  }

  @SuppressWarnings("ReferenceEquality")
  private PersistentMap<K, V> with(TrieEdit edit) {
    if (edit.root() == root) {
      return this;
    }
    return edit.size() == 0 ? empty() : new PersistentMap<>(edit.root(), edit.size());
  }

  /** Returns an editor that starts with the entries of this map. Edits do not affect this map. */
  public Editor<K, V> edit() {
    return new Editor<>(this);
  }

  /** Calls the action for each entry, without allocating an object per entry. */
  @SuppressWarnings("unchecked") // Only keys of type K and values of type V are stored.
  public void forEach(BiConsumer<? super K, ? super V> action) {
    for (TrieCursor at = new TrieCursor(WIDTH, root); at.hasNext(); at.advance()) {
      action.accept((K) at.key(), (V) at.value());
    }
  }

  @Override
  public Iterator<Map.Entry<K, V>> iterator() {
    TrieCursor cursor = new TrieCursor(WIDTH, root);
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return cursor.hasNext();
      }

      @Override
      @SuppressWarnings("unchecked") // Only keys of type K and values of type V are stored.
      public Map.Entry<K, V> next() {
        cursor.requireNext();
        Map.Entry<K, V> entry = Map.entry((K) cursor.key(), (V) cursor.value());
        cursor.advance();
        return entry;
      }
    };
  }

  /** Returns a view of the keys. Iterating over it does not allocate an object per key. */
  public Iterable<K> keys() {
    return () -> new ElementIterator<>(new TrieCursor(WIDTH, root), false);
  }

  /**
   * Returns a view of the values, in the order of their keys. Iterating over it does not allocate
   * an object per value.
   */
  public Iterable<V> values() {
    return () -> new ElementIterator<>(new TrieCursor(WIDTH, root), true);
  }

  /** Returns whether the other object is a persistent map with equal entries. */
  @Override
  public boolean equals(@Nullable Object other) {
    if (this == other) {
      return true;
    }
    if (!(other instanceof PersistentMap<?, ?> that) || size != that.size) {
      return false;
    }
    for (TrieCursor at = new TrieCursor(WIDTH, root); at.hasNext(); at.advance()) {
      if (!at.value().equals(HashTrie.get(that.root, WIDTH, at.key()))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int hashCode() {
    int sum = 0;
    for (TrieCursor at = new TrieCursor(WIDTH, root); at.hasNext(); at.advance()) {
      sum += at.key().hashCode() ^ at.value().hashCode();
    }
    return sum;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    for (TrieCursor at = new TrieCursor(WIDTH, root); at.hasNext(); at.advance()) {
      text.append(text.length() > 1 ? ", " : "").append(at.key()).append('=').append(at.value());
    }
    return text.append('}').toString();
  }

  /**
   * A mutable editor for making many changes to a persistent map. Each trie node is copied at most
   * once between two calls of {@link #freeze}.
   *
   * <p>An editor is not thread-safe, but the maps that it produces are.
   */
  public static final class Editor<K, V> {
    private final TrieEdit edit;
    private PersistentMap<K, V> frozen;

    private Editor(PersistentMap<K, V> start) {
      this.frozen = start;
      this.edit = new TrieEdit(WIDTH, start.root, start.size);
    }

    public int size() {
      return edit.size();
    }

    public boolean isEmpty() {
      return edit.size() == 0;
    }

    /** Returns the value for the key, or null if the key is absent. */
    @SuppressWarnings("unchecked") // Only values of type V are stored.
    public @Nullable V get(K key) {
      return (V) HashTrie.get(edit.root(), WIDTH, key);
    }

    public boolean containsKey(K key) {
      return HashTrie.get(edit.root(), WIDTH, key) != null;
    }

    /** Adds or replaces an entry, and returns the previous value, or null if there was none. */
    @SuppressWarnings("unchecked") // Only values of type V are stored.
    public @Nullable V put(K key, V value) {
      edit.own();
      return (V) edit.put(key, value);
    }

    /** Removes a key and returns its value, or null if the key was absent. */
    @SuppressWarnings("unchecked") // Only values of type V are stored.
    public @Nullable V remove(K key) {
      edit.own();
      return (V) edit.remove(key);
    }

    /**
     * Returns an immutable map of the current entries, in constant time. The editor remains usable,
     * so the map can also serve as a savepoint for {@link #reset}.
     */
    public PersistentMap<K, V> freeze() {
      edit.disown();
      frozen = frozen.with(edit);
      return frozen;
    }

    /** Discards all changes and continues editing from the given map. Takes constant time. */
    public void reset(PersistentMap<K, V> map) {
      frozen = Objects.requireNonNull(map, "map");
      edit.reset(map.root, map.size);
    }
  }
}
