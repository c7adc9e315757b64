package io.swarm4j.docker.internal.server;

/**
 * Tracks how far the container of a task has come on the engine, and how far it is from its end.
 *
 * <p>These are two states instead of one, because they change independently. The engine can report
 * the exit of a short program before it has answered the call that started the program.
 *
 * <p>This class is thread-safe, because workers, the runtime's loop and the event stream all use
 * it.
 */
final class ContainerLifecycle {

  /** How far the runtime has come in creating and starting the container. */
  enum Progress {
    /** The image is being looked up or pulled, and no container exists. */
    PULLING,
    /**
     * The engine has been asked to create the container, which may exist even without an answer.
     */
    CREATING,
    /** The engine has been asked to start the container, which may run even without an answer. */
    STARTING,
    /** The engine has answered the call to start the container, or the container was adopted. */
    STARTED
  }

  /** How far the container is from its end. */
  enum Ending {
    /** The task is wanted. */
    NONE,
    /** The task was stopped during its preparation, and never starts. */
    ABANDONED,
    /** The container has been sent its stop signal. */
    SIGNALLED,
    /** The container has exited or has disappeared from the engine. */
    EXITED
  }

  private Progress progress;
  private Ending ending = Ending.NONE;

  ContainerLifecycle(Progress progress) {
    this.progress = progress;
  }

  synchronized Progress progress() {
    return progress;
  }

  synchronized Ending ending() {
    return ending;
  }

  /** Records a call to create the container, also if a pruned container is created again. */
  synchronized void creating() {
    progress = Progress.CREATING;
  }

  /** Records a call to start the container. */
  synchronized void starting() {
    progress = Progress.STARTING;
  }

  /** Records that no further call to start the container follows. */
  synchronized void started() {
    progress = Progress.STARTED;
  }

  /** Records that the task was stopped during its preparation. */
  synchronized void abandon() {
    ending = Ending.ABANDONED;
  }

  /** Records that the stop signal is being sent, unless the container has exited already. */
  synchronized void signal() {
    if (ending == Ending.NONE) {
      ending = Ending.SIGNALLED;
    }
  }

  /**
   * Records the exit, and returns whether the caller must report it. Only the first caller must. An
   * abandoned task has no exit to report, because it has ended without starting.
   */
  synchronized boolean exit() {
    if (hasEnded()) {
      return false;
    }
    ending = Ending.EXITED;
    return true;
  }

  /**
   * Records that another client has removed the container, and returns whether the caller must
   * report this as its exit. Before the start it is no exit, because the container is created
   * again.
   */
  synchronized boolean disappear() {
    return progress == Progress.STARTED && exit();
  }

  /** Checks whether the task has exited or was abandoned, so that calls for it are needless. */
  synchronized boolean hasEnded() {
    return ending == Ending.EXITED || ending == Ending.ABANDONED;
  }

  synchronized boolean isAbandoned() {
    return ending == Ending.ABANDONED;
  }
}
