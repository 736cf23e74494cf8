<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>worker</artifactId>
  <version>1</version>

  <properties>
    <redisson.version>4.9.0</redisson.version> <!-- or -Dredisson.version=2.2.12 -->
    <other>redisson-2.2.12</other> <!-- the folder for another Redisson -->
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.redisson</groupId>
      <artifactId>redisson</artifactId>
      <version>${redisson.version}</version>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>old</id>
      <activation>
        <property>
          <name>redisson.version</name>
          <value>2.2.12</value>
        </property>
      </activation>
      <properties>
        <other>current</other>
      </properties>
    </profile>
  </profiles>

  <!-- mvn compile puts all that java needs into target/VERSION. -->
  <build>
    <sourceDirectory>.</sourceDirectory>
    <outputDirectory>target/${redisson.version}</outputDirectory>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <excludes>
            <exclude>${other}/**</exclude>
          </excludes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <phase>compile</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>target/${redisson.version}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
