package dev.sorcha.peer.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.sorcha.peer.api.model.DrainJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.wire.node.v1.DrainResponse;
import dev.sorcha.peer.wire.node.v1.GetNodeResponse;
import dev.sorcha.peer.wire.node.v1.GetStatusResponse;
import dev.sorcha.peer.wire.node.v1.ListDeadLettersResponse;
import dev.sorcha.peer.wire.node.v1.ListPeersResponse;
import dev.sorcha.peer.wire.node.v1.ListQueueResponse;
import dev.sorcha.peer.wire.node.v1.Subscriber;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A field without a member of its name would stay empty. */
final class NodeMessagesTest {

  /** Fields that {@link NodeMessages} sets itself. */
  private static final Set<String> OWN =
      Set.of("peersAnswering", "gapAfter", "gapThrough", "gapSince");

  @Test
  void eachFieldHasItsMember() {
    check(GetNodeResponse.getDescriptor(), NodeJson.Status.class);
    check(GetStatusResponse.getDescriptor(), StatusJson.class);
    check(ListPeersResponse.getDescriptor(), PeerJson.Page.class);
    check(ListQueueResponse.getDescriptor(), OutboxJson.Queue.class);
    check(ListDeadLettersResponse.getDescriptor(), OutboxJson.Letters.class);
    check(DrainResponse.getDescriptor(), DrainJson.Line.class);
    check(Subscriber.getDescriptor(), SubscriberJson.Row.class);
  }

  private static void check(Descriptor message, Class<?> document) {
    Map<String, Type> members =
        Arrays.stream(document.getRecordComponents())
            .collect(Collectors.toMap(RecordComponent::getName, RecordComponent::getGenericType));
    for (FieldDescriptor field : message.getFields()) {
      if (OWN.contains(field.getJsonName())) {
        continue;
      }
      Type member = members.get(field.getJsonName());
      assertThat(member).as(field.getFullName()).isNotNull();
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        check(field.getMessageType(), element(member));
      }
    }
  }

  private static Class<?> element(Type type) {
    return (Class<?>)
        (type instanceof ParameterizedType list ? list.getActualTypeArguments()[0] : type);
  }
}
