package dev.sorcha.peer.core.members;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementPage;
import dev.sorcha.peer.core.boundary.StatementQuery;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Keeps this node's statements equal to those of the other members.
 *
 * <p>A new statement is pushed on every link. In addition, members exchange a digest when a link
 * opens and once a minute, and a member whose digest differs pulls the differing buckets one page
 * at a time. A member without a stream pulls in the same way, and then uploads the buckets that
 * still differ, because the other side may be unable to call it.
 *
 * <p>No transaction may overtake a removal, or a member that has been away would pass it to the
 * removed one. So full members open a link with a query, before they ask for any transaction or
 * grant credit for one, and a long answer begins with the removals and the withdrawn rights.
 *
 * <p>The caller passes only peers that have shown a certificate, so outsiders learn no names.
 */
public final class Replication {

  /** Repairs pushes that were lost while a link was replaced. It costs one small frame per link. */
  static final Duration COMPARE_INTERVAL = Duration.ofMinutes(1);

  /** Limit for the peers whose queries are counted in one interval. */
  private static final int MAX_COUNTED = 10_000;

  /** Limit for the pages that precede a long answer: about a megabyte. */
  private static final int MAX_URGENT_PAGES = 16;

  private static final Comparator<Statement> NEWEST_FIRST =
      Comparator.comparingLong(Statement::version).thenComparing(Statement::subject).reversed();

  private final StatementSet set = new StatementSet();

  /** How many statements each peer was sent on request in this interval or on this link. */
  private final Map<PeerId, Integer> served = new LinkedHashMap<>();

  /** The peers whose last digest was not this node's. */
  private final Set<PeerId> differing = new LinkedHashSet<>();

  /** The digest that each peer has last shown, by itself or as the buckets of a query. */
  private final Map<PeerId, Long> shown = new LinkedHashMap<>();

  /** The peers that were sent a query before their first digest arrived. */
  private final Set<PeerId> asked = new LinkedHashSet<>();

  private Instant nextComparison = Instant.MIN;

  /**
   * Merges statements, and passes the new ones on to other members. Small news is pushed. While
   * this node catches up, it pushes only what removes a key or a right. The others get its digest
   * at the next tick, and pull the rest.
   *
   * @return the new ones
   */
  public List<Statement> merge(StatementPage page, List<PeerId> others, Effects out) {
    List<Statement> added = set.addAll(page.statements());
    if (added.isEmpty()) {
      return added;
    }
    StatementPage push = StatementPage.first(added.iterator());
    if (page.more() || push.more()) {
      nextComparison = Instant.MIN;
      push = StatementPage.first(added.stream().filter(Replication::isUrgent).iterator());
    }
    if (!push.statements().isEmpty()) {
      Frame news = new Frame.Members.Statements(StatementPage.of(push.statements()));
      others.forEach(peer -> out.send(peer, news));
    }
    return added;
  }

  private static boolean isUrgent(Statement statement) {
    return affectsRemovals(statement) || statement.claim() instanceof Claim.WithdrawnRight;
  }

  /** Whether these new statements can change the result of {@link #coveredKeys}. */
  public static boolean affectRemovals(List<Statement> added) {
    return added.stream().anyMatch(Replication::affectsRemovals);
  }

  private static boolean affectsRemovals(Statement statement) {
    return statement.claim() instanceof Claim.Removed
        || (statement.claim() instanceof Claim.Admission admission
            && (!admission.key().equals(admission.member()) || admission.replaces().isPresent()));
  }

  /** The keys of removed members that no removal names, each with its member's removal. */
  public Map<PeerId, Removal> coveredKeys() {
    Lineage lineage = new Lineage(set.all());
    Map<PeerId, Removal> covered = new LinkedHashMap<>();
    for (PeerId key : lineage.coveredKeys()) {
      covered.put(key, lineage.memberRemovalOf(key).orElseThrow());
    }
    return covered;
  }

  /** Whether these new statements admit a leaf or change its rights. */
  static boolean affectLeaves(List<Statement> added) {
    return added.stream()
        .map(Statement::claim)
        .anyMatch(claim ->
            claim instanceof Claim.Rights
                || claim instanceof Claim.WithdrawnRight
                || (claim instanceof Claim.Admission admission && admission.leaf().isPresent()));
  }

  /** Whether these new statements admit or remove any member or key. */
  static boolean affectMembers(List<Statement> added) {
    return added.stream()
        .map(Statement::claim)
        .anyMatch(claim -> claim instanceof Claim.Admission || claim instanceof Claim.Removed);
  }

  /** Whether a statement admits this key as a member that can be dialled. */
  boolean admits(PeerId key) {
    return set.all().stream()
        .map(Statement::claim)
        .anyMatch(claim ->
            claim instanceof Claim.Admission it && it.key().equals(key) && it.leaf().isEmpty());
  }

  Roster roster() {
    return Roster.of(set);
  }

  // Members with a stream.

  /** A link to a member is up. */
  public void onPeerUp(PeerId peer, Effects out) {
    served.remove(peer);
    sendDigest(peer, out);
  }

  /**
   * A link between full members is up. This node asks for news without waiting for the peer's
   * digest. It sends its own even for an empty set, because the peer ignores the first one.
   */
  void onFullMemberUp(PeerId peer, Effects out) {
    served.remove(peer);
    if (asked.size() < MAX_COUNTED) {
      asked.add(peer);
    }
    out.send(peer, new Frame.Members.Query(query("")));
    out.send(peer, new Frame.Members.Digest(set.digest()));
  }

  void sendDigest(PeerId peer, Effects out) {
    if (set.size() > 0) {
      out.send(peer, new Frame.Members.Digest(set.digest()));
    }
  }

  /** Sends the digest to all linked members if the interval has passed. */
  public void onTick(List<PeerId> members, Instant now, Effects out) {
    if (!now.isBefore(nextComparison)) {
      nextComparison = now.plus(COMPARE_INTERVAL);
      served.clear();
      asked.clear();
      differing.retainAll(members);
      shown.keySet().retainAll(new LinkedHashSet<>(members));
      members.forEach(peer -> onPeerUp(peer, out));
    }
  }

  /** A member sent its digest. */
  public void onDigest(PeerId from, long digest, Effects out) {
    noteShown(from, digest);
    differing.remove(from);
    boolean wasAsked = asked.remove(from);
    if (digest != set.digest()) {
      if (differing.size() < MAX_COUNTED) {
        differing.add(from);
      }
      if (!wasAsked) {
        out.send(from, new Frame.Members.Query(query("")));
      }
    }
  }

  boolean differsFrom(PeerId peer) {
    return differing.contains(peer);
  }

  private void noteShown(PeerId peer, long digest) {
    if (shown.size() < MAX_COUNTED || shown.containsKey(peer)) {
      shown.put(peer, digest);
    }
  }

  /** Whether this node has exactly the statements that a peer has last shown. */
  boolean agreesWith(PeerId peer) {
    return Long.valueOf(set.digest()).equals(shown.get(peer));
  }

  /**
   * No frame asks for digests, but a member answers one that differs with a query that has them.
   */
  void askForDigests(PeerId peer, Effects out) {
    out.send(peer, new Frame.Members.Digest(~set.digest()));
  }

  /** A member asks for a page. It gets about twice the whole set per interval, and no more. */
  public void onQuery(PeerId from, StatementQuery query, Effects out) {
    noteShown(from, query.digests().stream().reduce(0L, (one, other) -> one ^ other));
    int before = served.getOrDefault(from, 0);
    if (before > 2 * set.size() || (before == 0 && served.size() >= MAX_COUNTED)) {
      return;
    }
    StatementPage page = pageFor(query);
    if (page.more() && query.after().isEmpty()) {
      urgentPagesFor(query).forEach(urgent -> serve(from, urgent, out));
    }
    if (!page.statements().isEmpty()) {
      serve(from, page, out);
    }
  }

  private void serve(PeerId peer, StatementPage page, Effects out) {
    served.merge(peer, page.statements().size(), Integer::sum);
    out.send(peer, new Frame.Members.Statements(page));
  }

  /**
   * The removals and withdrawn rights that a query asks for, the newest of each first. A removal's
   * version is a time and cannot be compared with the others, so the two kinds take turns.
   */
  private List<StatementPage> urgentPagesFor(StatementQuery query) {
    Queue<Statement> removals = new PriorityQueue<>(NEWEST_FIRST);
    Queue<Statement> others = new PriorityQueue<>(NEWEST_FIRST);
    set.differing(query)
        .forEachRemaining(statement -> {
          if (isUrgent(statement)) {
            (statement.claim() instanceof Claim.Removed ? removals : others).add(statement);
          }
        });
    List<Statement> urgent = new ArrayList<>();
    while (!removals.isEmpty() || !others.isEmpty()) {
      Optional.ofNullable(removals.poll()).ifPresent(urgent::add);
      Optional.ofNullable(others.poll()).ifPresent(urgent::add);
    }
    List<StatementPage> pages = new ArrayList<>();
    for (int next = 0; next < urgent.size() && pages.size() < MAX_URGENT_PAGES; ) {
      List<Statement> page = StatementPage.first(urgent.listIterator(next)).statements();
      pages.add(StatementPage.of(page));
      next += page.size();
    }
    return pages;
  }

  /** Asks for the next page, if there is one. The caller has merged this one. */
  public void onPage(PeerId from, StatementPage page, Effects out) {
    if (page.more() && !page.statements().isEmpty()) {
      out.send(from, new Frame.Members.Query(query(page.statements().getLast().subject())));
    }
  }

  // Members without a stream.

  /** The call that starts a comparison. */
  public Request.Statements firstCall() {
    return new Request.Statements(query(""), List.of());
  }

  /** Answers a call, after the caller of this method has merged the statements in it. */
  public Response.Statements onCalled(Request.Statements call) {
    return new Response.Statements(
        call,
        call.offered().isEmpty() ? pageFor(call.query()) : StatementPage.EMPTY,
        set.digests());
  }

  /**
   * The call that follows an answer whose statements have been merged. Each call continues after
   * the previous one, so a comparison ends whatever the peer answers.
   */
  public Optional<Request.Statements> nextCall(Response.Statements answer) {
    List<Statement> offered = answer.request().offered();
    List<Statement> received = answer.page().statements();
    if (offered.isEmpty() && answer.page().more() && !received.isEmpty()) {
      String last = received.getLast().subject();
      return StatementSet.isAfter(last, answer.request().query().after())
          ? Optional.of(new Request.Statements(query(last), List.of()))
          : Optional.empty();
    }
    if (answer.digests().isEmpty()) {
      return Optional.empty();
    }
    String after = offered.isEmpty() ? "" : offered.getLast().subject();
    List<Statement> upload = pageFor(new StatementQuery(answer.digests(), after)).statements();
    return upload.isEmpty()
        ? Optional.empty()
        : Optional.of(new Request.Statements(query(""), upload));
  }

  private StatementQuery query(String after) {
    return new StatementQuery(set.digests(), after);
  }

  private StatementPage pageFor(StatementQuery query) {
    return StatementPage.first(set.differing(query));
  }

  /** Used and maximum entries for statements. Removals are counted separately. */
  public Usage usage() {
    return new Usage(Usage.Resource.STATEMENTS, set.limited(), StatementSet.MAX_STATEMENTS);
  }
}
