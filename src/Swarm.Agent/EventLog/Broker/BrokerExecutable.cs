using System.ComponentModel;
using System.Diagnostics;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>The installed nats-server executable.</summary>
internal sealed record BrokerExecutable(string Path, Version Version)
{
    /// <summary>The oldest version that can replicate the log.</summary>
    internal static readonly Version ReplicaVersion = new(2, 10, 23);

    private const string Name = "nats-server";
    private const string FallbackMark = "nats-server.fallback";
    private static readonly Version MinimumVersion = new(2, 9, 0);
    private static readonly Version SyncAlwaysVersion = new(2, 10, 0);

    /// <summary>Whether this version supports <c>sync_interval: always</c>.</summary>
    internal bool SupportsSyncAlways => Version >= SyncAlwaysVersion;

    /// <summary>
    /// Locates the executable, searching for it if <paramref name="configured"/> is null, and queries its version.
    /// </summary>
    /// <exception cref="SwarmException">It is missing or too old, or the query times out.</exception>
    internal static async Task<BrokerExecutable> FindAsync(
        string? configured, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (System.IO.Path.GetFileName(configured) == FallbackMark)
        {
            configured = await ChooseForReplicaAsync(
                BrokerOptions.Search(), System.IO.Path.ChangeExtension(configured!, null), timeout, cancellationToken);
        }

        string path = configured ?? BrokerOptions.Search() ?? throw Missing("nats-server is not installed");
        Version? version = ReadVersion(await QueryVersionAsync(path, timeout, cancellationToken));
        return version >= MinimumVersion
            ? new BrokerExecutable(path, version)
            : throw Missing($"'{path}' is not nats-server {MinimumVersion.ToString(2)} or later");
    }

    /// <summary>
    /// The executable for a replica, or null to search for one. The single broker does not switch from the system's
    /// server to the one beside swarm, because the older server could not open its store again. For the
    /// tarball's server it is the path of a mark, which leaves the choice to <see cref="FindAsync"/>.
    /// </summary>
    internal static string? OfReplica(BrokerOptions options) => options.ReplicaExecutable ?? options.Executable
        ?? ((string[])[FallbackMark, Name]).Select(name => System.IO.Path.Combine(AppContext.BaseDirectory, name))
            .FirstOrDefault(File.Exists);

    /// <summary>Prefers a host's server that can replicate: the tarball's may be too old for its store.</summary>
    internal static async Task<string> ChooseForReplicaAsync(
        string? ofHost, string packed, TimeSpan timeout, CancellationToken cancellationToken) =>
        ofHost is not null && ReadVersion(await QueryVersionAsync(ofHost, timeout, cancellationToken)) >= ReplicaVersion
            ? ofHost : packed;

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
        ProcessStartInfo start = new(path, ["--version"]) { RedirectStandardOutput = true };
        using Process process = Start(start);
        try
        {
            string output = await process.StandardOutput.ReadToEndAsync(cancellationToken)
                .WaitAsync(timeout, cancellationToken);
            await process.WaitForExitAsync(cancellationToken).WaitAsync(timeout, cancellationToken);
            return output;
        }
        catch (TimeoutException)
        {
            process.Kill();
            throw Missing($"'{path} --version' timed out after {timeout.TotalSeconds} s");
        }
    }

    private static Process Start(ProcessStartInfo start)
    {
        try
        {
            return HostProgram.Start(start);
        }
        catch (Win32Exception e)
        {
            throw Missing($"'{start.FileName}' cannot be run ({e.Message})");
        }
    }

    private static SwarmException Missing(string what) => new(
        ErrorCode.BrokerUnavailable,
        $"{what}: apt-get install nats-server, run Swarm's install.sh or install-nats.sh, which need no root, or name "
        + "a running broker with pool.url");
}
