# Stands for healthcheck.sh of the image mariadb. The server accepts TCP connections only when it is initialized, so a ping
# answers all of that script's tests for a single server.
# Arguments: the program mariadb-admin, and arguments that are ignored.
exec "$1" --no-defaults --protocol=tcp -h "$SWARM_TASK_ADDRESS" -P "$(machine_port "${MYSQL_TCP_PORT:-3306}")" --silent ping
