package io.swarm4j.node;

import io.swarm4j.formation.internal.Formation;
import io.swarm4j.formation.internal.Standing;
import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Detects that a cluster has lost its leader during its first formation, while this member is
 * joining it. The join would otherwise wait for as long as copying a large log may take, and the
 * other members do not start over while any member is joining.
 *
 * <p>The join is abandoned only if all members have responded that they neither lead nor have
 * finished forming. The application has then never used the swarm. The checks run on the member's
 * loop.
 */
final class JoinWatch implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(20);

  private final Loop loop;
  private final Formation.Member member;
  private volatile boolean closed;

  JoinWatch(Loop loop, Formation.Member member) {
    this.loop = loop;
    this.member = member;
  }

  /**
   * Polls the members until this watch is closed, or until it has passed a reason to {@code
   * abandon}.
   */
  void start(Consumer<String> abandon) {
    loop.execute(() -> loop.schedule(INTERVAL, () -> check(abandon)));
  }

  private void check(Consumer<String> abandon) {
    if (closed) {
      return;
    }
    member
        .addresses()
        .thenCompose(this::allAwaitALeader)
        .exceptionally(_ -> false)
        .thenAccept(stalled -> {
          if (stalled) {
            abandon.accept(
                "the cluster lost its leader before it had formed, so this member starts over");
          } else {
            start(abandon);
          }
        });
  }

  private CompletionStage<Boolean> allAwaitALeader(List<String> addresses) {
    List<CompletableFuture<Standing>> answers =
        addresses.stream().map(each -> member.ask(each).toCompletableFuture()).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> answers.stream().map(CompletableFuture::join).toList())
        .thenApply(all -> hasEveryMember(all) && all.stream().allMatch(JoinWatch::awaitsALeader));
  }

  /**
   * Counts the processes, because a DNS name may omit a member, or list two addresses of one
   * member.
   */
  private boolean hasEveryMember(List<Standing> answers) {
    return answers.stream().map(Standing::instance).distinct().count()
        >= member.standing().members().size();
  }

  private static boolean awaitsALeader(Standing standing) {
    return standing.phase() != Phase.FORMED && standing.activity() != Activity.LEADING;
  }

  @Override
  public void close() {
    closed = true;
  }
}
