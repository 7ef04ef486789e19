# Rules for Prometheus, for a job with the name jpmxcfs. Each says what to do; docs/emergency.md says more.
groups:
  - name: jpmxcfs
    rules:
      - alert: JpmxcfsNoQuorum
        expr: jpmxcfs_quorate == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses all changes: it has no quorum"
          description: "Start more nodes, or repair the network between them; see 'jpmxcfs cluster status'."
      - alert: JpmxcfsManyElections
        expr: jpmxcfs_elections_last_day > 20
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value }} elections in a day"
          description: "The network or the leader's disk stalls; the log of the daemon says when."
      - alert: JpmxcfsGone
        expr: up{job="jpmxcfs"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the daemon does not answer"
          description: "See 'systemctl status jpmxcfs' and its log."
      - alert: JpmxcfsMemberAway
        expr: jpmxcfs_members < jpmxcfs_configured_members
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach all members of its cluster"
          description: "'jpmxcfs cluster status' names the members that are away."
      - alert: JpmxcfsDatabaseFails
        expr: increase(jpmxcfs_flush_failures_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write config.db"
          description: "Nothing is lost, the journal has it. Look for a full or failing disk, and at 'jpmxcfs health'."
      - alert: JpmxcfsDatabaseLags
        expr: jpmxcfs_view_lag_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: config.db is {{ $value | humanizeDuration }} behind"
          description: "The disk is slow, or full; see 'jpmxcfs status'."
      - alert: JpmxcfsChangesAreSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(jpmxcfs_submit_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: one change in a hundred takes more than a second"
          description: "See round trips in 'jpmxcfs cluster status', and whether the disks are busy."
