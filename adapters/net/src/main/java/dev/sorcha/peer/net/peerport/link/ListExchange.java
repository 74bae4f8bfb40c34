package dev.sorcha.peer.net.peerport.link;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.net.network.authority.VerifierThread;
import dev.sorcha.peer.net.peerport.fragments.FragmentFrames;
import dev.sorcha.peer.net.tls.ListEdition;
import dev.sorcha.peer.net.tls.SharedLists;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.RevocationEdition;
import dev.sorcha.peer.wire.link.RevocationLists;
import dev.sorcha.peer.wire.link.RevocationOffer;
import dev.sorcha.peer.wire.link.RevocationPart;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes revocation lists over one link. Each end offers its editions after both hellos, and again
 * when they change. The other end asks for those that are news to it, one list at a time, so that a
 * link never holds more than one in each direction. Thread-safe.
 */
final class ListExchange {

  /** An offer and a part fit into a message whatever the peer's largest transaction is. */
  private static final int MAX_OFFERED = 1_000;

  private static final int PART_BYTES = 48 << 10;

  /** The end of the year 9999, which is the latest date in a list. */
  private static final long MAX_EPOCH_SECOND = 253_402_300_799L;

  private static final Logger LOG = LoggerFactory.getLogger(ListExchange.class);

  private final SharedLists lists;
  private final VerifierThread verifier;
  private final Consumer<PeerMessage> send;

  /** The rest of the peer's last offer. */
  private final LinkedHashMap<String, ListEdition> wanted = new LinkedHashMap<>();

  /** The editions that the peer has got on this link. It gets none twice. */
  private final Map<String, ListEdition> served = new HashMap<>();

  /** The parts of the requested list so far; empty while none is requested. */
  private Optional<ByteString> arriving = Optional.empty();

  private boolean hasGreeted;
  private boolean isGreeted;
  private long offeredVersion = -1;

  ListExchange(SharedLists lists, VerifierThread verifier, Consumer<PeerMessage> send) {
    this.verifier = verifier;
    this.lists = lists;
    this.send = send;
  }

  synchronized void onHelloSent() {
    hasGreeted = true;
    offerIfChanged();
  }

  synchronized void onHelloReceived() {
    isGreeted = true;
    offerIfChanged();
  }

  synchronized void offerIfChanged() {
    long version = lists.version();
    if (!hasGreeted || !isGreeted || version == offeredVersion) {
      return;
    }
    offeredVersion = version;
    RevocationOffer.Builder offer = RevocationOffer.newBuilder();
    lists.editions().entrySet().stream()
        .limit(MAX_OFFERED)
        .forEach(it -> offer.addEditions(message(it.getKey(), it.getValue())));
    if (offer.getEditionsCount() > 0) {
      send(RevocationLists.newBuilder().setOffer(offer));
    }
  }

  void onFrame(RevocationLists frame) {
    switch (frame.getStepCase()) {
      case OFFER -> onOffer(frame.getOffer());
      case ASK -> onAsked(hex(frame.getAsk()));
      case PART ->
          add(frame.getPart())
              .ifPresentOrElse(
                  text -> verifier.execute(text.size(), () -> onList(text)), this::askNext);
      case STEP_NOT_SET -> {}
    }
  }

  private synchronized void onOffer(RevocationOffer offer) {
    wanted.clear();
    offer.getEditionsList().stream()
        .limit(MAX_OFFERED)
        .filter(it -> it.getSeries().size() == SharedLists.SERIES_BYTES)
        .filter(it -> it.getNumber().size() <= ListEdition.MAX_NUMBER_BYTES)
        .forEach(it -> wanted.put(hex(it.getSeries()), edition(it)));
    askNext();
  }

  private synchronized void askNext() {
    while (arriving.isEmpty() && !wanted.isEmpty()) {
      var next = wanted.pollFirstEntry();
      if (lists.isNews(next.getKey(), next.getValue())) {
        arriving = Optional.of(ByteString.EMPTY);
        send(RevocationLists.newBuilder().setAsk(ByteString.fromHex(next.getKey())));
      }
    }
  }

  private synchronized void onAsked(String series) {
    ListEdition edition = lists.editions().get(series);
    ByteString text =
        edition == null || edition.equals(served.put(series, edition))
            ? ByteString.EMPTY
            : lists.textOf(series).map(ByteString::copyFrom).orElse(ByteString.EMPTY);
    int from = 0;
    do {
      int to = Math.min(text.size(), from + PART_BYTES);
      send(
          RevocationLists.newBuilder()
              .setPart(
                  RevocationPart.newBuilder()
                      .setOffset(from)
                      .setText(text.substring(from, to))
                      .setLast(to == text.size())));
      from = to;
    } while (from < text.size());
  }

  /** The event loop shares this object's lock, so it is not held while the disk works. */
  private void onList(ByteString text) {
    try {
      lists.accept(text.toByteArray());
    } catch (IOException dropped) {
      LOG.debug("revocation-list-dropped", dropped);
    }
    askNext();
  }

  /** Returns the requested list if this part completes it. */
  private synchronized Optional<ByteString> add(RevocationPart part) {
    // The copy keeps a short part from holding on to a long message.
    arriving =
        arriving
            .filter(text -> text.size() == part.getOffset())
            .map(text -> text.concat(ByteString.copyFrom(part.getText().asReadOnlyByteBuffer())))
            .filter(text -> text.size() <= SharedLists.MAX_TEXT_BYTES);
    Optional<ByteString> whole = arriving.filter(_ -> part.getLast());
    arriving = arriving.filter(_ -> !part.getLast());
    return whole;
  }

  private void send(RevocationLists.Builder frame) {
    send.accept(
        FragmentFrames.message(
            LinkFrame.newBuilder().setRevocationLists(frame).build().toByteString()));
  }

  private static RevocationEdition message(String series, ListEdition edition) {
    return RevocationEdition.newBuilder()
        .setSeries(ByteString.fromHex(series))
        .setNumber(ByteString.copyFrom(edition.number().toByteArray()))
        .setIssuedAt(edition.issuedAt().getEpochSecond())
        .setEntries(edition.entries())
        .build();
  }

  private static ListEdition edition(RevocationEdition message) {
    return new ListEdition(
        message.getNumber().isEmpty()
            ? ListEdition.UNNUMBERED
            : new BigInteger(message.getNumber().toByteArray()),
        Instant.ofEpochSecond(Math.clamp(message.getIssuedAt(), 0, MAX_EPOCH_SECOND)),
        message.getEntries());
  }

  private static String hex(ByteString bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }
}
