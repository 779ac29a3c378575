using Swarm.Sdk.Views;

namespace Swarm.Analysis.Findings;

/// <summary>Groups failed activities as the analysis does, for a summary that has no trace.</summary>
public static class FailureCauses
{
    /// <summary>The activities of each cause, in the order of the first one.</summary>
    public static IEnumerable<ActivitySummary[]> Group(IReadOnlyList<ActivitySummary> failed)
    {
        // An activity of a stored campaign may have no step.
        ActivityKinds kinds = new(
            failed.Count,
            i => (failed[i].Name, failed[i].Plugin),
            i => failed[i].Step is { Length: > 0 } step ? step : null);
        return failed.Index()
            .GroupBy(
                one => CauseTable.KeyOf(
                    FailureClassifier.Of(one.Item.Code, one.Item.Message, one.Item.Facts),
                    kinds.NameOf(one.Index),
                    one.Item.Name),
                one => one.Item)
            .Select(group => group.ToArray());
    }
}
