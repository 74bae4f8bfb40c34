package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.DialBackOutcome;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.network.authority.VerifierThread;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.communication.MessageType;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.Announce;
import dev.sorcha.peer.wire.link.AskDialBack;
import dev.sorcha.peer.wire.link.AskPeers;
import dev.sorcha.peer.wire.link.AskReach;
import dev.sorcha.peer.wire.link.Certificate;
import dev.sorcha.peer.wire.link.Credit;
import dev.sorcha.peer.wire.link.Declined;
import dev.sorcha.peer.wire.link.DialedBack;
import dev.sorcha.peer.wire.link.Get;
import dev.sorcha.peer.wire.link.Goodbye;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.NotFound;
import dev.sorcha.peer.wire.link.Peers;
import dev.sorcha.peer.wire.link.Ping;
import dev.sorcha.peer.wire.link.Pong;
import dev.sorcha.peer.wire.link.Reach;
import dev.sorcha.peer.wire.link.Stored;
import dev.sorcha.peer.wire.transaction.TransactionNotification;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts frames to and from the messages of a link, in both dialects. */
public final class LinkCodec {

  private final OriginalMessages original;
  private final TrustRules rules;
  private final BiConsumer<PeerId, List<X509Certificate>> renewed;

  /** The last pushed body in encoded form, because it goes to many peers one after the other. */
  private volatile @Nullable Encoded lastPush;

  private final GzipTrial trial = new GzipTrial();
  private final GzipBudget budget = new GzipBudget();

  private volatile Function<Transaction, Optional<String>> publishers = _ -> Optional.empty();

  /** Longest certificate chain of a peer. */
  private static final int MAX_CERTIFICATES = 4;

  private record Encoded(Frame.Push frame, boolean shortHashes, List<PeerMessage> messages) {}

  /**
   * @param rules verify removals and statements
   * @param renewed receives renewed certificates of peers
   */
  public LinkCodec(
      OriginalMessages original,
      TrustRules rules,
      BiConsumer<PeerId, List<X509Certificate>> renewed) {
    this.original = original;
    this.rules = rules;
    this.renewed = renewed;
  }

  /** Decides which of these messages to compress. */
  public GzipTrial trial() {
    return trial;
  }

  /** Names the function that knows who has published a body. Only the loop's thread calls it. */
  public void findPublishersWith(Function<Transaction, Optional<String>> publishers) {
    this.publishers = publishers;
  }

  /** Divides a message with these bodies for compression. */
  public GzipSections sectionsOf(PeerMessage message, List<Transaction> bodies) {
    return GzipSections.of(message.getPayload(), bodies, publishers);
  }

  public GzipBudget budget() {
    return budget;
  }

  /** A received frame, and whether it came in the dialect of this program. */
  public record Incoming(Frame frame, boolean ours) {}

  /**
   * Encodes a frame: one message in this program's dialect, one per list entry in that of the
   * original services.
   */
  public List<PeerMessage> encode(Dialect dialect, Frame frame) {
    return encode(dialect, frame, /* shortHashes= */ false);
  }

  List<PeerMessage> encode(Dialect dialect, Frame frame, boolean shortHashes) {
    if (dialect != Dialect.OURS) {
      return frame instanceof Frame.Original shared ? legacy(shared) : List.of();
    }
    return frame instanceof Frame.Push push
        ? encoded(push, shortHashes)
        : List.of(ours(frame, shortHashes));
  }

  private List<PeerMessage> encoded(Frame.Push push, boolean shortHashes) {
    Encoded last = lastPush;
    if (last == null || last.shortHashes() != shortHashes || !last.frame().equals(push)) {
      last = new Encoded(push, shortHashes, List.of(ours(push, shortHashes)));
      lastPush = last;
    }
    return last.messages();
  }

  private PeerMessage ours(Frame frame, boolean shortHashes) {
    LinkFrame.Builder out = LinkFrame.newBuilder();
    switch (frame) {
      case Frame.Hello hello -> out.setHello(HelloCodec.encode(hello, original));
      case Frame.Announce(var entries, var wantsCustody, var urgent) -> {
        Announce.Builder announce =
            Announce.newBuilder()
                .setHashes(digests(entries.stream().map(Announcement::id).toList()))
                .setWantsCustody(wantsCustody)
                .setUrgent(urgent);
        entries.forEach(entry -> announce.addSizes(entry.sizeBytes()));
        out.setAnnounce(announce);
      }
      case Frame.Get(var ids) -> out.setGet(Get.newBuilder().setHashes(digests(ids)));
      case Frame.Body body -> out.setBody(BodyCodec.encode(body, shortHashes));
      case Frame.Credit(var eager, var bytes) ->
          out.setCredit(Credit.newBuilder().setEager(eager).setBytes(bytes));
      case Frame.Push push -> out.setPush(BodyCodec.encode(push, shortHashes));
      case Frame.NotFound(var ids) ->
          out.setNotFound(NotFound.newBuilder().setHashes(digests(ids)));
      case Frame.Stored(var ids, var held) ->
          out.setStored(Stored.newBuilder().setHashes(digests(ids)).addAllHeldMillis(held));
      case Frame.Declined(var ids, var reason, var detail) ->
          out.setDeclined(
              Declined.newBuilder()
                  .setHashes(digests(ids))
                  .setReason(reason.number())
                  .setDetail(detail));
      case Frame.AskPeers(var max) -> out.setAskPeers(AskPeers.newBuilder().setMax(max));
      case Frame.Peers(var peers, var total) -> {
        Peers.Builder list = Peers.newBuilder().setTotal(total);
        for (PeerInfo peer : peers) {
          if (peer.capabilities().archive()) {
            list.addArchives(list.getPeersCount());
          }
          list.addPeers(OriginalMessages.info(peer, 0));
        }
        out.setPeers(list);
      }
      case Frame.Ping(var number) -> out.setPing(Ping.newBuilder().setNumber(number));
      case Frame.Pong(var number) -> out.setPong(Pong.newBuilder().setNumber(number));
      case Frame.AskReach(var target) ->
          out.setAskReach(AskReach.newBuilder().setPeerId(target.hex()));
      case Frame.Reach(var target, var reached) ->
          out.setReach(Reach.newBuilder().setPeerId(target.hex()).setReached(reached));
      case Frame.AskDialBack(var port) ->
          out.setAskDialBack(AskDialBack.newBuilder().setPort(port));
      case Frame.DialedBack(var outcome, var seenAt) ->
          out.setDialedBack(DialedBack.newBuilder().setOutcome(outcome.code()).setSeenAt(seenAt));
      case Frame.Goodbye(var reason) ->
          out.setGoodbye(Goodbye.newBuilder().setReason(reason.number()));
      case Frame.Recon recon -> ReconCodec.encode(recon, out);
      case Frame.Large large -> LargeCodec.encode(large, out);
      case Frame.Trace trace -> TraceCodec.encode(trace, out);
      case Frame.Summary summary -> SummaryCodec.encode(summary, out);
      case Frame.Condition(var condition) ->
          out.getConditionBuilder()
              .setCannotStore(condition.cannotStore())
              .setCannotIndex(condition.cannotIndex())
              .setBehind(condition.isBehind())
              .setCutOff(condition.isCutOff());
      case Frame.Linked linked -> out.setLinkedMembers(TunnelCodec.encode(linked));
      case Frame.Tunnel tunnel -> out.setTunnel(TunnelCodec.encode(tunnel));
      case Frame.Members members -> MembersCodec.encode(members, out);
      case Frame.History history -> HistoryCodec.encode(history, out);
    }
    PeerMessage.Builder message =
        PeerMessage.newBuilder()
            .setMessageType(MessageType.LINK_FRAME)
            .setPayload(out.build().toByteString());
    if (frame instanceof Frame.Hello) {
      // Legacy peers refuse a stream whose first message does not name its sender.
      message.setSenderPeerId(original.self());
    }
    if (frame instanceof Frame.Hello
        || frame instanceof Frame.Ping
        || frame instanceof Frame.Pong) {
      // These frames suffice to compare clocks; all others save nine bytes.
      message.setTimestamp(original.nowMillis());
    }
    return message.build();
  }

  private List<PeerMessage> legacy(Frame.Original frame) {
    return switch (frame) {
      case Frame.Announce(var entries, var wantsCustody, _) ->
          entries.stream()
              .map(e -> legacy(MessageType.TRANSACTION_NOTIFICATION, original.notification(e)))
              .toList();
      case Frame.Get(var ids) ->
          ids.stream()
              .map(id -> legacy(MessageType.TRANSACTION_REQUEST, original.request(id)))
              .toList();
      case Frame.Body(var claimed, var transaction) ->
          List.of(
              legacy(
                  MessageType.TRANSACTION_RESPONSE,
                  OriginalMessages.response(claimed, Optional.of(transaction))));
      case Frame.NotFound(var ids) ->
          ids.stream()
              .map(id ->
                  legacy(
                      MessageType.TRANSACTION_RESPONSE,
                      OriginalMessages.response(id, Optional.empty())))
              .toList();
    };
  }

  private PeerMessage legacy(MessageType type, MessageLite payload) {
    return PeerMessage.newBuilder()
        .setSenderPeerId(original.self())
        .setMessageType(type)
        .setPayload(payload.toByteString())
        .setTimestamp(original.nowSeconds())
        .build();
  }

  /** Shows renewed certificates for the key of a link. */
  public static PeerMessage certificate(List<X509Certificate> chain) {
    Certificate.Builder shown = Certificate.newBuilder();
    try {
      for (X509Certificate one : chain) {
        shown.addChain(ByteString.copyFrom(one.getEncoded()));
      }
    } catch (CertificateEncodingException impossible) {
      throw new IllegalArgumentException(impossible);
    }
    return PeerMessage.newBuilder()
        .setMessageType(MessageType.LINK_FRAME)
        .setPayload(LinkFrame.newBuilder().setCertificate(shown).build().toByteString())
        .build();
  }

  /** The rules of this node's network. */
  public TrustRules rules() {
    return rules;
  }

  /** The thread on which to {@link #read} statements and removals. */
  public VerifierThread verifier() {
    return rules.verifier();
  }

  Optional<Incoming> read(LinkFrame frame, PeerId from) throws MalformedMessageException {
    return switch (frame.getFrameCase()) {
      case STATEMENTS ->
          Optional.of(new Incoming(MembersCodec.statements(frame.getStatements(), rules), true));
      case CERTIFICATE -> {
        renewed.accept(from, chain(frame.getCertificate()));
        yield Optional.empty();
      }
      default -> frame(frame, from).map(one -> new Incoming(one, true));
    };
  }

  /** Returns the frame in a message; empty for a message of the original services. */
  static Optional<LinkFrame> parse(PeerMessage message, PeerId from)
      throws MalformedMessageException {
    if (message.getMessageType() != MessageType.LINK_FRAME || isJson(message.getPayload())) {
      return Optional.empty();
    }
    OriginalMessages.requireSender(message.getSenderPeerId(), from);
    try {
      return Optional.of(linkFrame(message.getPayload()));
    } catch (InvalidProtocolBufferException unreadable) {
      throw unreadable(unreadable);
    }
  }

  /** Only this program sends link frames, and every version of it can read them. */
  private static MalformedMessageException unreadable(InvalidProtocolBufferException cause) {
    return new MalformedMessageException(
        Offence.MALFORMED, "payload of a link frame: " + cause.getMessage());
  }

  private static List<X509Certificate> chain(Certificate message) throws MalformedMessageException {
    if (message.getChainCount() < 1 || message.getChainCount() > MAX_CERTIFICATES) {
      throw new MalformedMessageException(
          "certificates: "
              + message.getChainCount()
              + " (expected: 1 to "
              + MAX_CERTIFICATES
              + ")");
    }
    List<X509Certificate> chain = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (ByteString one : message.getChainList()) {
        chain.add((X509Certificate) factory.generateCertificate(one.newInput()));
      }
    } catch (CertificateException unreadable) {
      throw new MalformedMessageException("certificate: " + unreadable.getMessage());
    }
    return chain;
  }

  /**
   * Decodes a message.
   *
   * @param from the sender's peer ID, as authenticated by the connection
   * @return empty for a message to ignore: a heartbeat, or a type of a newer version
   */
  public static Optional<Incoming> decode(PeerMessage message, PeerId from)
      throws MalformedMessageException {
    OriginalMessages.requireSender(message.getSenderPeerId(), from);
    if (message.getMessageType() != MessageType.LINK_FRAME && isJson(message.getPayload())) {
      return Optional.empty();
    }
    try {
      return switch (message.getMessageType()) {
        case TRANSACTION_NOTIFICATION -> {
          var notification = TransactionNotification.parseFrom(message.getPayload());
          OriginalMessages.requireSender(notification.getSenderPeerId(), from);
          yield original(
              new Frame.Announce(List.of(OriginalMessages.announcement(notification)), false));
        }
        case TRANSACTION_REQUEST -> {
          var request = TransactionRequest.parseFrom(message.getPayload());
          OriginalMessages.requireSender(request.getRequestingPeerId(), from);
          yield original(
              new Frame.Get(List.of(OriginalMessages.hash(request.getTransactionHash()))));
        }
        case TRANSACTION_RESPONSE -> {
          var response = TransactionResponse.parseFrom(message.getPayload());
          TxId claimed = OriginalMessages.hash(response.getTransactionHash());
          yield original(
              response.getFound()
                  ? new Frame.Body(
                      claimed, Transaction.owning(response.getTransactionData().toByteArray()))
                  : new Frame.NotFound(List.of(claimed)));
        }
        case LINK_FRAME -> {
          try {
            yield frame(linkFrame(message.getPayload()), from).map(one -> new Incoming(one, true));
          } catch (InvalidProtocolBufferException notOurs) {
            throw unreadable(notOurs);
          }
        }
        case UNKNOWN, PEER_STATUS_UPDATE, HEARTBEAT, UNRECOGNIZED -> Optional.empty();
      };
    } catch (InvalidProtocolBufferException unreadable) {
      throw new MalformedMessageException(
          "payload of a " + message.getMessageType() + " message: " + unreadable.getMessage());
    }
  }

  /**
   * Whether a payload is the original services' JSON, which this program ignores. In protobuf its
   * first byte would begin a group, which these messages do not contain.
   */
  private static boolean isJson(ByteString payload) {
    return !payload.isEmpty() && payload.byteAt(0) == '{';
  }

  /** Parses a frame without copying its bodies; each is copied later by itself. */
  private static LinkFrame linkFrame(ByteString payload) throws InvalidProtocolBufferException {
    CodedInputStream in = payload.newCodedInput();
    in.enableAliasing(true);
    LinkFrame frame = LinkFrame.parser().parseFrom(in);
    in.checkLastTagWas(0);
    return frame;
  }

  private static Optional<Incoming> original(Frame frame) {
    return Optional.of(new Incoming(frame, false));
  }

  private static Optional<Frame> frame(LinkFrame message, PeerId from)
      throws MalformedMessageException {
    return switch (message.getFrameCase()) {
      case HELLO -> Optional.of(HelloCodec.decode(message.getHello(), from));
      case ANNOUNCE -> Optional.of(announce(message.getAnnounce()));
      case GET ->
          Optional.of(new Frame.Get(digests(message.getGet().getHashes(), Frame.MAX_ASKED)));
      case BODY -> Optional.of(BodyCodec.decode(message.getBody()));
      case CREDIT -> {
        Credit credit = message.getCredit();
        long bytes = Math.clamp(credit.getBytes(), 0, Frame.MAX_CREDIT);
        yield Optional.of(new Frame.Credit(credit.getEager(), bytes));
      }
      case PUSH -> Optional.of(BodyCodec.decode(message.getPush()));
      case NOT_FOUND ->
          Optional.of(
              new Frame.NotFound(digests(message.getNotFound().getHashes(), Frame.MAX_ANNOUNCED)));
      case STORED -> Optional.of(stored(message.getStored()));
      case DECLINED ->
          Optional.of(
              new Frame.Declined(
                  digests(message.getDeclined().getHashes(), Frame.MAX_ANNOUNCED),
                  DeclineReason.ofNumber(message.getDeclined().getReason()),
                  message.getDeclined().getDetail()));
      case ASK_PEERS -> Optional.of(new Frame.AskPeers(message.getAskPeers().getMax()));
      case PEERS -> {
        Peers list = message.getPeers();
        FieldRange.atMost("peers", list.getPeersCount(), Frame.MAX_PEERS);
        yield Optional.of(new Frame.Peers(peers(list), list.getTotal()));
      }
      case PING -> Optional.of(new Frame.Ping(message.getPing().getNumber()));
      case PONG -> Optional.of(new Frame.Pong(message.getPong().getNumber()));
      case ASK_REACH ->
          Optional.of(
              new Frame.AskReach(OriginalMessages.peerId(message.getAskReach().getPeerId())));
      case REACH -> {
        Reach reach = message.getReach();
        yield Optional.of(
            new Frame.Reach(OriginalMessages.peerId(reach.getPeerId()), reach.getReached()));
      }
      case ASK_DIAL_BACK -> Optional.of(askDialBack(message.getAskDialBack()));
      case DIALED_BACK -> Optional.of(dialedBack(message.getDialedBack()));
      case GOODBYE ->
          Optional.of(new Frame.Goodbye(CloseReason.ofNumber(message.getGoodbye().getReason())));
      case RECON_OPEN,
          RECON_SYMBOLS,
          RECON_MORE,
          RECON_FOUND,
          RECON_SETTLED,
          RECON_AGREE,
          RECON_REFUSED,
          RECON_MEMORY ->
          ReconCodec.decode(message);
      case ASK_CONTENTS, CONTENTS, ASK_PIECES, PIECE, LACKS ->
          Optional.of(LargeCodec.decode(message));
      case ASK_TRACE, TOLD_TRACE -> Optional.of(TraceCodec.decode(message));
      case ASK_SUMMARY_AGES, SUMMARY_AGES, GET_SUMMARIES, SUMMARIES ->
          Optional.of(SummaryCodec.decode(message));
      case ASK_HISTORY,
          HISTORY_PAGE,
          GET_HISTORY,
          HISTORY_BODIES,
          HISTORY_REFUSED,
          HISTORY_UNAVAILABLE,
          HISTORY_ACK,
          HISTORY_MORE,
          ASK_STRANDS,
          STRANDS_PASSED,
          COMPARE_STRANDS,
          STRANDS_COMPARED,
          ASK_WITNESSES,
          WITNESSES,
          SLOW_LEAF,
          ASK_HINTS,
          HINTS,
          HISTORY_CURSORS ->
          Optional.of(HistoryCodec.decode(message));
      case CONDITION -> {
        var said = message.getCondition();
        yield Optional.of(
            new Frame.Condition(
                new NodeCondition(
                    said.getCannotStore(),
                    said.getCannotIndex(),
                    said.getBehind(),
                    said.getCutOff())));
      }
      case LINKED_MEMBERS -> Optional.of(TunnelCodec.decode(message.getLinkedMembers()));
      case TUNNEL ->
          TunnelCodec.decode(message.getTunnel(), message.getTunnel().getId())
              .map(Frame.class::cast);
      case STATEMENT_DIGEST ->
          Optional.of(new Frame.Members.Digest(message.getStatementDigest().getDigest()));
      case ASK_STATEMENTS -> Optional.of(MembersCodec.query(message.getAskStatements()));
      // Only {@link #read} can check them.
      case STATEMENTS, CERTIFICATE -> Optional.empty();
      // The link handles them itself, so they never reach the core.
      case FRAGMENT, RECEIPT, BODIES, REVOCATION_LISTS -> Optional.empty();
      case FRAME_NOT_SET -> Optional.empty();
    };
  }

  static PeerInfo withArchive(PeerInfo peer, boolean archive) {
    return archive ? peer.with(peer.capabilities().withArchive(true)) : peer;
  }

  /** Ignores indexes outside of the list: only a hint is lost. */
  private static List<PeerInfo> peers(Peers list) {
    Set<PeerId> archives = new HashSet<>();
    for (int index : list.getArchivesList()) {
      if (index >= 0 && index < list.getPeersCount()) {
        PeerId.named(list.getPeers(index).getPeerId()).ifPresent(archives::add);
      }
    }
    return OriginalMessages.hearsay(list.getPeersList()).stream()
        .map(peer -> withArchive(peer, archives.contains(peer.id())))
        .toList();
  }

  private static Frame askDialBack(AskDialBack message) throws MalformedMessageException {
    int port = message.getPort();
    FieldRange.within("port", port, 1, 65_535);
    return new Frame.AskDialBack(port);
  }

  /** Drops text that is not an IP address, because the value is displayed to people. */
  private static Frame dialedBack(DialedBack message) {
    String seenAt = message.getSeenAt();
    return new Frame.DialedBack(
        DialBackOutcome.of(message.getOutcome()), Hosts.isIpLiteral(seenAt) ? seenAt : "");
  }

  private static Frame announce(Announce message) throws MalformedMessageException {
    return new Frame.Announce(
        entries(message.getHashes(), message.getSizesList()),
        message.getWantsCustody(),
        message.getUrgent());
  }

  /** Pairs transaction IDs with their sizes, as in an announcement. */
  static List<Announcement> entries(ByteString hashes, List<Long> sizes)
      throws MalformedMessageException {
    List<TxId> ids = digests(hashes, Frame.MAX_ANNOUNCED);
    if (ids.size() != sizes.size()) {
      throw new MalformedMessageException(
          "sizes: " + sizes.size() + " (expected: " + ids.size() + ", one per hash)");
    }
    List<Announcement> entries = new ArrayList<>(ids.size());
    for (int i = 0; i < ids.size(); i++) {
      if (sizes.get(i) < 0) {
        throw new MalformedMessageException("size: " + sizes.get(i) + " (expected: >= 0)");
      }
      entries.add(new Announcement(ids.get(i), sizes.get(i)));
    }
    return entries;
  }

  static TxId digest(ByteString hash) throws MalformedMessageException {
    List<TxId> one = digests(hash, 1);
    if (one.isEmpty()) {
      throw new MalformedMessageException("hash: empty (expected: 32 bytes)");
    }
    return one.getFirst();
  }

  static ByteString digests(List<TxId> ids) {
    byte[] bytes = new byte[ids.size() * TxId.BYTES];
    for (int i = 0; i < ids.size(); i++) {
      ids.get(i).put(bytes, i * TxId.BYTES);
    }
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  static List<TxId> digests(ByteString bytes, int max) throws MalformedMessageException {
    int count = bytes.size() / TxId.BYTES;
    if (bytes.size() % TxId.BYTES != 0 || count > max) {
      throw new MalformedMessageException(
          "hashes: " + bytes.size() + " bytes (expected: at most " + max + " of 32)");
    }
    List<TxId> ids = new ArrayList<>(count);
    byte[] digests = bytes.toByteArray();
    for (int i = 0; i < count; i++) {
      ids.add(TxId.at(digests, i * TxId.BYTES));
    }
    return ids;
  }

  /** Ignores a list of times whose length differs from that of the hashes. */
  private static Frame.Stored stored(Stored message) throws MalformedMessageException {
    List<TxId> ids = digests(message.getHashes(), Frame.MAX_ANNOUNCED);
    return message.getHeldMillisCount() == ids.size()
        ? new Frame.Stored(
            ids, message.getHeldMillisList().stream().map(held -> Math.max(0, held)).toList())
        : new Frame.Stored(ids);
  }
}
