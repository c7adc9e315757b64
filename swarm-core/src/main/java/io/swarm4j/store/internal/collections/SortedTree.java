package io.swarm4j.store.internal.collections;

import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted set. It is an AVL tree whose versions share their unchanged nodes, so each
 * operation takes logarithmic time.
 */
public final class SortedTree<E> {
  private final Comparator<? super E> order;
  private final @Nullable Branch<E> root;

  private record Branch<E>(
      @Nullable Branch<E> left, E value, @Nullable Branch<E> right, int height) {}

  public SortedTree(Comparator<? super E> order) {
    this(order, null);
  }

  private SortedTree(Comparator<? super E> order, @Nullable Branch<E> root) {
    this.order = order;
    this.root = root;
  }

  /** Returns the first element that passes a test, which all later elements must pass too. */
  public @Nullable E first(Predicate<? super E> test) {
    E found = null;
    for (Branch<E> at = root; at != null; ) {
      if (test.test(at.value)) {
        found = at.value;
        at = at.left;
      } else {
        at = at.right;
      }
    }
    return found;
  }

  public SortedTree<E> with(E value) {
    return new SortedTree<>(order, insert(root, value));
  }

  public SortedTree<E> without(E value) {
    return new SortedTree<>(order, remove(root, value));
  }

  private Branch<E> insert(@Nullable Branch<E> at, E value) {
    if (at == null) {
      return join(null, value, null);
    }
    int side = order.compare(value, at.value);
    if (side == 0) {
      return join(at.left, value, at.right);
    }
    return side < 0
        ? balance(insert(at.left, value), at.value, at.right)
        : balance(at.left, at.value, insert(at.right, value));
  }

  private @Nullable Branch<E> remove(@Nullable Branch<E> at, E value) {
    if (at == null) {
      return null;
    }
    int side = order.compare(value, at.value);
    if (side < 0) {
      return balance(remove(at.left, value), at.value, at.right);
    } else if (side > 0) {
      return balance(at.left, at.value, remove(at.right, value));
    } else if (at.right == null) {
      return at.left;
    }
    Branch<E> next = at.right;
    while (next.left != null) {
      next = next.left;
    }
    return balance(at.left, next.value, remove(at.right, next.value));
  }

  private Branch<E> balance(@Nullable Branch<E> left, E value, @Nullable Branch<E> right) {
    if (left != null && left.height > height(right) + 1) {
      Branch<E> inner = left.right;
      return inner == null || inner.height <= height(left.left)
          ? join(left.left, left.value, join(inner, value, right))
          : join(
              join(left.left, left.value, inner.left),
              inner.value,
              join(inner.right, value, right));
    } else if (right != null && right.height > height(left) + 1) {
      Branch<E> inner = right.left;
      return inner == null || inner.height <= height(right.right)
          ? join(join(left, value, inner), right.value, right.right)
          : join(
              join(left, value, inner.left),
              inner.value,
              join(inner.right, right.value, right.right));
    }
    return join(left, value, right);
  }

  private Branch<E> join(@Nullable Branch<E> left, E value, @Nullable Branch<E> right) {
    return new Branch<>(left, value, right, 1 + Math.max(height(left), height(right)));
  }

  private int height(@Nullable Branch<E> branch) {
    return branch == null ? 0 : branch.height;
  }
}
