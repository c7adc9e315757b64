package io.swarm4j.formation.internal;

import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One member's part in forming a cluster: asks the configured addresses what they have, and founds,
 * joins or waits. Runs on one loop.
 *
 * <ol>
 *   <li>A swarm is founded only when all members have answered that their disks are empty, and only
 *       by the one with the lowest address.
 *   <li>The application can use a swarm only once all members have had a vote in it. Until then it
 *       holds nothing of value, and is given up if a lost disk has cost it its quorum. So two
 *       swarms in use would need twice as many disks as there are members.
 *   <li>An empty member always joins under a new identity ({@link MemberReplacement}), so that no
 *       identity forgets a vote or an entry that it has acknowledged.
 *   <li>A member that is configured with the id of its swarm founds none, and joins no other. The
 *       rules before hold only for the members that the addresses lead to: without the id, a name
 *       that is switched to empty members gives a second swarm.
 * </ol>
 *
 * <p>A member of a swarm that has a leader sends nothing, except after another member has started,
 * and now and then to the addresses of a name, to notice such a swarm.
 */
public final class Formation {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  /** The longest pause after steps that fail, each of which may cost the leader some commits. */
  private static final Duration MAX_REST = Duration.ofSeconds(3);

  /** How often each member must confirm a dead end: single answers may be from different times. */
  private static final int CONFIRMATIONS = 8;

  /** How often a member that lacks nothing asks those behind a name. */
  private static final Duration NAME_CHECK_INTERVAL = Duration.ofSeconds(30);

  private static final String NOT_ASKED = "no answer yet";

  private final Loop loop;
  private final Member member;
  private final String swarm;
  private final SortedMap<String, Peer> peers = new TreeMap<>();
  private volatile Heard heard = new Heard(new TreeMap<>(), new TreeMap<>(), null);
  private List<String> warned = List.of();
  private List<String> reported = List.of();
  private Duration pause = FIRST_PAUSE;
  private Duration rest = FIRST_PAUSE;
  private Timer timer = Timer.NONE;
  private @Nullable String failure;
  private boolean resolving;
  private boolean acting;

  /** Whether the pause after a step that failed is still to pass. */
  private boolean resting;

  /** Whether all addresses are to be asked once, although this member lacks nothing. */
  private boolean curious = true;

  /** The process, disk and connections of a member. No method blocks. */
  public interface Member {

    /** Its standing now. Any thread. */
    Standing standing();

    /** Whether its copy of the state has a voting manager for each configured member. */
    boolean seesAllMembers();

    /** The addresses of all members; fails with the reason if a name does not resolve. */
    CompletionStage<List<String>> addresses();

    /** The standing of the member at an address; fails with the reason, in limited time. */
    CompletionStage<Standing> ask(String address);

    /** Founds a swarm, which is forming then. */
    CompletionStage<?> found(String ownAddress);

    /** Asks a leader for a place, and becomes a voting manager there. */
    CompletionStage<?> join(String leader, String ownAddress);

    /** Stores that its swarm is formed, and lets the application use it. */
    CompletionStage<?> confirm();

    /** Starts the manager whose state is on its disk. */
    CompletionStage<?> resume();

    /** Stops its manager and empties its disk. */
    CompletionStage<?> discard(String why);

    /** As the leader, does {@link MemberReplacement#releaseSurplus} if there is any. */
    default void releaseSurplus() {}

    /** Tells the operator of a conflict between members; called once for each. */
    void warn(String conflict);

    /** Tells the operator why this member does not get further; called once for each reason. */
    void delayed(String reason);
  }

  /** What was heard last, for other threads. */
  private record Heard(
      SortedMap<String, Standing> answers,
      SortedMap<String, String> silent,
      @Nullable String failure) {}

  /** One address. */
  private static final class Peer {
    @Nullable Standing answer;
    String silence = NOT_ASKED;
    boolean asking;
    int deadEnds;
  }

  /**
   * Begins with {@link #start}, and ends with {@code loop}.
   *
   * @param swarm the id of the only swarm that this member may be part of; empty for any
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
    curious = true;
    loop.schedule(NAME_CHECK_INTERVAL, this::checkName);
  }

  /** Another member has asked this one; if it is new, all are asked again soon. Any thread. */
  public void greetedBy(long instance) {
    loop.execute(
        () -> {
          boolean known =
              instance == member.standing().instance()
                  || peers.values().stream()
                      .anyMatch(peer -> peer.answer != null && peer.answer.instance() == instance);
          if (!known && !curious) {
            curious = true;
            hurry();
          }
        });
  }

  /** What this member waits for, or that it knows of a second swarm. Any thread. */
  public List<String> troubles() {
    Standing own = member.standing();
    Heard last = heard;
    if (isSettled(own)) {
      return survey(own, last).secondSwarm().stream().toList();
    }
    List<String> found = new ArrayList<>(survey(own, last).obstacles());
    if (last.failure() != null) {
      found.add(last.failure());
    }
    if (found.isEmpty() && own.phase() != Phase.FORMED) {
      found.add("waits for the members " + own.members() + " to form the cluster");
    }
    return found;
  }

  private static boolean isSettled(Standing own) {
    return own.phase() == Phase.FORMED && own.isLed();
  }

  private void hurry() {
    pause = FIRST_PAUSE;
    timer.cancel();
    timer = loop.schedule(pause, this::tick);
  }

  private void tick() {
    Standing own = member.standing();
    if (own.members().dns() && own.phase() == Phase.FORMED && own.activity() == Activity.LEADING) {
      member.releaseSurplus();
    }
    if (!resolving && !acting && !resting && (curious || !isSettled(own))) {
      curious = false;
      resolving = true;
      member
          .addresses()
          .whenComplete((addresses, failed) -> loop.execute(() -> resolved(addresses, failed)));
    }
    timer = loop.schedule(pause, this::tick);
    pause = longer(pause, MAX_PAUSE);
  }

  private static Duration longer(Duration pause, Duration most) {
    Duration longer = pause.plus(pause.dividedBy(2));
    return longer.compareTo(most) < 0 ? longer : most;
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
      addresses.forEach(address -> ask(address, peers.computeIfAbsent(address, any -> new Peer())));
    }
    decide();
  }

  private void ask(String address, Peer peer) {
    Standing last = peer.answer;
    if (last != null && last.instance() == member.standing().instance()) {
      peer.deadEnds = CONFIRMATIONS; // its own standing is always the current one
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
      return; // it was asked before the last step
    }
    // Up to 0.3.0, a member that resumes answers before it knows its swarm.
    boolean early = answer != null && answer.holdsState() && answer.swarm().isEmpty();
    if (answer != null && !answer.equals(peer.answer)) {
      pause = FIRST_PAUSE;
    }
    peer.asking = false;
    peer.answer = early ? null : answer;
    peer.silence = early ? "it is starting" : reason(failed);
    peer.deadEnds++;
    decide();
  }

  private void decide() {
    publish();
    if (acting) {
      return;
    }
    Standing own = member.standing();
    Survey survey = survey(own, heard);
    report(survey);
    curious |= survey.secondSwarm().isPresent(); // to see when it is gone
    boolean deadEnd = own.phase() == Phase.FORMING && survey.isDeadEnd();
    if (!deadEnd) {
      peers.values().forEach(peer -> peer.deadEnds = 0);
    }
    if (resting) {
      return;
    }
    if (own.phase() == Phase.EMPTY) {
      enter(survey);
    } else if (survey.isReplaced()) {
      act(() -> member.discard("another member has taken its place in swarm " + own.swarm()));
    } else if (own.activity() == Activity.STOPPED) {
      if (own.phase() == Phase.FORMING || survey.mayResume()) {
        act(member::resume);
      }
    } else if (own.phase() == Phase.FORMING) {
      if (member.seesAllMembers() || survey.isFormed(own.swarm())) {
        act(member::confirm);
      } else if (deadEnd && peers.values().stream().allMatch(p -> p.deadEnds >= CONFIRMATIONS)) {
        act(() -> member.discard("swarm " + own.swarm() + " cannot become complete"));
      }
    }
  }

  /** Tells of each conflict once, and of what an outsider waits for once that has lasted. */
  private void report(Survey survey) {
    List<String> conflicts = survey.conflicts();
    conflicts.stream().filter(each -> !warned.contains(each)).forEach(member::warn);
    if (survey.silent().isEmpty() || !conflicts.isEmpty()) {
      warned = conflicts;
    }
    if (survey.own().activity() == Activity.STOPPED && pause.equals(MAX_PAUSE)) {
      List<String> obstacles = survey.obstacles();
      obstacles.stream()
          .filter(each -> !reported.contains(each) && !conflicts.contains(each))
          .forEach(member::delayed);
      reported = obstacles;
    }
  }

  private void enter(Survey survey) {
    String leader = survey.leaderToJoin();
    if (leader != null) {
      act(() -> member.join(leader, Objects.requireNonNull(survey.ownAddress())));
    } else if (survey.shallFound()) {
      act(() -> member.found(Objects.requireNonNull(survey.ownAddress())));
    }
  }

  private void act(Supplier<CompletionStage<?>> step) {
    acting = true;
    step.get().whenComplete((done, failed) -> loop.execute(() -> acted(failed)));
  }

  private void acted(@Nullable Throwable failed) {
    acting = false;
    long own = member.standing().instance();
    peers.replaceAll(
        (address, peer) ->
            peer.answer != null && peer.answer.instance() == own ? peer : new Peer());
    String before = failure;
    failure = failed == null ? null : reason(failed);
    heard = new Heard(heard.answers(), heard.silent(), failure);
    if (failure == null) {
      rest = FIRST_PAUSE;
      askAnew();
      return;
    }
    if (!failure.equals(before)) {
      member.delayed(failure);
    }
    resting = true;
    loop.schedule(rest, this::askAnew);
    rest = longer(rest, MAX_REST);
  }

  private void askAnew() {
    resting = false;
    curious = true;
    pause = FIRST_PAUSE;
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
    heard = new Heard(answers, silent, failure);
  }

  private Survey survey(Standing own, Heard heard) {
    SortedMap<String, Standing> answers = new TreeMap<>(heard.answers());
    answers.replaceAll((address, each) -> each.instance() == own.instance() ? own : each);
    SortedMap<String, String> silent = new TreeMap<>(heard.silent());
    if (answers.isEmpty() && silent.isEmpty()) {
      own.members().entries().forEach(entry -> silent.put(entry, NOT_ASKED));
    }
    return new Survey(own, answers, silent, swarm);
  }

  private static String reason(@Nullable Throwable failed) {
    Throwable cause = failed;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause == null ? "" : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
  }
}
