using Swarm.Agent.Security.Administration;
using Swarm.Cli.Output;

namespace Swarm.Cli.Ca;

/// <summary>Distributes an updated trust list to this host's agents and reports which ones received it.</summary>
internal static class TrustListPublisher
{
    internal static void Publish(string folder, CaFolders folders, CommandContext context, Report report)
    {
        string[] notified =
            [.. Authority.DistributeTrustList(folder, folders.Agents, context.Time)
                .Select(state => Path.GetFileName(state)!)];
        context.Output.Write(report.Field("told", "notified", Cell.Of(notified)));
        if (notified.Length == 0)
        {
            context.Terminal.WriteMessage(
                $"No agent of this host belongs to that swarm: copy '{Path.Combine(folder, "trust.json")}' over "
                + "identity/trust.json in the state folder of one that does; that agent propagates it.");
        }
    }
}
