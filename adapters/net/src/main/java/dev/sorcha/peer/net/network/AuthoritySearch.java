package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.facts.AuthorityLocation;
import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.MemberClient.Target;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Calls the authority wherever it is now. A member whose certificate has expired has no links, so
 * it cannot hear of a take-over. It then asks other members, whose addresses it has kept in the
 * file {@code contacts} because the peer table forgets them. If all of those are gone, an operator
 * gives it another one as a bootstrap address. It is not thread-safe.
 */
final class AuthoritySearch {

  /** The limit for the addresses from each source: the file, the settings and the peer table. */
  private static final int MAX_CONTACTS = 8;

  /** The limit for the file, which has one host name and port per line. */
  private static final int MAX_FILE_BYTES = 4_096;

  private final MemberState state;
  private final MemberClient contacts;
  private final Path file;
  private List<PeerAddress> saved;

  /** A request to one node. */
  interface Call<T> {
    T at(Target target) throws IOException, RefusedException;
  }

  /** The response to a call, and the address that it came from. */
  record Reached<T>(T response, PeerAddress address) {}

  AuthoritySearch(MemberState state, MemberClient contacts, Path file) {
    this.state = state;
    this.contacts = contacts;
    this.file = file;
    this.saved = read(file);
  }

  private static List<PeerAddress> read(Path file) {
    try (var in = Files.newInputStream(file)) {
      return new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8)
          .lines()
          .limit(MAX_CONTACTS)
          .map(PeerAddress::parse)
          .toList();
    } catch (IOException | IllegalArgumentException missingOrDamaged) {
      // The addresses are only hints, and the next links replace them.
      return List.of();
    }
  }

  /** Keeps the addresses of linked peers, unless the file has enough of them already. */
  void remember(List<MemberClient.Peer> peers) throws IOException {
    List<PeerAddress> linked = addresses(peers.stream().filter(MemberClient.Peer::linked)).toList();
    long known = linked.stream().filter(saved::contains).count();
    if (known < Math.min(linked.size(), MAX_CONTACTS / 2)) {
      List<PeerAddress> next =
          Stream.concat(linked.stream(), saved.stream()).distinct().limit(MAX_CONTACTS).toList();
      PrivateFile.write(file, next.stream().map(one -> one + "\n").collect(Collectors.joining()));
      saved = next;
    }
  }

  private static Stream<PeerAddress> addresses(Stream<MemberClient.Peer> peers) {
    return peers.flatMap(one -> one.address().stream());
  }

  /**
   * Calls the authority. If that fails, it asks other members where the authority is, and calls it
   * there or calls a member that has the key.
   *
   * @param thorough whether to ask all known members, or only those at the network's addresses
   * @throws RefusedException if the authority refuses
   * @throws IOException if nobody answers who can sign
   */
  <T> Reached<T> call(Call<T> call, boolean thorough) throws IOException, RefusedException {
    List<MemberClient.Peer> peers = contacts.peers();
    Attempts<T> attempts = new Attempts<>(call);
    Optional<Reached<T>> reached = attempts.atAuthority(knownAddresses(peers));
    for (PeerAddress other : others(peers, thorough)) {
      if (reached.isPresent()) {
        break;
      }
      reached = through(other, attempts, peers);
    }
    return reached.isPresent() ? reached.get() : attempts.fail();
  }

  private <T> Optional<Reached<T>> through(
      PeerAddress other, Attempts<T> attempts, List<MemberClient.Peer> peers) throws IOException {
    AuthorityLocation location;
    try {
      location = contacts.locate(new Target(other, Optional.empty()));
    } catch (IOException | RefusedException noHelp) {
      if (contacts.bootstrap().contains(other)) {
        // The operator may have given this address for this very purpose.
        attempts.onError("the bootstrap node " + other + " cannot help: " + noHelp.getMessage());
      }
      return Optional.empty();
    }
    state.learn(location.removals());
    state.learn(location.statements());
    List<PeerAddress> addresses = new ArrayList<>(location.address().stream().toList());
    addresses.addAll(knownAddresses(peers));
    return attempts
        .atAuthority(addresses)
        .or(() -> location.renews() ? attempts.atKeyHolder(other) : Optional.empty())
        .or(() -> attempts.throughRelay(other));
  }

  private List<PeerAddress> knownAddresses(List<MemberClient.Peer> peers) {
    PeerId authority = state.authority();
    return Stream.of(
            addresses(peers.stream().filter(one -> one.id().equals(authority))).toList(),
            state.about().issuer().equals(authority)
                ? state.about().addresses()
                : List.<PeerAddress>of(),
            state.roster().authority().map(Claim.Authority::addresses).orElse(List.of()))
        .flatMap(List::stream)
        .toList();
  }

  private Set<PeerAddress> others(List<MemberClient.Peer> peers, boolean thorough) {
    Set<PeerAddress> others = new LinkedHashSet<>(state.about().addresses());
    if (thorough) {
      contacts.bootstrap().stream().limit(MAX_CONTACTS).forEach(others::add);
      addresses(Stream.concat(peers.stream().filter(MemberClient.Peer::linked), peers.stream()))
          .distinct()
          .limit(MAX_CONTACTS)
          .forEach(others::add);
      others.addAll(saved);
    }
    return others;
  }

  /** The calls of one search. It tries no target twice, and remembers why the authority failed. */
  private final class Attempts<T> {

    private final Call<T> call;
    private final Set<Target> tried = new HashSet<>();
    private final List<String> errors = new ArrayList<>();
    private PeerId authority = state.authority();
    private Optional<RefusedException> refusal = Optional.empty();

    Attempts(Call<T> call) {
      this.call = call;
    }

    Optional<Reached<T>> atAuthority(List<PeerAddress> addresses) {
      if (!authority.equals(state.authority())) {
        authority = state.authority();
        errors.clear();
        refusal = Optional.empty();
      }
      for (PeerAddress address : addresses) {
        Target target = new Target(address, Optional.of(authority));
        if (refusal.isEmpty() && tried.add(target)) {
          try {
            return Optional.of(new Reached<>(call.at(target), address));
          } catch (RefusedException refused) {
            refusal = Optional.of(refused);
          } catch (IOException failed) {
            errors.add(String.valueOf(failed.getMessage()));
          }
        }
      }
      return Optional.empty();
    }

    Optional<Reached<T>> atKeyHolder(PeerAddress address) {
      try {
        return Optional.of(new Reached<>(call.at(new Target(address, Optional.empty())), address));
      } catch (IOException | RefusedException notItsJob) {
        // The operator needs to know why the authority failed.
        return Optional.empty();
      }
    }

    /** A call for the authority's key at the address of another member makes that one relay it. */
    Optional<Reached<T>> throughRelay(PeerAddress relay) {
      int known = errors.size();
      Optional<Reached<T>> reached = atAuthority(List.of(relay));
      if (known > 0) {
        // Most members have no link to an authority that is down, which is no news.
        errors.subList(known, errors.size()).clear();
      }
      return reached;
    }

    void onError(String error) {
      errors.add(error);
    }

    Reached<T> fail() throws IOException, RefusedException {
      if (refusal.isPresent()) {
        throw refusal.get();
      }
      throw new IOException(errors.isEmpty() ? "no address is known" : String.join("; ", errors));
    }
  }
}
