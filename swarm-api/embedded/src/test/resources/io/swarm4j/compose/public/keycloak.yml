version: "3.8"
services:
  keycloak:
    image: quay.io/keycloak/keycloak:25.0
    command: ["start", "--optimized"]
    environment:
      KC_HOSTNAME: "https://auth.${DOMAIN:-example.org}"
      KEYCLOAK_ADMIN_PASSWORD_FILE: /run/secrets/admin
    secrets: [admin]
    healthcheck:
      test:
        - CMD-SHELL
        - 'exec 3<>/dev/tcp/127.0.0.1/9000; echo -e "GET /health/ready HTTP/1.1\r\nhost: x\r\n\r\n" >&3; grep UP <&3'
      start_period: 90s
    labels:
      org.example.team: identity
    deploy:
      replicas: 2
      labels:
        com.example.route: "PathPrefix(`/auth`)"
secrets:
  admin:
    external:
      name: keycloak_admin
