package io.swarm4j.engine.internal.routes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.agent.internal.RecordedVolumes;
import io.swarm4j.agent.internal.RuntimeWithRecords;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.NodeId;
import io.swarm4j.volume.internal.VolumeCatalog;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which volumes of this node are recorded, so that they are not dangling and no prune
 * deletes them. A node without a leader cannot know that, and protects all its named volumes.
 */
final class VolumeProtection {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeProtection.class);

  private final Predicate<Held> claimed;

  VolumeProtection(Access access) {

    Swarm whole = access.seat().swarm();
    RecordedVolumes records = records(access);
    if (isMember(access) && whole != null && access.isManager() && !access.seat().isLeaderless()) {
      // The node's own records add those that are made while a prune is in progress.
      Predicate<Held> stored =
          VolumeCatalog.on(Access.allScopes(whole).view(), NodeId.parse(access.seat().nodeId()))
              ::contains;
      long revision = whole.knownView().revision();
      claimed = stored.or(volume -> records.revision() > revision && records.protects(volume));
    } else {
      claimed = records::protects;
    }
  }

  /**
   * Checks whether the volume that has the given name at this node's engine or runtime is claimed.
   */
  boolean covers(String name) {
    // A staging volume can be the only copy while a restore replaces the volume.
    return EngineVolumeNames.isStaged(EngineVolumeNames.withoutPart(name))
        || EngineVolumeNames.parse(name).filter(claimed).isPresent();
  }

  private static boolean isMember(Access access) {
    return !access.isTenant() && access.seat().standing() == NodeSeat.Standing.ACTIVE;
  }

  private static RecordedVolumes records(Access access) {
    Swarm local = isMember(access) ? access.seat().local() : null;
    return RuntimeWithRecords.recordsOf(
        local == null
            ? null
            : Access.host(local).nodes().runtimes().get(NodeId.parse(access.seat().nodeId())));
  }

  /**
   * Records that a user has given a volume's data up, and returns whether the node expected that
   * data. Removing only a part of a volume gives nothing up.
   */
  static boolean removed(Access access, String name) {
    if (!EngineVolumeNames.withoutPart(name).equals(name)) {
      return false;
    }
    RecordedVolumes records = records(access);
    Optional<Held> expected = EngineVolumeNames.parse(name).filter(records::mustExist);
    expected.ifPresent(volume -> records.setGivenUp(volume, true));
    return expected.isPresent();
  }

  /**
   * Returns the response to a prune, which names each kept volume under {@code Warnings}. The
   * docker CLI prints nothing but the deleted volumes, so it gets these sentences in that list too.
   */
  static Response report(Call call, ArrayNode deleted, long reclaimed, List<String> kept) {
    ObjectNode report = Json.object().put("SpaceReclaimed", reclaimed);
    report.set("VolumesDeleted", deleted);
    boolean cli = String.valueOf(call.request().header("User-Agent")).startsWith("Docker-Client/");
    for (String name : kept) {
      String warning =
          "kept "
              + name
              + ", because it may hold the data of a service; delete it with docker volume rm";
      LOG.info("A prune has {}", warning);
      report.withArrayProperty("Warnings").add(warning);
      if (cli) {
        deleted.add("(" + warning + ")");
      }
    }
    return Answers.json(report);
  }
}
