package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.reading.FullRead;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds out whether missing messages can still arrive. A neighbour that has delivered a message has
 * its predecessors or has given them up, so this node asks its neighbours how far they are, and
 * then reads their logs.
 *
 * <p>Invariants: one inquiry runs at a time, and each neighbour has at most one open question. An
 * answer counts only if its sender's log was read fully afterwards. A failed read is no evidence,
 * so the topics get a result only if the logs of all other linked members were read too.
 *
 * <p>Nobody reads a leaf's log. It is asked only about its own strands, and answers for what has
 * left its outbox.
 */
public final class Inquiries {

  /**
   * Only a leaf can answer for its strands, so a faster answer ends no inquiry before this time.
   */
  private static final Duration LEAF_ANSWER_TIME = Duration.ofSeconds(2);

  /** A question that a neighbour has not answered. It may outlive its inquiry. */
  private record OpenQuestion(long number, Instant dueAt, boolean isToLeaf) {}

  /**
   * Who has asked. Each has at most one inquiry, so neither can keep the other waiting for long.
   */
  private enum Asker {
    TOPICS,
    LEAF_COMPARISON
  }

  /** See {@link Input.InquiryAsked} and {@link Report.Inquired}. */
  private record Request(
      Asker asker,
      List<StrandMark> marks,
      boolean alwaysReads,
      boolean needsLog,
      Predicate<StrandMark> mayStillArrive,
      BiConsumer<Optional<List<Long>>, Effects> onEnded) {}

  private static final class Inquiry {
    final Request request;
    final Instant begunAt;
    final LinkedHashSet<PeerId> awaited = new LinkedHashSet<>();
    final LinkedHashMap<PeerId, List<Long>> answers = new LinkedHashMap<>();
    final LinkedHashMap<PeerId, FullRead> reads = new LinkedHashMap<>();

    /** For each leaf that is asked, the indexes of the marks of its own strands. */
    final LinkedHashMap<PeerId, List<Integer>> ofLeaves = new LinkedHashMap<>();

    boolean isReading;

    Inquiry(Request request, Instant begunAt) {
      this.request = request;
      this.begunAt = begunAt;
    }

    boolean awaitsALeaf(Instant now) {
      return now.isBefore(begunAt.plus(LEAF_ANSWER_TIME))
          && awaited.stream().anyMatch(ofLeaves::containsKey);
    }

    List<StrandMark> marksFor(PeerId peer) {
      List<Integer> own = ofLeaves.get(peer);
      return own == null ? request.marks() : own.stream().map(request.marks()::get).toList();
    }

    /** Returns a peer's answer with one number for each mark of the inquiry. */
    List<Long> expand(PeerId peer, List<Long> passed) {
      List<Integer> own = ofLeaves.get(peer);
      return own == null
          ? passed
          : IntStream.range(0, request.marks().size())
              .mapToObj(i -> own.contains(i) ? passed.get(own.indexOf(i)) : Long.valueOf(0))
              .toList();
    }

    boolean isUseful(List<Long> passed) {
      return IntStream.range(0, passed.size())
          .anyMatch(i -> passed.get(i) >= request.marks().get(i).needed());
    }

    List<PeerId> logsWith(FullRead.Status status) {
      return reads.entrySet().stream()
          .filter(it -> it.getValue().status() == status)
          .map(Map.Entry::getKey)
          .toList();
    }

    Optional<List<Long>> result() {
      List<PeerId> read = logsWith(FullRead.Status.DONE);
      boolean lacksLog = read.isEmpty() && request.needsLog();
      // A comparison gives nothing up. It goes on, and fetches from the leaf what it still lacks.
      boolean hasFailed =
          request.asker() == Asker.TOPICS
              ? read.size() < reads.size()
              : !logsWith(FullRead.Status.NOT_SAVED).isEmpty();
      if (isReading && (lacksLog || hasFailed)) {
        return Optional.empty();
      }
      List<List<Long>> counted =
          Stream.concat(read.stream(), ofLeaves.keySet().stream())
              .filter(answers::containsKey)
              .map(answers::get)
              .toList();
      return Optional.of(
          IntStream.range(0, request.marks().size())
              .mapToObj(i ->
                  request.mayStillArrive().test(request.marks().get(i))
                      ? 0
                      : counted.stream().mapToLong(it -> it.get(i)).max().orElse(0))
              .toList());
    }
  }

  private final HistoryConfig config;
  private final LogReader reader;
  private final LineActivity line;
  private final Function<PeerId, Optional<PeerId>> linkedLeaves;
  private final LinkedHashMap<PeerId, OpenQuestion> open = new LinkedHashMap<>();
  private Optional<Inquiry> current = Optional.empty();

  /** The running request, followed by that of the other asker. */
  private final LinkedHashMap<Asker, Request> requests = new LinkedHashMap<>();

  /** The number of the latest inquiry, which its questions carry. */
  private long number;

  /**
   * @param linkedLeaves finds the linked leaf whose messages have an origin
   */
  public Inquiries(
      HistoryConfig config,
      LogReader reader,
      LineActivity line,
      Function<PeerId, Optional<PeerId>> linkedLeaves) {
    this.config = config;
    this.reader = reader;
    this.line = line;
    this.linkedLeaves = linkedLeaves;
  }

  /** The neighbours that an inquiry would ask. */
  public List<PeerId> answering() {
    return reader.memberLogs();
  }

  /**
   * Takes an inquiry of the topics. An earlier one of theirs ends without a result.
   *
   * @param mayStillArrive whether a mark's messages may yet come, whatever the answers are
   */
  public void onAsked(
      Input.InquiryAsked asked, Predicate<StrandMark> mayStillArrive, Instant now, Effects out) {
    end(Asker.TOPICS, Optional.empty(), out);
    requests.put(
        Asker.TOPICS,
        new Request(
            Asker.TOPICS,
            asked.marks(),
            asked.alwaysReads(),
            !asked.isOnlyLog(),
            mayStillArrive,
            (passed, next) -> next.tell(asked.replyTo(), new Report.Inquired(passed))));
    advance(now, out);
  }

  /** Whether the last call of {@link #askMembers} has its result. */
  public boolean mayAskMembers() {
    return !requests.containsKey(Asker.LEAF_COMPARISON);
  }

  /** Asks the linked members, if there are any, and reads their logs whatever they answer. */
  public void askMembers(
      List<StrandMark> marks, Consumer<Optional<List<Long>>> onEnded, Instant now, Effects out) {
    requests.put(
        Asker.LEAF_COMPARISON,
        new Request(
            Asker.LEAF_COMPARISON,
            marks,
            /* alwaysReads= */ true,
            /* needsLog= */ false,
            _ -> false,
            (passed, _) -> onEnded.accept(passed)));
    advance(now, out);
  }

  private void end(Asker asker, Optional<List<Long>> result, Effects out) {
    current = current.filter(it -> it.request.asker() != asker);
    Optional.ofNullable(requests.remove(asker)).ifPresent(it -> it.onEnded().accept(result, out));
  }

  private void begin(Request request, Instant now) {
    Inquiry inquiry = new Inquiry(request, now);
    current = Optional.of(inquiry);
    number++;
    if (!request.marks().isEmpty()) {
      inquiry.awaited.addAll(answering());
    }
    for (int i = 0; i < request.marks().size(); i++) {
      Optional<PeerId> leaf = linkedLeaves.apply(request.marks().get(i).origin());
      if (leaf.isPresent() && request.asker() == Asker.TOPICS) {
        inquiry.ofLeaves.computeIfAbsent(leaf.get(), _ -> new ArrayList<>()).add(i);
        inquiry.awaited.add(leaf.get());
      }
    }
  }

  public void onAnswer(PeerId from, Frame.History.StrandsPassed answer) {
    OpenQuestion question = open.get(from);
    if (question == null || question.number() != answer.question()) {
      return;
    }
    open.remove(from);
    if (current.isEmpty() || answer.question() != number) {
      return;
    }
    Inquiry inquiry = current.get();
    inquiry.awaited.remove(from);
    if (answer.passed().size() == inquiry.marksFor(from).size()) {
      List<Long> passed = inquiry.expand(from, answer.passed());
      inquiry.answers.put(from, passed);
      inquiry.reads.remove(from);
      if (inquiry.isUseful(passed)) {
        inquiry.isReading = true;
        inquiry.reads.clear();
      }
    }
  }

  public void onPeerDown(PeerId peer) {
    dropOut(peer);
    // The peer may return with another log, for example from a backup.
    current.ifPresent(inquiry -> inquiry.answers.remove(peer));
  }

  private void dropOut(PeerId peer) {
    open.remove(peer);
    current.ifPresent(inquiry -> inquiry.awaited.remove(peer));
  }

  /** Stops waiting for neighbours that are silent, or that send everything but an answer. */
  public void onTick(Instant now) {
    new LinkedHashMap<>(open)
        .forEach((peer, question) -> {
          // One leaf must not hold up the only inquiry.
          boolean isSending =
              !question.isToLeaf() && line.isSendingSince(peer, now.minus(config.silence()));
          if (question
              .dueAt()
              .plus(isSending ? config.stallTimeout() : Duration.ZERO)
              .isBefore(now)) {
            dropOut(peer);
          }
        });
  }

  /** Sends the questions and requests the reads that are due, and reports the result. */
  public void advance(Instant now, Effects out) {
    if (requests.isEmpty()) {
      return;
    }
    if (current.isEmpty()) {
      begin(requests.firstEntry().getValue(), now);
    }
    Inquiry inquiry = current.orElseThrow();
    for (PeerId peer : inquiry.awaited) {
      if (!open.containsKey(peer)) {
        ask(peer, inquiry, now, out);
      }
    }
    inquiry.isReading |= inquiry.awaited.isEmpty() && inquiry.request.alwaysReads();
    if (inquiry.isReading) {
      for (PeerId peer : reader.memberLogs()) {
        inquiry.reads.computeIfAbsent(peer, _ -> reader.readFully(peer, now));
      }
    }
    if (inquiry.isReading
        ? inquiry.reads.values().stream().noneMatch(FullRead::isPending)
            && !inquiry.awaitsALeaf(now)
        : inquiry.awaited.isEmpty()) {
      end(inquiry.request.asker(), inquiry.result(), out);
    }
  }

  private void ask(PeerId peer, Inquiry inquiry, Instant now, Effects out) {
    List<StrandMark> marks = inquiry.marksFor(peer);
    Duration sending =
        LineActivity.slowestTime(marks.stream().mapToInt(StrandMark::sizeBytes).sum());
    open.put(
        peer,
        new OpenQuestion(
            number, now.plus(sending).plus(config.silence()), inquiry.ofLeaves.containsKey(peer)));
    out.send(peer, new Frame.History.AskStrands(number, marks));
  }
}
