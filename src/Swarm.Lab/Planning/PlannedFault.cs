using System.Globalization;

namespace Swarm.Lab.Planning;

/// <summary>A fault with the agents that it affects in one run.</summary>
/// <param name="Targets">The indexes of those agents.</param>
/// <param name="Agents">The number of all agents.</param>
internal sealed record PlannedFault(FaultSetup Setup, IReadOnlyList<int> Targets, int Agents)
{
    /// <summary>The index of each agent's founder; null if the first agent founds the only swarm.</summary>
    internal IReadOnlyList<int>? Founders { get; init; }

    /// <summary>
    /// The links of a network fault: between its targets and the others, or all if all are targets. A cut link is
    /// between two targets, and a firewall affects all links to them.
    /// </summary>
    internal IEnumerable<(int From, int To)> Links
    {
        get
        {
            int[] others = [.. Enumerable.Range(0, Agents).Except(Targets)];
            if (Setup.Kind == FaultKind.Firewall)
            {
                return Targets.SelectMany(to => Enumerable.Range(0, Agents).Except([to]).Select(from => (from, to)));
            }

            return others.Length == 0 || Setup.Kind == FaultKind.CutLink
                ? Targets.SelectMany(from => Targets.Where(to => to != from).Select(to => (from, to)))
                : Targets.SelectMany(target => others.SelectMany(other => Setup.Direction switch
                {
                    Direction.Out => [(target, other)],
                    Direction.In => [(other, target)],
                    _ => new[] { (target, other), (other, target) },
                }));
        }
    }

    /// <summary>The agents that it separates from their broker.</summary>
    internal IReadOnlyList<int> Unreachable => Setup.Kind switch
    {
        FaultKind.Partition when Founders is not null =>
        [
            .. Enumerable.Range(0, Agents).Where(agent => Targets.Contains(agent) != Targets.Contains(Founders[agent])),
        ],
        FaultKind.Partition when Targets.Contains(0) => [.. Enumerable.Range(0, Agents).Except(Targets)],
        FaultKind.Kill or FaultKind.Crash or FaultKind.Pause or FaultKind.Partition => Targets,
        _ => [],
    };

    /// <summary>A short description, for plots and tables.</summary>
    internal string Description => string.Create(CultureInfo.InvariantCulture, $"{Setup.Kind switch
    {
        FaultKind.KillBroker => "kill broker",
        FaultKind.Partition when Setup.Direction != Direction.Both => $"one-way partition of {Targets.Count}",
        FaultKind.Partition => $"partition of {Targets.Count}",
        FaultKind.CutLink => $"no link between {Targets.Count}",
        FaultKind.Loss => $"{Setup.Share * 100:0.###} % loss",
        FaultKind.Delay => $"{Setup.By.TotalMilliseconds:0.###} ms delay",
        FaultKind.Kill or FaultKind.Crash or FaultKind.Pause => $"{Spelling.Of(Setup.Kind)} {Targets.Count}",
        FaultKind.Byzantine => $"{Spelling.Of(Setup.Behaviour)} on {Targets.Count} of {Agents}",
        _ => $"{Spelling.Of(Setup.Kind)} on {Targets.Count} of {Agents}",
    }}");
}
