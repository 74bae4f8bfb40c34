package dev.sorcha.peer.net.peerport.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** HTTPS_PROXY and NO_PROXY in the forms that curl accepts. */
final class WebProxyTest {

  private final List<String> warnings = new ArrayList<>();

  private Optional<WebProxy> of(Map<String, String> environment) {
    return WebProxy.of(environment, warnings::add);
  }

  @ParameterizedTest
  @CsvSource({
    "proxy.corp:3128,                      http://proxy.corp:3128,   '', ''",
    "http://proxy.corp,                    http://proxy.corp:80,     '', ''",
    "HTTP://proxy.corp:3128/,              http://proxy.corp:3128,   '', ''",
    "https://proxy.corp,                   https://proxy.corp:443,   '', ''",
    "socks4://10.0.0.1,                    socks4://10.0.0.1:1080,   '', ''",
    "socks4a://proxy.corp:99,              socks4a://proxy.corp:99,  '', ''",
    "socks5://proxy.corp,                  socks5://proxy.corp:1080, '', ''",
    "socks5h://127.0.0.1:1080,             socks5h://127.0.0.1:1080, '', ''",
    "http://my_proxy_1:3128,               http://my_proxy_1:3128,   '', ''",
    "http://[2001:db8::1]:3128,            http://[2001:db8::1]:3128,'', ''",
    "http://alice@proxy:3128,              http://proxy:3128,        alice, ''",
    "alice:secret@proxy:3128,              http://proxy:3128,        alice, secret",
    "http://alice:S3cret^pw@proxy:3128,    http://proxy:3128,        alice, S3cret^pw",
    "http://alice:p@ss:w/rd%21@proxy:3128, http://proxy:3128,        alice, p@ss:w/rd!",
    "http://al%40corp:100%@proxy:3128,     http://proxy:3128,        al@corp, 100%",
    "http://a+b:c+d@proxy:3128,            http://proxy:3128,        a+b, c+d"
  })
  void readsEveryFormOfCurl(String given, String shown, String user, String password) {
    WebProxy proxy = of(Map.of("HTTPS_PROXY", given)).orElseThrow();
    assertThat(proxy).hasToString(shown);
    assertThat(proxy.user()).isEqualTo(user);
    assertThat(proxy.password()).isEqualTo(password);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ftp://alice:geheim@proxy:21",
        "http://alice:geheim@",
        "http://alice:geheim@proxy:99999",
        "http://alice:geheim@proxy:0",
        "http://alice:geheim@two hosts:80",
        "://geheim"
      })
  void warnsOfAnUnusableValueWithoutShowingIt(String given) {
    assertThat(of(Map.of("HTTPS_PROXY", given))).isEmpty();
    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("HTTPS_PROXY names no usable proxy")
        .doesNotContain("geheim", "alice");
  }

  @Test
  void emptyVariableDoesNotHideTheOtherCase() {
    assertThat(of(Map.of("HTTPS_PROXY", " ", "https_proxy", "proxy:1"))).isPresent();
    assertThat(of(Map.of("HTTPS_PROXY", "", "https_proxy", ""))).isEmpty();
    assertThat(of(Map.of())).isEmpty();
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/8,             10.1.2.3,          5001, true",
    "10.0.0.0/8,             11.1.2.3,          5001, false",
    "10.1.2.0/23,            10.1.3.255,        5001, true",
    "fd00::/8,               fd12::1,           5001, true",
    "[fd00::]/8,             fe00::1,           5001, false",
    "*,                      example.org,       5001, true",
    "example.org,            example.org,       5001, true",
    "example.org,            A.Example.ORG.,    5001, true",
    "example.org,            anexample.org,     5001, false",
    ".corp,                  peer.corp,         5001, true",
    "*.corp,                 peer.corp,         5001, true",
    "peer.corp:5001,         peer.corp,         5001, true",
    "peer.corp:443,          peer.corp,         5001, false",
    "192.0.2.7,              192.0.2.7,         5001, true",
    "192.0.2.7:5001,         192.0.2.7,         5001, true",
    "2001:db8::1,            2001:db8:0:0::1,   5001, true",
    "[2001:db8::1]:5001,     2001:db8::1,       5001, true",
    "[2001:db8::1]:443,      2001:db8::1,       5001, false",
    "'a.org b.org,c.org',    b.org,             5001, true",
    "10.0.0.0/99,            10.0.0.1,          5001, false",
    "'',                     127.0.0.1,         5001, true",
    "'',                     127.1.2.3,         5001, true",
    "'',                     localhost,         5001, true",
    "'',                     ::1,               5001, true",
    "'',                     192.0.2.7,         5001, false"
  })
  void targetsOfNoProxyAreReachedWithoutIt(String except, String host, int port, boolean direct) {
    WebProxy proxy = of(Map.of("https_proxy", "proxy:3128", "no_proxy", except)).orElseThrow();
    assertThat(proxy.serves(host, port)).isEqualTo(!direct);
  }
}
