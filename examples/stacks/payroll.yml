# An application whose image has the tags 1, 2 and 3. Change the tag and deploy again to watch a rolling update.
version: "3.8"

services:
  pay:
    image: swarm4j/payroll:1
    ports:
      - "8000:3000"
    deploy:
      replicas: 5
      update_config: {parallelism: 2, delay: 2s, failure_action: rollback}
