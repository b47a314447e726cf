# Runs a campaign as a Kubernetes Indexed Job (1.29 or later). Set `image` in both Jobs to an image
# of your own that has redeliver's Debian package and your story files. Then:
#
#   kubectl apply -f kubernetes.yaml
#   kubectl wait --for=condition=complete --timeout=24h job/campaign
#   kubectl patch job/campaign-merge --patch '{"spec": {"suspend": false}}'
#   kubectl logs --follow --pod-running-timeout=10m job/campaign-merge
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: campaign
spec:
  # A replacement pod may start on another node, and continues the journal from there.
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: campaign
spec:
  completionMode: Indexed
  completions: 32 # The number of shards. Keep it equal to the N in `--shard` below.
  parallelism: 8
  backoffLimitPerIndex: 3
  # Two pods must never write the same journal.
  podReplacementPolicy: Failed
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
      # Exit code 64 is a mistake in the command or the story, which a retry does not fix.
      - action: FailJob
        onExitCodes:
          operator: In
          values: [64]
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: shard
          image: my-campaign:1
          command:
            - sh
            - -c
            # Kubernetes counts from 0, and redeliver from 1.
            - >-
              exec redeliver run standard --seeds 10000000 --jobs 4
              --shard "$((JOB_COMPLETION_INDEX + 1))/32" --out /campaign/shards
          resources:
            requests: {cpu: 4, memory: 1Gi}
          volumeMounts:
            - {name: campaign, mountPath: /campaign}
      volumes:
        - name: campaign
          persistentVolumeClaim: {claimName: campaign}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: campaign-merge
spec:
  suspend: true
  # The exit code is the verdict, so a retry would fail in the same way.
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: merge
          image: my-campaign:1
          command: [redeliver, merge, /campaign/shards, --out, /campaign/report]
          volumeMounts:
            - {name: campaign, mountPath: /campaign}
      volumes:
        - name: campaign
          persistentVolumeClaim: {claimName: campaign}
