using System.IO.Enumeration;

namespace Swarm.Sdk.Authoring;

/// <summary>Gives activities the settings that a profile has for their steps. A later entry wins.</summary>
internal sealed class ProfileBinder(List<CampaignProblem> problems, List<string> warnings)
{
    // These run no program of the user's, so resources and environments mean nothing for them.
    private static readonly string[] s_withoutProgram = ["noop", "transfer", Expansion.Plugin, WebhookAddress.Plugin];

    // These take more than a command line, which is all that a batch system runs.
    private static readonly string[] s_engines = ["python", "function", "dask", "parsl", "snakemake", "cwltool"];

    private readonly SortedSet<string> _kept = new(StringComparer.Ordinal);

    /// <summary>Receives the patterns that match, if later steps may still match the others; else null.</summary>
    internal HashSet<string>? Matched { get; init; }

    internal static string MatchesNothing(StepProfile entry) =>
        $"the profile's entry '{Printable.Of(entry.Pattern, 60)}' matches no step or activity that runs a program";

    internal void Apply(IReadOnlyList<StepProfile> profile, Campaign campaign)
    {
        Activity[] all = [.. WithBodies(campaign).Where(one => !s_withoutProgram.Contains(one.Draft.Plugin))];
        ILookup<string, Activity> steps = all.ToLookup(StepOf, StringComparer.Ordinal);
        foreach (IGrouping<string, StepProfile> file in profile.GroupBy(entry => entry.File))
        {
            // An entry that matches no step is for single activities, and wins over those of their steps.
            foreach (StepProfile entry in file.OrderBy(entry => !steps.Any(step => Matches(entry, step.Key))))
            {
                Activity[] matching = [.. steps.Where(step => Matches(entry, step.Key)).SelectMany(step => step)];
                matching = matching.Length > 0 ? matching : [.. all.Where(one => Matches(entry, one.Name))];
                Array.ForEach(matching, activity => Apply(entry, activity, StepOf(activity)));
                if (matching.Length > 0)
                {
                    Matched?.Add(entry.Pattern);
                }
                else if (Matched is null)
                {
                    ReportUnused(entry, steps.Select(step => step.Key).Except(profile.Select(other => other.Pattern)));
                }
            }
        }

        warnings.AddRange(_kept.Take(3).Select(
            step => $"the profile's 'by' and its options do not apply to '{Printable.Of(step, 60)}', which has a "
                + "plugin of its own; write its command with Bash to run it as a batch job"));
    }

    /// <summary>The unsent activities of a campaign, and those of its blocks at any level.</summary>
    internal static IEnumerable<Activity> WithBodies(Campaign scope) => scope.Unsent.SelectMany(
        activity => activity.Draft.Block is not { } block
            ? [activity]
            : new[] { block.Body, block.Otherwise }.OfType<BodyDraft>().SelectMany(body => WithBodies(body.Scope))
                .Prepend(activity));

    private static string StepOf(Activity activity) => activity.Draft.Step ?? activity.Name;

    private static bool Matches(StepProfile entry, string name) =>
        FileSystemName.MatchesSimpleExpression(entry.Pattern, name, ignoreCase: false);

    private static bool IsOfBatchSystem(string option) => !EnvironmentOptions.Includes(option)
        && option is not (Campaign.ShellOption or ElementGrid.Option or "count" or "conda" or "module"
            or CommonOptions.Sandbox or CommonOptions.Container or CommonOptions.EntryPoint);

    private static void ApplyEnvironment(StepProfile entry, Activity activity)
    {
        foreach ((string name, string value) in entry.Env)
        {
            activity.Env(name, value);
        }

        // The site's way to get the tools replaces the author's.
        if ((entry.Conda ?? entry.Modules) is not null || entry.Container is not null)
        {
            if (!s_engines.Contains(activity.Draft.Plugin))
            {
                activity.Draft.Options.Remove("conda");
                activity.Draft.Options.Remove("module");
            }

            if (entry.Container is null or "")
            {
                activity.Draft.Options.Remove(CommonOptions.EntryPoint);
            }

            activity.Conda(entry.Conda ?? []).Modules(entry.Modules ?? []).Container(entry.Container ?? "");
        }
    }

    private void Apply(StepProfile entry, Activity activity, string step)
    {
        ActivityDraft draft = activity.Draft;
        bool isWildcard = entry.Pattern.AsSpan().ContainsAny('*', '?');
        if (draft.Service is { } part && isWildcard)
        {
            // Limits and places that are meant for all programs would end a service, or be refused.
            if (part.Role == ServiceRole.Host)
            {
                ApplyEnvironment(entry, activity);
            }

            return;
        }

        NeedsDraft needs = draft.Needs;
        draft.Needs = new(entry.Cores ?? needs.Cores, entry.Memory ?? needs.Memory, entry.Gpus ?? needs.Gpus);
        draft.TimeLimit = entry.Time ?? draft.TimeLimit;
        if (entry.Automatic is { } automatic)
        {
            (draft.Automatic, draft.IsAutomaticOptional) = (automatic, isWildcard);
        }

        draft.Lease = entry.Lease ?? draft.Lease;
        draft.WaitLimit = entry.Wait ?? draft.WaitLimit;
        draft.Retries = entry.Retries ?? draft.Retries;
        draft.Place = entry.On ?? draft.Place;
        ApplyEnvironment(entry, activity);
        if (entry.By is { } plugin && s_engines.Contains(draft.Plugin) && !s_engines.Contains(plugin)
            && !PythonStep.IsCommand(draft) && draft.Call is null)
        {
            _kept.Add(step);
            return;
        }

        if (entry.By is "shell" or "map" && draft.Plugin is not ("shell" or "map"))
        {
            // The options of the batch system would be refused.
            foreach (string option in draft.Options.Keys.Where(IsOfBatchSystem).ToArray())
            {
                draft.Options.Remove(option);
            }
        }

        bool isMap = draft.HasGrid || draft.Options.ContainsKey("count");
        draft.Plugin = entry.By is "shell" && isMap ? "map" : entry.By ?? draft.Plugin;
        foreach ((string option, string value) in entry.Options)
        {
            activity.With(option, value);
        }
    }

    // A parameter may leave out a step, and a sheet a sample. A name that is close to that of another step is a typo.
    private void ReportUnused(StepProfile entry, IEnumerable<string> otherSteps)
    {
        string what = MatchesNothing(entry);
        if (EditDistance.Nearest(entry.Pattern, otherSteps) is { } meant
            && !entry.Pattern.StartsWith($"{meant}-", StringComparison.Ordinal))
        {
            problems.Add(new CampaignProblem(null, what, $"did you mean '{Printable.Of(meant, 60)}'?"));
        }
        else
        {
            warnings.Add(what);
        }
    }
}
