# Eight pods run a share of the seeds each, and keep what they did on one volume. A pod
# that is evicted or killed is replaced, and the new one goes on from there.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: simrun
spec:
  accessModes: [ReadWriteMany] # ReadWriteOnce, if all pods may run on one node
  resources:
    requests:
      storage: 1Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: simrun
spec:
  completionMode: Indexed
  completions: 8 # as JOB_COMPLETIONS below
  parallelism: 8
  backoffLimitPerIndex: 5
  podFailurePolicy:
    rules:
      - action: FailJob # bad arguments do not get better
        onExitCodes: {containerName: simrun, operator: In, values: [254]}
      - action: Ignore # an evicted pod is no failure
        onPodConditions: [{type: DisruptionTarget}]
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: simrun
          image: registry.example.com/simrun:1
          args: [-scenario, all, -seeds, "10000", -out, /work/shards, -q]
          env:
            - name: JOB_COMPLETIONS # Kubernetes itself sets JOB_COMPLETION_INDEX
              value: "8"
          resources:
            requests: {cpu: "1", memory: 256Mi}
            limits: {cpu: "1", memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: work, mountPath: /work}
      volumes:
        - name: work
          persistentVolumeClaim: {claimName: simrun}
