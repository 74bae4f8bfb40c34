<configuration>
  <!-- Logback would report that this file hides the one of tests/support. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <!-- Tests are quiet; ArchUnit alone would write thousands of debug lines. -->
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>WARN</level>
    </filter>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} - %msg%n</pattern>
    </encoder>
  </appender>
  <appender name="blamed" class="dev.sorcha.peer.test.HonestPeers"/>
  <!-- To meet a limit is logged as INFO. -->
  <logger name="dev.sorcha.peer.node.metrics.EventLog" level="INFO">
    <appender-ref ref="blamed"/>
  </logger>
  <root level="WARN">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
