using Swarm.Sdk.Functions.Graph;

namespace Swarm.Sdk.Authoring;

/// <summary>Converts the drafts of a campaign or a body to specs. A block becomes a generator and its join.</summary>
internal static class BlockFreezer
{
    /// <exception cref="CampaignInvalidException">
    /// A step is repeated. Each repetition would cause further problems, which bury that one.
    /// </exception>
    internal static ActivitySpec[] FreezeAll(
        Campaign campaign, List<CampaignProblem> problems, List<string> warnings, OpenDraft? open = null) =>
        RepeatedSteps.In(campaign).ToArray() is [_, ..] repeated
            ? throw new CampaignInvalidException([.. problems, .. repeated])
            : CallExpander.WithoutUnusedJoins(
                campaign,
                FreezeAll(campaign, problems, open?.Calls ?? new CallWriter(problems, warnings)),
                open?.UnusedJoins ?? []);

    private static ActivitySpec[] FreezeAll(Campaign scope, List<CampaignProblem> problems, CallWriter calls)
    {
        List<ActivitySpec> all = new(scope.Unsent.Count);
        foreach (Activity step in scope.Unsent)
        {
            int first = all.Count;
            Add(step, all, problems, calls);
            step.Draft.SentAs = scope.IsOpening ? [.. all.Skip(first).Select(spec => spec.Name)] : null;
        }

        return [.. all];
    }

    private static void Add(Activity step, List<ActivitySpec> all, List<CampaignProblem> problems, CallWriter calls)
    {
        foreach (Activity activity in CallExpander.Expand(step, calls))
        {
            ActivitySpec spec = new ActivityFreezer(activity, problems).Freeze();
            if (activity.Draft is
                { IsInOrder: true, Block: not { Expansion.Kind: ExpansionKind.EachFile or ExpansionKind.EachLine } })
            {
                problems.Add(new CampaignProblem(
                    spec.Name, "it has no items to order", "call InOrder() on a ForEachLine or a ForEachFile"));
            }

            CheckItems(activity.Draft, problems);
            if (activity.Draft.Block is { } block)
            {
                all.AddRange(Freeze(spec, block, activity.Draft.Items, problems, calls));
                if (activity.Draft.IsInOrder)
                {
                    all[^1] = all[^1] with { Arguments = [Expansion.Gather, Expansion.InOrder] };
                }
            }
            else
            {
                all.Add(spec);
            }
        }
    }

    /// <summary>The activities that a body depends on and that are outside it.</summary>
    internal static IEnumerable<string> OuterNames(SubCampaign body) =>
        body.Activities.SelectMany(spec => spec.Dependencies()).Except(body.Activities.Select(spec => spec.Name));

    private static void CheckItems(ActivityDraft draft, List<CampaignProblem> problems)
    {
        ExpansionKind? kind = draft.Block?.Expansion.Kind;
        if (draft.Items.KeyColumn is not null && kind != ExpansionKind.EachLine)
        {
            problems.Add(new CampaignProblem(
                draft.Name,
                "it has no lines to key",
                "call Keyed() on a ForEachLine; a file's key is its name already"));
        }

        if (draft.Items.GathersSurvivors && kind is not (ExpansionKind.EachFile or ExpansionKind.EachLine))
        {
            problems.Add(new CampaignProblem(
                draft.Name,
                "it has no items that could survive",
                "call Survivors() on a ForEachLine, a ForEachFile, a function's Map or a list of activities, or read "
                + "its output with .IfCompleted()"));
        }
    }

    private static SubCampaign WithSurvivors(SubCampaign body, string join, List<CampaignProblem> problems)
    {
        if (body.Results.Count == 0)
        {
            problems.Add(new CampaignProblem(
                join, "it gathers survivors, but its body has no results", "return an activity with .Writes(...)"));
        }

        return body with { Results = [.. body.Results.Select(result => result with { IsIfCompleted = true })] };
    }

    private static IReadOnlyList<ActivitySpec> Freeze(
        ActivitySpec join, BlockDraft block, ItemsDraft items, List<CampaignProblem> problems, CallWriter calls)
    {
        if (join.Inputs.Count + join.Outputs.Count + join.OutputPatterns.Count + join.Environment.Count + join.Retries
            + join.Options.Count + join.Limits.Count + join.FailurePatterns.Count > 0
            || join.Plugin != Expansion.Plugin || join.Resources != Resources.OneCore || join.Instrument is not null
            || (join.TimeLimit ?? join.Lease ?? join.WaitLimit) is not null)
        {
            problems.Add(new CampaignProblem(
                join.Name,
                "it only gathers results, so its inputs, outputs, needs, limits, retries, failure patterns and "
                + "options have no effect",
                "set them on the activities of its body"));
        }

        Expansion expansion = block.Expansion with
        {
            Body = block.Body is { } body ? Freeze(body, block.Expansion, problems, calls) : null,
            Otherwise = block.Otherwise is { } otherwise ? Freeze(otherwise, block.Expansion, problems, calls) : null,
            KeyColumn = block.Expansion.Kind == ExpansionKind.EachLine ? items.KeyColumn : null,
        };

        if (items.GathersSurvivors && expansion.Body is { } each)
        {
            expansion = expansion with { Body = WithSurvivors(each, join.Name, problems) };
        }

        // The generator waits for all that its activities will need, which also keeps intermediate outputs for them.
        IEnumerable<string> needed = new[] { expansion.Body, expansion.Otherwise }.OfType<SubCampaign>()
            .SelectMany(OuterNames).Where(name => name != block.Body?.Scope.PreviousName);
        return expansion.ToActivities(join with { After = [.. join.After.Union(needed)] }, block.Source);
    }

    private static SubCampaign Freeze(
        BodyDraft body, Expansion expansion, List<CampaignProblem> problems, CallWriter calls)
    {
        ActivitySpec[] activities = FreezeAll(body.Scope, problems, calls);
        HashSet<string> outer =
        [
            .. activities.SelectMany(spec => spec.Dependencies().Append(spec.Name))
                .Where(name => body.Scope.Parent!.Find(name) is not null),
        ];
        problems.AddRange(activities.Where(spec => outer.Contains(spec.Name) || spec.Name == Expansion.Plugin).Select(
            spec => new CampaignProblem(
                spec.Name, $"its name is taken outside the body of '{expansion.Join}'", "give it another name")));
        problems.AddRange(activities
            .Where(spec => spec.Hook is { } hook && activities.All(one => one.Name != hook.Target))
            .Select(spec => new CampaignProblem(
                spec.Name, "it is in a body, and is not a hook of an activity there", "name one, or move it out")));

        // The generator waits for everything outside the body, and is skipped unless that completes.
        problems.AddRange(
            from spec in activities
            from input in spec.Inputs
            where input is { IsIfCompleted: true, Ref: DataRef.Output output } && outer.Contains(output.Activity)
            select new CampaignProblem(
                spec.Name,
                $"it is in a body, so it cannot run without '{Printable.Of($"{input.Ref}")}', which is outside",
                "remove IfCompleted, or read an activity outside the block that gathers the survivors"));

        ActivitySpec? result = Array.Find(activities, spec => spec.Name == body.Result && spec.Hook is null);
        if (result is null)
        {
            problems.Add(new CampaignProblem(
                expansion.Join,
                $"its body returns '{Printable.Of(body.Result, 60)}', which is a hook or is not in the body",
                "add activities to the body's first parameter, not to the campaign, and return one of them"));
        }

        string folder = expansion.Kind is ExpansionKind.EachFile or ExpansionKind.EachLine
            ? Placeholders.Of(expansion.Level, Placeholders.Key)
            : "";
        return new SubCampaign(
            activities,
            result is null or { Outputs.Count: 0, OutputPatterns.Count: 0 }
                ? []
                : [new ActivityInput(new DataRef.Output(result.Name, ""), folder)]);
    }
}
