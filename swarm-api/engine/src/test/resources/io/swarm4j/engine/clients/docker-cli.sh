#!/usr/bin/env bash
# A swarm's life by way of the docker CLI, at DOCKER_HOST.
set -euo pipefail

show_nodes() {
  docker node ls -q | sort | xargs docker node inspect --format \
    'node {{.Description.Hostname}} {{.Spec.Role}} {{.Spec.Availability}} {{or (index .Spec.Labels "zone") "-"}}' | sort
}

running() { # SERVICE COUNT ENV
  local up
  until up=$(docker service ps -q --no-trunc --filter desired-state=running "$1" \
    | xargs -r docker inspect --format '{{.Status.State}} {{join .Spec.ContainerSpec.Env " "}}' | grep -c "^running $3\$") \
    && [[ $up == "$2" ]]; do sleep 0.05; done
  echo "service $1 runs $2 $3"
}

show_nodes
worker=$(docker node ls -q --filter role=worker)
docker node update --availability pause --label-add zone=a "$worker" > /dev/null
show_nodes
docker node update --availability active --label-rm zone "$worker" > /dev/null

docker service create -q --name web --no-resolve-image --replicas 2 --env A=1 app > /dev/null
running web 2 A=1
docker service update -q --no-resolve-image --replicas 3 --env-rm A --env-add B=2 web > /dev/null
running web 3 B=2
docker service rm web > /dev/null
docker service inspect web > /dev/null 2>&1 || echo "service web is gone"

stack='{"version": "3.8", "services": {"api": {"image": "app", "networks": ["net"]}, "web": {"image": "app", "networks": ["net"]}},
  "networks": {"net": {}}}'
docker stack deploy --resolve-image never -c - shop <<< "$stack" > /dev/null 2>&1
echo "stack shop has" "$(docker stack services --format '{{.Name}}' shop | sort | xargs)"
docker stack rm shop > /dev/null
echo "networks left:" "$(docker network ls -q --filter name=^shop_ | wc -l)"

echo -n opensesame | docker secret create --label a=b key - > /dev/null
docker secret inspect --format 'secret {{.Spec.Name}}{{range $name, $value := .Spec.Labels}} {{$name}}={{$value}}{{end}}' key
docker secret rm key > /dev/null
echo "secrets left:" "$(docker secret ls -q | wc -l)"
