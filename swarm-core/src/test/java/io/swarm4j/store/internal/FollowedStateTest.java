package io.swarm4j.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.testing.HeldLog;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FollowedStateTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Loop loop = time.newLoop("manager");
  private final Ids ids = new Ids(Chance.seeded(1));
  private final Store store = new Store(loop, new HeldLog(100));
  private final List<String> heard = new ArrayList<>();

  @BeforeEach
  void open() {
    loop.execute(store::open);
    time.settle();
  }

  @Test
  void commitsOfAManagerArePassedOnOneByOne() throws Exception {
    create("first");
    try (FollowedState state = new FollowedState();
        AutoCloseable following = state.follow(store, loop)) {
      listen(state);

      create("second");
      create("third");

      assertThat(heard).containsExactly("second", "third");
      assertThat(state.view().services()).hasSize(3);
    }
  }

  @Test
  void aPromotedWorkerStartsAfreshOnceWhenItsManagerHasCaughtUp() throws Exception {
    try (FollowedState state = new FollowedState()) {
      state.restart(2, List.of(View.EMPTY.cluster()));
      listen(state);

      try (AutoCloseable following = state.follow(store, loop)) {
        create("first");
        assertThat(heard).isEmpty();
        create("second");
        create("third");
      }

      assertThat(heard).containsExactly("afresh", "third");
      assertThat(state.view().services()).hasSize(3);
    }
  }

  private void create(String name) {
    loop.execute(() -> {
      StoreTransaction tx = store.begin();
      tx.put(Service.create(ids.service(), ServiceSpec.of(name, "nginx")));
      var _ = store.commit(tx);
    });
    time.settle();
  }

  private void listen(FollowedState state) {
    state
        .feed()
        .follow(
            state.view().revision(),
            loop,
            new ChangeFeed.Listener() {
              @Override
              public void changed(Commit commit, List<Change> changes) {
                changes.forEach(change -> heard.add(((Service) change.latest()).name()));
              }

              @Override
              public void lost(long revision) {
                heard.add("afresh");
                listen(state);
              }
            });
  }

  @Test
  void stateSentToAWorkerIsNotRecordedAsHistory() {
    try (FollowedState state = new FollowedState()) {
      Service web = Service.create(new ServiceId(1, 2), ServiceSpec.of("web", "nginx"));
      state.restart(5, List.of(View.EMPTY.cluster()));

      state.change(7, List.of(web), List.of());

      assertThat(state.view().services()).containsExactly(web);
      assertThat(StoredHistory.sinceTime(state.view())).isEqualTo(Instant.MAX);
    }
  }
}
