version: "3.7"
services:
  jenkins:
    image: jenkins/jenkins:lts-jdk17
    ports: ["${JENKINS_PORT-8083}:8080", "50000:50000"]
    environment:
      JAVA_OPTS: "-Djenkins.install.runSetupWizard=false -Duser.timezone=Europe/Vienna"
    volumes: ["home:/var/jenkins_home"]
    secrets:
      - source: jenkins_user
        target: jenkins-user
        mode: 0400
    deploy:
      restart_policy: {condition: any, delay: 5s}
  agent:
    image: jenkins/inbound-agent
    environment: [JENKINS_URL=http://jenkins:8080, "JENKINS_SECRET=${AGENT_SECRET}"]
    deploy:
      mode: global
      placement: {constraints: ["node.labels.ci != false"]}
volumes: {home: {external: false}}
secrets:
  jenkins_user: {external: true, name: jenkins-user-v2}
