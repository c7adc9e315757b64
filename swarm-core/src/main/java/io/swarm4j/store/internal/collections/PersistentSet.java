package io.swarm4j.store.internal.collections;

import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable hash set with structural sharing. A modified set shares everything but the modified
 * path with the original. The guarantees about iteration order, null and thread safety are those of
 * {@link PersistentMap}.
 *
 * @param <E> the element type, which must be immutable and implement {@code equals} and {@code
 *     hashCode} by value
 */
public final class PersistentSet<E> implements Iterable<E> {
  private static final int WIDTH = 1;
  private static final PersistentSet<Object> EMPTY = new PersistentSet<>(HashTrie.EMPTY, 0);

  private final Object root;
  private final int size;

  private PersistentSet(Object root, int size) {
    this.root = root;
    this.size = size;
  }

  /** Returns the empty set. */
  @SuppressWarnings("unchecked") // The empty set never returns an element.
  public static <E> PersistentSet<E> empty() {
    return (PersistentSet<E>) EMPTY;
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public boolean contains(E element) {
    return HashTrie.get(root, WIDTH, element) != null;
  }

  /**
   * Returns a set that also contains the given element. Returns this set if the element is already
   * present.
   */
  public PersistentSet<E> add(E element) {
    TrieEdit edit = new TrieEdit(WIDTH, root, size);
    edit.put(element, element);
    return with(edit);
  }

  /** Returns a set without the given element. Returns this set if the element is absent. */
  public PersistentSet<E> remove(E element) {
    TrieEdit edit = new TrieEdit(WIDTH, root, size);
    edit.remove(element);
    return with(edit);
  }

  @SuppressWarnings("ReferenceEquality")
  private PersistentSet<E> with(TrieEdit edit) {
    if (edit.root() == root) {
      return this;
    }
    return edit.size() == 0 ? empty() : new PersistentSet<>(edit.root(), edit.size());
  }

  /** Returns an editor that starts with the elements of this set. Edits do not affect this set. */
  public Editor<E> edit() {
    return new Editor<>(this);
  }

  /** Returns an iterator that does not allocate an object per element. */
  @Override
  public Iterator<E> iterator() {
    return new ElementIterator<>(new TrieCursor(WIDTH, root), false);
  }

  /** Returns whether the other object is a persistent set with equal elements. */
  @Override
  public boolean equals(@Nullable Object other) {
    if (this == other) {
      return true;
    }
    if (!(other instanceof PersistentSet<?> that) || size != that.size) {
      return false;
    }
    for (TrieCursor at = new TrieCursor(WIDTH, root); at.hasNext(); at.advance()) {
      if (HashTrie.get(that.root, WIDTH, at.key()) == null) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int hashCode() {
    int sum = 0;
    for (TrieCursor at = new TrieCursor(WIDTH, root); at.hasNext(); at.advance()) {
      sum += at.key().hashCode();
    }
    return sum;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("[");
    for (TrieCursor at = new TrieCursor(WIDTH, root); at.hasNext(); at.advance()) {
      text.append(text.length() > 1 ? ", " : "").append(at.key());
    }
    return text.append(']').toString();
  }

  /**
   * A mutable editor for making many changes to a persistent set. Each trie node is copied at most
   * once between two calls of {@link #freeze}.
   *
   * <p>An editor is not thread-safe, but the sets that it produces are.
   */
  public static final class Editor<E> {
    private final TrieEdit edit;
    private PersistentSet<E> frozen;

    private Editor(PersistentSet<E> start) {
      this.frozen = start;
      this.edit = new TrieEdit(WIDTH, start.root, start.size);
    }

    public int size() {
      return edit.size();
    }

    public boolean isEmpty() {
      return edit.size() == 0;
    }

    public boolean contains(E element) {
      return HashTrie.get(edit.root(), WIDTH, element) != null;
    }

    /** Adds an element, and returns true if it was not already present. */
    public boolean add(E element) {
      edit.own();
      return edit.put(element, element) == null;
    }

    /** Removes an element, and returns true if it was present. */
    public boolean remove(E element) {
      edit.own();
      return edit.remove(element) != null;
    }

    /**
     * Returns an immutable set of the current elements, in constant time. The editor remains
     * usable, so the set can also serve as a savepoint for {@link #reset}.
     */
    public PersistentSet<E> freeze() {
      edit.disown();
      frozen = frozen.with(edit);
      return frozen;
    }

    /** Discards all changes and continues editing from the given set. Takes constant time. */
    public void reset(PersistentSet<E> set) {
      frozen = Objects.requireNonNull(set, "set");
      edit.reset(set.root, set.size);
    }
  }
}
