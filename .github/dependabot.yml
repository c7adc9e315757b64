version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      patches:
        update-types: [patch]
    ignore:
      # The artifacts are compiled against the oldest supported versions of these frameworks.
      - dependency-name: org.junit*
        update-types: [version-update:semver-major]
      - dependency-name: org.springframework.boot:*
        update-types: [version-update:semver-major, version-update:semver-minor]
      # Later lines do not accept the annotations that Testcontainers brings.
      - dependency-name: com.fasterxml.jackson:jackson-bom
        update-types: [version-update:semver-major, version-update:semver-minor]
      # TlsProviderTest needs Conscrypt 2.5, as pom.xml explains.
      - dependency-name: org.conscrypt:*
        update-types: [version-update:semver-major, version-update:semver-minor]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ['*']
