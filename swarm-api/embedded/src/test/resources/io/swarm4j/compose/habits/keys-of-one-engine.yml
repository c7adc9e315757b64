# warning: domainname
# warning: security_opt
# warning: shm_size
# warning: userns_mode
# warning: pid
# warning: ipc
# warning: cgroup_parent
# warning: mac_address
# warning: network_mode
# warning: external_links
services:
  written:
    image: bakery/oven:4
    domainname: bakery.example.org
    security_opt: ["label:disable"]
    shm_size: 128m
    userns_mode: host
    pid: host
    ipc: host
    cgroup_parent: ovens
    mac_address: "02:00:00:00:00:07"
    network_mode: bridge
    external_links: [old-mill]
  meant:
    image: bakery/oven:4
