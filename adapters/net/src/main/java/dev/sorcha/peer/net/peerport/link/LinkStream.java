package dev.sorcha.peer.net.peerport.link;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.peerport.LeafCalls;
import dev.sorcha.peer.net.peerport.codec.CompactFrames;
import dev.sorcha.peer.net.peerport.codec.GzipBudget;
import dev.sorcha.peer.net.peerport.codec.GzipSections;
import dev.sorcha.peer.net.peerport.codec.LinkCodec;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.MembersCodec;
import dev.sorcha.peer.net.peerport.fragments.FragmentFrames;
import dev.sorcha.peer.net.peerport.fragments.Lane;
import dev.sorcha.peer.net.peerport.fragments.Reassembly;
import dev.sorcha.peer.net.peerport.limits.PeerMemory;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.Fragment;
import dev.sorcha.peer.wire.link.Hello;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.Receipt;
import io.grpc.stub.CallStreamObserver;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One open link, dialled or accepted. Outgoing messages pass through a queue; incoming ones go to
 * the core, a few at a time.
 *
 * <p>At most {@value #IN_CORE} messages of a link wait for the core, and each handled one permits
 * another. This bounds the memory that a peer can occupy, and slows the peer down instead of
 * dropping messages.
 */
final class LinkStream {

  static final int IN_CORE = 8;

  /**
   * Messages to request at a time. Each request wakes the socket's thread, which costs as much as a
   * small message.
   */
  private static final int ASKED = IN_CORE / 2;

  /** Memory of an entry beyond its size in a message, from the layouts of its objects. */
  static final int ANNOUNCEMENT_BYTES = 32;

  private static final int PUSHED_BYTES = 112;

  /** Time between two reports of a busy line: a fraction of an attempt of the outbox. */
  private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final String NO_MEMORY = "this node has no memory for messages to the peer";

  private final LinkId id;
  private final PeerId peer;
  private final CoreInbox inbox;
  private final LinkCodec codec;
  private final CompactFrames compact;
  private final GzipBudget.Share gzip;
  private final CallStreamObserver<PeerMessage> out;
  private final OutboundQueue queue;
  private final PeerMemory.Holder memory;
  private final Consumer<String> abort;
  private final AtomicBoolean down = new AtomicBoolean();
  private final AtomicInteger stepped = new AtomicInteger();

  /** Bytes of the messages that wait for the core. */
  private final AtomicLong inCore = new AtomicLong();

  /** Signed messages that the verifier has not finished, and the messages behind them. */
  private final AtomicInteger atVerifier = new AtomicInteger();

  private final PeerClock clock = new PeerClock();
  private final Reassembly fragments = new Reassembly();
  private final Optional<ListExchange> lists;

  /** Whether this node's hello is written. Only the loop's thread uses it. */
  private boolean hasGreeted;

  /** When the core last heard that the line is busy. Only the link's thread uses it. */
  private long busyAtNanos = System.nanoTime();

  /**
   * The confirmed bytes when the core last heard of the backlog. Only the link's thread uses it.
   */
  private long reportedBytes;

  private volatile boolean wantsPacing;
  private volatile boolean isToLeaf;

  /** What the core last heard about the line's speed. Only the link's thread uses it. */
  private Optional<Input.LineMeasured> reportedSpeed = Optional.empty();

  /** Closes the connection of a call that outlives its link; empty once that call has ended. */
  private volatile Optional<Runnable> disconnect = Optional.empty();

  /** Bytes that the transport had not sent when the link ended. */
  private volatile long leftOver;

  /**
   * @param wireBytes counts what {@code out} writes
   * @param memory limit for the bytes that peers have not read
   * @param abort ends the call at once and sends the reason to the peer
   */
  LinkStream(
      LinkId id,
      PeerId peer,
      CoreInbox inbox,
      LinkCodec codec,
      CallStreamObserver<PeerMessage> out,
      WireBytes wireBytes,
      PeerMemory memory,
      Consumer<String> abort) {
    this.id = id;
    this.peer = peer;
    this.inbox = inbox;
    this.codec = codec;
    this.compact = new CompactFrames(codec);
    this.gzip = codec.budget().newShare();
    this.out = out;
    this.queue = new OutboundQueue(out, wireBytes, System::nanoTime);
    this.memory = memory.holder(this::held, this::displace);
    this.abort = abort;
    this.lists =
        codec
            .rules()
            .sharedLists()
            .map(shared -> new ListExchange(shared, codec.verifier(), this::sendList));
  }

  private long held() {
    return queue.held()
        + inCore.get()
        + fragments.bytes()
        + (down.get() ? 0 : compact.bytes())
        + (disconnect.isPresent() ? leftOver : 0);
  }

  private void displace() {
    boolean isUnread = queue.unsent() + leftOver >= PeerMemory.COUNTED;
    fragments.clear();
    abort("occupies most memory while other peers need some");
    // The limit counts nothing of this link from here on.
    inbox.withdraw(id);
    if (isUnread) {
      disconnect.ifPresent(Runnable::run);
    }
  }

  /**
   * Counts an unread message until {@link #onCallEnded}. A server cannot cancel a call: its status
   * waits behind that message, and only the end of the connection frees both.
   *
   * @param close closes the connection
   */
  void onCallServed(Runnable close) {
    disconnect = Optional.of(close);
  }

  /** The transport holds nothing of this link. */
  void onCallEnded() {
    disconnect = Optional.empty();
    memory.update();
  }

  LinkId id() {
    return id;
  }

  PeerId peer() {
    return peer;
  }

  /** The frames of the peer that have arrived in part. */
  Reassembly fragments() {
    return fragments;
  }

  /** Drops the incomplete frames, which others have taken over. */
  void dropFragments() {
    fragments.clear();
    memory.update();
  }

  /**
   * Returns how far this machine's clock is ahead of the peer's. A leaf has no say in the time,
   * because it could make messages expire in topics in which it has no right.
   */
  OptionalLong clockAheadMillis() {
    return isToLeaf
        ? OptionalLong.empty()
        : clock.aheadMillis(System.currentTimeMillis(), runningMillis());
  }

  /** Sends this machine's time, in a pong that answers no ping. Only the loop's thread calls it. */
  void tellTime() {
    if (hasGreeted) {
      send(Dialect.OURS, new Frame.Pong(0));
    }
  }

  private static long runningMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /** Names the connection's TLS session, whose records a paced link keeps short. */
  void onSecured(@Nullable SSLSession session) {
    queue.limitRecordsWith(TlsRecords.limitOf(session));
    isToLeaf = session != null && LeafCalls.isToLeaf(session);
  }

  /** Asks the peer that both ends pace all their frames. This must precede both hellos. */
  void askForPacing() {
    wantsPacing = true;
  }

  void send(Dialect dialect, Frame frame) {
    if (dialect == Dialect.OURS && compact.gather(frame)) {
      if (compact.isFull()) {
        flush();
      }
      return;
    }
    flush();
    List<PeerMessage> messages =
        dialect == Dialect.OURS ? compact.encode(frame) : codec.encode(dialect, frame);
    Optional<GzipSections> compress =
        messages.isEmpty() ? Optional.empty() : compressionOf(frame, messages.getFirst());
    onQueued(add(dialect, frame, laneOf(frame), messages, compress));
  }

  /** Sends a frame ahead of the waiting ones if the link is paced, and otherwise in its turn. */
  void sendWithPriority(Frame frame) {
    if (!queue.isPaced()) {
      send(Dialect.OURS, frame);
      flush();
      return;
    }
    // A compact acknowledgement could overtake the request that gives its number a meaning.
    List<PeerMessage> messages = codec.encode(Dialect.OURS, frame);
    onQueued(
        add(
            Dialect.OURS,
            frame,
            Lane.PRIORITY,
            messages,
            compressionOf(frame, messages.getFirst())));
  }

  private static Lane laneOf(Frame frame) {
    boolean isBulk =
        frame instanceof Frame.Large.Piece
            || frame instanceof Frame.History.Bodies
            || (frame instanceof Frame.Body(_, var body) && body.size() > Frame.MAX_PUSHED_BYTES)
            || (frame instanceof Frame.Push push && push.isLong());
    return isBulk ? Lane.BULK : Lane.ORDINARY;
  }

  /** Sends the short bodies of this batch in one message. Only the loop's thread may call it. */
  void flush() {
    if (compact.hasGathered()) {
      List<Transaction> bodies = compact.gatheredBodies();
      PeerMessage message = compact.takeGathered();
      onQueued(queue.add(List.of(message), compressionOfRequested(message, bodies)));
    }
  }

  /** Returns the sections in which to compress a message, or empty to send it as it is. */
  private Optional<GzipSections> compressionOf(Frame frame, PeerMessage message) {
    if (queue.isLineFast()) {
      return Optional.empty();
    }
    if (frame instanceof Frame.History.Bodies(var bodies)) {
      return compressionOfRequested(message, bodies);
    }
    if (frame instanceof Frame.Push(var entries, _)) {
      List<Transaction> bodies = entries.stream().map(Pushed::transaction).toList();
      return codec.trial().decide(message.getPayload(), () -> codec.sectionsOf(message, bodies));
    }
    boolean mayShrink =
        frame instanceof Frame.Large.Piece
            || frame instanceof Frame.Body
            || frame instanceof Frame.Peers;
    return mayShrink
        ? codec.trial().decide(message.getPayload(), () -> GzipSections.ONE)
        : Optional.empty();
  }

  private Optional<GzipSections> compressionOfRequested(
      PeerMessage message, List<Transaction> bodies) {
    return queue.isLineFast()
        ? Optional.empty()
        : gzip.decide(
            message.getPayload(), () -> codec.sectionsOf(message, bodies), System.nanoTime());
  }

  private void onQueued(boolean fitted) {
    if (!fitted) {
      abort(
          queue.hasFailed()
              ? NO_MEMORY
              : "more than " + OutboundQueue.MAX_BYTES + " bytes wait to be read");
    }
    memory.update();
  }

  private boolean add(
      Dialect dialect,
      Frame frame,
      Lane lane,
      List<PeerMessage> messages,
      Optional<GzipSections> compress) {
    if (dialect != Dialect.OURS) {
      return queue.add(messages, compress);
    }
    if (frame instanceof Frame.Hello && !hasGreeted) {
      hasGreeted = true;
      boolean fitted =
          queue.addBarrier(
              FragmentFrames.offer(messages.getFirst(), fragments.interrupted(), wantsPacing));
      lists.ifPresent(ListExchange::onHelloSent);
      return fitted;
    }
    if (frame instanceof Frame.Goodbye) {
      return queue.addBarrier(messages.getFirst());
    }
    if (frame instanceof Frame.Ping(var number)) {
      clock.onPing(number, runningMillis());
    }
    if (frame instanceof Frame.Large.Piece) {
      return queue.add(lane, messages, compress, () -> inbox.put(new Input.ChunkLeft(peer)));
    }
    if (frame instanceof Frame.History.Bodies) {
      return queue.add(lane, messages, compress, () -> inbox.put(new Input.HistoryLeft(peer)));
    }
    return queue.add(lane, messages, compress, () -> {});
  }

  /** Shows a renewed certificate. No frame overtakes it, because it may need the new rights. */
  void showCertificate(PeerMessage certificate) {
    queue.addBarrier(certificate);
  }

  /** Tells the peer of new revocation lists, if there are any. */
  void offerLists() {
    lists.ifPresent(ListExchange::offerIfChanged);
  }

  /** A revocation must not wait behind a backlog of bodies, so it takes the ordinary lane. */
  private void sendList(PeerMessage message) {
    onQueued(queue.add(List.of(message), Optional.empty()));
  }

  private void onLists(LinkFrame frame) {
    lists
        .filter(_ -> codec.rules().isKnown(peer))
        .ifPresent(it -> it.onFrame(frame.getRevocationLists()));
    onStepped();
  }

  void finish() {
    queue.finish();
  }

  /**
   * The caller has finished sending, and waits for the end of the call. It gets the messages that
   * the transport takes at once.
   */
  void onCallerFinished() {
    queue.finish();
    if (onDown("closed by the peer")) {
      queue.endAndComplete();
    }
  }

  void abort(String reason) {
    if (onDown(reason)) {
      queue.end(() -> abort.accept(reason));
    }
  }

  void onReady() {
    queue.drain();
    if (queue.hasFailed()) {
      abort(NO_MEMORY);
    }
    memory.update();
  }

  /** Handles a received message. */
  void onMessage(PeerMessage message) {
    if (down.get()) {
      return;
    }
    LinkFrame frame = FragmentFrames.peek(message);
    if (frame.hasFragment()) {
      onFragment(frame.getFragment());
    } else if (frame.hasReceipt()) {
      onReceipt(frame.getReceipt());
    } else if (frame.hasRevocationLists()) {
      onLists(frame);
    } else {
      Hello hello = frame.getHello();
      if (hello.getFragments()) {
        // The receipts of a peer that does not pace could wait behind its backlog for minutes.
        boolean isPaced = hello.hasWantsPacing() && (wantsPacing || hello.getWantsPacing());
        queue.onFragmentsTaken(hello.getInterruptedList(), isPaced);
      }
      read(message);
      if (frame.hasHello()) {
        lists.ifPresent(ListExchange::onHelloReceived);
      }
    }
  }

  private void onReassembled(PeerMessage message) {
    LinkFrame frame = FragmentFrames.peek(message);
    if (frame.hasRevocationLists()) {
      onLists(frame);
    } else {
      read(message);
    }
  }

  private void onFragment(Fragment fragment) {
    try {
      var whole = fragments.add(fragment);
      queue.confirmFragment();
      memory.update();
      whole.map(FragmentFrames::message).ifPresentOrElse(this::onReassembled, this::onStepped);
    } catch (ProtocolException misfit) {
      abort(String.valueOf(misfit.getMessage()));
    }
  }

  private void onReceipt(Receipt receipt) {
    long now = System.nanoTime();
    if ((queue.hasBulk() || queue.hasBacklog()) && now - busyAtNanos >= BUSY_NANOS) {
      busyAtNanos = now;
      inbox.put(new Input.LineBusy(peer));
    }
    boolean hadBacklog = queue.hasBacklog();
    queue.onReceipt(receipt);
    if (hadBacklog && queue.confirmedBytes() - reportedBytes >= LineActivity.PROGRESS_BYTES) {
      reportedBytes = queue.confirmedBytes();
      inbox.put(new Input.SendQueueAdvanced(peer));
    }
    var speed = new Input.LineMeasured(peer, queue.isLineFast());
    if (!reportedSpeed.equals(Optional.of(speed))) {
      reportedSpeed = Optional.of(speed);
      inbox.put(speed);
    }
    onReady();
    onStepped();
  }

  private void read(PeerMessage message) {
    if (MembersCodec.isSigned(message)) {
      // If the link ends first, the store tells the core.
      runOnVerifier(message.getSerializedSize(), () -> read(message, 0));
    } else {
      read(message, message.getTimestamp());
    }
  }

  private void runOnVerifier(int uncountedBytes, Runnable task) {
    atVerifier.incrementAndGet();
    Runnable counted =
        () -> {
          try {
            task.run();
          } finally {
            atVerifier.decrementAndGet();
          }
        };
    codec.verifier().execute(uncountedBytes, counted);
  }

  /**
   * @param peerTime the peer's clock, or 0 to ignore it, as other threads than the link's must
   */
  private void read(PeerMessage message, long peerTime) {
    try {
      List<LinkCodec.Incoming> frames = compact.read(message, peer);
      if (frames.isEmpty()) {
        observeClock(peerTime, Optional.empty());
        onStepped();
      } else {
        observeClock(peerTime, Optional.of(frames.getFirst()));
        put(frames, message);
      }
    } catch (MalformedMessageException bad) {
      if (bad.offence().isPresent()) {
        bad.report(peer, inbox);
        abort(bad.detail());
      } else {
        // The rest of what a newer version sends is still useful.
        onStepped();
      }
    }
  }

  private void observeClock(long peerTime, Optional<LinkCodec.Incoming> incoming) {
    if (peerTime <= 0) {
      return;
    }
    long running = runningMillis();
    Frame frame =
        incoming.filter(LinkCodec.Incoming::ours).map(LinkCodec.Incoming::frame).orElse(null);
    if (frame instanceof Frame.Pong(var number)) {
      clock.onPong(number, peerTime, running);
    } else if (frame != null && clock.hasObserved()) {
      clock.observeDelayed(peerTime, running);
    } else {
      // Nothing is ahead of the first message, and legacy peers answer no pings.
      clock.observe(peerTime, running);
    }
  }

  /** Passes the frames of a message to the core, unless this link must give way for it. */
  private void put(List<LinkCodec.Incoming> frames, PeerMessage message) {
    int size =
        message.getSerializedSize()
            + objectBytes(frames.getFirst().frame())
            + (frames.size() - 1) * PUSHED_BYTES;
    count(size);
    if (atVerifier.get() > 0 && waitsForStatements(frames.getFirst().frame())) {
      runOnVerifier(0, () -> put(frames, size));
    } else {
      put(frames, size);
    }
  }

  /**
   * A transaction that overtook a removal would be passed on to the removed member. Statements are
   * in their turn already, and a goodbye would be lost with the link.
   */
  private static boolean waitsForStatements(Frame frame) {
    return !(frame instanceof Frame.Members.Statements || frame instanceof Frame.Goodbye);
  }

  private void put(List<LinkCodec.Incoming> frames, int size) {
    if (down.get()) {
      count(-size);
      return;
    }
    List<Input> arrived = new ArrayList<>(frames.size());
    frames.forEach(it -> arrived.add(new Input.FrameArrived(id, it.frame(), it.ours())));
    inbox.putAll(
        arrived,
        () -> {
          count(-size);
          onStepped();
        });
  }

  private void count(int bytes) {
    inCore.addAndGet(bytes);
    memory.update();
  }

  /** Memory that the longest lists take beyond their size in a message. */
  private static int objectBytes(Frame frame) {
    if (frame instanceof Frame.Announce announce) {
      return announce.entries().size() * ANNOUNCEMENT_BYTES;
    }
    return frame instanceof Frame.Push push ? push.entries().size() * PUSHED_BYTES : 0;
  }

  /** Requests further messages after the core has handled some. */
  private void onStepped() {
    if (stepped.incrementAndGet() % ASKED == 0) {
      out.request(ASKED);
    }
  }

  /** Ends the link, and reports that to the core once. */
  boolean onDown(String reason) {
    boolean first = down.compareAndSet(false, true);
    if (first) {
      leftOver = queue.unsent();
    }
    queue.end();
    memory.update();
    if (first) {
      inbox.put(new Input.LinkDown(id, reason));
    }
    return first;
  }
}
