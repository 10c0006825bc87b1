# Example alerts for the job "vouchsafe". docs/operate/monitor.md describes the metrics.
groups:
  - name: vouchsafe
    rules:
      - alert: VouchsafeDown
        expr: up{job="vouchsafe"} == 0
        for: 2m
        annotations:
          summary: "{{ $labels.instance }} does not answer. Start it again and read its log."
      - alert: VouchsafeNoSpareValidator
        expr: max(vouchsafe_spare_validators) < 1
        for: 2m
        annotations:
          summary: "The network has stopped, or stops with the next failure. Start the missing validators."
      - alert: VouchsafeValidatorLags
        expr: vouchsafe_lag_blocks > 20
        for: 10m
        annotations:
          summary: "{{ $labels.home }} is behind. Check its disk and its connections."
      - alert: VouchsafeLedgerDamaged
        expr: vouchsafe_log_events_total{event="ledger-damaged"} > 0
        for: 0m
        annotations:
          summary: "{{ $labels.home }} found damage in its ledger. Check its disk."
      - alert: VouchsafeDiskNearlyFull
        expr: vouchsafe_disk_free_bytes < 2e9
        for: 10m
        annotations:
          summary: "{{ $labels.home }} has less than 2 GB free. Make room."
      - alert: VouchsafeErrors
        expr: rate(vouchsafe_requests_total{status=~"5.."}[5m]) > 0
        for: 10m
        annotations:
          summary: "{{ $labels.home }} keeps failing requests. Read its log."
