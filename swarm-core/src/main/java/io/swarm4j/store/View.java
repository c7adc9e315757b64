package io.swarm4j.store;

import io.swarm4j.store.internal.TableView;

/**
 * An immutable snapshot of the swarm's state at one revision. {@code Swarm.view()} returns the
 * latest snapshot.
 *
 * <pre>{@code
 * View view = swarm.view();
 * for (Service service : view.services()) {
 *   System.out.println(service.name() + ": " + view.tasksOf(service.id()).size() + " tasks");
 * }
 * }</pre>
 *
 * <p>Views share structure with each other, so taking a view copies nothing. Any thread may read a
 * view without locking. A view does not reflect later changes, so take a new view to see them.
 */
public final class View extends TableView implements State {

  /** The empty state at revision 0, before anything has been stored. */
  public static final View EMPTY = new View();

  private View() {}

  private View(Contents contents) {
    super(contents);
  }

  @Override
  protected View create(Contents contents) {
    return new View(contents);
  }

  @Override
  public View in(String scope) {
    return super.in(scope);
  }

  /** Returns the revision of this state, which grows with each commit. */
  @Override
  public long revision() {
    return super.revision();
  }
}
