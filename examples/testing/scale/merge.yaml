# Puts the shards together once the Job has completed. The container named files stays, so
# that the report can be copied out of the volume.
apiVersion: v1
kind: Pod
metadata:
  name: simrun-merge
spec:
  restartPolicy: Never
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: merge
      image: registry.example.com/simrun:1
      args: [merge, -out, /work/report, -q, /work/shards]
      resources:
        requests: {cpu: "1", memory: 256Mi}
        limits: {cpu: "1", memory: 256Mi}
      securityContext: &least
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: work, mountPath: /work}
    - name: files
      image: busybox:1.37
      command: [sleep, "3600"]
      securityContext: *least
      volumeMounts:
        - {name: work, mountPath: /work, readOnly: true}
  volumes:
    - name: work
      persistentVolumeClaim: {claimName: simrun}
