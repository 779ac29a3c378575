using Swarm.Agent.Identity;
using Swarm.Cli.Output;

namespace Swarm.Cli.Ca;

/// <summary>Distributes an updated trust list to this host's agents and reports which ones received it.</summary>
internal static class TrustChange
{
    internal static void Tell(string folder, CaFolders folders, CommandContext context, Report report)
    {
        string[] told =
            [.. Authority.HandOn(folder, folders.Agents, context.Time).Select(state => Path.GetFileName(state)!)];
        context.Output.Write(report.Field("told", "notified", Cell.Of(told)));
        if (told.Length == 0)
        {
            context.Terminal.Say(
                $"No agent of this host belongs to that swarm: copy '{Path.Combine(folder, "trust.json")}' over "
                + "identity/trust.json in the state folder of one that does; that agent propagates it.");
        }
    }
}
