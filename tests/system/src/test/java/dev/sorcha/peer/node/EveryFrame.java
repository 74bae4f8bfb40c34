package dev.sorcha.peer.node;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementQuery;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds one frame of every kind, including kinds that are added later.
 *
 * @param id stands wherever a frame names a transaction
 * @param body stands wherever a frame carries one
 */
record EveryFrame(PeerId sender, TxId id, Transaction body) {

  /** A hostile peer cannot sign statements, and summaries name no transactions. */
  private static final Set<Class<?>> LEFT_OUT =
      Set.of(
          Statement.class,
          Removal.class,
          SharedSummary.Aged.class,
          Frame.History.SharedCursor.class);

  List<Frame> all() {
    return kindsOf(Frame.class).distinct().map(kind -> (Frame) valueOf(kind)).toList();
  }

  private static Stream<Class<?>> kindsOf(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(EveryFrame::kindsOf)
        : Stream.of(type);
  }

  private Object valueOf(Type type) {
    if (type instanceof ParameterizedType container) {
      Type element = container.getActualTypeArguments()[0];
      if (container.getRawType().equals(Optional.class)) {
        return Optional.empty();
      }
      return LEFT_OUT.contains(element) ? List.of() : List.of(valueOf(element));
    }
    Class<?> kind = (Class<?>) type;
    Class<?> boxed = MethodType.methodType(kind).wrap().returnType();
    return Stream.of(
            sender,
            id,
            body,
            1,
            1L,
            true,
            "payroll",
            Instant.EPOCH,
            Duration.ZERO,
            ByteBuffer.allocate(1),
            Chunk.of(body.bytes()),
            HostilePeer.info(sender, "", 0),
            new StatementQuery(Collections.nCopies(StatementQuery.BUCKETS, 0L), ""))
        .filter(boxed::isInstance)
        .findFirst()
        .map(Object.class::cast)
        .orElseGet(() ->
            kind.isEnum()
                ? kind.getEnumConstants()[0]
                : recordOf(kindsOf(kind).findFirst().orElseThrow()));
  }

  private Object recordOf(Class<?> kind) {
    RecordComponent[] parts = kind.getRecordComponents();
    try {
      return kind.getConstructor(
              Stream.of(parts).map(RecordComponent::getType).toArray(Class<?>[]::new))
          .newInstance(Stream.of(parts).map(part -> valueOf(part.getGenericType())).toArray());
    } catch (ReflectiveOperationException refused) {
      throw new IllegalStateException("cannot build " + kind, refused);
    }
  }
}
