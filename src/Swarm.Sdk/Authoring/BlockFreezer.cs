namespace Swarm.Sdk.Authoring;

/// <summary>Converts the drafts of a campaign or a body to specs. A block becomes a generator and its join.</summary>
internal static class BlockFreezer
{
    internal static ActivitySpec[] FreezeAll(Campaign scope, List<CampaignProblem> problems)
    {
        List<ActivitySpec> all = new(scope.Activities.Count);
        foreach (Activity activity in scope.Activities)
        {
            ActivitySpec spec = new ActivityFreezer(activity, problems).Freeze();
            if (activity.Draft is
                { IsInOrder: true, Block: not { Expansion.Kind: ExpansionKind.EachFile or ExpansionKind.EachLine } })
            {
                problems.Add(new CampaignProblem(
                    spec.Name, "it has no items to order", "call InOrder() on a ForEachLine or a ForEachFile"));
            }

            if (activity.Draft.Block is { } block)
            {
                all.AddRange(Freeze(spec, block, problems));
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

        return [.. all];
    }

    /// <summary>The activities that a body depends on and that are outside it.</summary>
    internal static IEnumerable<string> OuterNames(SubCampaign body) =>
        body.Activities.SelectMany(spec => spec.Dependencies()).Except(body.Activities.Select(spec => spec.Name));

    private static IReadOnlyList<ActivitySpec> Freeze(
        ActivitySpec join, BlockDraft block, List<CampaignProblem> problems)
    {
        if (join.Inputs.Count + join.Outputs.Count + join.OutputPatterns.Count + join.Environment.Count + join.Retries
            + join.Options.Count + join.Limits.Count + join.FailurePatterns.Count > 0
            || join.Plugin != Expansion.Plugin || join.Resources != Resources.OneCore || join.TimeLimit is not null)
        {
            problems.Add(new CampaignProblem(
                join.Name,
                "it only gathers results, so its inputs, outputs, needs, limits, retries, failure patterns and "
                + "options have no effect",
                "set them on the activities of its body"));
        }

        Expansion expansion = block.Expansion with
        {
            Body = block.Body is { } body ? Freeze(body, block.Expansion, problems) : null,
            Otherwise = block.Otherwise is { } otherwise ? Freeze(otherwise, block.Expansion, problems) : null,
        };

        // The generator waits for all that its activities will need, which also keeps intermediate outputs for them.
        IEnumerable<string> needed = new[] { expansion.Body, expansion.Otherwise }.OfType<SubCampaign>()
            .SelectMany(OuterNames).Where(name => name != block.Body?.Scope.PreviousName);
        return expansion.ToActivities(join with { After = [.. join.After.Union(needed)] }, block.Source);
    }

    private static SubCampaign Freeze(BodyDraft body, Expansion expansion, List<CampaignProblem> problems)
    {
        ActivitySpec[] activities = FreezeAll(body.Scope, problems);
        HashSet<string> outer =
            [.. body.Scope.Parent!.Scopes.SelectMany(scope => scope.Activities).Select(activity => activity.Name)];
        problems.AddRange(activities.Where(spec => outer.Contains(spec.Name) || spec.Name == Expansion.Plugin).Select(
            spec => new CampaignProblem(
                spec.Name, $"its name is taken outside the body of '{expansion.Join}'", "give it another name")));
        problems.AddRange(activities
            .Where(spec => spec.Hook is { } hook && activities.All(one => one.Name != hook.Target))
            .Select(spec => new CampaignProblem(
                spec.Name, "it is in a body, and is not a hook of an activity there", "name one, or move it out")));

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
