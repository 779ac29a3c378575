using Swarm.Core.Policies;
using Swarm.Core.Settings;

namespace Swarm.Lab.Backends;

/// <summary>Finds the set-ups in which a policy does not see the bids of all agents.</summary>
internal static class BidWarnings
{
    private const int Sample = CoreSettings.BidderSampleSize;

    internal static IEnumerable<string> Of(IReadOnlyList<ExperimentCase> cases, IBackend backend) => cases
        .Select(one => one.Setup).Where(setup => setup is { Overlay: null, Model: null })
        .SelectMany(setup => Of(setup, backend)).Distinct();

    private static IEnumerable<string> Of(Setup setup, IBackend backend)
    {
        PolicyKind kind = setup.Agreement.PolicyKind;
        bool isShared = setup.State == StateScope.Shared;
        if ((kind != PolicyKind.Swarm || setup.Agreement.Custom is not null)
            && setup.Agents.CountBy(one => isShared ? 0 : one.Site).Any(one => one.Value > Sample))
        {
            yield return $"Above {Sample} agents, a policy chooses among a sample of bidders, so a "
                + "baseline such as round-robin departs from its definition. Use fewer agents to compare with it.";
        }

        int[] sites = isShared && backend.AddsLatencies ? [.. setup.Agents.Select(agent => agent.Site).Distinct()] : [];
        long[][] micros = setup.Sites.Micros;
        long trip = sites.SelectMany(from => sites.Select(to => micros[from][to] + micros[to][from])).Append(0).Max();
        double delay = setup.Faults.Where(fault => fault is { Kind: FaultKind.Delay, IsEmpty: false })
            .Select(fault => 2 * fault.By.TotalMicroseconds).Append(0).Max();
        long window = CoreSettings.DefaultBidWindowMicros(kind);
        if (trip + delay >= window)
        {
            yield return $"Some round trips exceed the bid window of {window / 1000} ms, so placement favours the "
                + "agents near the proposer. See 'Distant agents' on the manual's page about experiments.";
        }
    }
}
