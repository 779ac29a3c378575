using Swarm.Model;

namespace Swarm.Cli.Trigger;

/// <summary>Finds the destinations at which each campaign for a new file would replace the last one's files.</summary>
internal static class FixedPaths
{
    /// <summary>The option with which the author accepts that.</summary>
    internal const string Flag = "--fixed-paths";

    /// <exception cref="CampaignInvalidException">A step writes to one.</exception>
    internal static void RequireNone(CampaignGraph template)
    {
        // Only Trigger.Files gives a step, and those after it, the names of the new files.
        HashSet<int> named = [];
        Stack<int> open = new(Enumerable.Range(0, template.Activities.Count).Where(
            index => TriggerInputs.In([template.Activities[index]]).Any(input => input.Ref == TriggerInputs.All)));
        while (open.TryPop(out int index))
        {
            Array.ForEach(named.Add(index) ? template.Children(index).ToArray() : [], open.Push);
        }

        CampaignProblem[] problems =
        [
            .. from step in template.Activities.Where((_, index) => !named.Contains(index))
               from output in step.WithBodies().SelectMany(one => one.Outputs)
               where output is DataRef.At or DataRef.Uri && !TriggerInputs.LooksLikeItem($"{output}")
               select new CampaignProblem(
                   step.Name,
                   $"each campaign would write to '{Printable.Of(output.Redacted)}' without the name of its file, and "
                   + "replace what the last one has put there",
                   $"read Trigger.Files, which keeps the names; or add {Flag} if only the latest file is wanted, or "
                   + "the step chooses the names itself"),
        ];
        if (problems.Length > 0)
        {
            throw new CampaignInvalidException(problems);
        }
    }
}
