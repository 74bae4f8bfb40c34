package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import dev.sorcha.peer.core.model.PeerName;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One peer as a row of a table. */
record PeerRow(Document<PeerJson.Peer> document) {

  static final List<String> COLUMNS =
      List.of("PEER ID", "NAME", "ADDRESS", "LAST SEEN", "LATENCY", "STATUS");
  static final List<String> WIDE_COLUMNS =
      List.of(
          "PEER ID",
          "NAME",
          "ADDRESS",
          "LAST SEEN",
          "LATENCY",
          "TRANSPORT",
          "STATUS",
          "BOOTSTRAP",
          "ROLE",
          "SOURCE",
          "FIRST SEEN",
          "REACHED",
          "SCORE",
          "ATTEMPTS",
          "WHY");

  /** The length of the longest IPv4 address with a port, which is never shortened. */
  private static final int MIN_ADDRESS_WIDTH = 21;

  /** A latency that is older than two intervals of measurement is shown with its age. */
  private static final Duration MAX_FRESH_AGE = Duration.ofMinutes(1);

  /** A longer reason is cut, because the text may come from a peer. */
  private static final int MAX_REASON = 120;

  /** Order of a list. Equal peers are ordered by their IDs. */
  enum Sort {
    /** Online, failing, unverified. */
    STATE,
    ID,
    ADDRESS,
    /** Most recently seen first. */
    SEEN,
    /** Nearest first; peers without a measurement last. */
    LATENCY;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Comparator<PeerRow> order(Sort sort) {
    Comparator<PeerRow> byId = Comparator.comparing(PeerRow::id);
    return switch (sort) {
      case STATE -> Comparator.comparingInt(PeerRow::rank).thenComparing(byId);
      case ID -> byId;
      case ADDRESS -> Comparator.comparing(PeerRow::address).thenComparing(byId);
      case SEEN -> Comparator.comparingLong(PeerRow::lastSeen).reversed().thenComparing(byId);
      case LATENCY -> Comparator.comparingDouble(PeerRow::latencyMs).thenComparing(byId);
    };
  }

  private PeerJson.Peer peer() {
    return document.value();
  }

  private long lastSeen() {
    return Objects.requireNonNullElse(peer().lastSeen(), 0L);
  }

  private double latencyMs() {
    return Objects.requireNonNullElse(peer().latencyMs(), Double.MAX_VALUE);
  }

  private int rank() {
    return switch (state()) {
      case "online", "slow" -> 0;
      case "silent" -> 1;
      case "failing", "refused" -> 2;
      case "gone" -> 3;
      case "left" -> 4;
      default -> 5;
    };
  }

  /** Returns the one word for the peer's state. */
  String state() {
    return text(peer().status());
  }

  /** Whether a list of this state includes the peer. Its state in the table counts, too. */
  boolean isIn(String state) {
    return state().equals(state) || text(peer().state()).equals(state);
  }

  String id() {
    return text(peer().id());
  }

  /** Returns the peer's address; a dash if unknown. */
  String address() {
    return orDash(text(peer().address()));
  }

  PeerTargets.Target target() {
    return new PeerTargets.Target(
        id(), address(), new PeerName(peer().name(), peer().nameCertified()));
  }

  private PeerName shownName() {
    return new PeerName(peer().name(), peer().nameCertified(), peer().displayName());
  }

  static String shortAddress(String address, int width) {
    return Layout.shorten(address, Math.max(width, MIN_ADDRESS_WIDTH));
  }

  /** Returns the cells, with the name and the address shortened to about this width. */
  List<String> cells(int failureThreshold, Instant now, int width) {
    return List.of(
        Formats.shortId(id()),
        Cells.name(shownName(), width),
        shortAddress(address(), width),
        relative(peer().lastSeen(), now),
        latency(),
        state().equals("failing")
            ? "failing " + peer().failures() + "/" + failureThreshold
            : orDash(state()));
  }

  List<String> wideCells(int failureThreshold, Instant now, ZoneId zone) {
    return List.of(
        Formats.shortId(id()),
        Cells.name(shownName(), Integer.MAX_VALUE),
        address(),
        relative(peer().lastSeen(), now),
        latency() + latencyAge(now),
        orDash(text(peer().path())),
        status(failureThreshold, now, zone),
        peer().bootstrap() ? "yes" : "no",
        peer().distributes() ? "full" : "read-only",
        orDash(text(peer().source())),
        relative(peer().firstSeen(), now),
        reached(now),
        Objects.toString(peer().score(), "-"),
        orDash(ways()),
        orDash(Formats.sanitize(peer().lastFailure(), MAX_REASON)));
  }

  /** The node forgets when it reached a peer that has left its table. */
  private String reached(Instant now) {
    boolean isAbsent = List.of("gone", "left", "revoked").contains(peer().state());
    return isAbsent ? "-" : relative(peer().reachedAt(), now);
  }

  /** {@code failing 2 of 3, next check 11:42}, {@code gone 3 min ago, next check in 40 s}. */
  String status(int failureThreshold, Instant now, ZoneId zone) {
    String state = state();
    String words =
        switch (state) {
          case "failing" -> "failing " + peer().failures() + " of " + failureThreshold;
          case "refused" -> "refused, too old";
          case "silent" ->
              "silent" + Cells.time(peer().since()).map(since -> " " + age(since, now)).orElse("");
          case "gone", "left", "revoked" ->
              state
                  + Cells.time(peer().since())
                      .map(since -> " " + Formats.relative(since, now))
                      .orElse("");
          default -> orDash(state);
        };
    String rest =
        rank() <= 1
            ? ""
            : Cells.time(peer().nextCheck())
                .map(next -> ", next check " + Formats.clock(next, now, zone))
                .orElse("");
    return words + rest + limits();
  }

  /** {@code , at its limit of requests, bytes}; empty for a peer that keeps its limits. */
  private String limits() {
    List<String> limits = new ArrayList<>();
    peer().limits().forEach(limit -> limits.add(Formats.sanitize(limit, 20)));
    return limits.isEmpty() ? "" : ", at its limit of " + String.join(", ", limits);
  }

  private static String age(Instant since, Instant now) {
    return Formats.amount(Duration.between(since, now));
  }

  /** {@code GrpcStream 0/1, Rest 12/12 3.1 ms}: answered and attempted contacts per transport. */
  private String ways() {
    List<String> words = new ArrayList<>();
    for (PeerJson.Way way : peer().ways()) {
      Double latency = way.latencyMs();
      words.add(
          Formats.sanitize(way.protocol(), 20)
              + " "
              + way.worked()
              + "/"
              + way.tries()
              + (latency != null ? String.format(Locale.ROOT, " %.1f ms", latency) : ""));
    }
    return String.join(", ", words);
  }

  private String latency() {
    double millis = latencyMs();
    return millis == Double.MAX_VALUE
        ? "-"
        : String.format(Locale.ROOT, millis < 10 ? "%.1f ms" : "%.0f ms", millis);
  }

  /** Formats the age of the latency if the measurement is old. */
  private String latencyAge(Instant now) {
    return Cells.time(peer().latencyAt())
        .filter(measured -> peer().latencyMs() != null)
        .filter(measured -> Duration.between(measured, now).compareTo(MAX_FRESH_AGE) > 0)
        .map(measured -> " (" + age(measured, now) + " old)")
        .orElse("");
  }

  private static String relative(@Nullable Long millis, Instant now) {
    return Cells.time(millis).map(time -> Formats.relative(time, now)).orElse("never");
  }

  private static String text(String value) {
    return Formats.sanitize(value, 80);
  }

  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }
}
