namespace Swarm.Cli.Agent;

/// <summary>The unit of an agent's systemd service. <c>docs/swarm-agent.service</c> explains the settings.</summary>
internal static class ServiceUnit
{
    /// <summary>The unit. It names its host, because others may share the home folder.</summary>
    internal static string TextOf(
        string name, IEnumerable<string> program, string environmentFile, TimeSpan grace, bool isSystem)
    {
        string swarm = string.Join(' ', program.Select(word => Quote(word).Replace("%", "%%")));
        string systemctl = isSystem ? "systemctl" : "systemctl --user";
        return $"""
            # Written by 'swarm agent start --service'. Add your own settings with '{systemctl} edit'.
            [Unit]
            Description=Swarm agent {name}
            ConditionHost={System.Net.Dns.GetHostName()}
            After=network-online.target remote-fs.target
            Wants=network-online.target
            StartLimitIntervalSec=0

            [Service]
            Type=notify
            EnvironmentFile={environmentFile.Replace("%", "%%")}
            ExecStart={swarm} agent start --name {name}
            ExecReload={swarm} agent restart {name}
            TimeoutStartSec=15min
            TimeoutStopSec={(long)grace.TotalSeconds + 90}s
            Restart=on-failure
            RestartSec=5s
            RestartPreventExitStatus=2 78
            KillMode=process
            Delegate=memory
            LimitNOFILE=65536
            ExecStopPost=-/bin/sh -c 'own=$$({systemctl} show -p ControlGroup --value %n); \
              [ -n "$$own" ] && cd "/sys/fs/cgroup$$own" 2>/dev/null || exit 0; \
              for group in swarm-* .; do [ ! -d $$group ] || echo -memory >$$group/cgroup.subtree_control; done'
            ExecStopPost=-/bin/sh -c 'case $$SERVICE_RESULT in success|timeout) \
              exec {systemctl} kill --signal=KILL %n; esac'

            [Install]
            WantedBy={(isSystem ? "multi-user" : "default")}.target

            """;
    }

    /// <summary>Quotes a word for a unit or an environment file.</summary>
    internal static string Quote(string word) => $"\"{word.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";
}
