package dev.sorcha.peer.core;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Peers, transactions and effects for tests. */
@NullMarked
public final class Samples {

  /** The time at which every test begins. */
  public static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private static final Capabilities CAPABLE = new Capabilities(true, true, 1 << 20);

  private Samples() {}

  /** The peer with this number. Smaller numbers give smaller IDs. */
  public static PeerId peer(int number) {
    return new PeerId(String.format("%064x", number));
  }

  /** A body of a few bytes. */
  public static Transaction tx(String text) {
    return Transaction.of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** A body of this many bytes. */
  public static Transaction txOf(int sizeBytes) {
    byte[] bytes = new byte[sizeBytes];
    bytes[0] = 1;
    return Transaction.of(bytes);
  }

  /** An id without a body. */
  public static TxId id(int number) {
    return TxId.hash(("id " + number).getBytes(StandardCharsets.UTF_8));
  }

  /** The announcement of a transaction. */
  public static Announcement has(Transaction transaction) {
    return new Announcement(transaction.id(), transaction.size());
  }

  /** The description of a peer with this address. */
  public static PeerInfo info(PeerId peer, String host, int port) {
    return new PeerInfo(peer, host, port, List.of(Transport.values()), CAPABLE);
  }

  /** The address of the peer with this number, up to 19,999. Each has its own net group. */
  public static PeerAddress address(int number) {
    return new PeerAddress((20 + number / 250) + "." + number % 250 + ".51.1", 5001);
  }

  /** An address in a shared public net group, for numbers up to 24,999. */
  public static PeerAddress near(int number) {
    return new PeerAddress("198.52." + number / 250 + "." + (1 + number % 250), 5001);
  }

  /** The peer with this number, at its address in the shared net group. */
  public static PeerInfo infoNear(int number) {
    return info(peer(number), near(number).host(), near(number).port());
  }

  /** The peer with this number, at its own address. */
  public static PeerInfo info(int number) {
    return info(peer(number), address(number).host(), address(number).port());
  }

  /** The hello of a peer that has other links and no priority topics. */
  public static Frame.Hello hello(PeerInfo self) {
    return new Frame.Hello(self, "test");
  }

  /** Effects without a router, for state machines that send nothing to peers. */
  public static Effects effects() {
    return new Effects(peer -> new Router.Route.None());
  }

  /** The effects of one kind. */
  public static <E extends Effect> List<E> only(Class<E> kind, List<Effect> effects) {
    return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** The changes of one kind that the store is asked to save. */
  public static <C extends Change> List<C> changes(Class<C> kind, List<Effect> effects) {
    return ofKind(kind, only(Effect.Save.class, effects).stream().map(Effect.Save::change));
  }

  /** The reports of one kind to applications. */
  public static <R> List<R> reports(Class<R> kind, List<Effect> effects) {
    return ofKind(kind, only(Effect.Tell.class, effects).stream().map(Effect.Tell::report));
  }

  /** The responses to calls of peers. */
  public static List<Response> responses(List<Effect> effects) {
    return only(Effect.Respond.class, effects).stream().map(Effect.Respond::response).toList();
  }

  /** The published events of one kind. */
  public static <E extends NodeEvent> List<E> events(Class<E> kind, List<Effect> effects) {
    return ofKind(kind, only(Effect.Publish.class, effects).stream().map(Effect.Publish::event));
  }

  private static <T> List<T> ofKind(Class<T> kind, Stream<?> all) {
    return all.filter(kind::isInstance).map(kind::cast).toList();
  }

  /** The query for one page by a reader with a recent cursor, which names no limits or patterns. */
  public static LogQuery query(long run, Duration joinedAge) {
    Optional<Duration> none = Optional.empty();
    return new LogQuery(
        run, 1, 0, false, false, none, none, true, joinedAge, START, Optional.empty());
  }
}
