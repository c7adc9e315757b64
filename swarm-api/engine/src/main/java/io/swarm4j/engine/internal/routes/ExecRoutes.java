package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.ADMINISTER;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.TerminalSize;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Task;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Serves exec and attach for the containers of tasks. */
public final class ExecRoutes {

  private final Access access;
  private final ExecSessions sessions;

  public ExecRoutes(Access access, ExecSessions sessions) {
    this.access = access;
    this.sessions = sessions;
  }

  public void addTo(Routes routes) {
    routes
        .post("/containers/{id}/exec", ADMINISTER, this::create)
        .post("/exec/{id}/start", ADMINISTER, this::start)
        .post("/exec/{id}/resize", ADMINISTER, this::resize)
        .get("/exec/{id}/json", ADMINISTER, this::inspect)
        .post("/containers/{id}/attach", ADMINISTER, this::attach)
        .post("/containers/{id}/resize", ADMINISTER, this::resizeTask);
  }

  private Response create(Call call) {
    Task task = TaskContainers.of(access).find(call.variable("id"));
    Fields body = call.body();
    List<String> command = body.texts("Cmd");
    if (command.isEmpty()) {
      throw new ApiException(400, "No exec command specified");
    }
    boolean tty = body.flag("Tty");
    boolean stdin = body.flag("AttachStdin");
    Map<String, String> env = new LinkedHashMap<>();
    for (String entry : body.texts("Env")) {
      int equals = entry.indexOf('=');
      env.put(
          equals < 0 ? entry : entry.substring(0, equals),
          equals < 0 ? "" : entry.substring(equals + 1));
    }
    var spec =
        ExecSpec.builder().command(command).env(env).stdin(stdin).tty(tty).actor(access.actor());
    String user = body.text("User");
    if (user != null) {
      spec.user(user);
    }
    String folder = body.text("WorkingDir");
    if (folder != null) {
      spec.workingDir(folder);
    }
    body.text("containerId"); // Some clients repeat the container id in the body.
    body.flag("AttachStdout");
    body.flag("AttachStderr");
    body.flag("Detach");
    body.text("DetachKeys");
    body.numbers("ConsoleSize");
    // Accepts and ignores this field, in which the docker-java client repeats the container id from
    // the path.
    body.text("ContainerId");
    body.end();
    ExecSessions.Session session =
        sessions.create(task.id(), TaskContainers.id(task), spec.build());
    return Answers.json(201, Json.object().put("Id", session.id()));
  }

  private Response start(Call call) {
    Swarm swarm = access.local();
    ExecSessions.Session session = sessions.get(call.variable("id"));
    Fields body = call.body();
    boolean detach = body.flag("Detach");
    boolean tty = body.flag("Tty");
    List<Long> size = body.numbers("ConsoleSize");
    body.end();
    session.begin();
    ExecSpec spec = session.spec();
    if (size.size() == 2 && tty && size.get(0) > 0 && size.get(1) > 0) {
      spec = spec.withSize(size(size.get(1), size.get(0)));
    }
    ExecSpec sized = spec;
    if (detach) {
      session.running(
          swarm
              .tasks()
              .exec(session.task().toString(), sized, io.swarm4j.agent.ExecStreams.none()));
      return Answers.done();
    }
    return Hijack.response(
        tty,
        streams -> {
          var run = swarm.tasks().exec(session.task().toString(), sized, streams);
          session.running(run);
          return run;
        });
  }

  private Response resize(Call call) {
    sessions.get(call.variable("id")).resize(size(call));
    return Answers.done();
  }

  /**
   * Validates a request to resize a task's terminal, and otherwise ignores the request. Clients
   * cannot change the terminal size of a task's main process.
   */
  private Response resizeTask(Call call) {
    TaskContainers.of(access).find(call.variable("id"));
    size(call);
    return Answers.done();
  }

  private static TerminalSize size(Call call) {
    return size(call.count("w"), call.count("h"));
  }

  private static TerminalSize size(long columns, long rows) {
    if (columns < 1 || columns > TerminalSize.LARGEST || rows < 1 || rows > TerminalSize.LARGEST) {
      throw new ApiException(
          400,
          String.format(
              Locale.ROOT,
              "invalid terminal size h=%d w=%d: the rows and the columns must each be from 1 to %d",
              rows,
              columns,
              TerminalSize.LARGEST));
    }
    return new TerminalSize((int) columns, (int) rows);
  }

  private Response inspect(Call call) {
    ExecSessions.Session session = sessions.get(call.variable("id"));
    ExecSpec spec = session.spec();
    ObjectNode node = Json.object().put("ID", session.id()).put("Running", session.isRunning());
    Integer exit = session.exitCode();
    if (exit == null) {
      node.putNull("ExitCode");
    } else {
      node.put("ExitCode", exit);
    }
    ObjectNode process =
        node.putObject("ProcessConfig")
            .put("tty", spec.tty())
            .put("entrypoint", spec.command().getFirst());
    ArrayNode arguments = process.putArray("arguments");
    spec.command().stream().skip(1).forEach(arguments::add);
    process.put("privileged", false);
    return Answers.json(
        node.put("OpenStdin", spec.stdin())
            .put("OpenStderr", true)
            .put("OpenStdout", true)
            .put("CanRemove", !session.isRunning())
            .put("ContainerID", session.container())
            .put("DetachKeys", "")
            .put("Pid", 0));
  }

  private Response attach(Call call) {
    Swarm swarm = access.local();
    Task task = TaskContainers.of(access).find(call.variable("id"));
    var container = swarm.view().specOf(task).task().container();
    boolean stdin = call.query().flag("stdin") && container.openStdin();
    String actor = access.actor();
    return Hijack.response(
        container.tty(),
        streams -> swarm.tasks().attach(task.id().toString(), actor, stdin, streams));
  }
}
