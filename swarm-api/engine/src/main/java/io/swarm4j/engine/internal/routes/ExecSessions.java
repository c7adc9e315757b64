package io.swarm4j.engine.internal.routes;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.TerminalSize;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Chance;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The registry of exec instances, keyed by id. It keeps the 1,000 most recently created instances,
 * whether they are waiting to start, running or finished. This class is thread-safe.
 */
public final class ExecSessions {
  private static final int KEPT = 1000;

  private final Chance chance;
  private final Map<String, Session> sessions = new LinkedHashMap<>();

  public ExecSessions(Chance chance) {
    this.chance = chance;
  }

  /**
   * Registers a new exec instance with a random id, and evicts the oldest instance if the registry
   * is full.
   */
  synchronized Session create(TaskId task, String container, ExecSpec spec) {
    StringBuilder id = new StringBuilder();
    for (int i = 0; i < 4; i++) {
      id.append(String.format(Locale.ROOT, "%016x", chance.nextLong()));
    }
    Session session = new Session(id.toString(), task, container, spec);
    if (sessions.size() >= KEPT) {
      sessions.remove(sessions.keySet().iterator().next());
    }
    sessions.put(session.id(), session);
    return session;
  }

  public synchronized boolean knows(String id) {
    return sessions.containsKey(id);
  }

  /**
   * Returns the exec instance with the given id.
   *
   * @throws ApiException 404 if there is no such instance
   */
  synchronized Session get(String id) {
    Session session = sessions.get(id);
    if (session == null) {
      throw new ApiException(404, "No such exec instance: " + id);
    }
    return session;
  }

  /**
   * An exec instance, which is a command that a client has created in a task and can start once.
   */
  static final class Session {
    private final String id;
    private final TaskId task;
    private final String container;
    private final ExecSpec spec;
    private boolean begun;
    private @Nullable Interaction interaction;
    private @Nullable Integer exitCode;

    private Session(String id, TaskId task, String container, ExecSpec spec) {
      this.id = id;
      this.task = task;
      this.container = container;
      this.spec = spec;
    }

    String id() {
      return id;
    }

    TaskId task() {
      return task;
    }

    String container() {
      return container;
    }

    ExecSpec spec() {
      return spec;
    }

    synchronized boolean isRunning() {
      return begun && exitCode == null;
    }

    synchronized @Nullable Integer exitCode() {
      return exitCode;
    }

    /**
     * Marks the exec instance as started.
     *
     * @throws ApiException 409 if the instance has been started before
     */
    synchronized void begin() {
      if (begun) {
        throw new ApiException(409, "Error: Exec command " + id + " is already running");
      }
      begun = true;
    }

    /**
     * Stores the handle of the running command, and records the exit code when the command exits.
     */
    void running(Interaction run) {
      synchronized (this) {
        interaction = run;
      }
      run.exit().whenComplete((code, _) -> ended(code));
    }

    private synchronized void ended(@Nullable Integer code) {
      exitCode = code == null ? Hijack.NOT_RUN : code;
    }

    void resize(TerminalSize size) {
      Interaction present;
      synchronized (this) {
        present = interaction;
      }
      if (present != null) {
        present.resize(size);
      }
    }
  }
}
