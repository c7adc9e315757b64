package io.swarm4j.store.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.store.internal.CorruptDataException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Checks that strings which become equal in UTF-8 never make stored data unreadable. */
class UnpairedSurrogatesTest {
  private static final String FIRST = "a\uD83C";
  private static final String SECOND = "a\uD83D";

  private final RecordCodec codec = RecordCodec.create();

  record Keys(Map<String, String> map, Set<String> set) {}

  private byte[] encode(String first, String second) {
    Map<String, String> map = new TreeMap<>(Map.of(first, "1", second, "2"));
    return codec.encode(Keys.class, new Keys(map, map.keySet()));
  }

  private byte[] withRepeatedKey(char key) {
    byte[] bytes = encode("x", "y");
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == 'x' || bytes[i] == 'y') {
        bytes[i] = (byte) key;
      }
    }
    return bytes;
  }

  @Test
  void keysThatBecomeEqualAreWrittenOnceSoThatEarlierVersionsCanReadThem() {
    byte[] once = codec.encode(Keys.class, new Keys(Map.of("a?", "2"), Set.of("a?")));

    assertThat(encode(FIRST, SECOND)).isEqualTo(once);
    assertThat(encode("a?", SECOND)).isEqualTo(once);
  }

  @Test
  void wholePairsStayDistinct() {
    assertThat(codec.decode(Keys.class, encode(FIRST + "\uDC33", SECOND + "\uDC33")).map())
        .hasSize(2);
  }

  @Test
  void repeatedKeysOfEarlierVersionsAreMergedAndOtherRepeatsAreRefused() {
    assertThat(codec.decode(Keys.class, withRepeatedKey('?')))
        .isEqualTo(new Keys(Map.of("?", "2"), Set.of("?")));
    assertThatThrownBy(() -> codec.decode(Keys.class, withRepeatedKey('z')))
        .isInstanceOf(CorruptDataException.class);
  }

  @Test
  void aSpecThatWouldBeInvalidOnceStoredIsRefused() {
    ContainerSpec web = ContainerSpec.of("web");
    List<Mount> mounts =
        List.of(Mount.volume("one", "/" + FIRST), Mount.volume("two", "/" + SECOND));
    JobPolicy job = JobPolicy.AT_ONCE.withOnRequest(true).withParameters(Map.of(FIRST, ""));

    assertThatThrownBy(() -> web.withMounts(mounts)).isInstanceOf(InvalidSpecException.class);
    assertThatThrownBy(() -> web.withEnv(Map.of(FIRST, "")).withHiddenEnv(List.of(SECOND)))
        .isInstanceOf(InvalidSpecException.class);
    assertThatThrownBy(() -> job.withRequired(Set.of(SECOND)))
        .isInstanceOf(InvalidSpecException.class);
  }
}
