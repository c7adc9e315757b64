package io.swarm4j.formation.internal;

import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Backoff;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cluster formation protocol on one member. The member polls the configured addresses for
 * their {@link Standing}, and then founds a swarm, joins one or waits. When in doubt, the member
 * waits rather than risk creating a second swarm. The protocol has four rules.
 *
 * <p>First, a swarm is founded only when all members have reported empty disks, and only by the
 * member with the lowest address.
 *
 * <p>Second, the application can use a swarm only after all members have become voters in it. Until
 * then the swarm holds no valuable data, so it is discarded if it loses its quorum through the loss
 * of a disk. Each swarm in use has thus been stored on a disk of every member, and two such swarms
 * would need two disks per member.
 *
 * <p>Third, a member with an empty disk always joins under a new identity (see {@link
 * MemberReplacement}). Raft therefore never sees a member that has forgotten a vote or an
 * acknowledged entry.
 *
 * <p>Fourth, a member that is configured with a swarm id never founds a swarm, and joins no other
 * swarm. This rule is needed because the other rules consider only the members that are currently
 * behind the configured addresses. If the members are configured as a DNS name and no id is set,
 * pointing that name at empty members creates a second swarm.
 *
 * <p>Once its swarm has a leader, a member polls only after another member has started. If the
 * members are configured as a DNS name, it also polls periodically to detect a second swarm.
 *
 * <p>This class holds the last response from each address and runs on one loop. {@link Survey}
 * derives the decisions from these responses, and {@link Member} carries them out.
 */
public final class Formation {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  /**
   * The maximum backoff after a failed step, such as a join. Each attempt can cost the leader
   * several commits.
   */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(3);

  /**
   * How many times each member must confirm that a swarm cannot finish forming, before this member
   * discards the swarm. One round of polling is not enough, because the members respond at
   * different moments and their responses may be inconsistent.
   */
  private static final int CONFIRMATIONS = 8;

  /**
   * The interval at which a member of a working swarm polls the addresses behind the DNS name, to
   * detect a second swarm.
   */
  private static final Duration NAME_CHECK_INTERVAL = Duration.ofSeconds(30);

  private static final String NOT_ASKED = "no answer yet";

  private final Loop loop;
  private final Member member;
  private final String swarm;
  private final SortedMap<String, Peer> peers = new TreeMap<>();
  private volatile Heard lastResponses = new Heard(new TreeMap<>(), new TreeMap<>(), null);
  private List<String> warned = List.of();
  private List<String> reported = List.of();
  private final Backoff polling = Backoff.growingByHalf(FIRST_PAUSE, MAX_PAUSE);
  private final Backoff backoff = Backoff.growingByHalf(FIRST_PAUSE, MAX_BACKOFF);
  private Timer timer = Timer.NONE;
  private @Nullable String failure;
  private boolean resolving;
  private boolean acting;

  /** Whether this member is backing off after a failed step. */
  private boolean backingOff;

  /**
   * Whether this member must poll the addresses of all members once more. A member of a working
   * swarm polls only while this flag is set, for example to detect a second swarm.
   */
  private boolean pollRequested = true;

  /**
   * Gives the formation protocol access to the local member's manager, disk and network. No method
   * may block.
   */
  public interface Member {

    /** Returns the current status of the local member. May be called from any thread. */
    Standing standing();

    /**
     * Checks whether the local replica of the state lists a voting manager for each configured
     * member.
     */
    boolean seesAllMembers();

    /**
     * Resolves the addresses of all members. The stage fails if the DNS name cannot be resolved.
     */
    CompletionStage<List<String>> addresses();

    /**
     * Requests the status of the member at an address. The stage fails if that member does not
     * respond within a timeout.
     */
    CompletionStage<Standing> ask(String address);

    /** Founds a new swarm, which puts the local member into the phase {@code FORMING}. */
    CompletionStage<?> found(String ownAddress);

    /**
     * Asks a leader to admit the local member, and joins that leader's swarm as a voting manager.
     */
    CompletionStage<?> join(String leader, String ownAddress);

    /**
     * Records on disk that the swarm has finished forming, and makes the swarm available to the
     * application.
     */
    CompletionStage<?> confirm();

    /** Starts the local manager from the state on its disk. */
    CompletionStage<?> resume();

    /** Stops the local manager and moves its data aside. */
    CompletionStage<?> discard(String why);

    /**
     * Removes a member that is down if the swarm has more members than configured, by calling
     * {@link MemberReplacement#releaseSurplus}. This is called only on the leader.
     */
    default void releaseSurplus() {}

    /**
     * Warns the operator that the configuration or data of two members conflict. This is called
     * once for each conflict.
     */
    void warn(String conflict);

    /**
     * Reports to the operator why the local member cannot make progress. This is called once for
     * each reason.
     *
     * @param expected whether the member merely waits for others, which is normal during a start
     */
    void delayed(String reason, boolean expected);
  }

  /** The failure of a step that has to wait for another member. */
  public static final class MustWaitException extends UnavailableException {
    private static final long serialVersionUID = 1L;

    public MustWaitException(String message) {
      super(message);
    }

    public MustWaitException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * The latest results of polling the other cluster members for their status. This snapshot lets
   * other threads read the results.
   *
   * @param answers the status responses, by member address
   * @param silent the reason why a member has not responded, by member address
   * @param failure the reason why this member's latest step in forming the cluster failed, or null
   *     if it did not fail
   */
  private record Heard(
      SortedMap<String, Standing> answers,
      SortedMap<String, String> silent,
      @Nullable String failure) {}

  /** The polling state of one configured address. */
  private static final class Peer {
    @Nullable Standing answer;
    String silence = NOT_ASKED;
    boolean asking;
    int deadEnds;
  }

  /**
   * Creates the protocol instance. It runs from the call of {@link #start} until {@code loop} is
   * closed.
   *
   * @param swarm the id of the only swarm that this member may belong to, or an empty string for
   *     any swarm
   */
  public Formation(Loop loop, Member member, String swarm) {
    this.swarm = swarm;
    this.loop = loop;
    this.member = member;
  }

  public void start() {
    loop.execute(this::tick);
    if (member.standing().members().dns()) {
      loop.schedule(NAME_CHECK_INTERVAL, this::checkName);
    }
  }

  private void checkName() {
    pollRequested = true;
    loop.schedule(NAME_CHECK_INTERVAL, this::checkName);
  }

  /**
   * Notes that another member of the forming cluster has asked for this member's status. If the
   * requesting process is new to this member, this member soon polls all member addresses again to
   * learn that process's status. May be called from any thread.
   *
   * @param instance the id of the requesting process
   */
  public void greetedBy(long instance) {
    loop.execute(() -> {
      boolean known =
          instance == member.standing().instance()
              || peers.values().stream()
                  .anyMatch(peer -> peer.answer != null && peer.answer.instance() == instance);
      if (!known && !pollRequested) {
        pollRequested = true;
        pollSoon();
      }
    });
  }

  /**
   * Returns messages for the operator that explain what this member is waiting for, or that report
   * a second swarm. May be called from any thread.
   */
  public List<String> troubles() {
    Standing own = member.standing();
    Heard last = lastResponses;
    if (isSettled(own)) {
      return survey(own, last).secondSwarm().stream().toList();
    }
    List<String> found = new ArrayList<>(survey(own, last).obstacles());
    if (last.failure() != null) {
      found.add(last.failure());
    }
    if (found.isEmpty() && own.phase() != Phase.FORMED) {
      MemberList list = own.members();
      String awaited =
          list.dns()
              ? list.size() + " members at " + list.entries().getFirst()
              : "the members " + list;
      found.add("waits for " + awaited + " to form the cluster");
    }
    return found;
  }

  /**
   * Checks whether the leader has answered that the local member still belongs to its swarm. May be
   * called from any thread.
   */
  public boolean isAcceptedByLeader() {
    Survey survey = survey(member.standing(), lastResponses);
    return !survey.isReplaced()
        && survey.answers().values().stream().anyMatch(each -> each.activity() == Activity.LEADING);
  }

  private static boolean isSettled(Standing own) {
    return own.phase() == Phase.FORMED && own.isLed();
  }

  private void pollSoon() {
    polling.reset();
    timer.cancel();
    timer = loop.schedule(polling.peek(), this::tick);
  }

  private void tick() {
    Standing own = member.standing();
    if (own.phase() == Phase.FORMED && own.activity() == Activity.LEADING) {
      member.releaseSurplus();
    }
    if (!resolving && !acting && !backingOff && (pollRequested || !isSettled(own))) {
      pollRequested = false;
      resolving = true;
      member
          .addresses()
          .whenComplete((addresses, failed) -> loop.execute(() -> resolved(addresses, failed)));
    }
    timer = loop.schedule(polling.next(), this::tick);
  }

  private void resolved(@Nullable List<String> addresses, @Nullable Throwable failed) {
    resolving = false;
    if (addresses == null) {
      peers.clear();
      Peer unresolved = new Peer();
      unresolved.silence = reason(failed);
      peers.put(member.standing().members().toString(), unresolved);
    } else {
      peers.keySet().retainAll(addresses);
      addresses.forEach(address -> ask(address, peers.computeIfAbsent(address, _ -> new Peer())));
    }
    decide();
  }

  private void ask(String address, Peer peer) {
    Standing last = peer.answer;
    if (last != null && last.instance() == member.standing().instance()) {
      // Does not poll this address for its status, because it belongs to the local member. The
      // local status is always current, so it counts as fully confirmed.
      peer.deadEnds = CONFIRMATIONS;
    } else if (!peer.asking) {
      peer.asking = true;
      member
          .ask(address)
          .whenComplete(
              (answer, failed) -> loop.execute(() -> answered(address, peer, answer, failed)));
    }
  }

  private void answered(
      String address, Peer peer, @Nullable Standing answer, @Nullable Throwable failed) {
    if (peers.get(address) != peer) {
      // Ignores an outdated response. Since the request was sent, this member has completed an
      // action such as founding or joining a swarm, or has dropped the address from its list of
      // peers.
      return;
    }
    // Ignores the response if the other member has stored swarm data but reports no swarm id. A
    // member whose entry has failed can respond before it knows that id.
    boolean early = answer != null && answer.holdsState() && answer.swarm().isEmpty();
    if (answer != null && !answer.equals(peer.answer)) {
      polling.reset();
    }
    peer.asking = false;
    peer.answer = early ? null : answer;
    peer.silence = early ? "that member is still starting" : reason(failed);
    peer.deadEnds++;
    decide();
  }

  private void decide() {
    publish();
    if (acting) {
      return;
    }
    Standing own = member.standing();
    Survey survey = survey(own, lastResponses);
    report(survey);
    // Keeps polling all addresses while a majority of the configured members runs a different
    // swarm, in order to notice when that swarm is gone.
    pollRequested |= survey.secondSwarm().isPresent();
    boolean deadEnd = own.phase() == Phase.FORMING && survey.isDeadEnd();
    if (!deadEnd) {
      peers.values().forEach(peer -> peer.deadEnds = 0);
    }
    if (backingOff) {
      return;
    }
    if (own.phase() == Phase.EMPTY) {
      enter(survey);
    } else if (survey.isReplaced()) {
      act(() -> member.discard("another member has replaced this member in swarm " + own.swarm()));
    } else if (own.activity() == Activity.STOPPED) {
      if (own.phase() == Phase.FORMING || survey.mayResume()) {
        act(member::resume);
      }
    } else if (own.phase() == Phase.FORMING) {
      if (member.seesAllMembers() || survey.isFormed(own.swarm())) {
        act(member::confirm);
      } else if (deadEnd && peers.values().stream().allMatch(p -> p.deadEnds >= CONFIRMATIONS)) {
        act(() ->
            member.discard(
                "swarm "
                    + own.swarm()
                    + " cannot finish forming, because fewer than a majority of the members"
                    + " have its data"));
      }
    }
  }

  /**
   * Reports the problems that keep the cluster from forming. Each conflict between the members'
   * configurations or data is reported once. If the local manager has not started, this method also
   * reports what the manager is waiting for. That report is delayed until the interval for polling
   * the other members has grown to its maximum.
   */
  private void report(Survey survey) {
    List<String> conflicts = survey.conflicts();
    conflicts.stream().filter(each -> !warned.contains(each)).forEach(member::warn);
    if (survey.silent().isEmpty() || !conflicts.isEmpty()) {
      warned = conflicts;
    }
    if (survey.own().activity() == Activity.STOPPED && polling.isAtMaximum()) {
      List<String> obstacles = survey.obstacles();
      obstacles.stream()
          .filter(each -> !reported.contains(each) && !conflicts.contains(each))
          .forEach(each -> member.delayed(each, each.equals(survey.awaitedMembers())));
      reported = obstacles;
    }
  }

  private void enter(Survey survey) {
    String leader = survey.leaderToJoin();
    if (leader != null) {
      act(() -> member.join(leader, Objects.requireNonNull(survey.ownAddress())));
    } else if (survey.shouldFound()) {
      act(() -> member.found(Objects.requireNonNull(survey.ownAddress())));
    }
  }

  private void act(Supplier<CompletionStage<?>> step) {
    acting = true;
    step.get().whenComplete((_, failed) -> loop.execute(() -> acted(failed)));
  }

  private void acted(@Nullable Throwable failed) {
    acting = false;
    long own = member.standing().instance();
    peers.replaceAll(
        (_, peer) -> peer.answer != null && peer.answer.instance() == own ? peer : new Peer());
    String before = failure;
    failure = failed == null ? null : reason(failed);
    lastResponses = new Heard(lastResponses.answers(), lastResponses.silent(), failure);
    if (failure == null) {
      backoff.reset();
      restartPolling();
      return;
    }
    if (!failure.equals(before)) {
      member.delayed(
          failure, failed != null && Failures.cause(failed) instanceof MustWaitException);
    }
    backingOff = true;
    loop.schedule(backoff.next(), this::restartPolling);
  }

  private void restartPolling() {
    backingOff = false;
    pollRequested = true;
    polling.reset();
    timer.cancel();
    tick();
  }

  private void publish() {
    SortedMap<String, Standing> answers = new TreeMap<>();
    SortedMap<String, String> silent = new TreeMap<>();
    for (Map.Entry<String, Peer> each : peers.entrySet()) {
      Standing answer = each.getValue().answer;
      if (answer != null) {
        answers.put(each.getKey(), answer);
      } else {
        silent.put(each.getKey(), each.getValue().silence);
      }
    }
    lastResponses = new Heard(answers, silent, failure);
  }

  private Survey survey(Standing own, Heard heard) {
    SortedMap<String, Standing> answers = new TreeMap<>(heard.answers());
    answers.replaceAll((_, each) -> each.instance() == own.instance() ? own : each);
    SortedMap<String, String> silent = new TreeMap<>(heard.silent());
    if (answers.isEmpty() && silent.isEmpty()) {
      own.members().entries().forEach(entry -> silent.put(entry, NOT_ASKED));
    }
    return new Survey(own, answers, silent, swarm);
  }

  private static String reason(@Nullable Throwable failed) {
    return failed == null ? "" : Failures.message(failed);
  }
}
