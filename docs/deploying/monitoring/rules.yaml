# Prometheus rules for `hindsight watch --metrics`, scraped as the job `hindsight`.
groups:
  - name: nats-hindsight
    rules:
      - alert: NatsCriticalFinding
        expr: hindsight_finding{severity="critical"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.check }} on {{ $labels.subject }} in {{ $labels.system }}"
          description: "Run `hindsight analyze` on the recordings with `--finding {{ $labels.id }}`."
      - alert: NatsWarningFinding
        expr: hindsight_finding{severity="warning"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.check }} on {{ $labels.subject }} in {{ $labels.system }}"
          description: "Run `hindsight analyze` on the recordings with `--finding {{ $labels.id }}`."
      - alert: HindsightIncomplete
        expr: hindsight_complete == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Data of {{ $labels.system }} is missing, so findings may be missing too"
          description: "`hindsight inspect` on the recordings shows which requests went unanswered."
      # Raise the limit if epochs are more than three minutes apart.
      - alert: HindsightStale
        expr: time() - hindsight_last_epoch_seconds > 600
        labels:
          severity: warning
        annotations:
          summary: "No epoch of {{ $labels.system }} was recorded for ten minutes"
      - alert: HindsightDown
        expr: up{job="hindsight"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "`hindsight watch` at {{ $labels.instance }} does not answer"
