package io.swarm4j.node.internal.rpc;

import io.swarm4j.agent.protocol.FromTask;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.agent.protocol.ToTask;
import io.swarm4j.assembly.internal.Premise;
import io.swarm4j.event.AuditReport;
import io.swarm4j.formation.internal.Standing;
import io.swarm4j.internal.Guests;
import io.swarm4j.internal.Guests.Guest;
import io.swarm4j.internal.Guests.Place;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SinceLevel;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.TaskId;
import io.swarm4j.raft.internal.ratis.TransportInitializer;
import io.swarm4j.store.LogEntry;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC methods and messages between nodes; messages are records in the store's own encoding, so
 * that the objects of the in-memory protocol travel as they are.
 *
 * <p>The protocol's version is the {@link io.swarm4j.model.FeatureLevel}. Records only grow at
 * their end; messages that are new have a {@link io.swarm4j.model.SinceLevel} and are not sent to
 * those who do not know them.
 */
public final class NodeProtocol {
  static {
    TransportInitializer.run();
  }

  /** {@link Versions} that a side speaks: the caller with its call, the manager with its answer. */
  public static final Metadata.Key<String> VERSIONS = text("swarm4j-versions");

  /** Where to go instead: address of the leader, if the manager knows it. */
  static final Metadata.Key<String> LEADER = text("swarm4j-leader");

  /** Tells a process from the one that had the same identity before it. */
  static final Metadata.Key<String> INCARNATION = text("swarm4j-incarnation");

  /** The {@link StateChecksums} of what a node has of its earlier sessions. */
  static final Metadata.Key<byte[]> CHECKSUMS =
      Metadata.Key.of("swarm4j-checksums-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /** How the leader's refusal of a node that is no member ends, in all versions. */
  public static final String REMOVED = " was removed from swarm";

  private static final String SERVICE = "swarm4j.Node/";

  /** Admits a node that has no certificate yet. */
  public static final MethodDescriptor<JoinRequest, Admission> JOIN =
      method("Join", MethodType.UNARY, JoinRequest.class, Admission.class);

  /** Gives a node a new certificate, for the role that it has now. */
  public static final MethodDescriptor<RenewRequest, Certified> RENEW =
      method("Renew", MethodType.UNARY, RenewRequest.class, Certified.class);

  /** A node's session with the leader's dispatcher. */
  static final MethodDescriptor<ToManager, FromManager> SESSION =
      method("Session", MethodType.BIDI_STREAMING, ToManager.class, FromManager.class);

  /** Commits what a manager that does not lead has made of a request. Managers only. */
  public static final MethodDescriptor<WriteRequest, WriteOutcome> WRITE =
      method("Write", MethodType.UNARY, WriteRequest.class, WriteOutcome.class);

  /** Streams to tasks, for a manager that does not lead. Managers only. */
  public static final MethodDescriptor<ToStream, FromStream> STREAMS =
      method("Streams", MethodType.BIDI_STREAMING, ToStream.class, FromStream.class);

  /** Makes the caller one of the group of managers, where it is not yet. Managers only. */
  public static final MethodDescriptor<ManageRequest, Done> MANAGE =
      method("Manage", MethodType.UNARY, ManageRequest.class, Done.class);

  /** The caller says where it is, and the manager that is asked does, too. Managers only. */
  public static final MethodDescriptor<ManageRequest, ManageRequest> LOCATE =
      method("Locate", MethodType.UNARY, ManageRequest.class, ManageRequest.class);

  /** What the manager that is asked has on record. Managers only. */
  static final MethodDescriptor<AuditRequest, AuditReport.Part> AUDIT =
      method("Audit", MethodType.UNARY, AuditRequest.class, AuditReport.Part.class);

  /** Finds what a name stands for, on the networks of the caller's tasks. */
  public static final MethodDescriptor<Question, Answer> RESOLVE =
      method("Resolve", MethodType.UNARY, Question.class, Answer.class);

  /** Takes the caller out of the swarm. */
  public static final MethodDescriptor<LeaveRequest, Done> LEAVE =
      method("Leave", MethodType.UNARY, LeaveRequest.class, Done.class);

  /** Has the caller's tasks moved to other nodes, or gives it tasks again. */
  public static final MethodDescriptor<DrainRequest, Drained> DRAIN =
      method("Drain", MethodType.UNARY, DrainRequest.class, Drained.class);

  /** Has the swarm hold addresses for a container that the caller's engine runs by itself. */
  public static final MethodDescriptor<Guest, Place> ATTACH =
      method("Attach", MethodType.UNARY, Guest.class, Place.class);

  /** Tells what the engine has called such a container. */
  public static final MethodDescriptor<Guests.Identity, Done> IDENTIFY =
      method("Identify", MethodType.UNARY, Guests.Identity.class, Done.class);

  /** Gives the addresses of such a container back. */
  public static final MethodDescriptor<DetachRequest, Done> DETACH =
      method("Detach", MethodType.UNARY, DetachRequest.class, Done.class);

  /** The service of members that are configured with a list and a secret. */
  static final String MEMBER_SERVICE = "swarm4j.Member";

  /** Asks another member what it has, or for a place. The secret is proved, not a certificate. */
  static final MethodDescriptor<ToMember, FromMember> MEET =
      method("Meet", MethodType.BIDI_STREAMING, ToMember.class, FromMember.class).toBuilder()
          .setFullMethodName(MEMBER_SERVICE + "/Meet")
          .build();

  private NodeProtocol() {}

  private static <Q, A> MethodDescriptor<Q, A> method(
      String name, MethodType type, Class<Q> request, Class<A> response) {
    return MethodDescriptor.<Q, A>newBuilder()
        .setType(type)
        .setFullMethodName(SERVICE + name)
        .setRequestMarshaller(new RecordMarshaller<>(request))
        .setResponseMarshaller(new RecordMarshaller<>(response))
        .build();
  }

  private static Metadata.Key<String> text(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /**
   * Asks to be admitted.
   *
   * @param secret the secret of a join token
   * @param request a PKCS#10 request for the node's key
   * @param hostname the node's name
   * @param role the role that the node expects to get; null if it takes any
   * @param availability whether it takes tasks at first
   */
  public record JoinRequest(
      Payload secret,
      Payload request,
      String hostname,
      @Nullable NodeRole role,
      Availability availability) {

    public JoinRequest {
      availability = Objects.requireNonNullElse(availability, Availability.ACTIVE);
    }

    /** Of a node that takes tasks. */
    public JoinRequest(Payload secret, Payload request, String hostname, @Nullable NodeRole role) {
      this(secret, request, hostname, role, Availability.ACTIVE);
    }
  }

  /**
   * A node is admitted.
   *
   * @param certified its certificate
   * @param address the address that its tasks and published ports have, which the swarm gave it;
   *     empty if the node shall say so itself
   * @param managers where managers are found
   * @param availability what it was admitted with; managers that do not say so admit every node as
   *     active
   */
  public record Admission(
      Certified certified, String address, List<String> managers, Availability availability) {

    public Admission {
      availability = Objects.requireNonNullElse(availability, Availability.ACTIVE);
    }
  }

  /** Asks for a certificate for a key. */
  public record RenewRequest(Payload request) {}

  /**
   * A certificate.
   *
   * @param chain the node's, then those that lead to a root, PEM
   * @param roots the roots to be trusted from now on, PEM
   * @param group what a manager needs beside it; null for a worker
   */
  public record Certified(String chain, String roots, @Nullable Group group) {}

  /**
   * The managers' replicated log.
   *
   * @param id identity of the group
   * @param keys what its entries are encrypted with
   */
  public record Group(String id, Payload keys) {}

  /**
   * A manager takes part, or takes part again.
   *
   * @param address where nodes find it
   * @param raft where other managers find its copy of the log
   */
  public record ManageRequest(String address, String raft) {}

  /** What a manager says in a session. */
  public sealed interface FromManager {

    /** Something of the dispatcher's. */
    record Says(ToNode message) implements FromManager {}

    /** Where managers are found now. */
    record ManagersAre(List<String> addresses) implements FromManager {}

    /**
     * Which roots are to be trusted, and whether the node shall renew its certificate now: its role
     * or the root has changed.
     */
    record Trusts(String roots, boolean renew) implements FromManager {}

    /**
     * What a worker's data plane has to know of the swarm's state.
     *
     * @param revision of the manager's state
     * @param whole whether it replaces all that was said before
     * @param more whether further parts of the same whole follow; nothing holds before the last
     * @param puts objects that are there now, with no more in them than is needed
     * @param deletes objects that are there no more
     */
    @SinceLevel(2)
    record Reachable(
        long revision, boolean whole, boolean more, List<StoreObject> puts, List<Id> deletes)
        implements FromManager {}

    /**
     * The same as a change to what the worker has, also of an earlier session or another leader.
     *
     * @param restart whether the data plane shall plan anew, instead of following the changes
     * @param more whether further parts follow; the data plane gets nothing before the last
     * @param cleared the buckets of {@link StateChecksums} whose objects are dropped first
     * @param puts batches of encoded objects in the format of zlib; the last object with an id
     *     counts
     * @param hashes what to toggle in the checksums
     * @param bases objects that the worker has: their encodings, one after the other, are the
     *     preset dictionary of {@code puts}
     */
    @SinceLevel(3)
    record NetworkDelta(
        long revision,
        boolean restart,
        boolean more,
        List<Integer> cleared,
        List<Payload> puts,
        List<Id> deletes,
        List<Long> hashes,
        @SinceLevel(4) List<Id> bases)
        implements FromManager {

      public NetworkDelta {
        bases = Objects.requireNonNullElse(bases, List.of());
      }
    }
  }

  /**
   * What a request did to the state that another manager has.
   *
   * @param base revision of the state that it was run on
   * @param changes what it became, its revision being {@code base + 1}
   * @param expected for each put and delete in that order, the version of the object that it
   *     replaces; 0 for none
   * @param number tells it from all other requests; the same when it is sent again
   * @param premises all that a transaction has read; null for another request
   */
  public record WriteRequest(
      long base,
      LogEntry changes,
      List<Long> expected,
      long number,
      @SinceLevel(3) @Nullable List<Premise> premises) {}

  /**
   * What became of a write.
   *
   * @param committed the revision that it is part of; null if it was refused since the state on
   *     which it rests is not the newest
   * @param newest a revision to catch up with before the request is run again
   */
  public record WriteOutcome(@Nullable Long committed, long newest) {}

  /**
   * What a manager says in one of its streams by way of the leader; the first part opens it.
   *
   * @param stream tells streams of one call apart
   * @param node where the task is
   */
  public record ToStream(long stream, NodeId node, ToTask part) {}

  /** What a node answers in a stream. */
  public record FromStream(long stream, FromTask part) {}

  /** Asks a manager for its audit trail. */
  record AuditRequest() {}

  /**
   * Asks for what a task wants to reach.
   *
   * @param networks those that the task is attached to
   */
  public record Question(String name, List<NetworkId> networks) {}

  /** What a name stands for; empty if for nothing. */
  public record Answer(List<Ip> addresses) {}

  /** The caller leaves for good. */
  public record LeaveRequest(String reason) {}

  /**
   * The caller is about to stop for a while, or is back.
   *
   * @param begin whether it is about to stop
   */
  public record DrainRequest(boolean begin) {}

  /**
   * Whether a node is drained.
   *
   * @param forItsStop whether that ends when the node is back
   * @param staying its tasks that no other node could ever take
   */
  public record Drained(boolean drained, boolean forItsStop, List<TaskId> staying) {
    public Drained {
      staying = staying == null ? List.of() : List.copyOf(staying);
    }
  }

  /**
   * A container of the caller's engine is gone.
   *
   * @param service what stood for it
   */
  public record DetachRequest(ServiceId service) {}

  /** Nothing more to say. */
  public record Done(long revision) {}

  /**
   * A member's one message to another.
   *
   * @param proofs one for each secret that it has
   */
  public record ToMember(Payload nonce, Greeting greeting, List<Payload> proofs) {}

  /** First the nonce alone; then, to a caller that has proved the secret, reply and proof. */
  public record FromMember(Payload nonce, @Nullable Reply reply, @Nullable Payload proof) {}

  /**
   * What a member says about itself.
   *
   * @param node its identity; null if it has none
   * @param claim null unless it asks for a place
   */
  public record Greeting(Standing standing, @Nullable NodeId node, @Nullable Claim claim) {}

  /**
   * Asks the leader for a place in the cluster.
   *
   * @param address where the caller is found
   * @param request a PKCS#10 request for its key
   */
  public record Claim(String address, String hostname, Payload request) {}

  /**
   * What the greeted member says.
   *
   * @param admission null unless a place was claimed and is free
   */
  public record Reply(Standing standing, @Nullable Admission admission) {}
}
