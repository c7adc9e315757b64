package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Answers.text;
import static io.swarm4j.engine.internal.Permission.DEPLOY;
import static io.swarm4j.engine.internal.Permission.OPERATOR;
import static io.swarm4j.engine.internal.Permission.READ;

import io.swarm4j.Diagnosis;
import io.swarm4j.PortProblem;
import io.swarm4j.Swarm;
import io.swarm4j.SwarmVolumes;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.internal.nodes.SwarmFindings;
import io.swarm4j.model.Hold;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.Printable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves the operator commands under {@code /swarm4j} that extend the Docker Engine API, such as
 * {@code doctor}, {@code explain} and {@code backup}. The responses are human-readable plain text.
 */
public final class OperatorRoutes {
  private final Access access;

  public OperatorRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .addAsync("GET", "/swarm4j/doctor", OPERATOR, call -> examine(call, false))
        .addAsync("POST", "/swarm4j/doctor", OPERATOR, call -> examine(call, true))
        .get("/swarm4j/explain", READ, _ -> text(StatusReports.ofAll(access)))
        .get(
            "/swarm4j/explain/{name}",
            READ,
            call -> text(StatusReports.of(access, call.variable("name"))))
        .addAsync("POST", "/swarm4j/services/{name}/promote", DEPLOY, this::promote)
        .addAsync("POST", "/swarm4j/services/{name}/abort", DEPLOY, this::abort)
        .addAsync("POST", "/swarm4j/volumes/accept", OPERATOR, this::acceptVolume)
        .addAsync("POST", "/swarm4j/volumes/release", OPERATOR, this::releaseVolume)
        .get(
            "/swarm4j/volumes/restore",
            OPERATOR,
            _ -> text(lines(access.swarm().volumes().checkRestore())))
        .addAsync("POST", "/swarm4j/volumes/restore", OPERATOR, _ -> confirmRestore())
        .post("/swarm4j/backup", OPERATOR, this::backup)
        .post("/swarm4j/finish-upgrade", OPERATOR, this::finishUpgrade);
  }

  /**
   * Runs the {@code doctor} checks, and responds with one line for each problem, or with {@code ok}
   * if there is none. Scripts compare the response with {@code ok}, so the notices follow only with
   * the parameter {@code notices}, after an empty line.
   */
  private CompletionStage<Response> examine(Call call, boolean repair) {
    boolean withNotices = call.query().flag("notices");
    List<String> found = new ArrayList<>(access.seat().troubles());
    Swarm whole = found.isEmpty() ? access.seat().swarm() : null;
    Swarm swarm = whole == null ? access.seat().local() : whole;
    if (swarm == null) {
      return CompletableFuture.completedFuture(text(verdict(found)));
    }

    swarm.portProblems().stream().map(PortProblem::toString).forEach(found::add);
    return (repair ? swarm.doctor().repairAsync() : swarm.doctor().checkAsync())
        .thenApply(diagnoses -> {
          for (Diagnosis each : diagnoses) {
            if (!each.failure().isEmpty()) {
              found.add(each.place() + " could not be checked: " + each.failure());
            }
            each.differences()
                .forEach(difference ->
                    found.add(
                        difference.place().equals(SwarmFindings.PLACE)
                            ? difference.actual()
                            : each.place()
                                + (repair && difference.remedy().isEmpty() ? ", repaired: " : ": ")
                                + difference));
          }
          return text(verdict(found) + (withNotices ? notices(diagnoses) : ""));
        });
  }

  private CompletionStage<Response> acceptVolume(Call call) {
    String volume = call.query().get("volume", "");
    String node = call.query().get("node", "");
    if (volume.isEmpty() || node.isEmpty()) {
      throw new ApiException(
          400,
          "specify the volume and the node that has its copy, in the parameters volume and node");
    }
    SwarmVolumes volumes = access.swarm().scopes().open(call.query().get("scope", "")).volumes();
    return volumes
        .acceptAsync(expanded(volumes, volume), ShortIds.expand(node, access.swarm().nodes()::get))
        .thenApply(_ ->
            text(
                "the copy on node "
                    + node
                    + " is now the data of volume "
                    + volume
                    + "; other copies are kept"));
  }

  /** Expands the short id of a volume. Any other text is a name, which need not be recorded yet. */
  private static String expanded(SwarmVolumes volumes, String volume) {
    List<Volume> all = volumes.list();
    return all.stream().noneMatch(each -> each.name().equals(volume))
            && all.stream().anyMatch(each -> each.id().toString().startsWith(volume))
        ? ShortIds.expand(volume, volumes::get)
        : volume;
  }

  private CompletionStage<Response> releaseVolume(Call call) {
    String volume = call.query().get("volume", "");
    if (volume.isEmpty()) {
      throw new ApiException(400, "specify the volume in the parameter volume");
    }
    SwarmVolumes volumes = access.swarm().scopes().open(call.query().get("scope", "")).volumes();
    return volumes
        .releaseAsync(expanded(volumes, volume))
        .thenApply(
            _ -> text("volume " + Printable.line(volume) + " is released; its files are kept"));
  }

  private CompletionStage<Response> confirmRestore() {
    return access
        .swarm()
        .volumes()
        .confirmRestoreAsync()
        .thenApply(_ -> text("tasks can start with local volumes"));
  }

  private static String verdict(List<String> found) {
    return found.isEmpty() ? "ok" : lines(found);
  }

  private static String lines(List<String> found) {
    return String.join("\n", found.stream().map(Printable::line).toList());
  }

  private static String notices(List<Diagnosis> diagnoses) {
    List<String> lines =
        diagnoses.stream()
            .flatMap(diagnosis -> diagnosis.notices().stream())
            .map(notice -> Printable.line("notice: " + notice))
            .toList();
    return lines.isEmpty() ? "" : "\n\n" + String.join("\n", lines);
  }

  private CompletionStage<Response> promote(Call call) {
    return access
        .swarm()
        .services()
        .promoteAsync(ShortIds.expand(call.variable("name"), access.swarm().services()::get))
        .thenApply(service -> {
          Hold hold = service.hold();
          boolean early = hold != null && hold.stage() != Hold.Stage.READY;
          return text(
              "the release of "
                  + service.name()
                  + (early
                      ? " will be promoted as soon as its jobs and canaries are ready"
                      : " has been promoted"));
        });
  }

  private CompletionStage<Response> abort(Call call) {
    return access
        .swarm()
        .services()
        .abortAsync(ShortIds.expand(call.variable("name"), access.swarm().services()::get))
        .thenApply(service -> text("the release of " + service.name() + " has been aborted"));
  }

  private Response backup(Call call) {
    String file = call.query().get("file", "");
    if (!file.startsWith("/") || file.indexOf('\0') >= 0) {
      throw new ApiException(
          400, "the backup file '" + file + "' must be an absolute path on the node");
    }
    return text(access.seat().backup(Path.of(file)));
  }

  private Response finishUpgrade(Call call) {
    return text("the swarm is at feature level " + access.swarm().finishUpgrade().featureLevel());
  }
}
