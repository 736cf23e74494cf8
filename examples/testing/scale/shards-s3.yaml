# As shards.yaml, without a volume that all pods can write to: each pod copies its shard to
# an S3 bucket, or to any store that speaks its protocol.
apiVersion: batch/v1
kind: Job
metadata:
  name: simrun
spec:
  completionMode: Indexed
  completions: 8 # as JOB_COMPLETIONS below
  parallelism: 8
  backoffLimit: 40
  template:
    spec:
      restartPolicy: OnFailure # the folder outlives a container that is killed, not its pod
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: simrun
          image: registry.example.com/simrun:1
          args: [-scenario, all, -seeds, "10000", -out, /work/shards, -q]
          env:
            - name: JOB_COMPLETIONS # Kubernetes itself sets JOB_COMPLETION_INDEX
              value: "8"
          resources:
            requests: {cpu: "1", memory: 256Mi}
            limits: {cpu: "1", memory: 256Mi}
          securityContext: &least
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: work, mountPath: /work}
      containers:
        - name: upload
          image: amazon/aws-cli:2.22.0
          args: [s3, cp, --recursive, /work/shards, "s3://my-bucket/simrun/shards"]
          env:
            - {name: HOME, value: /work}
            # - {name: AWS_ENDPOINT_URL, value: "https://minio.example.com"}
          envFrom:
            - secretRef: {name: simrun-s3} # AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_DEFAULT_REGION
          securityContext: *least
          volumeMounts:
            - {name: work, mountPath: /work}
      volumes:
        - name: work
          emptyDir: {}
