# Run with 'promtool test rules'.
rule_files: [../../docs/prometheus-alerts.yml]
tests:
  - name: a healthy agent raises no alert
    interval: 1m
    input_series:
      - {series: 'up{job="swarm", instance="a"}', values: 1x90}
      - {series: 'swarm_log_connected{job="swarm", instance="a"}', values: 1x90}
      - {series: 'swarm_agent_ready{job="swarm", instance="a"}', values: 1x90}
      - {series: 'swarm_members_suspected{job="swarm", instance="a"}', values: 0x90}
      - {series: 'swarm_log_applied{job="swarm", instance="a"}', values: 0+10x90}
      - {series: 'swarm_mailbox_depth{job="swarm", instance="a"}', values: 3x90}
      - {series: 'swarm_loop_delay_seconds{job="swarm", instance="a"}', values: 0x90}
      - {series: 'swarm_activities_queued{job="swarm", instance="a"}', values: 5x90}
      - {series: 'swarm_attempts_running{job="swarm", instance="a"}', values: 2x90}
      - {series: 'swarm_round_timeouts_total{job="swarm", instance="a"}', values: 0+1x90}
      - {series: 'swarm_peer_misbehaved_total{job="swarm", instance="a"}', values: 4x90}
      - {series: 'swarm_problems{job="swarm", instance="a", check="disk"}', values: 0x90}
      - {series: 'swarm_store_quarantined{job="swarm", instance="a"}', values: 1x90}
      - {series: 'swarm_certificate_renewal_due{job="swarm", instance="a"}', values: 0x90}
      - {series: 'swarm_certificate_expiry_seconds{job="swarm", instance="a"}', values: 9000000x90}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples: []

  - name: each fault raises its alert
    interval: 1m
    input_series:
      - {series: 'up{job="swarm", instance="a"}', values: 0x90}
      - {series: 'swarm_log_connected{job="swarm", instance="a"}', values: 0x90}
      - {series: 'swarm_agent_ready{job="swarm", instance="a"}', values: 0x90}
      - {series: 'swarm_log_applied{job="swarm", instance="a"}', values: 0+10x90}
      - {series: 'swarm_activities_queued{job="swarm", instance="a"}', values: 5x90}
      - {series: 'swarm_attempts_running{job="swarm", instance="a"}', values: 0x90}
      - {series: 'swarm_log_connected{job="swarm", instance="b"}', values: 1x90}
      - {series: 'swarm_agent_ready{job="swarm", instance="b"}', values: 0x90}
      - {series: 'swarm_members_suspected{job="swarm", instance="b"}', values: 1x90}
      - {series: 'swarm_log_applied{job="swarm", instance="b"}', values: 0x90}
      - {series: 'swarm_mailbox_depth{job="swarm", instance="b"}', values: 9000x90}
      - {series: 'swarm_round_timeouts_total{job="swarm", instance="b"}', values: 0+60x90}
      - {series: 'swarm_peer_misbehaved_total{job="swarm", instance="b"}', values: 0+1x90}
      - {series: 'swarm_problems{job="swarm", instance="b", check="disk"}', values: 1x90}
      - {series: 'swarm_problems{job="swarm", instance="b", check="trigger"}', values: 1x90}
      - {series: 'swarm_problems{job="swarm", instance="b", check="dataset"}', values: 1x90}
      - {series: 'swarm_problems{job="swarm", instance="b", check="work"}', values: 1x90}
      - {series: 'swarm_store_quarantined{job="swarm", instance="b"}', values: 0+1x90}
      - {series: 'swarm_certificate_renewal_due{job="swarm", instance="b"}', values: 1x90}
      - {series: 'swarm_certificate_expiry_seconds{job="swarm", instance="b"}', values: 9000x90}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="SwarmAgentDown", instance="a"}', value: 1}
          - {labels: '{alertname="SwarmLogUnreachable", instance="a"}', value: 1}
          - {labels: '{alertname="SwarmProblem"}', value: 1}
          - {labels: '{alertname="SwarmWorkStalled"}', value: 1}
          - {labels: '{alertname="SwarmWorkWaiting"}', value: 1}
          - {labels: '{alertname="SwarmDataSetsFailed"}', value: 1}
          - {labels: '{alertname="SwarmAgentNotMember", instance="b"}', value: 1}
          - {labels: '{alertname="SwarmMemberUnreachable", instance="b"}', value: 1}
          - {labels: '{alertname="SwarmAgentBehind", instance="b"}', value: 1}
          - {labels: '{alertname="SwarmAgentOverloaded", instance="b"}', value: 1}
          - {labels: '{alertname="SwarmRoundsTimingOut", instance="b"}', value: 1}
          - {labels: '{alertname="SwarmPeerMisbehaved", instance="b"}', value: 1}
          - {labels: '{alertname="SwarmDiskLow", instance="b"}', value: 1}
          - {labels: '{alertname="SwarmContentCorrupt", instance="b"}', value: 1}
          - {labels: '{alertname="SwarmCertificateNotRenewed", instance="b"}', value: 1}
          - {labels: '{alertname="SwarmCertificateExpiring", instance="b"}', value: 1}
