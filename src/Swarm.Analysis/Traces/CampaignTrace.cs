namespace Swarm.Analysis.Traces;

/// <summary>
/// An immutable snapshot of a campaign's DAG with every attempt of every activity. Times are broker time in
/// microseconds since 1970.
/// </summary>
public sealed record CampaignTrace
{
    private readonly Lazy<int[][]> _children;
    private TracedActivity[] _activities;

    /// <summary>A campaign to which nothing has happened yet.</summary>
    public CampaignTrace(string id, string name, IReadOnlyList<ActivityDefinition> activities)
    {
        (Id, Name) = (id, name);
        _activities = [.. activities.Select((definition, index) => new TracedActivity(index, definition))];
        _children = new Lazy<int[][]>(() => Invert(activities));
    }

    public string Id { get; }

    public string Name { get; }

    public string Owner { get; init; } = "";

    /// <summary>The id of the campaign that it resumes; empty for none.</summary>
    public string ResumedFrom { get; init; } = "";

    /// <summary>Which linked sites hold its activities, and when each was last heard; empty if none does.</summary>
    public string Remote { get; init; } = "";

    /// <summary>Whether the reader may see failure messages, which quote program output.</summary>
    public bool HasMessages { get; init; } = true;

    /// <summary>Whether it is an imported Pegasus workflow, whose author needs advice in those terms.</summary>
    public bool IsFromPegasus { get; init; }

    /// <summary>The state of the program that adds its steps.</summary>
    public ProgramState Program { get; init; }

    /// <summary>Why that program has failed; empty if it has not, or because of an activity.</summary>
    public string ProgramFailure { get; init; } = "";

    /// <summary>Whether a retry can complete it, which needs all of its steps to be known.</summary>
    public bool CanRetry => Program is not (ProgramState.Failed or ProgramState.Canceled);

    public ActivityState State { get; private set; }

    /// <summary>0 for a campaign that was not submitted.</summary>
    public long SubmittedMicros { get; private set; }

    /// <summary>0 until it ends.</summary>
    public long EndedMicros { get; private set; }

    /// <summary>When the snapshot was taken.</summary>
    public long NowMicros { get; init; }

    /// <summary>The campaign's end, or the time of the snapshot while it runs.</summary>
    public long UntilMicros => EndedMicros > 0 ? EndedMicros : NowMicros;

    /// <summary>The number of changes that the snapshot contains.</summary>
    public long LastChange { get; private set; }

    /// <summary>How many changes have the figures of a canceled attempt, which arrive after their change.</summary>
    public int CanceledFigures { get; private set; }

    /// <summary>The activities, in the order in which the author added them, which need not be topological.</summary>
    public IReadOnlyList<TracedActivity> Activities => _activities;

    /// <summary>The trace of a campaign that has not run.</summary>
    public static CampaignTrace Of(CampaignGraph graph)
    {
        ActivityKinds groups = ActivityKinds.Of(graph);
        ActivityKind[] kinds = [.. groups.All.Select(kind => new ActivityKind(kind.Name, kind.Plugin))];
        return new CampaignTrace(
            graph.Id.Text,
            graph.Name,
            [
                .. graph.Activities.Select((spec, i) =>
                    new ActivityDefinition(spec.Name, kinds[groups.IndexOf(i)], graph.Parents(i).ToArray())
                    {
                        Needs = spec.Resources,
                        Ceiling = RunLimits.Of(spec),
                        IsHook = spec.Hook is not null,
                        IsService = spec.Service is { IsHost: true },
                        TimeLimitMicros = (long)(spec.TimeLimit?.TotalMicroseconds ?? 0),
                        ExpectedMicros = (long)(spec.ExpectedTime?.TotalMicroseconds ?? 0),
                    }),
            ]);
    }

    /// <summary>The indexes of the activities that depend directly on one.</summary>
    public IReadOnlyList<int> ChildrenOf(int index) => _children.Value[index];

    /// <summary>A snapshot with the next changes. The first change of a campaign is its submission.</summary>
    public CampaignTrace With(IEnumerable<TraceChange> changes)
    {
        CampaignTrace next = this with { };
        next._activities = [.. _activities];
        long latest = NowMicros;
        foreach (TraceChange change in changes)
        {
            next.LastChange++;
            latest = Math.Max(latest, change.Micros);
            if (change.Activity < 0)
            {
                next.State = change.State;
                next.SubmittedMicros = next.SubmittedMicros > 0 ? next.SubmittedMicros : change.Micros;
                next.EndedMicros = change.State.IsFinal() ? change.Micros : 0;
                continue;
            }

            next.CanceledFigures += change is { State: ActivityState.Canceled, Figures: not null } ? 1 : 0;
            ref TracedActivity activity = ref next._activities[change.Activity];
            activity = activity == _activities[change.Activity] ? activity.Copy() : activity;
            activity.Apply(change);
        }

        return next with { NowMicros = latest };
    }

    /// <summary>A snapshot in which the program has excused some activities. Later ones are ignored.</summary>
    internal CampaignTrace Excusing(IEnumerable<int> excused)
    {
        TracedActivity[] added =
        [
            .. excused.Select(_activities.ElementAtOrDefault).OfType<TracedActivity>()
                .Where(one => one is { IsExcused: false, State: ActivityState.Failed or ActivityState.Canceled }),
        ];
        CampaignTrace next = this with { };
        next._activities = added.Length == 0 ? _activities : [.. _activities];
        foreach (TracedActivity activity in added)
        {
            (next._activities[activity.Index] = activity.Copy()).IsExcused = true;
        }

        return next;
    }

    private static int[][] Invert(IReadOnlyList<ActivityDefinition> activities)
    {
        int[] counts = new int[activities.Count];
        foreach (int parent in activities.SelectMany(activity => activity.Parents))
        {
            counts[parent]++;
        }

        int[][] children = [.. counts.Select(count => count == 0 ? [] : new int[count])];
        for (int child = activities.Count - 1; child >= 0; child--)
        {
            foreach (int parent in activities[child].Parents)
            {
                children[parent][--counts[parent]] = child;
            }
        }

        return children;
    }
}
