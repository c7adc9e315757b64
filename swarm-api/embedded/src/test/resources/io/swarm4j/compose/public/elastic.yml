version: "3.8"
x-elastic: &elastic
  image: docker.elastic.co/elasticsearch/elasticsearch:${STACK_VERSION:-8.14.1}
  ulimits: { memlock: { soft: -1, hard: -1 } }
  networks: { elastic: { aliases: [es] } }
services:
  es01:
    <<: *elastic
    environment: &es-env
      cluster.name: docker-cluster
      discovery.seed_hosts: es02
      cluster.initial_master_nodes: es01,es02
      bootstrap.memory_lock: "true"
      ES_JAVA_OPTS: "-Xms512m -Xmx512m"
      node.name: es01
    cap_add: [IPC_LOCK]
    volumes: [ "es01:/usr/share/elasticsearch/data" ]
    deploy:
      endpoint_mode: dnsrr
      resources: { limits: { cpus: '1.50', memory: 1gb } }
  es02:
    <<: *elastic
    environment:
      <<: *es-env
      node.name: es02
      discovery.seed_hosts: es01
    volumes: [ "es02:/usr/share/elasticsearch/data" ]
  kibana:
    image: docker.elastic.co/kibana/kibana:${STACK_VERSION:-8.14.1}
    ports: [ 5601:5601 ]
    environment:
      ELASTICSEARCH_HOSTS: '["http://es01:9200","http://es02:9200"]'
      SERVER_PUBLICBASEURL: http://localhost:5601
    networks: [ elastic ]
    depends_on: [ es01, es02 ]
  logstash:
    image: docker.elastic.co/logstash/logstash:${STACK_VERSION:-8.14.1}
    networks: [ elastic ]
    ports:
      - "5044:5044"
      - "50000:50000/tcp"
      - "50000:50000/udp"
volumes: { es01: { driver: local }, es02: { driver: local } }
networks: { elastic: { driver: overlay } }
