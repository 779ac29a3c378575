using System.ComponentModel;
using System.Diagnostics;

namespace Swarm.Agent.Broker;

/// <summary>The installed nats-server executable.</summary>
internal sealed record BrokerExecutable(string Path, Version Version)
{
    private const string Name = "nats-server";
    private static readonly Version Floor = new(2, 9, 0);
    private static readonly Version FirstToSyncAlways = new(2, 10, 0);

    /// <summary>Whether this version supports <c>sync_interval: always</c>.</summary>
    internal bool KnowsSyncAlways => Version >= FirstToSyncAlways;

    /// <summary>
    /// Locates the executable, searching for it if <paramref name="configured"/> is null, and queries its version.
    /// </summary>
    /// <exception cref="SwarmException">It is missing or too old, or the query times out.</exception>
    internal static async Task<BrokerExecutable> FindAsync(
        string? configured, TimeSpan limit, CancellationToken cancellationToken)
    {
        string path = configured ?? Search() ?? throw Missing("nats-server is not installed");
        Version? version = ReadVersion(await AskAsync(path, limit, cancellationToken));
        return version >= Floor
            ? new BrokerExecutable(path, version)
            : throw Missing($"'{path}' is not nats-server {Floor.ToString(2)} or later");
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

    private static string? Search() =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Append("/usr/sbin")
            .Select(folder => System.IO.Path.Combine(folder, Name))
            .FirstOrDefault(File.Exists);

    private static async Task<string> AskAsync(string path, TimeSpan limit, CancellationToken cancellationToken)
    {
        ProcessStartInfo start = new(path, ["--version"]) { RedirectStandardOutput = true };
        using Process process = Start(start);
        try
        {
            string output = await process.StandardOutput.ReadToEndAsync(cancellationToken)
                .WaitAsync(limit, cancellationToken);
            await process.WaitForExitAsync(cancellationToken).WaitAsync(limit, cancellationToken);
            return output;
        }
        catch (TimeoutException)
        {
            process.Kill();
            throw Missing($"'{path} --version' timed out after {limit.TotalSeconds} s");
        }
    }

    private static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw Missing($"'{start.FileName}' cannot be run ({e.Message})");
        }
    }

    private static SwarmException Missing(string what) => new(
        ErrorCode.BrokerUnavailable, $"{what}: apt-get install nats-server, or name a running broker with pool.url");
}
