package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.seeds.Seeds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs lives in which operators change the membership of a private network, while applications
 * submit transactions and disks fail. The options of {@link LifetimeTest} apply.
 */
@ExtendWith(QuietNodes.class)
final class MembershipHistoryTest {

  @Test
  @Tag("random")
  @Tag("system")
  void aFewHistoriesEndInAgreement() {
    for (int seed : Seeds.range(1, 2)) {
      requireEveryPromiseKept(seed, MemberEvents::drawAll);
    }
  }

  @Test
  @Tag("system")
  void anotherHistoryEndsInAgreement() {
    requireEveryPromiseKept(2, MemberEvents::drawAll);
  }

  @Test
  @Tag("system")
  void secondKeyChangeAfterALostResponseKeepsTheMembership() {
    requireEveryPromiseKept(
        1,
        events -> {
          List<Member> all = events.members.machines;
          failToChangeKey(events, all.get(3));
          events.members.stop(all.getFirst());
          failToChangeKey(events, all.get(3));
        });
  }

  @Test
  @Tag("system")
  void memberWithARetiredKeyAndNoWorkingContactReturnsWithABootstrapAddress() {
    Transcript transcript =
        requireEveryPromiseKept(
            1,
            events -> {
              List<Member> all = events.members.machines;
              Member founder = all.getFirst();
              events.operators.remove(founder, all.get(1).id.hex());
              events.operators.remove(founder, all.get(3).id.hex());
              events.members.settle();
              failToChangeKey(events, all.get(2));
              events.members.stop(all.get(2));
              Member newcomer = events.operators.join(events.operators.invite(founder, "lab", 1));
              events.members.settle();
              events.operators.destroy(founder);
              events.operators.takeOver(newcomer);
            });

    assertThat(transcript.toString()).contains("c knows no working member");
  }

  @Test
  @Tag("system")
  void keyThatTwoAuthoritiesHaveChangedIsReportedByEveryMember() {
    requireEveryPromiseKept(
        1,
        events -> {
          List<Member> all = events.members.machines;
          Member apart = all.get(2);
          events.members.faults.move(List.of(apart.host), 1);
          Member thief = events.operators.changeStolenKey(all.get(3));
          events.members.faults.move(List.of(thief.host), 1);
          events.operators.takeOver(apart);
          events.members.settle();
          events.operators.changeKey(thief, false);
        });
  }

  @Test
  @Tag("system")
  void keyChangeOfAMemberThatHasForgottenIdsCausesNoGap() {
    requireEveryPromiseKept(
        1,
        events -> {
          Member member = events.members.machines.get(1);
          for (int i = 0; i < 30; i++) {
            events.workload.submit(10);
            events.members.run(Duration.ofSeconds(1));
          }
          events.operators.changeKey(member, false);
          events.members.run(Duration.ofSeconds(20));
        });
  }

  @Test
  @Tag("system")
  void memberThatChangesItsKeyAndStaysAwayStillHoldsRetentionBack() {
    requireEveryPromiseKept(
        1,
        events -> {
          Member member = events.members.machines.get(1);
          member.node().member.changeKey();
          events.members.stop(member);
          events.members.settle();
          events.workload.submit(10);
          for (int i = 0; i < 3; i++) {
            events.members.settle();
            events.members.pass(Duration.ofHours(1));
          }
        });
  }

  private static void failToChangeKey(MemberEvents events, Member member) {
    assertThatThrownBy(() -> events.operators.changeKey(member, true))
        .isInstanceOf(RefusedException.class);
  }

  private static Transcript requireEveryPromiseKept(int seed, Lifetime.MemberScript script) {
    Transcript transcript =
        Folders.inTemporary(root -> Lifetime.runWithMembers(seed, root, script));
    if (!transcript.broken().isEmpty()) {
      System.out.println(transcript);
    }
    assertThat(transcript.broken()).as("seed %d; the output has its history", seed).isEmpty();
    return transcript;
  }
}
