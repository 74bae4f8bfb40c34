package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.boundary.NodeSummary;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The revocation lists that the nodes of a network pass on to each other: the newest one of each
 * signer and scope, with one file each. It does not matter who brings a list. Its signer must be a
 * trusted authority, or one below it. Thread-safe.
 *
 * <p>An authority can make any number of scopes and of authorities below itself. Each one therefore
 * has a quota, so that one organisation cannot crowd out the lists of another.
 */
public final class SharedLists {

  /** The name of the folder within the data folder. */
  public static final String FOLDER = "revocations";

  /** Limit for a list in PEM, with the certificates of its signer. */
  public static final int MAX_TEXT_BYTES = 3 << 19;

  /** The length of a series, whose text is in hex. */
  public static final int SERIES_BYTES = 16;

  /** For a trusted authority, and for each one directly below it with all of its own. A guess. */
  static final Quota PER_AUTHORITY = new Quota(8, 2 * MAX_TEXT_BYTES);

  /** For all authorities below a trusted one. A guess. */
  private static final Quota PER_TREE = new Quota(128, 8 * MAX_TEXT_BYTES);

  /** A list without a number that is dated far ahead would keep out all its successors. */
  private static final Duration MAX_LEAD = Duration.ofDays(1);

  private static final Logger LOG = LoggerFactory.getLogger(SharedLists.class);

  private final Path folder;
  private final CertificatePaths paths;
  private final InstantSource clock;
  private final Map<String, Held> held = new ConcurrentSkipListMap<>();
  private final Map<Path, String> problems = new ConcurrentSkipListMap<>();
  private final Set<String> unsaved = ConcurrentHashMap.newKeySet();
  private final AtomicLong version = new AtomicLong();

  record Quota(int lists, int bytes) {}

  /**
   * @param path from the signer to the first trusted authority
   */
  private record Held(SharedList list, List<X509Certificate> path) {

    boolean isBelow(X509Certificate trusted) {
      return path.size() > 1 && CertificatePaths.isSameAuthority(path.getLast(), trusted);
    }

    /** The authority against whose quota the list counts. */
    X509Certificate owner() {
      return path.get(Math.max(0, path.size() - 2));
    }
  }

  /** Reads the folder, and changes nothing. Peers supply a damaged list again. */
  SharedLists(Path folder, List<X509Certificate> authorities, InstantSource clock)
      throws IOException {
    this.folder = folder;
    this.paths = new CertificatePaths(authorities);
    this.clock = clock;
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.pem")) {
        files.forEach(this::load);
      }
    }
  }

  private void load(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      SharedList list = SharedList.parse(in.readNBytes(MAX_TEXT_BYTES));
      if (isNews(list.series(), list.crl().edition())) {
        // The operator may have stopped trusting its signer.
        paths
            .fromAuthority(list.signer())
            .ifPresent(path -> held.put(list.series(), new Held(list, path)));
      }
    } catch (IOException damaged) {
      problems.put(
          file,
          "%s: %s (a peer that has the list replaces it; otherwise delete it and restart)"
              .formatted(file, damaged.getMessage()));
    }
  }

  /** Counts the changes. */
  public long version() {
    return version.get();
  }

  /** The edition of each series. */
  public Map<String, ListEdition> editions() {
    Map<String, ListEdition> editions = new LinkedHashMap<>();
    held.forEach((series, it) -> editions.put(series, it.list().crl().edition()));
    return editions;
  }

  /** Whether this node has neither this edition nor a later one. */
  public boolean isNews(String series, ListEdition edition) {
    Held present = held.get(series);
    return present == null || edition.isAfter(present.list().crl().edition());
  }

  /** Why a list cannot spread although it is dated later than the one in force, if that is so. */
  Optional<String> outranked(SharedList list) {
    ListEdition edition = list.crl().edition();
    return Optional.ofNullable(held.get(list.series()))
        .map(it -> it.list().crl().edition())
        .filter(it -> it.isAfter(edition) && it.issuedAt().isBefore(edition.issuedAt()))
        .map(it ->
            "the revocation list of '%s' applies only on this node; issue it again with a CRL number above %s"
                .formatted(list.crl().issuer().getName(), it.number()));
  }

  /** The newest list of a series, as {@link #accept} takes it. */
  public Optional<byte[]> textOf(String series) {
    return Optional.ofNullable(held.get(series)).map(it -> it.list().bytes());
  }

  /** The issuer and date of each list, the newest first. */
  public List<NodeSummary.RevocationList> dates() {
    return all().stream()
        .map(it ->
            new NodeSummary.RevocationList(
                CertifiedName.commonName(it.crl().issuer()).orElse(it.crl().issuer().getName()),
                it.crl().thisUpdate()))
        .sorted(Comparator.comparing(NodeSummary.RevocationList::issuedAt).reversed())
        .toList();
  }

  List<SharedList> all() {
    return held.values().stream().map(Held::list).toList();
  }

  /**
   * Puts a peer's list in force, unless this node has a later one. It waits for the disk.
   *
   * @throws IOException with the reason why the list is dropped
   */
  public void accept(byte[] text) throws IOException {
    add(SharedList.parse(text));
  }

  synchronized void add(SharedList list) throws IOException {
    List<X509Certificate> path =
        paths
            .fromAuthority(list.signer())
            .orElseThrow(() -> new IOException("no trusted authority has signed it"));
    ListEdition edition = list.crl().edition();
    if (!isNews(list.series(), edition)) {
      return;
    }
    if (edition.number().equals(ListEdition.UNNUMBERED)
        && edition.issuedAt().isAfter(clock.instant().plus(MAX_LEAD))) {
      throw new IOException("it has no CRL number, and is dated " + edition.issuedAt());
    }
    Held next = new Held(list, path);
    requireRoom(
        list, PER_AUTHORITY, it -> CertificatePaths.isSameAuthority(it.owner(), next.owner()));
    if (path.size() > 1) {
      requireRoom(list, PER_TREE, it -> it.isBelow(path.getLast()));
    }
    held.put(list.series(), next);
    unsaved.add(list.series());
    version.incrementAndGet();
    save();
    LOG.info("revocation-list-added series={} issued={}", list.series(), edition.issuedAt());
  }

  private void requireRoom(SharedList list, Quota quota, Predicate<Held> counts)
      throws IOException {
    List<SharedList> others =
        held.values().stream()
            .filter(counts)
            .map(Held::list)
            .filter(it -> !it.series().equals(list.series()))
            .toList();
    long bytes = list.pem().length() + others.stream().mapToLong(it -> it.pem().length()).sum();
    if (others.size() >= quota.lists() || bytes > quota.bytes()) {
      throw new IOException("its authority has too many lists in " + folder);
    }
  }

  /** Writes the lists that are not on the disk yet. They are in force either way. */
  synchronized void save() {
    for (SharedList list : all()) {
      if (unsaved.contains(list.series())) {
        Path file = folder.resolve(list.series() + ".pem");
        try {
          var _ = PrivateFile.createFolder(folder);
          PrivateFile.write(file, list.bytes());
          unsaved.remove(list.series());
          problems.remove(file);
        } catch (IOException failed) {
          problems.put(file, file + " cannot be written: " + failed.getMessage());
        }
      }
    }
  }

  /** One line for each file that is damaged or could not be written. */
  List<String> problems() {
    return new ArrayList<>(problems.values());
  }
}
