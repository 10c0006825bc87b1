# Example alerts for the job "vouchsafe". docs/operate/monitor.md describes the metrics.
groups:
  - name: vouchsafe
    rules:
      - alert: VouchsafeDown
        expr: up{job="vouchsafe"} == 0
        for: 2m
        annotations:
          summary: "{{ $labels.instance }} does not answer. Start it again and read its log."
      - alert: VouchsafeNotScraped
        expr: absent(up{job="vouchsafe"})
        for: 10m
        annotations:
          summary: "Prometheus has no target in the job vouchsafe, so the other alerts may stay silent. Check its scrape_configs."
      - alert: VouchsafeNoSpareValidator
        expr: max(vouchsafe_spare_validators) < 1
        for: 2m
        annotations:
          summary: "The network has stopped, or stops with the next failure. Start or repair the validators."
      - alert: VouchsafeTradingStopped
        expr: vouchsafe_trading_possible == 0
        for: 2m
        annotations:
          summary: "Trading has stopped. `vouchsafe network health` names the services to start or repair."
      - alert: VouchsafeTradingUnknown
        expr: vouchsafe_trading_possible == -1
        for: 1h
        annotations:
          summary: "Too few services confirm that they can work. `vouchsafe network health` names them."
      # A network of two companies never has one to spare.
      - alert: VouchsafeNoSpareCompany
        expr: vouchsafe_tolerates_company_failure == 0 and max_over_time(vouchsafe_tolerates_company_failure[7d]) == 1
        for: 15m
        annotations:
          summary: "The failure of a single company could now stop trading. Switch nothing off, and run `vouchsafe node status`."
      - alert: VouchsafeTransactionsWait
        expr: vouchsafe_finding{code="transactions-waiting"} == 1
        for: 1m
        annotations:
          summary: "Transactions wait for a block. Check the clocks, the load and the logs of all validators."
      - alert: VouchsafeServiceOffline
        expr: vouchsafe_finding{code=~"company-offline|service-offline"} == 1
        for: 5m
        annotations:
          summary: "A service of {{ or $labels.company $labels.instance }} does not answer. Start it, and switch nothing else off."
      - alert: VouchsafeUpdateNeeded
        expr: vouchsafe_finding{code="other-protocol"} == 1
        for: 5m
        annotations:
          summary: "A service of {{ or $labels.company $labels.instance }} runs a version that cannot work with ours. `vouchsafe node status` says who must update."
      - alert: VouchsafeNodeUnreachable
        expr: vouchsafe_finding{code="unreachable"} == 1
        for: 2m
        annotations:
          summary: "The others cannot connect to the node of {{ $labels.company }}. `vouchsafe node status` names the host and the port."
      - alert: VouchsafeClockWrong
        expr: vouchsafe_finding{code="clock"} == 1
        for: 2m
        annotations:
          summary: "A clock of {{ or $labels.company $labels.instance }} differs from the others. Turn on automatic time there."
      - alert: VouchsafeServiceBlocked
        expr: vouchsafe_finding{code=~"cannot-vote|service-blocked|chain-unreadable"} == 1
        for: 5m
        annotations:
          summary: "A service of {{ or $labels.company $labels.instance }} answers, but cannot work. `vouchsafe network health` says what to do."
      - alert: VouchsafeStorageFull
        expr: vouchsafe_finding{code="storage-full"} == 1
        for: 2m
        annotations:
          summary: "A storage node of {{ or $labels.company $labels.instance }} refuses files. Make room on its disk, or raise its quota."
      - alert: VouchsafeShareMissing
        expr: vouchsafe_finding{code="share-missing"} == 1
        for: 10m
        annotations:
          summary: "The authority of {{ or $labels.company $labels.instance }} lacks its key share. Run `vouchsafe authorities change --renew`."
      - alert: VouchsafeTaskBlocked
        expr: vouchsafe_finding{code="task-blocked"} == 1 or on() vouchsafe_blocked_tasks > 0
        for: 5m
        annotations:
          summary: "A background task keeps failing. `vouchsafe network health` or the log of {{ $labels.home }} says why, and what to do."
      - alert: VouchsafeBackupNeeded
        expr: vouchsafe_finding{code=~"backup-missing|backup-outdated"} == 1
        for: 1h
        annotations:
          summary: "Your backup is missing or outdated. Run `vouchsafe backup save`."
      - alert: VouchsafeStateUnknown
        expr: vouchsafe_finding{code="unknown"} == 1
        for: 1d
        annotations:
          summary: "A service of {{ or $labels.company $labels.instance }} does not report whether it can work. Update it."
      - alert: VouchsafeDevelopmentKeys
        expr: vouchsafe_finding{code="development-keys"} == 1
        for: 1d
        annotations:
          summary: "The network uses development keys. Run `vouchsafe ceremony begin` before you trade for real money."
      - alert: VouchsafeValidatorCannotVote
        expr: min by (instance) (vouchsafe_can_vote) == 0
        for: 10m
        annotations:
          summary: "A validator at {{ $labels.instance }} cannot vote. Check its clock, its disk and its log."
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
      - alert: VouchsafeNodeLies
        expr: vouchsafe_chain_lying_nodes > 0
        for: 0m
        annotations:
          summary: "A chain node gave {{ $labels.home }} a false answer. Its log or `vouchsafe status` names the node."
      - alert: VouchsafeReadingStopped
        expr: vouchsafe_chain_stopped == 1
        for: 5m
        annotations:
          summary: "{{ $labels.home }} has stopped reading the chain. Run `vouchsafe network anchor`."
      - alert: VouchsafeDiskNearlyFull
        expr: vouchsafe_disk_free_bytes < 2e9
        for: 10m
        annotations:
          summary: "{{ $labels.home }} has less than 2 GB free. Make room."
      - alert: VouchsafeDiskFillingUp
        expr: vouchsafe_disk_full_in_seconds < 30 * 86400
        for: 1h
        annotations:
          summary: "The disk of {{ $labels.home }} will be full within 30 days. Make room, or enlarge it."
      - alert: VouchsafeQuotaNearlyUsed
        expr: vouchsafe_stored_bytes / vouchsafe_quota_bytes >= 0.8
        for: 10m
        annotations:
          summary: "{{ $labels.home }} has used 80 % of its quota. Raise it with `vouchsafe storage-node quota --total`."
      - alert: VouchsafeFairShareNearlyUsed
        expr: vouchsafe_largest_pseudonym_bytes / vouchsafe_fair_share_bytes >= 0.8
        for: 10m
        annotations:
          summary: "An account has used 80 % of its fair share of {{ $labels.home }}. Enlarge the disk or the total quota."
      - alert: VouchsafePseudonymQuotaNearlyUsed
        expr: vouchsafe_largest_pseudonym_bytes / vouchsafe_pseudonym_quota_bytes >= 0.8
        for: 10m
        annotations:
          summary: "A member has used 80 % of its quota on {{ $labels.home }}. Raise it with `vouchsafe storage-node quota --per-pseudonym`."
      - alert: VouchsafeCopiesMissing
        expr: vouchsafe_missing_copies + vouchsafe_damaged_files > 0
        for: 6h
        annotations:
          summary: "{{ $labels.home }} cannot copy or repair some files. Search its log for `copy-failed` and `file-damaged`."
      - alert: VouchsafeBackupOverdue
        expr: vouchsafe_backup_overdue == 1
        for: 10m
        annotations:
          summary: "The backup of {{ $labels.home }} is overdue. Run `vouchsafe backup schedule show`."
      - alert: VouchsafeBackupFailed
        expr: vouchsafe_backup_failed == 1
        for: 30m
        annotations:
          summary: "The backup of {{ $labels.home }} keeps failing. Run `vouchsafe backup schedule show`."
      - alert: VouchsafeErrors
        expr: rate(vouchsafe_requests_total{status=~"5.."}[5m]) > 0
        for: 10m
        annotations:
          summary: "{{ $labels.home }} keeps failing requests. Read its log."
  - name: vouchsafe-run
    rules:
      - alert: VouchsafeDataLate
        expr: vouchsafe_member_health{state="late"} == 1 and ignoring(state) vouchsafe_member_health_needs_attention == 1
        for: 1m
        annotations:
          summary: "The {{ $labels.kind }} {{ $labels.name }} is late. `vouchsafe status` says why, and what to do."
      - alert: VouchsafeDataStopped
        expr: vouchsafe_member_health{state="stopped"} == 1 and ignoring(state) vouchsafe_member_health_needs_attention == 1
        for: 1m
        annotations:
          summary: "The {{ $labels.kind }} {{ $labels.name }} has stopped. `vouchsafe status` says why, and what to do."
      - alert: VouchsafeSourceQuestion
        expr: vouchsafe_member_health{state="working"} == 1 and ignoring(state) vouchsafe_member_health_needs_attention == 1
        for: 15m
        annotations:
          summary: "The {{ $labels.kind }} {{ $labels.name }} has an open question. `vouchsafe status` says why, and what to do."
      - alert: VouchsafeMachineAlarm
        expr: vouchsafe_member_machine_alarms_unacknowledged > 0
        annotations:
          summary: "{{ $labels.name }} in the fleet {{ $labels.fleet }} has an alarm. Run `vouchsafe fleet alarms`."
      - alert: VouchsafeBalanceLow
        expr: vouchsafe_member_balance_coins < 1
        for: 30m
        annotations:
          summary: "{{ $labels.home }} has less than 1 coin for deposits, prices and fees. Send it coins."
      - alert: VouchsafeEnrolmentEnds
        expr: vouchsafe_member_expiry_timestamp_seconds - time() < 40 * 86400
        for: 1h
        annotations:
          summary: "The enrolment of {{ $labels.home }} ends within 40 days, or was revoked. Run `vouchsafe identity show`."
      - alert: VouchsafeDelegateBlocked
        expr: vouchsafe_member_delegate_blocked == 1
        for: 10m
        annotations:
          summary: "Delegate {{ $labels.delegate }} of {{ $labels.home }} needs you. Run `vouchsafe delegate list`."
      - alert: VouchsafeMemberDisconnected
        expr: vouchsafe_member_connection{state="working"} == 0
        for: 5m
        annotations:
          summary: "{{ $labels.home }} gets too few answers from the {{ $labels.part }}. `vouchsafe status` names the host and port."
      - alert: VouchsafeMemberUnreadable
        expr: vouchsafe_member_unreadable == 1
        for: 15m
        annotations:
          summary: "{{ $labels.home }} cannot read its {{ $labels.part }}. Run `vouchsafe status`, and read its log."
