# warning: write one of continue, pause
services:
  written:
    image: bakery/oven:4
    deploy: {rollback_config: {parallelism: 3, failure_action: rollback}}
  meant:
    image: bakery/oven:4
    deploy: {rollback_config: {parallelism: 3, failure_action: pause}}
