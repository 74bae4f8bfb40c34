<configuration>
  <!-- Of the program sorcha-peer. Logback does not find this file by itself, so an application's log stays its own. -->

  <!-- Logback's own messages do not concern an operator. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

  <conversionRule conversionWord="text" class="dev.sorcha.peer.app.LogMessage"/>
  <conversionRule conversionWord="cause" class="dev.sorcha.peer.app.LogCause"/>

  <!-- Standard output is for data; messages go beside it. -->
  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %text %kvp%cause%n</pattern>
    </encoder>
  </appender>

  <!-- For programs: an object on a line. Times are Unix milliseconds; kvpList has what belongs to an event. -->
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withMDC>false</withMDC>
      <withMarkers>false</withMarkers>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withFormattedMessage>true</withFormattedMessage>
    </encoder>
  </appender>

  <!-- LogSetup has checked the word. -->
  <logger name="dev.sorcha" level="${SORCHA_PEER_LOG:-INFO}"/>
  <!-- Reports streams of links that die with a stack trace; the node reports the peer. -->
  <logger name="io.grpc.netty" level="OFF"/>
  <!-- Reports a request that was cut off at the end with a stack trace; we say it in one line. -->
  <logger name="io.javalin.Javalin" level="OFF"/>
  <!-- Says every batch that a collector does not take; we say it once. -->
  <logger name="io.opentelemetry.exporter" level="OFF"/>
  <!-- Warns that the node names its instance by its own ID. -->
  <logger name="io.opentelemetry.sdk.resources" level="ERROR"/>
  <!-- Libraries, among them io.grpc, io.netty, io.javalin and org.eclipse.jetty. -->
  <root level="WARN">
    <appender-ref ref="${SORCHA_PEER_LOG_FORMAT:-text}"/>
  </root>
</configuration>
