using Swarm.Agent.Security.Administration;
using Swarm.Model;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Ca;

/// <summary>
/// Keeps the CA's trust list and the swarm's the same, through the state folders on this host and the selected agent.
/// Neither is required, because a CA may be offline.
/// </summary>
internal static class TrustListPublisher
{
    /// <summary>Adds to a CA what another copy of it has signed. Call it before the CA signs.</summary>
    /// <returns>The answer of the selected agent; null if none of the CA's swarm answers.</returns>
    internal static async Task<V1.ExchangeTrustReply?> CatchUpAsync(
        string folder, CommandContext context, CancellationToken cancellationToken)
    {
        foreach (string list in FindLocal(context))
        {
            Authority.Merge(folder, list, context.Time);
        }

        V1.ExchangeTrustReply? swarm = await TryExchangeAsync("", context, cancellationToken);
        return swarm is not null && Authority.Merge(folder, swarm.List, context.Time) ? swarm : null;
    }

    /// <summary>Distributes the CA's list, and returns the agents that are known to have it.</summary>
    internal static async Task<string[]> PublishAsync(
        string folder, bool isReachable, CommandContext context, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> local =
            Authority.DistributeTrustList(folder, new CaFolders(context).Agents, context.Time);
        V1.ExchangeTrustReply? swarm = !isReachable ? null
            : await TryExchangeAsync(Authority.ReadTrustList(folder, context.Time), context, cancellationToken);
        string[] notified = [.. local.Select(state => Path.GetFileName(state)!).Union(swarm?.Holders ?? [])];
        if (notified.Length == 0)
        {
            context.Terminal.WriteMessage(
                $"No agent of that swarm was reached: copy '{Path.Combine(folder, "trust.json")}' over "
                + "identity/trust.json in the state folder of one; that agent propagates it.");
        }

        return notified;
    }

    /// <summary>The trust lists of this account's agents and user, of any swarm.</summary>
    internal static IReadOnlyList<string> FindLocal(CommandContext context) =>
        Authority.FindTrustLists(new CaFolders(context).Agents, context.Locator.UserFolder);

    /// <summary>Exchanges lists with the selected agent; null if there is none, or it does not answer.</summary>
    internal static async Task<V1.ExchangeTrustReply?> TryExchangeAsync(
        string list, CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            using SwarmClient client = context.Silent.Connect();
            V1.ExchangeTrustRequest request = new() { List = list };
            return await client.Connection
                .CallAsync((c, r, o) => c.ExchangeTrustAsync(r, o), request, cancellationToken);
        }
        catch (SwarmException failure)
        {
            context.Terminal.Warn(context.Agent is null ? [] : [failure.Message.TrimEnd('.')]);
            return null;
        }
    }
}
