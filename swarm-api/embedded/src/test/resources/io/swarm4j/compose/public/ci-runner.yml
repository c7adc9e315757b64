version: "3.4"
services:
  runner:
    image: gitlab/gitlab-runner:alpine
    privileged: true
    restart: always
    security_opt:
      - seccomp:unconfined
    environment:
      - DOCKER_HOST=tcp://dind:2375
      - REGISTRATION_TOKEN
    tmpfs:
      - /builds:exec,size=2g,mode=1777
    volumes:
      - type: bind
        source: /srv/runner/config
        target: /etc/gitlab-runner
        bind:
          propagation: rprivate
    deploy:
      mode: global
      restart_policy:
        condition: on-failure
        delay: 5s
        max_attempts: 3
        window: 120s
      update_config: {parallelism: 1, delay: 10s, order: stop-first}
  dind:
    image: docker:27-dind
    privileged: true
    command: [dockerd, --host=tcp://0.0.0.0:2375, --tls=false]
    ulimits:
      nproc: 65535
      nofile: {soft: 20000, hard: 40000}
