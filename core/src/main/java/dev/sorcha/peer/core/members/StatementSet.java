package dev.sorcha.peer.core.members;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementQuery;
import dev.sorcha.peer.core.model.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The winning statement for each subject. Two sets that were given the same statements are equal,
 * whatever the order and the repetitions.
 *
 * <p>A full set drops the statement with the lowest version. Renewals keep raising the versions of
 * present members, and an invitation is older than its uses and its withdrawal, so it is dropped
 * before them. Removals have their own limit, and the authority and the root are never dropped.
 */
public final class StatementSet {

  /**
   * Limit for admissions, invitations and withdrawals: 10,000 members, and as much again for their
   * history. A full set takes about 30 MB.
   */
  public static final int MAX_STATEMENTS = 20_000;

  private static final Comparator<Statement> OLDEST_FIRST =
      Comparator.comparingLong(Statement::version).thenComparing(Statement::subject);

  private final int maxStatements;
  private final int maxRemovals;
  private final TreeMap<Position, Statement> byPosition = new TreeMap<>();
  private final TreeSet<Statement> removals = new TreeSet<>(OLDEST_FIRST);
  private final TreeSet<Statement> others = new TreeSet<>(OLDEST_FIRST);
  private final long[] digests = new long[StatementQuery.BUCKETS];
  private long highestVersion;

  /** Pages go bucket by bucket, so an interrupted comparison need not repeat finished buckets. */
  private record Position(int bucket, String subject) implements Comparable<Position> {

    /** The empty subject comes before all others. */
    static Position of(String subject) {
      return new Position(subject.isEmpty() ? 0 : (int) (hash(subject) >>> 58), subject);
    }

    @Override
    public int compareTo(Position other) {
      return bucket != other.bucket
          ? Integer.compare(bucket, other.bucket)
          : subject.compareTo(other.subject);
    }
  }

  public StatementSet() {
    this(MAX_STATEMENTS, Members.MAX_REMOVED);
  }

  StatementSet(int maxStatements, int maxRemovals) {
    this.maxStatements = maxStatements;
    this.maxRemovals = maxRemovals;
  }

  /** Merges statements into the set, and returns those that changed it. */
  public List<Statement> addAll(Collection<Statement> statements) {
    List<Statement> added = new ArrayList<>();
    for (Statement statement : statements) {
      if (add(statement)) {
        added.add(statement);
      }
    }
    added.removeIf(statement -> !contains(statement));
    return added;
  }

  private boolean add(Statement statement) {
    Position position = Position.of(statement.subject());
    Statement present = byPosition.get(position);
    if (present != null) {
      if (!statement.supersedes(present)) {
        return false;
      }
      drop(present);
    }
    byPosition.put(position, statement);
    digests[position.bucket()] ^= hash(statement.signed());
    if (!(statement.claim() instanceof Claim.Removed)) {
      highestVersion = Math.max(highestVersion, statement.version());
    }
    switch (statement.claim()) {
      case Claim.Authority _, Claim.Root _ -> {}
      case Claim.Removed _ -> addWithin(maxRemovals, removals, statement);
      case Claim.Admission _,
          Claim.Invitation _,
          Claim.Withdrawal _,
          Claim.Rights _,
          Claim.WithdrawnRight _,
          Claim.Unknown _ ->
          addWithin(maxStatements, others, statement);
    }
    return true;
  }

  private void addWithin(int limit, SortedSet<Statement> pool, Statement statement) {
    pool.add(statement);
    if (pool.size() > limit) {
      drop(pool.first());
    }
  }

  private void drop(Statement statement) {
    Position position = Position.of(statement.subject());
    byPosition.remove(position);
    digests[position.bucket()] ^= hash(statement.signed());
    removals.remove(statement);
    others.remove(statement);
  }

  /** Whether this very statement is the winner for its subject. */
  public boolean contains(Statement statement) {
    Statement kept = byPosition.get(Position.of(statement.subject()));
    return kept != null && kept.signed().equals(statement.signed());
  }

  /** The winning statement about a subject. */
  public Optional<Statement> about(String subject) {
    return Optional.ofNullable(byPosition.get(Position.of(subject)));
  }

  /** All statements, in an order that depends only on their subjects. */
  public List<Statement> all() {
    return List.copyOf(byPosition.values());
  }

  public int size() {
    return byPosition.size();
  }

  /** The number of statements that count towards {@link #MAX_STATEMENTS}. */
  int limited() {
    return others.size();
  }

  /** The version for the next statement that this node signs. */
  public long nextVersion() {
    return highestVersion + 1;
  }

  /** For each bucket, the XOR of the hashes of its statements. */
  List<Long> digests() {
    return Arrays.stream(digests).boxed().toList();
  }

  /** The XOR of the hashes of all statements. */
  long digest() {
    return Arrays.stream(digests).reduce(0, (one, other) -> one ^ other);
  }

  /** The statements that a query asks for, in order. The set must not change during iteration. */
  Iterator<Statement> differing(StatementQuery query) {
    Position after = Position.of(query.after());
    return IntStream.range(after.bucket(), digests.length)
        .filter(bucket -> digests[bucket] != query.digests().get(bucket))
        .mapToObj(bucket ->
            byPosition.subMap(
                bucket == after.bucket() ? after : new Position(bucket, ""),
                false,
                new Position(bucket + 1, ""),
                false))
        .flatMap(bucket -> bucket.values().stream())
        .iterator();
  }

  /** Whether one subject comes after another in the order of pages. */
  static boolean isAfter(String subject, String other) {
    return Position.of(subject).compareTo(Position.of(other)) > 0;
  }

  /** The first 64 bits of the SHA-256. */
  private static long hash(String text) {
    return ByteBuffer.wrap(Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)))
        .getLong();
  }
}
