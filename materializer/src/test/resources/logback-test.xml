<configuration>
  <!-- Under `mvn test` the class path has this file of the module log too, and Logback would warn at length. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <root level="off">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
