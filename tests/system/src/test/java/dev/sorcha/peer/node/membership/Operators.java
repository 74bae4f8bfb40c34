package dev.sorcha.peer.node.membership;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.keys.KeyFiles;
import dev.sorcha.peer.node.keys.PeerIds;
import dev.sorcha.peer.node.lifetime.Folders;
import dev.sorcha.peer.node.network.Founding;
import dev.sorcha.peer.node.network.Invitation;
import dev.sorcha.peer.node.network.Issuer;
import dev.sorcha.peer.node.network.Issuer.RefusedException;
import dev.sorcha.peer.node.network.PrivateNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** What operators and thieves do to the machines of a network. The ledger hears of all of it. */
final class Operators {

  private final World world;
  private final Ledger ledger;

  /** The copy of {@code ca.key} in the safe. */
  private final byte[] offlineKey;

  /** Creates the network on its first machine, and starts that. */
  Operators(World world) throws IOException, GeneralSecurityException {
    this.world = world;
    this.ledger = world.ledger;
    KeyPair key = world.newKey();
    Machine founder = world.nextMachine(PeerIds.of(key.getPublic()));
    Founding.create(
        founder.dataDir,
        World.NETWORK,
        key.getPublic(),
        "founder",
        List.of(founder.address),
        false,
        new char[0],
        Founding.LIFETIME,
        world);
    offlineKey = Files.readAllBytes(founder.dataDir.resolve("network/ca.key"));
    enter(founder, key);
  }

  private void enter(Machine machine, KeyPair key) throws IOException {
    KeyFiles.writeKey(machine.dataDir.resolve("node.key"), key.getPrivate(), new char[0]);
    world.machines.add(machine);
    world.start(machine);
  }

  Invitation invite(Machine at, String name, int uses) throws IOException, RefusedException {
    return at.node()
        .member
        .issuer()
        .invite(name, false, uses, Duration.ofDays(30), List.of(at.address), "admin");
  }

  /** Sets up a new machine next to the one that the invitation names. */
  Machine join(Invitation invitation)
      throws IOException, RefusedException, GeneralSecurityException {
    Machine inviter =
        world.running().stream()
            .filter(one -> invitation.addresses().contains(one.address))
            .filter(one -> one.node().id().equals(invitation.issuer()))
            .findFirst()
            .orElseThrow(() -> new RefusedException("the inviting key does not answer"));
    KeyPair key = world.newKey();
    Issuer.Issued issued =
        inviter.node().member.issuer().join(key.getPublic(), invitation.secret(), "");
    Machine machine = world.nextMachine(PeerIds.of(key.getPublic()));
    machine.side = inviter.side;
    PrivateNetwork.write(
        machine.dataDir,
        new PrivateNetwork.About(
            World.NETWORK, false, invitation.issuer(), invitation.addresses(), Founding.LIFETIME),
        issued.root(),
        List.of(issued.certificate()),
        Stream.concat(issued.removals().stream(), issued.statements().stream()).toList());
    enter(machine, key);
    return machine;
  }

  /** Changes a machine's key and restarts it. After a lost response, the node must go on alone. */
  void changeKey(Machine machine, boolean responseIsLost) throws IOException, RefusedException {
    ledger.onChangeRequested(machine.node().id());
    world.losesResponses = responseIsLost;
    try {
      machine.node().member.changeKey();
    } catch (IOException unanswered) {
      throw new RefusedException("no response: " + unanswered.getMessage());
    } finally {
      world.losesResponses = false;
    }
    world.restart(machine);
  }

  /**
   * Runs a copy of a machine's files on a hostile machine. The thief has no use for the network's
   * key.
   */
  Machine copy(Machine original) throws IOException {
    Machine copy = world.nextMachine(original.member);
    Folders.copy(original.dataDir, copy.dataDir);
    Files.deleteIfExists(copy.dataDir.resolve("network/ca.key"));
    Folders.delete(copy.dataDir.resolve("network/next"));
    copy.hostile = true;
    copy.hasReplacedKey = true;
    return copy;
  }

  Removal remove(Machine at, String who) throws IOException, RefusedException {
    Removal removal = at.node().member.issuer().remove(who, "stolen");
    ledger.onRemoved(removal);
    return removal;
  }

  void takeOver(Machine machine) throws IOException, RefusedException {
    machine.node().member.takeOver(offlineKey, new char[0], List.of(machine.address));
  }

  void destroy(Machine machine) {
    world.stop(machine);
    Folders.delete(machine.dataDir);
    machine.destroyed = true;
  }

  void restore(Machine machine) throws IOException {
    world.stop(machine);
    PeerId key = machine.restore();
    machine.hasReplacedKey |= ledger.mayBeReplaced(key);
    world.start(machine);
  }
}
