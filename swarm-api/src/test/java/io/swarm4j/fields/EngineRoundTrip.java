package io.swarm4j.fields;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.engine.internal.json.ClusterJson;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.json.NetworkJson;
import io.swarm4j.engine.internal.json.NodeJson;
import io.swarm4j.engine.internal.json.PayloadJson;
import io.swarm4j.engine.internal.json.ServiceSpecJson;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.time.Instant;

/** Writes a spec as the Engine API shows it, and reads that JSON as the request of a client. */
final class EngineRoundTrip {
  private static final Ids IDS = new Ids(Chance.seeded(1));
  private static final View STATE = stateWithReferencedObjects();

  /** Stands in for the data of a secret, which the Engine API never shows. */
  private static final Payload OTHER_DATA = Payload.of("other");

  private EngineRoundTrip() {}

  /**
   * Returns the spec that the Engine API reads back.
   *
   * @param asUpdate whether the request updates an object that has this spec, or creates an object
   */
  static Record of(Record sent, boolean asUpdate) {
    if (sent instanceof ServiceSpec spec) {
      Fields request = request(ServiceSpecJson.write(spec, false, STATE));
      return ServiceSpecJson.read(request, asUpdate ? spec : null, STATE);
    } else if (sent instanceof NetworkSpec spec) {
      return NetworkJson.read(request(NetworkJson.write(Network.create(IDS.network(), spec))));
    } else if (sent instanceof SecretSpec spec) {
      JsonNode shown = PayloadJson.write(new Secret(IDS.secret(), Meta.NEW, spec, 1));
      return PayloadJson.secret(request(shown.get("Spec")), asUpdate ? spec.data() : OTHER_DATA);
    } else if (sent instanceof ConfigSpec spec) {
      JsonNode shown = PayloadJson.write(new Config(IDS.config(), Meta.NEW, spec, 1));
      return PayloadJson.config(request(shown.get("Spec")), asUpdate ? spec.data() : null);
    } else if (sent instanceof NodeSpec spec) {
      NodeStatus status = new NodeStatus(Node.NodeState.READY, "", "", Instant.EPOCH);
      Node node =
          new Node(IDS.node(), Meta.NEW, spec, NodeDescription.UNKNOWN, status, spec.role(), null);
      return NodeJson.read(request(NodeJson.write(node, cluster(ClusterSpec.DEFAULT)).get("Spec")));
    }
    ClusterSpec spec = (ClusterSpec) sent;
    Fields request = request(ClusterJson.write(cluster(spec)).get("Spec"));
    return ClusterJson.read(request, asUpdate ? spec : ClusterSpec.DEFAULT).spec();
  }

  private static Cluster cluster(ClusterSpec spec) {
    return new Cluster(IDS.cluster(), Meta.NEW, spec);
  }

  private static Fields request(JsonNode json) {
    return Json.read(Json.bytes(json));
  }

  private static View stateWithReferencedObjects() {
    StoreTransaction tx = new StoreTransaction(View.EMPTY, Instant.EPOCH, Integer.MAX_VALUE);
    SampleSpecs.COMPOSE.networks().forEach(spec -> tx.put(Network.create(IDS.network(), spec)));
    SampleSpecs.COMPOSE
        .secrets()
        .forEach(spec -> tx.put(new Secret(IDS.secret(), Meta.NEW, spec, 1)));
    SampleSpecs.COMPOSE
        .configs()
        .forEach(spec -> tx.put(new Config(IDS.config(), Meta.NEW, spec, 1)));
    return tx.result();
  }
}
