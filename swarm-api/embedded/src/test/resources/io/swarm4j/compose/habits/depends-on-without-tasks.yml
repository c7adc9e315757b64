# warning: written.depends_on: service
# warning: meant.depends_on: service
services:
  written:
    image: bakery/oven:4
    depends_on: [survey]
  meant:
    image: bakery/oven:4
    depends_on: {survey: {condition: service_started}}
  survey: {image: bakery/survey, deploy: {replicas: 0}}
