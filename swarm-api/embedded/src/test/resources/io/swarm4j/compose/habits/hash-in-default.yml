services:
  written:
    image: bakery/oven:4
    labels:
      door.users: "baker:${DOOR_HASH:-$apr1$q7Lm20bd$Zk3vWnEoQ1uRt8sYx5cJh.}"
  meant:
    image: bakery/oven:4
    labels:
      door.users: "baker:$$apr1$$q7Lm20bd$$Zk3vWnEoQ1uRt8sYx5cJh."
