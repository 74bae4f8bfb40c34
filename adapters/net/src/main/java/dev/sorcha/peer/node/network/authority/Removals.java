package dev.sorcha.peer.node.network.authority;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Removals signed by a network's authority, in a file of the data folder with one statement a line.
 *
 * <p>A removal is a {@link SignedText} of {@value #LINES} lines. Earlier releases read this file,
 * so {@link StatementStore} keeps it up to date.
 */
public final class Removals {

  private static final int LINES = 6;
  private static final String HEAD = "sorcha-removal 1";

  /** Longest statement in characters: names and reason have limits. */
  private static final int MAX_CHARACTERS = 2_000;

  private final String network;
  private final NetworkKey key;
  private final Path file;

  /** Guarded by this. */
  private final Map<PeerId, Removal> known = new LinkedHashMap<>();

  /**
   * The same by their text: every linked peer sends each removal, and its signature is checked
   * once. Guarded by this.
   */
  private final Map<String, Removal> statements = new HashMap<>();

  private int damagedLines;

  /** Whether the file is damaged or a write has failed, so that appending may not help. */
  private boolean mustRewrite;

  private Removals(String network, NetworkKey key, Path file) {
    this.network = network;
    this.key = key;
    this.file = file;
  }

  /** Reads the file, if there is one. Lines that the authority has not signed are left out. */
  public static Removals open(String network, X509Certificate authority, Path file)
      throws IOException {
    return open(network, new NetworkKey(authority.getPublicKey()), file);
  }

  static Removals open(String network, NetworkKey key, Path file) throws IOException {
    Removals removals = new Removals(network, key, file);
    removals.load();
    return removals;
  }

  private synchronized void load() throws IOException {
    LineFile.Content<Removal> content = LineFile.read(file, this::verified);
    content.intact().forEach(this::put);
    damagedLines = content.damaged();
    mustRewrite = damagedLines > 0;
  }

  /** How many lines were damaged when the file was read. */
  synchronized int damagedLines() {
    return damagedLines;
  }

  /** Signs a removal. */
  public static Removal sign(
      PrivateKey key, String network, PeerId peer, String name, String reason, Instant at)
      throws GeneralSecurityException {
    Instant second = Instant.ofEpochSecond(at.getEpochSecond());
    String text =
        String.join(
            "\n", HEAD, network, peer.hex(), name, second.toString(), reason.replace('\n', ' '));
    return new Removal(peer, name, reason.replace('\n', ' '), second, SignedText.sign(key, text));
  }

  /**
   * Signs the removal of a former authority. Earlier releases follow the authority only to the
   * successor that a replacement names, so the text has that form, and the reason follows the name.
   * {@link #parse} reads it as an ordinary removal.
   */
  static Removal signHandOver(
      PrivateKey key, String network, Removal unsigned, PeerId presentAuthority)
      throws GeneralSecurityException {
    String reason = unsigned.reason().replace('\n', ' ');
    Removal text =
        sign(
            key,
            network,
            unsigned.peer(),
            unsigned.name() + " " + reason,
            Removal.replacedBy(presentAuthority),
            unsigned.at());
    return new Removal(unsigned.peer(), unsigned.name(), reason, text.at(), text.signed());
  }

  /** Returns whether the removal is new. */
  private synchronized boolean put(Removal removal) {
    statements.put(removal.signed(), removal);
    return known.putIfAbsent(removal.peer(), removal) == null;
  }

  private synchronized Optional<Removal> checked(String signed) {
    return Optional.ofNullable(statements.get(signed));
  }

  /** Reads a statement; empty if it is not this authority's. */
  public Optional<Removal> verified(String signed) {
    return checked(signed).or(() -> withValidSignature(signed));
  }

  private Optional<Removal> withValidSignature(String signed) {
    return signed.length() > MAX_CHARACTERS
        ? Optional.empty()
        : SignedText.verified(key, signed).flatMap(text -> parse(network, text, signed));
  }

  /** Reads the text of a removal whose signature is valid; empty if it is something else. */
  static Optional<Removal> parse(String network, String text, String signed) {
    String[] lines = text.split("\n", -1);
    if (signed.length() > MAX_CHARACTERS
        || lines.length != LINES
        || !lines[0].equals(HEAD)
        || !lines[1].equals(network)) {
      return Optional.empty();
    }
    // A name contains no space, except in a hand-over.
    String[] name = lines[3].split(" ", 2);
    String reason = name.length == 2 ? name[1] : lines[5];
    try {
      return Optional.of(
          new Removal(new PeerId(lines[2]), name[0], reason, Instant.parse(lines[4]), signed));
    } catch (IllegalArgumentException | DateTimeException invalid) {
      return Optional.empty();
    }
  }

  /** All statements in the order of their arrival. */
  public synchronized List<Removal> all() {
    return List.copyOf(known.values());
  }

  /**
   * Adds verified statements and forces them to disk. They are in force even if that fails, and the
   * next call writes them.
   *
   * @return the new ones
   */
  public synchronized List<Removal> add(List<Removal> told) throws IOException {
    List<Removal> fresh = new ArrayList<>();
    for (Removal removal : told) {
      if (put(removal)) {
        fresh.add(removal);
      }
    }
    boolean rewrite = mustRewrite;
    mustRewrite = true;
    if (rewrite) {
      LineFile.replace(file, known.values().stream().map(Removal::signed).toList());
    } else {
      LineFile.append(file, fresh.stream().map(Removal::signed).toList());
    }
    mustRewrite = false;
    return fresh;
  }
}
