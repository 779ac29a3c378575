#cloud-config
# A virtual machine that runs one worker, and then powers itself off (docs/reference/workers.md).
# Its image needs /opt/swarm/swarm-worker from the tarball, and the programs that your activities run.
# No real cloud was tried.
users:
  - default  # the image's usual account, which gets your SSH key
  - name: swarm

write_files:
  - path: /home/swarm/worker.token
    owner: swarm:swarm
    permissions: "0600"
    defer: true
    content: |
      TOKEN-GOES-HERE

# The timeout bounds the cost even if the worker hangs. Keep it above the group's walltime.
runcmd:
  - >-
    timeout --kill-after=1m 70m runuser -u swarm --
    /opt/swarm/swarm-worker --token-file /home/swarm/worker.token --scratch /var/tmp

power_state:
  mode: poweroff
  condition: true
