using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>
/// Adds generators, approvals and hooks to a simulation, and plays the part of agents and owners in them. Each attempt
/// of a generator reports something else, so a second expansion is visible, and some results exceed their bounds.
/// </summary>
internal sealed class SimDynamic(SimWorld world, Rng rng)
{
    private const int MaxItems = 3;
    private const int MaxFalseReleases = 4;
    private const long RetryMicros = 500_000;

    private static readonly Requester s_operator = new(new CampaignOwner("other", [CampaignOwner.Operators]), 0);

    private readonly HashSet<ActivityId> _waiting = [];

    /// <summary>A drawn campaign with each kind of block, an approval and hooks.</summary>
    internal LogEntry.CampaignSubmitted AddTo(LogEntry.CampaignSubmitted campaign)
    {
        CampaignGraph graph = campaign.Graph;
        string source = graph.Activities[(int)rng.Below(graph.Activities.Count)].Name;
        SubCampaign body = new(
            [Step("one", source), Step("two", "one"), Step("told") with { Hook = new(HookEvent.End, "two") }],
            [new ActivityInput(new DataRef.Output("two", ""), "%%1.key%%")]);
        ActivitySpec[] specs =
        [
            .. graph.Activities,
            .. Block(new Expansion(ExpansionKind.EachLine, "each") { Body = body, MaxItems = MaxItems }, source),
            .. Block(new Expansion(ExpansionKind.Condition, "if") { Body = body }, source),
            .. Block(
                new Expansion(ExpansionKind.Loop, "loop")
                {
                    Body = new SubCampaign(
                        [Step("step", "previous-round.1")], [new ActivityInput(new DataRef.Output("step", ""), "")]),
                    MaxItems = MaxItems,
                    Round = 1,
                    Previous = source,
                    Until = new DataRef.Output("step", "x"),
                },
                source),
            .. Block(
                new Expansion(ExpansionKind.SubCampaign, "sub")
                {
                    Bounds = new ExpansionBounds { Plugins = ["noop"], MaxActivities = 6, MaxDepth = 2 },
                },
                source),
            Step("gate") with { NeedsApproval = true, After = [source] },
            Step("last", "each", "if", "loop", "sub") with { After = ["gate"] },
            .. Enum.GetValues<HookEvent>().Select(on => Step($"on-{on}") with { Hook = new(on), Retries = 0 }),
            Step("began") with { Hook = new(HookEvent.Start, "each") },
            Step("broke") with { Hook = new(HookEvent.Failure, "each") },
            .. world.Runs.Survivors is null ? [] : SurvivorsOf(body, source),
        ];
        return campaign with { Graph = CampaignGraph.Create(graph.Id, graph.Name, specs, []) };
    }

    /// <summary>A result with what a generator reports.</summary>
    internal RunResult Complete(RunOrder order, RunResult result) =>
        result.Outcome is not ActivityOutcome.Succeeded ? result
        : order.Spec.Name == "each.two.2" && rng.Below(4) == 0
            ? result with { Outcome = new ActivityOutcome.Failed(ErrorCode.BadReference, "no file", RunFigures.None) }
        : order.Spec.Name == "on-End" && rng.Below(2) == 0
            ? result with { Outcome = SimRuns.ExitWith(1, RunFigures.None) }

        // These releases make a generator run again after it has added its activities.
        : order.Spec.Name == "each.one.1" && order.Attempt.Number <= MaxFalseReleases
            && order.Graph.TryFind(order.Spec.GeneratedBy!, out int generator)
            ? result with { Outcome = new ActivityOutcome.Released(ErrorCode.InputMissing, "it is gone", generator) }
        : result with { Expansion = order.Spec.Expansion is { } expansion ? Draw(expansion) : null };

    /// <summary>Answers the approvals that begin to wait. Another user tries first.</summary>
    internal void OnEvent(AgentEvent seen)
    {
        if (seen is not AgentEvent.CampaignChanged { Change: var change })
        {
            return;
        }

        ActivityId activity = new(change.Campaign, change.Activity);
        if (change.Code != ErrorCode.AwaitsApproval)
        {
            _waiting.Remove(activity);
        }
        else if (_waiting.Add(activity))
        {
            LogEntry.ApprovalDecided approval = new(change.Campaign, "gate", IsApproved: true, "");
            world.Clock.After(1_000, () => Append(approval with { Requester = s_operator }));
            world.Clock.After(
                rng.Below(3_000_000), () => Decide(activity, approval with { IsApproved = rng.Below(6) > 0 }));
        }
    }

    private static ActivitySpec Step(string name, params string[] reads) => new()
    {
        Name = name,
        Plugin = "noop",
        Inputs = [.. reads.Select(read => new ActivityInput(new DataRef.Output(read, ""), read))],
        Outputs = [new DataRef.Relative("x")],
        Retries = 1000,
        ExpectedTime = TimeSpan.FromMilliseconds(100),
        TimeLimit = TimeSpan.FromSeconds(5),
    };

    private static IEnumerable<ActivitySpec> Block(Expansion expansion, string source) => expansion
        .ToActivities(
            Step(expansion.Join) with { After = [source], Outputs = [] },
            expansion.Kind == ExpansionKind.Loop ? null : new DataRef.Output(source, ""))
        .Select(spec => spec with { Retries = 1000, TimeLimit = TimeSpan.FromSeconds(5) });

    private static IEnumerable<ActivitySpec> SurvivorsOf(SubCampaign body, string source) => Block(
        new Expansion(ExpansionKind.EachLine, "some")
        {
            Body = body with { Results = [body.Results[0] with { IsIfCompleted = true }] },
            KeyColumn = 1,
            MaxItems = MaxItems,
        },
        source).Append(Step("table", "some"));

    private ExpansionResult Draw(Expansion expansion)
    {
        bool isExcessive = rng.Below(12) == 0;
        if (expansion.Kind != ExpansionKind.SubCampaign)
        {
            long count = expansion.Kind == ExpansionKind.EachLine
                ? rng.Below(MaxItems + 1) + (isExcessive ? MaxItems : 0)
                : rng.Below(4) > 0 ? 1 : 0;
            return new ExpansionResult([.. Enumerable.Range(0, (int)count).Select(i => $"line {i}")]);
        }

        List<ActivitySpec> specs = [.. Enumerable.Range(0, 1 + (int)rng.Below(3)).Select(i => Step($"s{i}"))];
        specs[0] = specs[0] with { Plugin = isExcessive ? "shell" : "noop" };
        if (rng.Below(2) == 0)
        {
            // It states wider bounds than those above it.
            ExpansionBounds wider = new() { Plugins = ["noop", "shell"], MaxDepth = 9 };
            specs.AddRange(Block(new Expansion(ExpansionKind.SubCampaign, "in") { Bounds = wider }, "s0"));
        }

        return new ExpansionResult([], new SubCampaign(specs, []));
    }

    // The append may be lost, or the agent may fail.
    private void Decide(ActivityId activity, LogEntry.ApprovalDecided decision)
    {
        if (_waiting.Contains(activity))
        {
            Append(decision);
            world.Clock.After(RetryMicros, () => Decide(activity, decision));
        }
    }

    private void Append(LogEntry entry)
    {
        SimAgent[] up = [.. world.Agents.Where(agent => agent.IsUp && agent.Process!.Self != default)];
        if (up.Length > 0)
        {
            world.EventLog.Append(up[rng.Below(up.Length)], entry, _ => { });
        }
    }
}
