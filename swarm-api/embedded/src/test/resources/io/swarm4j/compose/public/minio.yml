version: '3.7'
x-minio-common: &minio-common
  image: quay.io/minio/minio
  command: server --console-address ":9001" http://minio{1...4}/data{1...2}
  healthcheck:
    test: ["CMD", "mc", "ready", "local"]
    interval: 5s
    timeout: 5s
    retries: 5
services:
  minio1:
    <<: *minio-common
    hostname: minio1
    volumes: [data1-1:/data1, data1-2:/data2]
    deploy: {placement: {constraints: [node.labels.minio1==true]}}
  minio2:
    <<: *minio-common
    hostname: minio2
    volumes: [data2-1:/data1, data2-2:/data2]
  nginx:
    image: nginx:1.27-alpine
    configs: [{source: nginx, target: /etc/nginx/nginx.conf}]
    ports: ["9000:9000", "9001:9001"]
    depends_on: [minio1, minio2]
configs: {nginx: {file: ./files/rabbitmq.conf}}
volumes: {data1-1: , data1-2: , data2-1: , data2-2: }
