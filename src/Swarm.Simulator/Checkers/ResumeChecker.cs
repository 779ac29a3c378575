using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// A reused result is the one that a run would give. An attempt gets the last checkpoint that the log accepted, and the
/// limits that its retry policy prescribes. A canceled activity ends together with everything that depends on it.
/// </summary>
/// <param name="hasSurvivors">Whether inputs may be missing, so that a result depends on when it was assigned.</param>
internal sealed class ResumeChecker(bool hasSurvivors)
{
    private const long AgentMemoryBytes = 1L << 30;

    private readonly Dictionary<ActivityId, Digest> _outputs = [];
    private readonly Dictionary<ActivityId, Next> _next = [];
    private readonly Dictionary<(ActivityId, Attempt), Next> _assigned = [];
    private readonly HashSet<CampaignId> _controlled = [];

    /// <summary>How many activities were completed with an earlier result.</summary>
    internal int Reused { get; private set; }

    /// <summary>Checks the changes of one entry.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        if (queries.Protocol >= ProtocolVersion.CampaignControls)
        {
            _controlled.UnionWith(events.OfType<AgentEvent.CampaignAccepted>().Select(accepted => accepted.Graph.Id));
        }

        string? wrong = null;
        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change))
        {
            wrong ??= change.Activity >= 0 && _controlled.Contains(change.Campaign)
                ? Follow(entry, change, queries.Find(change.Campaign)!) : null;
        }

        return wrong ?? (entry.Event is LogEntry.ActivitiesCanceled canceled
            && queries.Find(canceled.Campaign) is { } campaign ? CheckCanceled(canceled, campaign, events) : null);
    }

    /// <summary>Checks the order of a run that starts.</summary>
    internal string? OnRun(RunOrder order)
    {
        if (order.Reuse is not null || !_assigned.TryGetValue((order.Activity, order.Attempt), out Next? next))
        {
            return null;
        }

        return next.Checkpoint is { } saved && order.Checkpoint?.Files.Digest != saved
            ? $"attempt {order.Attempt} of {order.Activity} does not get the last checkpoint"
            : (order.Spec.Resources.MemoryBytes, order.Spec.TimeLimit) != (next.MemoryBytes, next.TimeLimit)
                ? $"attempt {order.Attempt} of {order.Activity} has other limits than {next}"
            : null;
    }

    private static string? CheckCanceled(
        LogEntry.ActivitiesCanceled canceled, CampaignQueries campaign, List<AgentEvent> events)
    {
        CampaignChange[] changes = [.. events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change)];
        IEnumerable<int> ended = changes.Select(change => change.Activity).Where(index => index >= 0);

        // A completed activity is not canceled. It is reopened if a reader that can now run needs its outputs.
        IEnumerable<int> reopened = changes.DistinctBy(change => change.Activity)
            .Where(first => first.State == ActivityState.Created).Select(first => first.Activity);
        return canceled.Activities.Except(reopened).Concat(ended.Where(index => campaign.Activity(index).State.IsFinal())
                .SelectMany(index => campaign.Graph.Children(index).ToArray()
                    .Where(child => !SurvivorChecker.IsOptional(campaign.Graph, child, index))))
            .Where(index => !campaign.Activity(index).State.IsFinal())
            .Select(index => $"{canceled.Campaign}/{index} goes on although it, or what it depends on, was canceled")
            .FirstOrDefault();
    }

    private string? Follow(AgentInput.LogEntryRead entry, CampaignChange change, CampaignQueries campaign)
    {
        ActivityId id = new(change.Campaign, change.Activity);
        ActivitySpec spec = campaign.Graph.Activities[change.Activity];
        Next next = _next.GetValueOrDefault(id) ?? new Next(spec.Resources.MemoryBytes, spec.TimeLimit!.Value, null);
        if (change.State is ActivityState.Created or ActivityState.Failed
            && entry.Event is LogEntry.Finished finished && finished.Author.Agent == change.Agent
            && finished.Runs.FirstOrDefault(run => (run.Activity, run.Attempt) == (id, change.Attempt)) is
            { Checkpoint: { } checkpoint })
        {
            next = next with { Checkpoint = checkpoint.Files.Digest };
        }

        _next[id] = next = (change.State, change.Code, spec.RetryPolicy) switch
        {
            (ActivityState.Completed, _, _) => next with { Checkpoint = null },
            (ActivityState.Failed, ErrorCode.OutOfMemory, { } policy) =>
                next with { MemoryBytes = Math.Min(AgentMemoryBytes, next.MemoryBytes * policy.MemoryPercent / 100) },
            (ActivityState.Failed, ErrorCode.TimedOut, { } policy) =>
                next with { TimeLimit = TimeSpan.FromTicks(next.TimeLimit.Ticks * policy.TimePercent / 100) },
            _ => next,
        };
        if (change.State == ActivityState.Assigned)
        {
            _assigned[(id, change.Attempt)] = next;
        }

        if (change.State == ActivityState.Assigned && hasSurvivors)
        {
            _outputs[id] = SimResume.OutputOf(
                campaign.Graph, change.Activity, producer => campaign.Activity(producer).Outputs?.Digest ?? default);
        }

        Reused += change.Figures is { IsReused: true } ? 1 : 0;
        return change.State == ActivityState.Completed
            && campaign.Activity(change.Activity).Outputs is { } outputs
            && outputs.Digest != Expected(campaign.Graph, change.Activity)
                ? $"{id} is completed with a result that its command and inputs do not give" : null;
    }

    private Digest Expected(CampaignGraph graph, int index)
    {
        ActivityId id = new(graph.Id, index);
        return _outputs.TryGetValue(id, out Digest digest)
            ? digest : _outputs[id] = SimResume.OutputOf(graph, index, producer => Expected(graph, producer));
    }

    /// <summary>What the next attempt of an activity has to get.</summary>
    private sealed record Next(long MemoryBytes, TimeSpan TimeLimit, Digest? Checkpoint);
}
