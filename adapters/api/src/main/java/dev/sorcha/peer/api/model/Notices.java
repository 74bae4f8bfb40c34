package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.model.InvitationJson.Invitation;
import dev.sorcha.peer.api.service.subscribers.SubscriberControl;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words the consequences of an operator's action, which the commands and the dashboard repeat. */
public final class Notices {

  public static final String RESTORED_AUTHORITY =
      "this authority was restored from a backup, so names given after the backup may be"
          + " unknown to it; before you pass this invitation on, make sure that no machine"
          + " has its name, because both would get the same topics";

  private Notices() {}

  public static String retiredKeys(String member) {
    return "the keys of " + member + " are retired; it must join again with this invitation";
  }

  public static String expiredRetries(int count) {
    return (count == 1 ? "1 message has" : count + " messages have")
        + " expired; an expired message stays rejected, unless the application accepts those";
  }

  public static List<String> ofMove(SubscriberControl.Moved move) {
    List<String> notices = new ArrayList<>();
    if (move.isPruned()) {
      notices.add(
          "the node has pruned earlier items, so the subscriber begins with the oldest stored one");
    }
    if (move.view().subscriber().acknowledged() > move.previous()) {
      notices.add(
          "this has passed over waiting items; to get them back, run 'sorcha-peer subscribers rewind %s --after %d'"
              .formatted(move.view().subscriber().name(), move.previous()));
    }
    return notices;
  }

  /** Returns a notice with this ending for each invitation that was open and is now withdrawn. */
  public static List<String> withdrawals(
      List<Invitation> before, List<Invitation> after, String ending) {
    Set<String> open =
        before.stream()
            .filter(it -> it.state().equals("open"))
            .map(Invitation::id)
            .collect(Collectors.toSet());
    return after.stream()
        .filter(it -> it.state().equals("withdrawn") && open.contains(it.id()))
        .map(it -> "the invitation for " + it.name() + usesLeft(it) + " is withdrawn, " + ending)
        .toList();
  }

  private static String usesLeft(Invitation invitation) {
    int left = invitation.uses() - invitation.members().size();
    return invitation.uses() == 1 ? "" : " (" + left + (left == 1 ? " use" : " uses") + " left)";
  }

  static List<String> ofRights(
      List<NetworkJson.RightsDifference> differences, List<Invitation> wider) {
    List<String> notices = new ArrayList<>();
    differences.forEach(it -> notices.add(it.name() + ": " + describe(it)));
    if (differences.stream().anyMatch(it -> !it.added().receive().isEmpty())) {
      notices.add("stored messages of the added topics will arrive too, including old commands");
    }
    for (Invitation invitation : wider) {
      NetworkJson.Rights granted = Objects.requireNonNull(invitation.rights());
      notices.add(
          "the open invitation for %s still grants more (receive %s; publish %s); end it with 'sorcha-peer network withdraw %s'"
              .formatted(
                  invitation.name(),
                  list(granted.receive()),
                  list(granted.publish()),
                  invitation.id()));
    }
    return notices;
  }

  private static String list(List<String> patterns) {
    return patterns.isEmpty() ? "-" : String.join(",", patterns);
  }

  private static String describe(NetworkJson.RightsDifference difference) {
    String text =
        Stream.of(
                describe("receive", difference.added().receive(), difference.removed().receive()),
                describe("publish", difference.added().publish(), difference.removed().publish()))
            .filter(it -> !it.isEmpty())
            .collect(Collectors.joining("; "));
    return text.isEmpty() ? "unchanged" : text;
  }

  private static String describe(String right, List<String> added, List<String> removed) {
    StringJoiner text = new StringJoiner(" ", right + " ", "").setEmptyValue("");
    added.forEach(pattern -> text.add("+" + pattern));
    removed.forEach(pattern -> text.add("-" + pattern));
    return text.toString();
  }
}
