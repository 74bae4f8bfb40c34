package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.Founding;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.Issuer;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.PrivateNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What operators and thieves do to the machines of a network. The ledger hears of all of it. */
final class Operators {

  private final Members members;
  private final MemberLedger ledger;

  /** The copy of {@code ca.key} in the safe. */
  private final byte[] offlineKey;

  /** Creates the network on its first machine, and starts that. */
  Operators(Members members) throws IOException {
    this.members = members;
    this.ledger = members.ledger;
    KeyPair key = members.newKey();
    Member founder = members.add(PeerIds.of(key.getPublic()));
    Founding.create(
        founder.dataDir(),
        Members.NETWORK,
        key.getPublic(),
        "founder",
        List.of(founder.address()),
        false,
        new char[0],
        Founding.LIFETIME,
        members);
    offlineKey = Files.readAllBytes(founder.dataDir().resolve("network/ca.key"));
    enter(founder, key);
  }

  private void enter(Member machine, KeyPair key) throws IOException {
    KeyFiles.writeKey(machine.dataDir().resolve("node.key"), key.getPrivate(), new char[0]);

    members.world.start(machine.host);
    members.connectApplications(machine);
  }

  Invitation inviteLeaf(Member at, String name) throws IOException, RefusedException {
    return at.node()
        .member
        .issuer()
        .inviteLeaves(name, Leaves.RIGHTS, 1, Duration.ofDays(30), List.of(at.address()), "admin");
  }

  Invitation inviteReplacement(Member at, String name) throws IOException, RefusedException {
    return at.node()
        .member
        .issuer()
        .inviteReplacement(name, Duration.ofDays(30), List.of(at.address()), "admin");
  }

  Invitation invite(Member at, String name, int uses) throws IOException, RefusedException {
    return at.node()
        .member
        .issuer()
        .invite(name, false, uses, Duration.ofDays(30), List.of(at.address()), "admin");
  }

  /** Sets up a new machine next to the one that the invitation names. */
  Member join(Invitation invitation) throws IOException, RefusedException {
    return join(invitation, Optional.empty());
  }

  /** The same for a machine that may take the place of another. */
  Member join(Invitation invitation, Optional<Member> replaced)
      throws IOException, RefusedException {
    Member inviter =
        members.running().stream()
            .filter(one -> invitation.addresses().contains(one.address()))
            .filter(one -> one.node().id().equals(invitation.issuer()))
            .findFirst()
            .orElseThrow(() -> new RefusedException("the inviting key does not answer"));
    KeyPair key = members.newKey();
    Issuer.Issued issued =
        inviter.node().member.issuer().join(key.getPublic(), invitation.secret(), "");
    Member machine = members.add(replaced.map(it -> it.id).orElse(PeerIds.of(key.getPublic())));
    machine.host.side = inviter.host.side;
    PrivateNetwork.write(
        machine.dataDir(),
        new PrivateNetwork.About(
            Members.NETWORK, false, invitation.issuer(), invitation.addresses(), Founding.LIFETIME),
        issued.root(),
        List.of(issued.certificate()),
        Stream.concat(issued.removals().stream(), issued.statements().stream()).toList());
    enter(machine, key);
    return machine;
  }

  /** Changes a machine's key and restarts it. After a lost response, the node must go on alone. */
  void changeKey(Member machine, boolean responseIsLost) throws IOException, RefusedException {
    ledger.onChangeRequested(machine.node().id());
    members.losesResponses = responseIsLost;
    try {
      machine.node().member.changeKey();
    } catch (IOException unanswered) {
      throw new RefusedException("no response: " + unanswered.getMessage());
    } finally {
      members.losesResponses = false;
    }
    members.restart(machine);
  }

  /**
   * Changes a machine's key, and then runs the old one on a hostile machine. The thief has no use
   * for the network's key.
   */
  Member changeStolenKey(Member original) throws IOException, RefusedException {
    Path loot = members.world.root.resolve("loot");
    Folders.delete(loot);
    Folders.copy(original.dataDir().resolve("network"), loot);
    KeyPair key = KeyFiles.readKeyPair(original.dataDir().resolve("node.key"));
    changeKey(original, false);
    Member copy = members.add(original.id);
    Files.deleteIfExists(loot.resolve("ca.key"));
    Folders.delete(loot.resolve("next"));
    Files.move(loot, copy.dataDir().resolve("network"));

    copy.hostile = true;
    copy.hasReplacedKey = true;
    enter(copy, key);
    return copy;
  }

  void backUp(Member machine) {
    if (members.faults.backUp(machine.host)) {
      machine.keyInBackup = Optional.of(machine.host.id);
    }
  }

  Removal remove(Member at, String who) throws IOException, RefusedException {
    Removal removal = at.node().member.issuer().remove(who, "stolen");
    ledger.onRemoved(removal, members.world.simulation.nanos());
    members.world.everyNode.stream()
        .filter(node -> node.keys.contains(removal.peer()))
        .forEach(node -> node.isRemoved = true);
    return removal;
  }

  void takeOver(Member machine) throws IOException, RefusedException {
    machine.node().member.issuer().takeOver(offlineKey, new char[0], List.of(machine.address()));
  }

  void destroy(Member machine) {
    members.stop(machine);
    Folders.delete(machine.dataDir());
    machine.destroyed = true;
  }

  void restore(Member machine) {
    members.faults.recoverAll();
    members.stop(machine);
    members.faults.returnToBackup(machine.host);
    machine.destroyed = false;
    machine.hasReplacedKey |= ledger.mayBeReplaced(machine.keyInBackup.orElseThrow());
    members.start(machine);
  }
}
