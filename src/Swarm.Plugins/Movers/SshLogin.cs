using System.Globalization;

namespace Swarm.Plugins.Movers;

/// <summary>The ssh options for transfers: known host keys only, and never an interactive prompt.</summary>
internal sealed class SshLogin(SshOptions options, TimeSpan stallTimeout)
{
    /// <summary>The arguments for ssh and sftp.</summary>
    internal IReadOnlyList<string> Arguments(RemoteHost host)
    {
        int stallSeconds = Math.Max(1, (int)stallTimeout.TotalSeconds / 2);
        List<string> arguments =
        [
            "-oBatchMode=yes",
            "-oStrictHostKeyChecking=yes",
            "-oPreferredAuthentications=publickey",
            "-oClearAllForwardings=yes",
            string.Create(
                CultureInfo.InvariantCulture,
                $"-oConnectTimeout={Math.Max(1, (int)options.ConnectTimeout.TotalSeconds)}"),
            string.Create(CultureInfo.InvariantCulture, $"-oServerAliveInterval={stallSeconds}"),
            "-oServerAliveCountMax=2",
        ];
        if (options.KeyFile is { } key)
        {
            arguments.AddRange([$"-oIdentityFile={key}", "-oIdentitiesOnly=yes"]);
        }

        if (options.KnownHostsFile is { } known)
        {
            arguments.AddRange([$"-oUserKnownHostsFile={known}", "-oGlobalKnownHostsFile=/dev/null"]);
        }

        if (host.Port > 0)
        {
            arguments.Add(string.Create(CultureInfo.InvariantCulture, $"-oPort={host.Port}"));
        }

        return arguments;
    }

    /// <summary>The prerequisites that are missing on this machine, with remedies.</summary>
    internal IEnumerable<string> Missing()
    {
        if (ToolSearch.Find("ssh") is null)
        {
            yield return "ssh is not on PATH (Debian: apt-get install openssh-client)";
        }

        foreach ((string? file, string setting) in new[]
            { (options.KeyFile, "keyFile"), (options.KnownHostsFile, "knownHostsFile") })
        {
            if (file is not null && !File.Exists(file))
            {
                yield return $"movers.ssh.{setting} names '{file}', which does not exist";
            }
            else if (file is not null && file.Any(char.IsWhiteSpace))
            {
                yield return $"movers.ssh.{setting} names '{file}'; move it to a path without spaces";
            }
        }
    }
}
