using System.Net.Sockets;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Enrolment;

namespace Swarm.Agent.Control.Health;

/// <summary>
/// Checks that an enrolled host reaches the port of one member. Until it does, its agent answers no request, and the
/// swarm does not know that it tries.
/// </summary>
public static class SeedCheck
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);

    /// <summary>The finding, with its remedy; null if the host has no saved addresses.</summary>
    public static async Task<(bool IsReached, string What)?> RunAsync(
        AgentOptions options, string stateFolder, TimeProvider time, CancellationToken cancellationToken)
    {
        HostPort[] seeds = ReadSeeds(options, stateFolder);
        if (seeds.Length == 0)
        {
            return null;
        }

        using CancellationTokenSource late = new(s_limit, time);
        using CancellationTokenSource over =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        string?[] errors = await Task.WhenAll(seeds.Select(seed => GetDialErrorAsync(options.Peers, seed, over)));
        cancellationToken.ThrowIfCancellationRequested();
        string more = seeds.Length > 1 ? $" and {seeds.Length - 1} more" : "";
        return Array.IndexOf(errors, null) is >= 0 and int open
            ? (true, $"{seeds[open]} accepts connections")
            : (false, $"this host reaches no member, at {seeds[0]} ({errors[0]}){more}: allow connections to one that "
                + "runs, name it with --join, or set peers.proxy");
    }

    private static HostPort[] ReadSeeds(AgentOptions options, string stateFolder)
    {
        try
        {
            return new SeedFile(stateFolder).Read() is { Count: > 0 } saved
                ? [.. options.Join.Union(saved).Select(HostPort.Read).OfType<HostPort>()] : [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The check of the state folder reports this.
            return [];
        }
    }

    private static async Task<string?> GetDialErrorAsync(PeerOptions peers, HostPort seed, CancellationTokenSource over)
    {
        try
        {
            (await peers.Dialer.ConnectAsync(seed.Host, seed.Port, over.Token)).Socket.Dispose();
            await over.CancelAsync();
            return null;
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            return failure is SocketException ? failure.Message : "no answer";
        }
    }
}
