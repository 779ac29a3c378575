using System.ComponentModel;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>The installed nats-server executable.</summary>
public sealed record BrokerExecutable(string Path, Version Version)
{
    /// <summary>The oldest version that can replicate the log.</summary>
    internal static readonly Version ReplicaVersion = new(2, 10, 23);

    private static readonly Version MinimumVersion = new(2, 9, 0);
    private static readonly Version SyncAlwaysVersion = new(2, 10, 0);

    /// <summary>Whether this version supports <c>sync_interval: always</c>.</summary>
    internal bool SupportsSyncAlways => Version >= SyncAlwaysVersion;

    /// <summary>Finds the server that an agent with these settings runs.</summary>
    /// <exception cref="SwarmException">There is none that runs here and is new enough.</exception>
    public static Task<BrokerExecutable> FindAsync(BrokerOptions options, CancellationToken cancellationToken) =>
        NewestAsync(options.FindExecutables(), options.StartLimit, cancellationToken);

    /// <summary>The newest of the servers that run here. It can open the store of any other.</summary>
    /// <exception cref="SwarmException">There is none.</exception>
    internal static async Task<BrokerExecutable> NewestAsync(
        IEnumerable<string> paths, TimeSpan timeout, CancellationToken cancellationToken)
    {
        List<BrokerExecutable> usable = [];
        SwarmException? problem = null;
        foreach (string path in paths)
        {
            try
            {
                Version? version = ReadVersion(await QueryVersionAsync(path, timeout, cancellationToken));
                if (version is null || version < MinimumVersion)
                {
                    throw Missing($"'{path}' is not nats-server {MinimumVersion.ToString(2)} or later");
                }

                usable.Add(new BrokerExecutable(path, version));
            }
            catch (SwarmException unusable)
            {
                problem ??= unusable;
            }
        }

        return usable.MaxBy(one => one.Version) ?? throw problem ?? Missing("nats-server is not installed");
    }

    /// <summary>Reads what <c>nats-server --version</c> prints, such as <c>nats-server: v2.9.10</c>.</summary>
    internal static Version? ReadVersion(string text)
    {
        int mark = text.IndexOf(": v", StringComparison.Ordinal);
        if (mark < 0)
        {
            return null;
        }

        string number = new(text[(mark + 3)..].TakeWhile(c => char.IsAsciiDigit(c) || c == '.').ToArray());
        return Version.TryParse(number, out Version? version) ? version : null;
    }

    private static async Task<string> QueryVersionAsync(
        string path, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return (await HostProgram.RunAsync(new(path, ["--version"]), timeout, cancellationToken)).StandardOutput;
        }
        catch (TimeoutException)
        {
            throw Missing($"'{path} --version' timed out after {timeout.TotalSeconds} s");
        }
        catch (Win32Exception e)
        {
            throw Missing($"'{path}' cannot be run ({e.Message})");
        }
    }

    private static SwarmException Missing(string what) => new(
        ErrorCode.BrokerUnavailable,
        $"{what}: run Swarm's install.sh or install-nats.sh, which need no root, or name a running broker with "
        + "pool.url");
}
