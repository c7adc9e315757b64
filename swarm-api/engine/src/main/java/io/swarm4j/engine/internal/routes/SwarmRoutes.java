package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.OPERATOR;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.ClusterJson;
import io.swarm4j.engine.internal.json.EntryJson;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ClusterSpecBuilder;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.node.EntryOptions;
import io.swarm4j.node.NewSecrets;
import io.swarm4j.store.View;
import io.swarm4j.store.seal.LockedException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code /swarm}. */
public final class SwarmRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmRoutes.class);
  private static final Duration READY_WITHIN = Duration.ofSeconds(5);

  private final Access access;

  public SwarmRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .get("/swarm", OPERATOR, this::inspect)
        .post("/swarm/update", OPERATOR, this::update)
        .post("/swarm/init", OPERATOR, this::init)
        .post("/swarm/join", OPERATOR, this::join)
        .post("/swarm/leave", OPERATOR, this::leave)
        .get("/swarm/unlockkey", OPERATOR, this::unlockKey)
        .post("/swarm/unlock", OPERATOR, this::unlock);
  }

  private Response inspect(Call call) {
    Swarm swarm = access.swarm();
    ObjectNode json = ClusterJson.write(swarm.view().cluster());
    json.putObject("JoinTokens")
        .put("Worker", access.seat().joinToken(NodeRole.WORKER))
        .put("Manager", access.seat().joinToken(NodeRole.MANAGER));
    return Answers.json(json);
  }

  /**
   * Updates the swarm's settings synchronously. The update blocks until it is committed, so it must
   * run on the request thread rather than on a thread of the swarm.
   */
  private Response update(Call call) {
    Swarm swarm = access.swarm();
    long version = call.objectVersion("swarm");
    Fields body = call.body();
    ClusterJson.Wanted wanted = ClusterJson.read(body, swarm.view().cluster().spec());
    body.end();
    access.seat().update(version, wanted.spec(), secrets(call, wanted.root()));
    return Answers.done();
  }

  private static NewSecrets secrets(Call call, NewSecrets.@Nullable Root root) {
    Set<NodeRole> tokens = EnumSet.noneOf(NodeRole.class);
    if (call.query().flag("rotateWorkerToken")) {
      tokens.add(NodeRole.WORKER);
    }
    if (call.query().flag("rotateManagerToken")) {
      tokens.add(NodeRole.MANAGER);
    }
    return new NewSecrets(tokens, call.query().flag("rotateManagerUnlockKey"), root);
  }

  private Response init(Call call) {
    Fields body = call.body();
    EntryOptions options = EntryJson.read(body);
    if (body.flag("ForceNewCluster")
        && access.seat().isManager()
        && access.seat().standing() == NodeSeat.Standing.ACTIVE) {
      return forceNewCluster(body, options);
    }
    ClusterSpec settings = EntryJson.settings(body, access.seat().initialSettings());
    body.end();
    String node = access.seat().init(options, settings);
    awaitReady();
    return Answers.json(Json.text(node));
  }

  /**
   * Handles {@code docker swarm init --force-new-cluster} on a running manager. The manager keeps
   * its existing swarm and applies the settings in the request. The request is rejected if the
   * swarm has other managers, or if it would change the manager's address.
   */
  private Response forceNewCluster(Fields body, EntryOptions options) {
    View view = access.local().knownView();
    List<Node> managers =
        view.nodes().stream().filter(node -> node.role() == NodeRole.MANAGER).toList();
    if (managers.size() != 1 || !isAt(managers.getFirst(), options.advertise())) {
      throw new ApiException(
          400,
          "ForceNewCluster: a running manager cannot remove the other managers or change its"
              + " address; stop the manager, and start it with --force-new-cluster");
    }
    ClusterSpec present = view.cluster().spec();
    ClusterSpec asked = EntryJson.settings(body, present);
    body.end();
    ClusterSpec settings =
        ClusterSpecBuilder.builder(asked)
            .labels(asked.labels().isEmpty() ? present.labels() : asked.labels())
            .autoLock(asked.autoLock() || present.autoLock())
            .addressPools(present.addressPools())
            .subnetPrefix(present.subnetPrefix())
            .dataPathPort(present.dataPathPort())
            .build();
    access
        .seat()
        .update(view.cluster().meta().version(), settings, new NewSecrets(Set.of(), false, null));
    return Answers.json(Json.text(access.seat().nodeId()));
  }

  private static boolean isAt(Node manager, @Nullable String address) {
    Node.ManagerStatus status = manager.manager();
    return address == null
        || (status != null && (status.address() + ":").startsWith(address + ":"));
  }

  /**
   * Waits up to {@link #READY_WITHIN} for the first node of a new swarm to be ready, because
   * clients assume that it is ready when {@code docker swarm init} returns.
   */
  private void awaitReady() {
    Swarm swarm = access.seat().swarm();
    if (swarm != null
        && !swarm.await(
            view ->
                view.nodes().stream().allMatch(node -> node.status().state() == NodeState.READY),
            READY_WITHIN)) {
      LOG.debug("the first node is not ready after {}", READY_WITHIN);
    }
  }

  private Response join(Call call) {
    Fields body = call.body();
    EntryOptions options = EntryJson.read(body);
    List<String> managers = body.texts("RemoteAddrs");
    String token = body.text("JoinToken", "");
    body.end();
    NodeSeat seat = access.seat();
    seat.join(token, managers, options);
    Swarm swarm = seat.local();
    if (swarm != null) {
      String self = seat.nodeId();
      if (!swarm.await(view -> isReady(view, self), READY_WITHIN)) {
        LOG.debug("node={} has joined, but is not ready after {}", self, READY_WITHIN);
      }
    }
    return Answers.done();
  }

  private static boolean isReady(View view, String node) {
    return view.nodes().stream()
        .anyMatch(
            each -> each.id().toString().equals(node) && each.status().state() == NodeState.READY);
  }

  private Response leave(Call call) {
    access.seat().leave(call.query().flag("force"));
    return Answers.done();
  }

  /** Returns the unlock key. As in Docker, the key is empty if autolock is disabled. */
  private Response unlockKey(Call call) {
    access.swarm();
    return Answers.json(Json.object().put("UnlockKey", access.seat().unlockKey()));
  }

  private Response unlock(Call call) {
    Fields body = call.body();
    String key = body.text("UnlockKey", "");
    body.end();
    try {
      access.seat().unlock(key);
    } catch (LockedException wrongKey) {
      throw new ApiException(401, String.valueOf(wrongKey.getMessage()));
    } catch (InvalidSpecException noKey) {
      throw new ApiException(400, "invalid key string");
    } catch (ConflictException notLocked) {
      throw new ApiException(409, String.valueOf(notLocked.getMessage()));
    }
    return Answers.done();
  }
}
