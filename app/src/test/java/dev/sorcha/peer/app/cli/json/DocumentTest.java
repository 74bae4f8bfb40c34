package dev.sorcha.peer.app.cli.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.api.model.RequestJson;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that commands can read the responses of older and newer nodes. */
final class DocumentTest {

  record Item(String name, long size) {}

  record Page(
      String title,
      int total,
      double share,
      boolean open,
      @Nullable Long next,
      @Nullable Item first,
      List<Item> items,
      Map<String, String> labels) {}

  private static Document<Page> page(String json) {
    return Document.parse(json.getBytes(UTF_8), Page.class);
  }

  @Test
  void readsEveryKindOfMember() {
    Document<Page> page =
        page(
            """
            {"title":"t","total":2,"share":0.5,"open":true,"next":9000000000,
             "first":{"name":"a","size":1},"items":[{"name":"b","size":2}],"labels":{"k":"v"}}
            """);

    assertThat(page.value())
        .isEqualTo(
            new Page(
                "t",
                2,
                0.5,
                true,
                9_000_000_000L,
                new Item("a", 1),
                List.of(new Item("b", 2)),
                Map.of("k", "v")));
  }

  @Test
  void missingAndNullMembersAreEmpty() {
    Page empty = new Page("", 0, 0, false, null, null, List.of(), Map.of());

    assertThat(page("{}").value()).isEqualTo(empty);
    assertThat(
            page("{\"title\":null,\"total\":null,\"next\":null,\"first\":null,\"items\":null}")
                .value())
        .isEqualTo(empty);
  }

  @Test
  void unknownMembersAreIgnoredButStayInTheJson() {
    Document<Page> page = page("{\"new\":[1],\"items\":[{\"colour\":\"red\",\"name\":\"b\"}]}");

    Document<Item> item = page.elements("items", Item.class).getFirst();

    assertThat(item.value()).isEqualTo(new Item("b", 0));
    assertThat(CliJson.text(item.json())).isEqualTo("{\"colour\":\"red\",\"name\":\"b\"}");
  }

  @Test
  void memberOfAnotherTypeIsNamed() {
    assertThatThrownBy(page("{\"total\":[]}")::value)
        .isInstanceOf(Document.Mismatch.class)
        .hasMessageContaining("total");
  }

  @Test
  void zeroAndFalseAreToldFromAMissingMember() {
    assertThat(page("{}").has("total")).isFalse();
    assertThat(page("{\"total\":null}").has("total")).isFalse();
    assertThat(page("{\"total\":0}").has("total")).isTrue();
    assertThat(page("{\"open\":false}").has("open")).isTrue();
  }

  @Test
  void aRequestLeavesOutNullMembers() {
    assertThat(
            CliJson.request(
                new RequestJson.InviteRequest(
                    "a\"b", null, 60L, null, List.of("h:1"), "ada", null, null, null)))
        .isEqualTo("{\"name\":\"a\\\"b\",\"seconds\":60,\"addresses\":[\"h:1\"],\"by\":\"ada\"}");
  }
}
