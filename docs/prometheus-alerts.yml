# Example alert rules for Swarm agents. They assume that the agents of one swarm are the targets of the job "swarm".
groups:
  - name: swarm
    rules:
      - alert: SwarmAgentDown
        expr: up{job="swarm"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer; see 'swarm agent logs' on its host"

      - alert: SwarmProblem
        expr: max by (job, check) (swarm_problems{check!~"disk|dataset|work"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.check }} check fails; 'swarm status' names the remedy"

      - alert: SwarmLogUnreachable
        expr: swarm_log_connected == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the broker, so it is assigned no work"

      - alert: SwarmAgentNotMember
        expr: swarm_agent_ready == 0 and swarm_log_connected == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not a member of its swarm; see 'swarm agent list --all'"

      - alert: SwarmMemberUnreachable
        expr: swarm_members_suspected > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} members"

      - alert: SwarmAgentBehind
        expr: (max by (job) (swarm_log_applied offset 2m) - on (job) group_right () swarm_log_applied) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is more than two minutes behind the log"

      - alert: SwarmAgentOverloaded
        expr: swarm_mailbox_depth > 8192 or swarm_loop_delay_seconds > 5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The event loop of {{ $labels.instance }} does not keep up"

      - alert: SwarmWorkStalled
        expr: max by (job) (swarm_activities_queued) > 0 and sum by (job) (swarm_attempts_running) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Activities are ready and none runs; see 'swarm campaign analyze'"

      - alert: SwarmWorkWaiting
        expr: max by (job) (swarm_problems{check="work"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Work waits for a host, a server or disk space; 'swarm status' names the remedy"

      - alert: SwarmDataSetsFailed
        expr: max by (job) (swarm_problems{check="dataset"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} triggers have failed campaigns; see 'swarm status' and 'swarm trigger retry'"

      - alert: SwarmRoundsTimingOut
        expr: rate(swarm_round_timeouts_total[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Consensus rounds at {{ $labels.instance }} keep timing out"

      - alert: SwarmPeerMisbehaved
        expr: increase(swarm_peer_misbehaved_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} received invalid messages; its log names the sender"

      - alert: SwarmDiskLow
        expr: swarm_problems{check="disk"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is short of space; see 'swarm status'"

      - alert: SwarmContentCorrupt
        expr: delta(swarm_store_quarantined[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found corrupt content; check its disk"

      - alert: SwarmCertificateNotRenewed
        expr: swarm_certificate_renewal_due == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot renew its certificate; check the agent that issues them"

      - alert: SwarmCertificateExpiring
        expr: swarm_certificate_expiry_seconds - time() < 86400 and swarm_certificate_renewal_due == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within a day"
