package dev.sorcha.peer.net.address;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.FuzzTarget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Answers of a UPnP router: to the search, its description, and to calls. No URL leaves it. */
public final class UpnpAnswers implements FuzzTarget {

  private static final InetAddress ROUTER = InetAddress.ofLiteral("192.0.2.1");

  @Override
  public List<byte[]> examples() {
    return Stream.of(
            "HTTP/1.1 200 OK\r\nST: x\r\nLocation: http://192.0.2.1:5000/root.xml\r\n\r\n",
            "<?xml version=\"1.0\"?><root><URLBase>http://192.0.2.1:80/</URLBase><device><service>"
                + "<serviceType>urn:schemas-upnp-org:service:WANIPConnection:1</serviceType>"
                + "<controlURL>/ctl?x</controlURL></service></device></root>",
            "<s:Envelope><s:Body><NewExternalIPAddress>44.7.7.7</NewExternalIPAddress></s:Body>"
                + "</s:Envelope>",
            "<s:Envelope><NewInternalClient>10.0.0.7</NewInternalClient><NewInternalPort>5001"
                + "</NewInternalPort><NewLeaseDuration>3600</NewLeaseDuration></s:Envelope>",
            "<s:Fault><errorCode>725</errorCode><errorDescription>Only permanent"
                + "</errorDescription></s:Fault>")
        .map(text -> text.getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  @Override
  public void check(byte[] input) throws Exception {
    Ssdp.location(new String(input, StandardCharsets.US_ASCII))
        .flatMap(text -> Ssdp.at(text, ROUTER))
        .ifPresent(UpnpAnswers::leadsToTheRouter);
    Xml told;
    try {
      told = Soap.read(new BoundedHttp.Answer(200, ByteBuffer.wrap(input)));
    } catch (IOException refused) {
      assertThat(refused.getMessage()).isNotBlank();
      return;
    }
    Gateway gateway = new Gateway(ROUTER, InetAddress.ofLiteral("192.0.2.2"));
    new Upnp(gateway, Ssdp.PORT, 5001)
        .connections(URI.create("http://192.0.2.1/root.xml"), told)
        .forEach(one -> leadsToTheRouter(one.at()));
    Upnp.entry(told)
        .ifPresent(entry -> {
          assertThat(entry.port()).isNotNegative();
          assertThat(entry.lease().isNegative()).isFalse();
        });
    try {
      assertThat(Upnp.outside(told).isAnyLocalAddress()).isFalse();
    } catch (IOException none) {
      assertThat(none.getMessage()).isNotBlank();
    }
  }

  private static void leadsToTheRouter(URI at) {
    assertThat(at.getScheme()).isEqualToIgnoringCase("http");
    assertThat(InetAddress.ofLiteral(at.getHost())).isEqualTo(ROUTER);
    assertThat(at.getPort()).isBetween(-1, 65_535);
    assertThat(at.getRawAuthority()).doesNotContain("@");
  }
}
