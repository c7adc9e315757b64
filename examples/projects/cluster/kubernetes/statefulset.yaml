apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop-members
  replicas: 3
  podManagementPolicy: Parallel    # the cluster forms only when all three have started
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001                               # lets that user write to a new volume
        fsGroupChangePolicy: OnRootMismatch          # keeps the key files private at later starts
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname        # two pods on one node would fail together
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {app: shop}
      containers:
        - name: shop
          image: registry.example.com/shop:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 250m, memory: 768Mi}
            limits: {memory: 768Mi}                  # a CPU limit could delay heartbeats
          env:
            - {name: EXPECTED_MEMBERS, value: "3"}   # must equal replicas
            - {name: SPRING_PROFILES_ACTIVE, value: kubernetes}
            - name: JAVA_TOOL_OPTIONS                # the JVM would cache old addresses for 30 s
              value: -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1 -XX:+ExitOnOutOfMemoryError
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: shop-cluster, key: secret}}
          startupProbe:                              # allows ten minutes for the start
            tcpSocket: {port: 8080}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: 8080}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: 8080}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/shop}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
