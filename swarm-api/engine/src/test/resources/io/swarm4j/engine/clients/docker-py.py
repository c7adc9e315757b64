"""A swarm's life by way of docker-py: python3 docker-py.py DOCKER_HOST"""
import sys
import time

import docker
from docker.types import ServiceMode

client = docker.DockerClient(base_url=sys.argv[1], version="auto")
OF_SHOP = {"com.docker.stack.namespace": "shop"}


def show_nodes():
    for node in sorted(client.nodes.list(), key=lambda each: each.attrs["Description"]["Hostname"]):
        spec = node.attrs["Spec"]
        print("node", node.attrs["Description"]["Hostname"], spec["Role"], spec["Availability"], spec["Labels"].get("zone", "-"))


def running(name, count, env):
    while True:
        tasks = client.services.get(name).tasks(filters={"desired-state": "running"})
        up = [task for task in tasks if task["Status"]["State"] == "running" and task["Spec"]["ContainerSpec"]["Env"] == env]
        if len(up) == count:
            print("service", name, "runs", count, *env)
            return
        time.sleep(0.05)


show_nodes()
worker = client.nodes.list(filters={"role": "worker"})[0]
worker.update({"Role": "worker", "Availability": "pause", "Labels": {"zone": "a"}})
show_nodes()
worker.reload()
worker.update({"Role": "worker", "Availability": "active"})

web = client.services.create("app", name="web", mode=ServiceMode("replicated", 2), env=["A=1"])
running("web", 2, ["A=1"])
web.reload()
web.update(mode=ServiceMode("replicated", 3), env=["B=2"])
running("web", 3, ["B=2"])
web.remove()
try:
    client.services.get("web")
except docker.errors.NotFound:
    print("service web is gone")

network = client.networks.create("shop_net", driver="overlay", labels=OF_SHOP)
for part in ["api", "web"]:
    client.services.create("app", name="shop_" + part, labels=OF_SHOP, networks=["shop_net"])
parts = client.services.list(filters={"label": "com.docker.stack.namespace=shop"})
print("stack shop has", *sorted(part.name for part in parts))
for part in parts:
    part.remove()
network.remove()
print("networks left:", len(client.networks.list(names=["^shop_"])))

client.secrets.create(name="key", data=b"opensesame", labels={"a": "b"})
secret = client.secrets.list(filters={"name": "key"})[0]
print("secret", secret.name, *(f"{name}={value}" for name, value in secret.attrs["Spec"]["Labels"].items()))
secret.remove()
print("secrets left:", len(client.secrets.list()))
