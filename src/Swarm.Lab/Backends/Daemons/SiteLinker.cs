namespace Swarm.Lab.Backends.Daemons;

/// <summary>Links all pairs of a run's sites, as their operators would. Each offers all its cores.</summary>
internal static class SiteLinker
{
    // No workload has so many jobs, so the cores are the only limit.
    private const string PerHour = "1000000";

    /// <summary>The settings with which an agent accepts the work of all sites.</summary>
    internal static IEnumerable<string> SettingsOf(Setup setup, int agent) => setup.State == StateScope.Shared ? []
        : setup.UsedSites.Where(site => site != setup.SiteOf(agent)).Select(site => $"*@{site}").Prepend("@founder")
            .Select((owner, i) => $"allow.0.owners.{i}={owner}");

    /// <summary>Why a run's sites cannot be linked as it describes.</summary>
    internal static IEnumerable<string> GetRefusalReasons(RunPlan plan, IHosts hosts)
    {
        Setup setup = plan.Setup;
        if (setup.State == StateScope.Shared)
        {
            yield break;
        }

        // An agent impairs only the connections of its own swarm.
        if (hosts.EmulatesLatencies && setup.Sites.Micros.Any(row => row.Any(micros => micros > 0)))
        {
            yield return "agents cannot emulate a latency between linked sites; use the backend netns";
        }

        if (hosts.EmulatesFaults && plan.Faults.Where(fault => fault.Setup.IsOfNetwork).SelectMany(fault => fault.Links)
            .Any(link => setup.SiteOf(link.From) != setup.SiteOf(link.To)))
        {
            yield return "agents cannot emulate a network fault between linked sites; use the backend netns";
        }
    }

    /// <param name="founders">The first agent of each swarm.</param>
    internal static async Task LinkAsync(
        Setup setup, IReadOnlyList<DeployedAgent> founders, Action<string> progress,
        CancellationToken cancellationToken)
    {
        foreach ((int index, DeployedAgent inviting) in founders.Index())
        {
            foreach (DeployedAgent invited in founders.Skip(index + 1))
            {
                (string own, string other) = (setup.SiteOf(inviting.Index), setup.SiteOf(invited.Index));
                progress($"linking {own} and {other}");
                string token = await CommandAsync(inviting, ["invite", other, "--as", own]);
                await CommandAsync(invited, ["link", "-"], token);
            }
        }

        Task<string> CommandAsync(DeployedAgent agent, string[] arguments, string? input = null)
        {
            int cores = setup.Agents.Where(one => one.Site == setup.Agents[agent.Index].Site).Sum(one => one.Cores);
            return agent.Node.RunCommandAsync(
                agent.Name,
                ["site", .. arguments, "--cores", $"{cores}", "--per-hour", PerHour, "--agent", agent.Name],
                input).WaitAsync(cancellationToken);
        }
    }
}
