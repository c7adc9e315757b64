apiVersion: v1
kind: Service
metadata:
  name: shop-members               # the members find each other through this name
spec:
  clusterIP: None
  publishNotReadyAddresses: true   # members must find each other before they are ready
  selector: {app: shop}
  ports:
    - {name: swarm, port: 2377}
---
apiVersion: v1
kind: Service
metadata:
  name: shop                       # the clients of the application use this name
spec:
  selector: {app: shop}
  ports:
    - {name: http, port: 80, targetPort: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1                # lets node maintenance evict one ready pod at a time
  selector:
    matchLabels: {app: shop}
