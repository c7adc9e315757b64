package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.FuzzTest;
import io.swarm4j.testing.Mutations;
import io.swarm4j.time.Chance;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/** Tests the encoding of messages between nodes. */
class RecordMarshallerTest {

  /** Returns all request and response types of the node protocol. */
  private static List<Class<?>> messages() {
    List<Class<?>> types = new ArrayList<>();
    for (Field method : NodeProtocol.class.getDeclaredFields()) {
      if (method.getType() == MethodDescriptor.class) {
        for (Type type : ((ParameterizedType) method.getGenericType()).getActualTypeArguments()) {
          types.add((Class<?>) type);
        }
      }
    }
    return types;
  }

  @FuzzTest
  void whateverANodeSendsIsAMessageOrRefused() throws Exception {
    Chance chance = Chance.seeded(8);
    SampleValues samples = new SampleValues(chance);
    List<Class<?>> types = messages();
    Set<Class<?>> refused = new HashSet<>();
    Mutations.repeat(
        200 * types.size(),
        () -> {
          Class<?> type = types.get(chance.nextInt(types.size()));
          Object message = samples.of(type);
          if (message != null && isRefused(new RecordMarshaller<>(type), message, chance)) {
            refused.add(type);
          }
        });
    assertThat(refused).containsAll(types);
  }

  private static <T> boolean isRefused(
      RecordMarshaller<T> marshaller, Object message, Chance chance) throws IOException {
    @SuppressWarnings("unchecked") // The message was generated for this marshaller's type.
    byte[] bytes = marshaller.stream((T) message).readAllBytes();
    assertThat(marshaller.parse(new ByteArrayInputStream(bytes))).isNotNull();
    try {
      marshaller.parse(new ByteArrayInputStream(Mutations.of(bytes, chance)));
      return false;
    } catch (StatusRuntimeException refused) {
      assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
      return true;
    }
  }
}
