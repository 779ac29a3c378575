using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;

namespace Swarm.Analysis.Findings;

/// <summary>The inputs of one analysis, with the wording, commands and graph queries that its rules share.</summary>
internal sealed class AnalysisScope(CampaignTrace trace, AnalysisContext context)
{
    internal const string NoMessage = "Only the campaign's owner and operators can see the message.";

    private const int MaxListed = 4;
    private const int MaxLineLength = 400;

    private readonly int[] _visited = new int[trace.Activities.Count];
    private int _search;

    internal CampaignTrace Trace => trace;

    internal AnalysisContext Context => context;

    internal long Now => trace.UntilMicros;

    /// <summary>Untrusted text as one line, without the queries of URLs.</summary>
    internal static string Line(string text) => Printable.Of(DataRef.Redact(text.Trim()), MaxLineLength);

    internal static string Quoted(string name) => $"'{Printable.Of(name, Names.MaxActivityName)}'";

    internal static string List(IReadOnlyCollection<string> items) =>
        string.Join(", ", items.Take(MaxListed).Select(item => Printable.Of(item, 2 * Names.MaxActivityName)))
        + (items.Count > MaxListed ? $" and {items.Count - MaxListed} more" : "");

    /// <summary>One activity by its name, or several by their number and kinds.</summary>
    internal string Subject(IReadOnlyList<int> activities) => activities.Count == 1
        ? Quoted(trace.Activities[activities[0]].Name)
        : $"{Quantities.Activities(activities.Count)} ({Describe(activities)})";

    /// <summary>An agent or a linked site as the subject of a title.</summary>
    internal static string Holder(string agent) =>
        TracedAttempt.SiteOf(agent) is { } site ? $"Site {Quoted(site)}" : $"Agent {Quoted(agent)}";

    internal string When(long micros) =>
        $"{Quantities.Duration(Math.Max(0, micros - trace.SubmittedMicros))} into the campaign";

    /// <summary>A sentence on how many of the activities that a loss affected have completed.</summary>
    internal string Recovery(int[] affected) =>
        affected.Count(index => trace.Activities[index].State == ActivityState.Completed) switch
        {
            int completed when completed == affected.Length => "All affected activities have completed since.",
            0 => "No affected activity has completed since.",
            int completed => $"{completed} of the {affected.Length} affected activities have completed since.",
        };

    /// <summary>A consequence such as "2 activities were skipped: a, b"; none without activities.</summary>
    internal IEnumerable<Consequence> Effect(IReadOnlyList<int> activities, string singular, string plural) =>
        activities.Count == 0 ? [] :
        [
            new Consequence(
                $"{Quantities.Activities(activities.Count)} {(activities.Count == 1 ? singular : plural)}: "
                + Describe(activities),
                activities),
        ];

    /// <summary>Adds to a finding the activities that were skipped or still wait because of the given ones.</summary>
    internal Finding WithBlocked(Finding finding, IReadOnlyList<int> causes)
    {
        _search++;
        List<int> reached = [.. causes];
        reached.ForEach(index => _visited[index] = _search);
        for (int at = 0; at < reached.Count; at++)
        {
            IReadOnlyList<int> children = trace.ChildrenOf(reached[at]);
            for (int i = 0; i < children.Count; i++)
            {
                if (_visited[children[i]] != _search && IsBlocked(trace.Activities[children[i]]))
                {
                    _visited[children[i]] = _search;
                    reached.Add(children[i]);
                }
            }
        }

        ILookup<bool, int> blocked =
            reached.Skip(causes.Count).Order().ToLookup(index => trace.Activities[index].State.IsFinal());
        return finding with
        {
            Blocked = reached.Count - causes.Count,
            Consequences =
            [
                .. finding.Consequences,
                .. Effect([.. blocked[true]], "was skipped", "were skipped"),
                .. Effect([.. blocked[false]], "cannot start", "cannot start"),
            ],
        };
    }

    internal static bool IsBlocked(TracedActivity activity) =>
        activity.State is ActivityState.Skipped or ActivityState.Created;

    /// <summary>A command that reaches the swarm in the same way as the analysis.</summary>
    internal NextStep Step(string text, string arguments) => new(text, $"swarm {arguments}{context.AgentFlag}");

    internal NextStep ActivityStep(string text, string verb, TracedActivity activity, string options = "")
    {
        // A name that looks like an index, or that cannot be printed, is replaced by the index.
        string name = activity.Name.StartsWith('@') || activity.Name.Any(char.IsControl)
            ? $"@{activity.Index}" : activity.Name;
        return Step(text, $"activity {verb} {ShellWords.Quote($"{trace.Id}/{name}")}{options}") with
        {
            Activity = verb is "show" or "logs" or "explain" ? activity.Index : null,
        };
    }

    internal NextStep LogsStep(TracedActivity activity, TracedAttempt attempt)
    {
        bool isLast = ReferenceEquals(attempt, activity.Latest) && activity.State.IsFinal();
        NextStep step = ActivityStep("Read its output", "logs", activity, isLast ? "" : $" --attempt {attempt.Number}");
        return step with { Attempt = isLast ? null : attempt.Number };
    }

    /// <summary>A command about one agent, which is run on that agent's host.</summary>
    internal NextStep HostStep(string text, string verb, string agent, string options = "")
    {
        if (TracedAttempt.SiteOf(agent) is { } site)
        {
            return new NextStep(verb == "drain"
                ? "Use .StayAtSite() to keep work at your site"
                : $"Ask the operator of site {Quoted(site)} to check its agents");
        }

        return IsLocal && verb != "drain" ? Step(text, $"agent {verb}{options}") : new(
            $"{text}, on its host", $"swarm agent {verb} {ShellWords.Quote(Printable.Of(agent))}{options}");
    }

    internal NextStep SitesStep() => Step("See the state of the link", "site list");

    /// <summary>Whether the campaign ran on the private agent, which stops and starts between commands.</summary>
    internal bool IsLocal => Context.AgentFlag == " --local";

    internal NextStep RetryStep(string text) => ResumeCommand.IsOfPegasus(context.CommandLine)
        ? new(text, ResumeCommand.Of(context.CommandLine, trace.Id, false, ""))
        : trace.CanRetry ? Step(text, $"campaign retry {ShellWords.Quote(trace.Id)}")
        : ResumeStep();

    internal NextStep ResumeStep()
    {
        if (ResumeCommand.IsOfPegasus(context.CommandLine))
        {
            return RetryStep("Run it again; after a change of the workflow or its profiles, plan it again instead");
        }

        if (ResumeCommand.IsOfTrigger(context.CommandLine))
        {
            return trace.CanRetry
                ? RetryStep("Run it again; after a change of the campaign file, update the trigger instead")
                : new NextStep("Update the trigger with the corrected campaign file, or wait for its next firing");
        }

        if (trace.Program != ProgramState.None)
        {
            string edited = ResumeCommand.AfterEdit(context.CommandLine, trace.Id, context.AgentFlag);
            return new NextStep(
                "Keep what has finished and go on with the corrected program; --resume would run changed steps again"
                + ResumeCommand.NoteOn(edited),
                edited);
        }

        string command =
            ResumeCommand.Of(context.CommandLine, trace.Id, trace.ResumedFrom.Length > 0, context.AgentFlag);
        return new NextStep(
            $"Run the corrected campaign with its options, reusing what succeeded{ResumeCommand.NoteOn(command)}",
            command);
    }

    private string Describe(IReadOnlyList<int> activities)
    {
        if (activities.Count <= MaxListed)
        {
            return List([.. activities.Select(index => trace.Activities[index].Name)]);
        }

        var kinds = activities.Select(index => trace.Activities[index]).GroupBy(one => one.Definition.Kind).ToList();
        if (kinds.Count == 1)
        {
            return Printable.Of(kinds[0].Key.Name, Names.MaxActivityName);
        }

        int rest = kinds.Skip(MaxListed).Sum(kind => kind.Count());
        return List([.. kinds.Take(MaxListed)
                .Select(kind => kind.Count() == 1 ? kind.First().Name : $"{kind.Count()} of {kind.Key.Name}")])
            + (rest > 0 ? $" and {rest} more" : "");
    }
}
