using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// A generator adds activities once, with its accepted result and within its bounds, and its join waits for them. An
/// approval needs its owner. A hook runs exactly if its event happens.
/// </summary>
internal sealed class DynamicChecker
{
    private readonly Dictionary<CampaignId, int> _sizes = [];
    private readonly HashSet<ActivityId> _completed = [];
    private readonly HashSet<ActivityId> _approved = [];
    private readonly CampaignHookChecker _hooks = new();

    /// <summary>How many activities were generated.</summary>
    internal int Generated { get; private set; }

    /// <summary>Checks the changes of one entry.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        foreach (AgentEvent.CampaignAccepted accepted in events.OfType<AgentEvent.CampaignAccepted>())
        {
            _sizes[accepted.Graph.Id] = accepted.Graph.Activities.Count;
        }

        string? wrong = null;
        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change))
        {
            CampaignQueries campaign = queries.Find(change.Campaign)!;
            wrong ??= _hooks.Check(entry, campaign, change, queries.Protocol) ?? (change.Activity < 0 ? null
                : CheckBlockHook(campaign, change, queries.Protocol) ?? Follow(entry, campaign, change));
        }

        return wrong ?? _sizes.Where(size => queries.Find(size.Key)?.Graph.Activities.Count > size.Value)
            .Select(size => $"{size.Key} grew without the first result of a generator").FirstOrDefault();
    }

    private static IEnumerable<int> IndexesOf(CampaignGraph graph, Func<ActivitySpec, bool> matches) =>
        Enumerable.Range(0, graph.Activities.Count).Where(index => matches(graph.Activities[index]));

    private static IEnumerable<ActivitySpec> GeneratorsAbove(CampaignGraph graph, ActivitySpec spec) =>
        spec.GeneratedBy is { } name && graph.TryFind(name, out int index)
            ? GeneratorsAbove(graph, graph.Activities[index]).Prepend(graph.Activities[index])
            : [];

    private static string? CheckBlockHook(CampaignQueries campaign, CampaignChange change, int protocol)
    {
        if (protocol < ProtocolVersion.BlockHooks || change.Attempt != Attempt.First
            || campaign.Graph.Activities[change.Activity].Hook is not { On: HookEvent.Failure, Target: { } block })
        {
            return null;
        }

        ActivityState[] states = [.. IndexesOf(campaign.Graph, spec => spec.Hook is null
            && (spec.Name == block || spec.Name.StartsWith($"{block}.", StringComparison.Ordinal)))
            .Select(index => campaign.Activity(index).State)];
        bool hasFailed = states.Contains(ActivityState.Failed);
        return change.State switch
        {
            ActivityState.Skipped when hasFailed => $"'{block}' of {change.Campaign} failed, and its hook is skipped",
            ActivityState.Queued when !hasFailed || !states.All(state => state.IsFinal()) =>
                $"the failure hook of '{block}' in {change.Campaign} is ready without its event",
            _ => null,
        };
    }

    private static string? CheckBounds(CampaignGraph graph, ActivitySpec generator)
    {
        foreach (ActivitySpec above in GeneratorsAbove(graph, generator).Prepend(generator))
        {
            ActivitySpec[] below = [.. graph.Activities.Where(spec => GeneratorsAbove(graph, spec).Contains(above))];
            if (above.Expansion!.Bounds is { } bounds && (below.Length > bounds.MaxActivities
                || below.Any(spec => (spec.Plugin != Expansion.Plugin && !bounds.Plugins.Contains(spec.Plugin))
                    || GeneratorsAbove(graph, spec).TakeWhile(one => one != above).Count() >= bounds.MaxDepth)))
            {
                return $"'{generator.Name}' of {graph.Id} exceeds the bounds of '{above.Name}'";
            }
        }

        return generator.Expansion!.Round > generator.Expansion.MaxItems
            ? $"'{generator.Name}' of {graph.Id} is beyond its loop's last round"
            : null;
    }

    private string? Follow(AgentInput.LogEntryRead entry, CampaignQueries campaign, CampaignChange change)
    {
        ActivityId id = new(change.Campaign, change.Activity);
        CampaignGraph graph = campaign.Graph;
        ActivitySpec spec = graph.Activities[change.Activity];
        if (entry.Event is LogEntry.ApprovalDecided { IsApproved: true } decided
            && decided.Requester == Requester.Local && decided.Activity == spec.Name)
        {
            _approved.Add(id);
        }

        return change.State switch
        {
            ActivityState.Completed when _completed.Add(id) && spec.Expansion is not null =>
                CheckGrowth(entry, graph, spec, id) ?? CheckBounds(graph, spec),
            ActivityState.Failed when change.Code == ErrorCode.CampaignInvalid && _completed.Contains(id) =>
                $"{id} tries to add activities a second time",
            ActivityState.Queued when spec.NeedsApproval && !_approved.Contains(id) =>
                $"{id} is ready without its owner's approval",
            ActivityState.Queued when spec.Hook is { Target: { } name } && graph.TryFind(name, out int target)
                && graph.Activities[target].Plugin != Expansion.Plugin
                && !_completed.Contains(id with { Index = target })
                && campaign.Activity(target).State != ActivityState.Failed
                && change.Attempt == Attempt.First => $"the hook {id} is ready before its target has ended",
            ActivityState.Queued when spec is { Plugin: Expansion.Plugin, Expansion: null } =>
                IndexesOf(graph, one => one.Hook is null
                    && GeneratorsAbove(graph, one).Any(by => by.Expansion!.Join == spec.Name))
                    .Where(index => !_completed.Contains(id with { Index = index })
                        && !SurvivorChecker.IsOptional(graph, id.Index, index))
                    .Select(index => $"the join {id} is ready before activity {index}").FirstOrDefault(),
            _ => null,
        };
    }

    private string? CheckGrowth(
        AgentInput.LogEntryRead entry, CampaignGraph graph, ActivitySpec generator, ActivityId id)
    {
        const int BodySize = 3;
        Expansion expansion = generator.Expansion!;
        ExpansionResult? result = ((LogEntry.Finished)entry.Event).Runs.First(run => run.Activity == id).Expansion;
        int? expected = result?.Items.Count > expansion.MaxItems ? null : expansion.Kind switch
        {
            ExpansionKind.SubCampaign => result?.SubCampaign?.Activities.Count,
            ExpansionKind.Loop => result?.Items.Count * (expansion.Round < expansion.MaxItems ? 2 : 1),
            _ => result?.Items.Count * BodySize,
        };
        int added = graph.Activities.Count(spec => spec.GeneratedBy == generator.Name);
        _sizes[graph.Id] += added;
        Generated += added;
        if (expansion.KeyColumn is { } column && result!.Items.FirstOrDefault(
            line => !graph.TryFind($"{expansion.Join}.one.{line.Split(' ')[column]}", out _)) is { } lost)
        {
            return $"{id} added no activity with the key of '{lost}'";
        }

        return added == expected ? null : $"{id} added {added} activities, but its result gives {expected ?? 0}";
    }
}
