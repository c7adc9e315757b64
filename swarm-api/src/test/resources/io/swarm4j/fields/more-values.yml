# Adds values that exclude those of full.yml, or that are the default there.
services:
  privileged:
    image: app:1
    privileged: true
    extra_hosts: ["twice:10.0.0.1", "twice:10.0.0.2"]
    healthcheck: {test: "true"}
    configs:
      - {source: conf, target: /etc/conf, x-on-change: signal}
    deploy:
      endpoint_mode: dnsrr
      x-on-disconnect: {policy: fence, after: 5m}
  stopped:
    image: app:1
    deploy:
      x-on-disconnect: {policy: stop, after: 5m}
  requested:
    image: app:1
    deploy:
      mode: replicated-job
      x-job: {on_request: true, required: [target], concurrent_runs: 2}
  scheduled:
    image: app:1
    deploy:
      mode: replicated-job
      x-job: {schedule: "0 * * * *", concurrency: replace}
  timed:
    image: app:1
    healthcheck: {interval: 7s, timeout: 7s, retries: 7, start_period: 7s, start_interval: 7s}
    networks:
      front: {driver_opts: {a: b}}
      inner: {}
    deploy:
      restart_policy: {delay: 7s}
      update_config: {failure_action: rollback, monitor: 7s, x-hold: {before: [requested]}}
networks:
  inner: {internal: true, enable_ipv6: true, driver: bridge, driver_opts: {a: b}}
