package dev.sorcha.peer.api.http.network;

import static dev.sorcha.peer.api.http.network.NetworkRequests.bad;
import static dev.sorcha.peer.api.http.network.NetworkRequests.orRefuse;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.model.InvitationJson;
import dev.sorcha.peer.api.model.Notices;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.base.facts.InvitationStatus;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.model.PeerAddress;
import io.javalin.http.Context;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Routes that list, make and withdraw the invitations of a private network. */
public final class InvitationRoutes {

  private static final Duration MAX_VALIDITY = Duration.ofDays(30);
  private static final Duration DEFAULT_VALIDITY = Duration.ofHours(1);

  private final Admin admin;

  public InvitationRoutes(Services services) {
    this.admin = services.admin();
  }

  public void list(Context ctx) {
    respond(ctx, admin.network().invitations());
  }

  public void invite(Context ctx) throws IOException {
    JsonBody asked =
        JsonBody.read(
            ctx,
            NetworkRequests.MAX_BYTES_WITH_RIGHTS,
            "{\"name\":\"lab-2\",\"role\":\"full\",\"seconds\":3600}",
            "name",
            "role",
            "seconds",
            "uses",
            "addresses",
            "receive",
            "publish",
            "by",
            "replace");
    String name = JsonBody.required("name", asked.text("name")).strip();
    String role = asked.text("role").orElse("full");
    boolean isLeaf = role.equals(Member.LEAF);
    if (!role.equals("full") && !role.equals("read-only") && !isLeaf) {
      throw bad("role: '" + role + "' (expected: full, read-only or leaf)");
    }
    if (isLeaf != NetworkRequests.hasRights(asked)) {
      throw bad(
          isLeaf
              ? "a leaf needs topics (expected: receive, publish or both)"
              : "receive and publish limit only a new leaf (expected: the role leaf)");
    }
    int seconds =
        positive(asked, "seconds", DEFAULT_VALIDITY.toSeconds(), MAX_VALIDITY.toSeconds());
    int uses = positive(asked, "uses", 1, InvitationStatus.MAX_USES);
    String by = NetworkRequests.by(asked.text("by"));
    List<PeerAddress> addresses = NetworkRequests.addresses(asked);
    boolean readOnly = role.equals("read-only");
    Duration valid = Duration.ofSeconds(seconds);
    List<InvitationJson.Invitation> before = all();
    List<String> notices = new ArrayList<>();
    if (asked.flag("replace").orElse(false)) {
      if (uses != 1 || asked.text("role").isPresent()) {
        throw bad(
            "replace: it admits one node in the member's role (expected: no uses and no role)");
      }
      var made = orRefuse(() -> admin.network().inviteReplacement(name, valid, addresses, by));
      notices.add(Notices.retiredKeys(made.name()));
      notices.addAll(
          Notices.withdrawals(
              before,
              all(),
              "because the old machine may know it; issue a new one if you need it"));
      HttpListener.json(
          ctx,
          200,
          new InvitationJson.Invited(
              "invitation/v1", made.name(), made.role(), seconds, made.line(), 1, null, notices));
      return;
    }
    Long restoredAt = InvitationJson.Invited.millis(admin.network().recentRestore());
    String line =
        orRefuse(() ->
            isLeaf
                ? admin
                    .network()
                    .inviteLeaves(name, NetworkRequests.rights(asked), uses, valid, addresses, by)
                : admin.network().invite(name, readOnly, uses, valid, addresses, by));
    notices.addAll(Notices.withdrawals(before, all(), "because the new one replaces it"));
    if (restoredAt != null) {
      notices.add(Notices.RESTORED_AUTHORITY);
    }
    HttpListener.json(
        ctx,
        200,
        new InvitationJson.Invited(
            "invitation/v1", name, role, seconds, line, uses, restoredAt, notices));
  }

  private List<InvitationJson.Invitation> all() {
    return InvitationJson.Invitation.allOf(admin.network().invitations());
  }

  private static int positive(JsonBody body, String member, long byDefault, long max) {
    long value = body.number(member).orElse(byDefault);
    if (value < 1 || value > max) {
      throw bad(member + ": " + value + " (expected: 1.." + max + ")");
    }
    return Math.toIntExact(value);
  }

  public void withdraw(Context ctx) throws IOException {
    String by = NetworkRequests.by(ctx);
    respond(ctx, orRefuse(() -> admin.network().withdraw(ctx.pathParam("invitation"), by)));
  }

  private static void respond(Context ctx, List<InvitationStatus> statuses) {
    List<InvitationJson.Invitation> invitations = InvitationJson.Invitation.allOf(statuses);
    HttpListener.json(ctx, 200, new InvitationJson.Invitations("invitations/v1", invitations));
  }
}
