package dev.sorcha.peer.net.network.authority;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.Replication;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.members.StatementSet;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.upgrade.RemovalsFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The signed membership of a private network, in the file {@code statements} with one statement per
 * line.
 *
 * <p>New statements are appended, and the file is rewritten once most of its lines are superseded.
 * Only one instance may write to a folder at a time. All methods are thread-safe.
 */
public final class StatementStore {

  /** Limit for a signed statement. The longest one, an authority's, has about 7,000 characters. */
  static final int MAX_CHARACTERS = 8_000;

  /** Superseded lines that are not worth a rewrite of a small file. */
  private static final int SPARE_LINES = 100;

  private static final String FILE = "statements";

  private final String network;
  private final NetworkKey networkKey;
  private final Path file;
  private final RemovalsFile removalsFile;
  private final ShownCertificates shown = new ShownCertificates();

  // All further fields are guarded by this.
  private final StatementSet set = new StatementSet();

  /** Every peer sends each statement, but its signature is checked only once. */
  private final Map<String, Statement> byText = new HashMap<>();

  /** The statements that peers have added since the last review, by subject. */
  private final Map<String, Statement> received = new LinkedHashMap<>();

  private final Map<Path, Integer> damage = new LinkedHashMap<>();
  private boolean removalsChanged;
  private int lines;
  private boolean mustRewrite;
  private boolean isMigrating;
  private @Nullable Roster roster;
  private Consumer<List<Statement>> listener = _ -> {};
  private Runnable removalWatcher = () -> {};

  /** Why the file is behind. It is read without the lock, which a slow disk can hold. */
  private volatile Optional<String> writeProblem = Optional.empty();

  private StatementStore(String network, NetworkKey networkKey, Path folder) {
    this.network = network;
    this.networkKey = networkKey;
    this.file = folder.resolve(FILE);
    this.removalsFile = new RemovalsFile(folder);
  }

  /**
   * Reads the files that exist in a folder. Lines without a valid signature are ignored, and peers
   * send those statements again.
   */
  public static StatementStore open(String network, X509Certificate root, Path folder)
      throws IOException {
    StatementStore store = new StatementStore(network, new NetworkKey(root.getPublicKey()), folder);
    store.load();
    return store;
  }

  /** Whether a folder may have a removal. This is quick, because it verifies no signature. */
  public static boolean mayHaveRemovals(Path folder) throws IOException {
    return new RemovalsFile(folder).exists()
        || LineFile.read(folder.resolve(FILE), Optional::of).intact().stream()
            .anyMatch(line -> line.startsWith(Removals.PREFIX));
  }

  private synchronized void load() throws IOException {
    isMigrating = removalsFile.exists();
    LineFile.Content<Statement> unmigrated = LineFile.read(removalsFile.path(), this::verified);
    merge(unmigrated.intact());
    LineFile.Content<Statement> content = LineFile.read(file, this::verified);
    merge(content.intact());
    lines = content.intact().size();
    mustRewrite = content.damaged() > 0 || isMigrating;
    damage.put(file, content.damaged());
    damage.put(removalsFile.path(), unmigrated.damaged());
    damage.values().removeIf(count -> count == 0);
  }

  /** The number of damaged lines in each file that has any. The first review removes them. */
  public synchronized Map<Path, Integer> damage() {
    return new LinkedHashMap<>(damage);
  }

  /** Reads a statement or a removal; empty unless it is signed with this network's key. */
  public Optional<Statement> verified(String signed) {
    if (signed.length() > MAX_CHARACTERS) {
      return Optional.empty();
    }
    return known(signed)
        .or(() ->
            SignedText.verified(networkKey, signed)
                .flatMap(text -> StatementText.parse(network, text, signed)));
  }

  private synchronized Optional<Statement> known(String signed) {
    return Optional.ofNullable(byText.get(signed));
  }

  /** The present roster. The same instance is returned until a statement changes it. */
  public synchronized Roster roster() {
    if (roster == null) {
      roster = Roster.of(set);
    }
    return roster;
  }

  /** All statements. */
  public synchronized List<Statement> all() {
    return set.all();
  }

  /** The winning statement about a subject. */
  public synchronized Optional<Statement> about(String subject) {
    return set.about(subject);
  }

  /** The certificates that were checked against this store. Some may lack an admission. */
  public ShownCertificates shown() {
    return shown;
  }

  /** Why the holder of a certificate is refused, if it was removed or its key was replaced. */
  public Optional<Removal> removalOf(X509Certificate certificate) {
    shown.add(certificate);
    Roster present = roster();
    // The member ID in the certificate covers a key whose admission was lost with the authority.
    return MemberIds.of(certificate)
        .flatMap(present::memberRemovalOf)
        .or(() -> present.removalOf(PeerIds.of(certificate)));
  }

  /**
   * Passes all present statements to a listener, and from then on those that are signed or added on
   * this node. It replaces any earlier listener, and is called without a lock.
   */
  public void subscribe(Consumer<List<Statement>> subscriber) {
    List<Statement> present;
    synchronized (this) {
      listener = subscriber;
      present = set.all();
    }
    subscriber.accept(present);
  }

  /**
   * Shows a watcher each roster that may retire further keys, before anybody else can see it. The
   * watcher runs under the lock and must not block.
   */
  public synchronized void watchRemovals(Consumer<Roster> watcher) {
    removalWatcher = () -> watcher.accept(roster());
  }

  /**
   * Signs claims with the next versions. They take effect only once they are on disk.
   *
   * @throws IOException if the key is not this network's, a claim is too long, or the write fails
   */
  List<Statement> sign(PrivateKey key, List<? extends Claim> claims) throws IOException {
    return sign(key, claims, OptionalLong.empty());
  }

  /** Signs a claim with a given version, so that it can lose to one that is not known here yet. */
  Statement sign(PrivateKey key, Claim claim, long version) throws IOException {
    return sign(key, List.of(claim), OptionalLong.of(version)).getFirst();
  }

  /** One more than the highest version that this node knows. */
  public synchronized long nextVersion() {
    return set.nextVersion();
  }

  private List<Statement> sign(PrivateKey key, List<? extends Claim> claims, OptionalLong version)
      throws IOException {
    List<Statement> signed = new ArrayList<>();
    synchronized (this) {
      for (Claim claim : claims) {
        signed.add(signed(key, version.orElse(set.nextVersion()) + signed.size(), claim));
      }
      write(signed);
      merge(signed);
    }
    announce(signed);
    return signed;
  }

  private Statement signed(PrivateKey key, long version, Claim claim) throws IOException {
    String signed;
    try {
      signed = SignedText.sign(key, StatementText.format(network, version, claim));
    } catch (GeneralSecurityException unusable) {
      throw new IOException("network: cannot sign: " + unusable.getMessage(), unusable);
    }
    if (signed.length() > MAX_CHARACTERS) {
      throw new IOException(
          "network: a statement has %d characters (expected: <= %d)"
              .formatted(signed.length(), MAX_CHARACTERS));
    }
    return verified(signed)
        .orElseThrow(() ->
            new IOException(
                "network: the statement '%s' is not valid (expected: the key of network '%s')"
                    .formatted(claim.subject(), network)));
  }

  /**
   * Adds verified statements that did not come through the core, and tells the listener. They take
   * effect even if they cannot be written.
   */
  public void add(List<Statement> statements) throws IOException {
    try {
      keep(statements, _ -> {});
    } finally {
      announce(statements);
    }
  }

  /** Adds verified removals in the same way as {@link #add}. */
  public void addRemovals(List<Removal> signed) throws IOException {
    add(signed.stream().map(Statement::of).toList());
  }

  /**
   * Adds verified statements from a peer, which the caller passes on to the core. They take effect
   * even if they cannot be written; the next write or review then includes them.
   */
  public void receive(List<Statement> statements) throws IOException {
    keep(statements, added -> received.put(added.subject(), added));
  }

  /**
   * Rewrites a damaged file, completes the migration, repeats a failed write, and tells the
   * listener what peers have sent since the last review. The core normally has it already, but it
   * ignores a message whose link has closed or whose sender it has just banned.
   *
   * @return whether further keys may have been removed since the last review
   */
  public boolean review() {
    List<Statement> fromPeers;
    boolean changed;
    synchronized (this) {
      retryWrite();
      fromPeers = List.copyOf(received.values());
      received.clear();
      changed = removalsChanged;
      removalsChanged = false;
    }
    announce(fromPeers);
    return changed;
  }

  private synchronized void keep(List<Statement> statements, Consumer<Statement> onAdded)
      throws IOException {
    List<Statement> added = merge(statements);
    added.forEach(onAdded);
    write(added);
  }

  /** Why the file lacks statements that are in force, or why the last change was refused. */
  public Optional<String> writeProblem() {
    return writeProblem;
  }

  private void retryWrite() {
    boolean isDamaged = !damage.isEmpty();
    damage.forEach((damaged, count) ->
        LoggerFactory.getLogger(StatementStore.class)
            .warn(
                "{} has {} damaged lines; other members will send them again: check the disk",
                damaged,
                count));
    damage.clear();
    if (isDamaged || isMigrating || writeProblem.isPresent()) {
      try {
        write(List.of());
        removalsFile.delete();
        isMigrating = false;
      } catch (IOException _) {
        // A failed write stays recorded, and the next review tries again.
      }
    }
  }

  private void write(List<Statement> added) throws IOException {
    try {
      writeStatements(added);
      writeProblem = Optional.empty();
    } catch (IOException failed) {
      String problem =
          "the member list in %s cannot be written: %s".formatted(file.getParent(), reason(failed));
      writeProblem = Optional.of(problem);
      throw new IOException(problem, failed);
    }
  }

  private static String reason(IOException failed) {
    return switch (failed) {
      case AccessDeniedException _ -> "permission denied";
      case FileSystemException named when named.getReason() != null -> named.getReason();
      default -> String.valueOf(failed.getMessage());
    };
  }

  private void announce(List<Statement> statements) {
    Consumer<List<Statement>> subscriber;
    synchronized (this) {
      subscriber = listener;
    }
    if (!statements.isEmpty()) {
      subscriber.accept(statements);
    }
  }

  private List<Statement> merge(List<Statement> statements) {
    List<Statement> added = set.addAll(statements);
    if (!added.isEmpty()) {
      roster = null;
      if (Replication.affectRemovals(added)) {
        removalsChanged = true;
        removalWatcher.run();
      }
      added.forEach(statement -> byText.put(statement.signed(), statement));
      if (byText.size() > 2 * set.size() + SPARE_LINES) {
        byText.values().removeIf(statement -> !set.contains(statement));
      }
    }
    return added;
  }

  private void writeStatements(List<Statement> added) throws IOException {
    boolean rewrite = mustRewrite || lines > 2 * set.size() + SPARE_LINES;
    mustRewrite = true;
    if (rewrite) {
      List<Statement> all = new ArrayList<>(set.all());
      added.stream().filter(statement -> !set.contains(statement)).forEach(all::add);
      LineFile.replace(file, all.stream().map(Statement::signed).toList());
      lines = all.size();
    } else {
      LineFile.append(file, added.stream().map(Statement::signed).toList());
      lines += added.size();
    }
    mustRewrite = false;
  }
}
