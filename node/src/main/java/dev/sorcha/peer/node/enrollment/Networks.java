package dev.sorcha.peer.node.enrollment;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.Founding;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.RestoreWait;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/** Creates private networks and joins them, in the data folder of a node that does not run. */
public final class Networks {

  /** Environment variable with the passphrase of the authority's key. */
  public static final String PASSPHRASE = "SORCHA_PEER_CA_PASSPHRASE";

  /** Certificates shorter than this would be renewed all the time. */
  public static final Duration MIN_LIFETIME = Duration.ofSeconds(30);

  private Networks() {}

  /** A new network: the ID of its first member, and the file with the authority's key. */
  public record Created(PeerId id, Path key) {}

  /**
   * Creates a network with the node of this folder as its first member.
   *
   * @param member name of that node
   * @param addresses at which members reach it
   * @param open whether it still accepts peers without a certificate
   * @throws IOException if that is impossible; the message names the reason and the remedy
   */
  public static Created create(
      Path dataDir,
      String network,
      String member,
      List<String> addresses,
      boolean open,
      String passphrase,
      Duration lifetime)
      throws IOException {
    try (DataDirectory folder = DataDirectory.open(dataDir)) {
      NodeIdentity identity = NodeIdentity.loadOrCreate(folder.path());
      Founding.create(
          folder.path(),
          network,
          identity.certificate().getPublicKey(),
          member,
          addresses.stream().map(PeerAddress::parse).toList(),
          open,
          passphrase.toCharArray(),
          lifetime,
          InstantSource.system());
      return new Created(identity.id(), folder.path().resolve("network/ca.key"));
    } catch (StoreException running) {
      throw new IOException(running.getMessage(), running);
    } catch (IllegalArgumentException wrong) {
      throw new IOException("--address: " + wrong.getMessage(), wrong);
    }
  }

  /** Makes the node accept only members. Returns the name of the network. */
  public static String close(Path dataDir) throws IOException {
    PrivateNetwork network = requireNetwork(dataDir);
    PrivateNetwork.About about = network.about();
    network.with(
        new PrivateNetwork.About(
            about.name(), false, about.issuer(), about.addresses(), about.lifetime()));
    return about.name();
  }

  /** Ends a {@link RestoreWait}, and returns whether there was one. The node may be running. */
  public static boolean confirmRestore(Path dataDir) throws IOException {
    return RestoreWait.end(requireNetwork(dataDir));
  }

  private static PrivateNetwork requireNetwork(Path dataDir) throws IOException {
    return PrivateNetwork.of(dataDir)
        .orElseThrow(() ->
            new IOException(
                dataDir + ": this node belongs to no private network ('network join')"));
  }

  /**
   * A node's membership after it was given an invitation.
   *
   * @param detail says whether the invitation was used, and what has changed
   */
  public record Joined(String network, String detail) {}

  /**
   * Makes one attempt to join a network. A member uses the invitation only if it needs one.
   *
   * @param line the invitation as 'network invite' printed it
   * @throws JoinException if the invitation is refused or nobody responds
   * @throws IOException if the data folder cannot be used
   */
  public static Joined tryToJoin(Path dataDir, SecuritySettings settings, String line)
      throws IOException {
    Invitation invitation = Joining.parse(line);
    try (DataDirectory folder = DataDirectory.open(dataDir)) {
      return new Joining(folder.path(), settings, InstantSource.system()).join(invitation);
    } catch (StoreException running) {
      throw new JoinException(
          JoinException.Reason.FOLDER_IN_USE, Errors.messageOf(running), running);
    }
  }
}
