using System.Collections.Concurrent;
using System.Text;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Names the outages of external servers, and remembers across restarts which servers have ever answered this agent.
/// </summary>
internal sealed class KnownServers(AgentFolders folders, TimeProvider time)
{
    private const int MaxNameLength = 150;
    private const int MaxPaused = 1024;

    private static readonly TimeSpan s_slowFailure = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, long> _timedOut = new(StringComparer.Ordinal);

    /// <summary>The scheme, host and port of a location, without a login.</summary>
    internal static string NameOf(DataRef.Uri location) => Printable.Of(
        $"{location.Scheme}://{location.Rest.Split('/', '?', '#')[0].Split('@')[^1].TrimEnd(':')}", MaxNameLength);

    /// <summary>Makes a call to a server.</summary>
    /// <exception cref="SwarmException">It failed, with an outage if the server is down or busy.</exception>
    internal async Task CallAsync(string server, Func<Task> call)
    {
        try
        {
            await call();
            Remember(server);
        }
        catch (SwarmException failure) when (
            failure is { Outage.Kind: OutageKind.Server } or { Code: ErrorCode.PeerUnreachable })
        {
            bool hasAnswered = failure.Outage is { IsConfirmed: true } || File.Exists(MarkOf(server));
            throw new SwarmException(failure.Code, failure.Message, failure)
            {
                Outage = new Outage(OutageKind.Server, server, hasAnswered),
            };
        }
    }

    /// <summary>
    /// The same for the first request of a download. After a timeout it fails at once for a while, so that a thousand
    /// readers do not each hold a core until their own timeout.
    /// </summary>
    internal Task ContactAsync(string server, Func<Task> call) => CallAsync(server, async () =>
    {
        if (_timedOut.TryGetValue(server, out long at) && time.GetElapsedTime(at) < s_pause)
        {
            throw new SwarmException(ErrorCode.PeerUnreachable, $"a request to {server} has just failed");
        }

        long start = time.GetTimestamp();
        try
        {
            await call();
        }
        catch (SwarmException failure) when (time.GetElapsedTime(start) >= s_slowFailure
            && (failure.Outage == Outage.SilentServer || failure is { Code: ErrorCode.PeerUnreachable, Outage: null }))
        {
            if (_timedOut.Count >= MaxPaused)
            {
                _timedOut.Clear();
            }

            _timedOut[server] = time.GetTimestamp();
            throw;
        }
    });

    private string MarkOf(string server) =>
        Path.Combine(folders.Servers, Digest.Of(Encoding.UTF8.GetBytes(server)).ToString());

    private void Remember(string server)
    {
        try
        {
            if (!File.Exists(MarkOf(server)))
            {
                Directory.CreateDirectory(folders.Servers);
                File.WriteAllText(MarkOf(server), "");
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The transfer has succeeded, and the next one writes the mark.
        }
    }
}
