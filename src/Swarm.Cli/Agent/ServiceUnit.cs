namespace Swarm.Cli.Agent;

/// <summary>The unit of an agent's systemd service. <c>docs/swarm-agent.service</c> explains the settings.</summary>
internal static class ServiceUnit
{
    /// <summary>The line that keeps needrestart from restarting agents after the update of a library.</summary>
    internal const string NeedrestartExemption = "$nrconf{override_rc}{qr(^swarm-agent)} = 0;";

    /// <summary>The unit's text. With a <paramref name="host"/>, no host of another name starts it.</summary>
    internal static string TextOf(
        string name, IReadOnlyList<string> program, string environmentFile, TimeSpan grace, bool isSystem, string? host)
    {
        // SELinux chooses a service's domain by the label of its first program. env would take a path with '=' for a
        // variable.
        string launcher = program[0].Contains('=') ? "/usr/bin/nice -n 0" : "/usr/bin/env";
        string swarm = string.Join(
            ' ', program.Select(word => Quote(word).Replace("%", "%%").Replace("$", "$$")).Prepend(launcher));
        string systemctl = isSystem ? "systemctl" : "systemctl --user";
        return $"""
            # Written by 'swarm agent start --service'. Add your own settings with '{systemctl} edit'.
            [Unit]
            Description=Swarm agent {name}
            After=network-online.target remote-fs.target
            Wants=network-online.target
            StartLimitIntervalSec=0
            {(host is null ? "" : $"ConditionHost={host}\n")}
            [Service]
            Type=notify
            EnvironmentFile={environmentFile.Replace("%", "%%")}
            ExecStart={swarm} agent start --name {name}
            ExecReload={swarm} agent restart {name}
            SyslogIdentifier=swarm
            TimeoutStartSec=15min
            TimeoutStopSec={(long)grace.TotalSeconds + 90}s
            Restart=on-failure
            RestartSec=5s
            RestartPreventExitStatus=2 78
            KillMode=process
            Delegate=memory
            LimitNOFILE=65536
            LimitMEMLOCK=infinity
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
