services:
  a: {image: server, ports: ["7000"], deploy: {restart_policy: {delay: 300ms}}}
  b: {image: server, ports: ["7000"], deploy: {restart_policy: {delay: 300ms}}}
  c: {image: server, ports: ["7000"], deploy: {restart_policy: {delay: 300ms}}}
