package io.swarm4j.node.internal.rpc;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.event.AuditReport;
import io.swarm4j.formation.internal.Standing;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.internal.services.Guests.Guest;
import io.swarm4j.internal.services.Guests.Place;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.TaskId;
import io.swarm4j.raft.internal.ratis.TransportInitializer;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.LogPosition;
import io.swarm4j.store.internal.StateDigest;
import io.swarm4j.write.internal.BusyJob;
import io.swarm4j.write.internal.Premise;
import io.swarm4j.write.internal.ValidatedRead;
import io.swarm4j.write.internal.WriteRefusal;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.jspecify.annotations.Nullable;

/**
 * Defines the gRPC methods, headers and messages that nodes exchange. This class has no state.
 *
 * <p>Messages are Java records in the store's own encoding, so the objects of the in-process
 * protocol are sent without conversion. In return, the records are part of the wire format: new
 * components may be added only at the end of a record.
 *
 * <p>The protocol version is the {@link io.swarm4j.model.FeatureLevel}. A newer message is
 * annotated with {@link io.swarm4j.model.SinceLevel}, and is not sent to nodes that do not support
 * its level.
 */
public final class NodeProtocol {
  static {
    TransportInitializer.run();
  }

  /**
   * The header with the {@link Versions} that the sender supports. The caller sends it with a call,
   * and the manager with its response to a streaming call.
   */
  public static final Metadata.Key<String> VERSIONS = text("swarm4j-versions");

  /**
   * The trailer with the address of the leader, which a follower sends to redirect the caller if it
   * knows the leader.
   */
  static final Metadata.Key<String> LEADER = text("swarm4j-leader");

  /**
   * The header that distinguishes the calling process from other processes with the same node
   * identity.
   */
  public static final Metadata.Key<String> INCARNATION = text("swarm4j-incarnation");

  /**
   * The trailer with which a manager refuses the session of a node that cannot work as it is. If
   * the value is {@link #COPY}, the process repeats it as a header until it gets a session, so that
   * a new leader refuses the process too.
   */
  public static final Metadata.Key<String> REFUSAL = text("swarm4j-refusal");

  /** The value of {@link #REFUSAL} for a process that runs on a copy of a node's data directory. */
  public static final String COPY = "copy";

  /**
   * The Raft group of a calling manager. A manager also sends it when it accepts a session, or
   * refuses a worker of another group.
   */
  public static final Metadata.Key<String> GROUP = text("swarm4j-group");

  /** The Raft group of a calling worker. */
  static final Metadata.Key<String> WORKER_GROUP = text("swarm4j-worker-group");

  /**
   * The header in which a reconnecting node sends the {@link StateChecksums} of its copy of the
   * network state. The leader then needs to send only the differences.
   */
  public static final Metadata.Key<byte[]> CHECKSUMS =
      Metadata.Key.of("swarm4j-checksums-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private static final String SERVICE = "swarm4j.Node/";

  /** Admits a node that has a join token but no certificate yet. */
  public static final MethodDescriptor<JoinRequest, Admission> JOIN =
      method("Join", MethodType.UNARY, JoinRequest.class, Admission.class);

  /** Issues a new certificate for the calling node, with the node's current role. */
  public static final MethodDescriptor<RenewRequest, Certified> RENEW =
      method("Renew", MethodType.UNARY, RenewRequest.class, Certified.class);

  /** Carries the session between a node's agent and the leader's dispatcher. */
  public static final MethodDescriptor<ToManager, FromManager> SESSION =
      method("Session", MethodType.BIDI_STREAMING, ToManager.class, FromManager.class);

  /**
   * Commits the changes that a follower has computed by running a request on its own replica. Only
   * managers may call this method.
   */
  public static final MethodDescriptor<WriteRequest, WriteOutcome> WRITE =
      method("Write", MethodType.UNARY, WriteRequest.class, WriteOutcome.class);

  /**
   * Carries the requests and responses of {@link #WRITE} in batches. Only managers may call this
   * method.
   */
  static final MethodDescriptor<WriteBatch, WriteReplies> WRITES =
      method("Writes", MethodType.BIDI_STREAMING, WriteBatch.class, WriteReplies.class);

  /**
   * Carries a follower's log, exec and attach streams to tasks through the leader. Only managers
   * may call this method.
   */
  public static final MethodDescriptor<ToStream, FromStream> STREAMS =
      method("Streams", MethodType.BIDI_STREAMING, ToStream.class, FromStream.class);

  /**
   * Adds the caller to the Raft group if it is not a member yet, and records the caller's
   * addresses. Only managers may call this method.
   */
  public static final MethodDescriptor<ManageRequest, Done> MANAGE =
      method("Manage", MethodType.UNARY, ManageRequest.class, Done.class);

  /**
   * Exchanges the current addresses of the calling and the called manager, so that they can find
   * each other without a leader. Only managers may call this method.
   */
  public static final MethodDescriptor<ManageRequest, Located> LOCATE =
      method("Locate", MethodType.UNARY, ManageRequest.class, Located.class);

  /** Returns the audit trail of the called manager. Only managers may call this method. */
  static final MethodDescriptor<AuditRequest, AuditReport.Part> AUDIT =
      method("Audit", MethodType.UNARY, AuditRequest.class, AuditReport.Part.class);

  /**
   * Returns the digest of the called manager's newest state. Only managers may call this method.
   */
  public static final MethodDescriptor<DigestRequest, StateDigest> DIGEST =
      method("Digest", MethodType.UNARY, DigestRequest.class, StateDigest.class);

  /**
   * Exchanges the log positions of the calling and the called manager. Only managers may call this
   * method.
   */
  public static final MethodDescriptor<LogPosition, LogPosition> POSITION =
      method("Position", MethodType.UNARY, LogPosition.class, LogPosition.class);

  /**
   * Returns the Raft group of the called manager, and its leader. A manager also answers a worker
   * of another group.
   */
  public static final MethodDescriptor<LeadershipRequest, Leadership> LEADERSHIP =
      method("Leadership", MethodType.UNARY, LeadershipRequest.class, Leadership.class);

  /** Resolves a service or task name on the networks of the caller's tasks. */
  public static final MethodDescriptor<Question, Answer> RESOLVE =
      method("Resolve", MethodType.UNARY, Question.class, Answer.class);

  /**
   * Reports that the caller is leaving the swarm. The leader marks the node as down, and removes a
   * manager from the Raft group.
   */
  public static final MethodDescriptor<LeaveRequest, Done> LEAVE =
      method("Leave", MethodType.UNARY, LeaveRequest.class, Done.class);

  /** Drains the calling node before its shutdown, or makes it active again after its restart. */
  public static final MethodDescriptor<DrainRequest, Drained> DRAIN =
      method("Drain", MethodType.UNARY, DrainRequest.class, Drained.class);

  /** Reserves network addresses for a standalone container on the caller's engine. */
  public static final MethodDescriptor<Guest, Place> ATTACH =
      method("Attach", MethodType.UNARY, Guest.class, Place.class);

  /** Records the id and name that the caller's engine has given a standalone container. */
  public static final MethodDescriptor<Guests.Identity, Done> IDENTIFY =
      method("Identify", MethodType.UNARY, Guests.Identity.class, Done.class);

  /** Releases the network addresses of a standalone container. */
  public static final MethodDescriptor<DetachRequest, Done> DETACH =
      method("Detach", MethodType.UNARY, DetachRequest.class, Done.class);

  /**
   * The name of the gRPC service that managers call on each other in order to form a cluster. These
   * managers are configured with the same member list and the same secret.
   */
  static final String MEMBER_SERVICE = "swarm4j.Member";

  /**
   * Asks another manager from the member list for its status, or for admission to the cluster. Both
   * sides authenticate with the cluster secret instead of a node certificate.
   */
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
   * A node's request to join the swarm.
   *
   * @param secret the secret part of the join token
   * @param request a PKCS#10 certificate request for the node's key
   * @param hostname the node's name
   * @param role the role that the node expects, or null if it accepts the role of the token
   * @param availability the initial availability of the node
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
  }

  /**
   * The leader's response to a node that has been admitted.
   *
   * @param certified the node's certificate
   * @param address the address that the swarm assigned for the node's tasks and published ports, or
   *     an empty string if the node uses its own address
   * @param managers the addresses of the managers
   * @param availability the availability with which the node was admitted
   * @param ipVersions the IP versions that the node's kernel data plane may use between the nodes
   */
  public record Admission(
      Certified certified,
      String address,
      List<String> managers,
      Availability availability,
      List<Integer> ipVersions) {
    public Admission {
      ipVersions = ipVersions == null || ipVersions.isEmpty() ? List.of(4) : ipVersions;
      availability = Objects.requireNonNullElse(availability, Availability.ACTIVE);
    }
  }

  /** A member's request for a new certificate, which contains a PKCS#10 request for the new key. */
  public record RenewRequest(Payload request) {}

  /**
   * A newly issued node certificate.
   *
   * @param chain the node's certificate followed by the chain to the root, in PEM format
   * @param roots the root certificates that the node must trust from now on, in PEM format
   * @param group the Raft group if the node is a manager, or null if it is a worker
   */
  public record Certified(String chain, String roots, @Nullable Group group) {}

  /**
   * The information that a manager needs to join the Raft group.
   *
   * @param id the UUID of the Raft group
   * @param keys the keys with which log entries are encrypted
   */
  public record Group(String id, Payload keys) {}

  /**
   * The addresses that a manager announces when it joins the Raft group, restarts or moves.
   *
   * @param address the address at which nodes reach the manager
   * @param raft the address at which other managers reach the manager's Raft log
   */
  public record ManageRequest(String address, String raft) {}

  /**
   * The response to a {@link #LOCATE} call.
   *
   * @param address the address at which nodes reach the called manager
   * @param raft the address at which other managers reach the called manager's Raft log
   * @param others further addresses at which the called manager expects managers
   */
  public record Located(String address, String raft, List<String> others) {
    public Located {
      others = Objects.requireNonNullElse(others, List.of());
    }
  }

  /** A message that a manager sends to a node in a session. */
  public sealed interface FromManager {

    /** Wraps a message from the dispatcher to the node's agent. */
    record Says(ToNode message) implements FromManager {}

    /** Lists the current addresses of the managers. */
    record ManagersAre(List<String> addresses) implements FromManager {}

    /**
     * Lists the root certificates that the node must trust. If {@code renew} is true, the node must
     * also renew its certificate now, because its role or the root has changed.
     */
    record Trusts(String roots, boolean renew) implements FromManager {}

    /**
     * Sends a worker node the part of the swarm's state that its data plane needs. A worker of the
     * previous release gets this message instead of a {@link NetworkDelta}, whose compressed
     * objects cannot be converted to its level.
     *
     * @param revision the revision of the manager's state
     * @param whole whether this message is part of a full state that replaces all earlier objects
     * @param more whether further parts of the full state follow; the state takes effect only with
     *     the last part
     * @param puts the new and changed objects, reduced to the fields that the data plane needs
     * @param deletes the ids of the deleted objects
     */
    record Reachable(
        long revision, boolean whole, boolean more, List<StoreObject> puts, List<Id> deletes)
        implements FromManager {}

    /**
     * An incremental update of a worker node's copy of the network state. The worker may have
     * received that copy in an earlier session, or from another leader. A large update is split
     * into several messages.
     *
     * @param restart whether the data plane must rebuild its configuration from the whole state,
     *     instead of applying the individual changes
     * @param more whether further messages of this update follow; a rebuild happens only after the
     *     last message
     * @param cleared the numbers of {@link StateChecksums} buckets. The worker must drop all
     *     objects in these buckets before it applies the rest of the message
     * @param puts batches of encoded objects, each compressed with zlib; if an id occurs more than
     *     once, the last object wins
     * @param hashes the hashes of added and removed objects, which the worker must XOR into its
     *     checksums
     * @param bases the ids of objects that the worker already has. Their concatenated encodings are
     *     the zlib preset dictionary for {@code puts}
     */
    record NetworkDelta(
        long revision,
        boolean restart,
        boolean more,
        List<Integer> cleared,
        List<Payload> puts,
        List<Id> deletes,
        List<Long> hashes,
        List<Id> bases)
        implements FromManager {

      public NetworkDelta {
        bases = Objects.requireNonNullElse(bases, List.of());
      }
    }
  }

  /**
   * Asks the leader to commit changes that a follower has computed. The follower ran a client's
   * request on its own replica of the state, which may be outdated. The versions and reads in this
   * message let the leader detect that.
   *
   * @param base the revision of the state from which the changes were computed
   * @param changes the computed changes, as a log entry with the revision {@code base + 1}
   * @param expected for each written or deleted object, the version that the follower saw, or 0 if
   *     the object did not exist; the written objects come first
   * @param number the unique id of this request; it stays the same when the request is resent
   * @param premises the versions of everything that an application's transaction has read, or null
   *     if the request is not such a transaction
   * @param reads the queries that the client's request made, each with a digest of its result
   * @param overwrites the records that the request sets without having read them
   * @param busyJobs the written jobs whose concurrent runs are no conflict
   */
  public record WriteRequest(
      long base,
      LogEntry changes,
      List<Long> expected,
      long number,
      @Nullable List<Premise> premises,
      @Nullable List<ValidatedRead> reads,
      @Nullable List<RecordId> overwrites,
      @Nullable List<BusyJob> busyJobs) {}

  /**
   * The leader's response to a {@link WriteRequest}, with which a follower has forwarded the
   * changes of an API request.
   *
   * @param committed the revision in which the changes were committed, or null if they were
   *     rejected because the follower had computed them from outdated state
   * @param newest the revision that the follower must reach before it runs the API request again
   * @param refusal why the changes were rejected, or null if they were committed
   */
  public record WriteOutcome(
      @Nullable Long committed, long newest, @Nullable WriteRefusal refusal) {}

  /** Independent writes that a follower sends in one message. */
  public record WriteBatch(List<BatchedWrite> writes) {}

  /**
   * One write of a batch.
   *
   * @param id the id that distinguishes the writes of one stream
   * @param request the encoded {@link WriteRequest}
   */
  public record BatchedWrite(long id, Payload request) {}

  /** The leader's replies to writes, which may come from different batches. */
  public record WriteReplies(List<WriteReply> replies) {}

  /**
   * The reply to one {@link BatchedWrite}.
   *
   * @param outcome the leader's response, or null if the write has failed
   * @param status the gRPC status code with which a unary call would have ended
   * @param message the description of a failure
   * @param leader the leader's address, if the called manager does not lead and knows that address
   */
  public record WriteReply(
      long id,
      @Nullable WriteOutcome outcome,
      int status,
      @Nullable String message,
      @Nullable String leader) {}

  /**
   * A message that a follower sends to a task through the leader. The first message with a new
   * stream id opens the stream.
   *
   * @param stream the id that distinguishes the streams of one gRPC call
   * @param node the node that runs the task
   */
  public record ToStream(long stream, NodeId node, ToTask part) {}

  /**
   * A message from a task's node, which the leader passes to the follower that opened the stream.
   */
  public record FromStream(long stream, FromTask part) {}

  /** A request for a manager's audit trail. */
  public record AuditRequest() {}

  /** Asks a manager for the digest of its state. */
  public record DigestRequest() {}

  /** Asks a manager who leads its Raft group. */
  public record LeadershipRequest() {}

  /**
   * A manager's Raft group and its leader.
   *
   * @param leader the leader's address, or null if the manager knows of no leader
   */
  public record Leadership(String group, @Nullable String leader) {}

  /**
   * A request to resolve a name on behalf of a task.
   *
   * @param networks the networks that the task is attached to
   */
  public record Question(String name, List<NetworkId> networks) {}

  /** The addresses to which a name resolves. The list is empty if the name is unknown. */
  public record Answer(List<Ip> addresses) {}

  /** A notification that the caller is leaving the swarm permanently. */
  public record LeaveRequest(String reason) {}

  /**
   * A request to drain the caller before its shutdown, or to undo that drain after its restart.
   *
   * @param begin true before the shutdown, and false after the restart
   */
  public record DrainRequest(boolean begin) {}

  /**
   * The response to a {@link DrainRequest}, which says whether the node is now drained.
   *
   * @param forItsStop whether the node requested the drain for its own shutdown. Such a drain is
   *     undone when the node restarts, unlike an operator's drain
   * @param staying the node's tasks that no other node could ever run
   */
  public record Drained(boolean drained, boolean forItsStop, List<TaskId> staying) {
    public Drained {
      staying = staying == null ? List.of() : List.copyOf(staying);
    }
  }

  /**
   * A notification that a standalone container on the caller's engine no longer exists.
   *
   * @param service the placeholder service that held the container's addresses
   */
  public record DetachRequest(ServiceId service) {}

  /** The response to a call that has no result other than the revision of the state. */
  public record Done(long revision) {}

  /**
   * The only message that the caller sends in a {@link #MEET} call.
   *
   * @param proofs one proof for each cluster secret that the caller has
   */
  public record ToMember(Payload nonce, Greeting greeting, List<Payload> proofs) {}

  /**
   * A message that the called manager sends in a {@link #MEET} call. The first message contains
   * only a nonce. The second message contains the reply, and a proof that the called manager knows
   * the cluster secret. The second message is sent only after the caller has proved that it knows
   * the secret too.
   */
  public record FromMember(Payload nonce, @Nullable Reply reply, @Nullable Payload proof) {}

  /**
   * The message that a cluster member sends to another member while the cluster forms. It reports
   * the sender's status, and may ask to join as a manager.
   *
   * @param node the sender's node id, or null if it has none yet
   * @param claim the sender's request to join as a manager, or null if the sender only asks for the
   *     other member's status
   */
  public record Greeting(Standing standing, @Nullable NodeId node, @Nullable Claim claim) {}

  /**
   * A request to become one of the cluster's managers, which a cluster member sends to the leader.
   *
   * @param address the address at which the caller can be reached
   * @param request a PKCS#10 certificate request for the caller's key
   */
  public record Claim(String address, String hostname, Payload request) {}

  /**
   * A cluster member's reply to a {@link Greeting} from another member.
   *
   * @param admission the certificate and addresses with which the caller joins as a manager. Null
   *     if the caller did not ask to join, or if the cluster has no room for another manager
   */
  public record Reply(Standing standing, @Nullable Admission admission) {}
}
