services:
  customer-notification-dispatcher-service: {image: dispatcher}
