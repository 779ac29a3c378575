using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Decides from the earlier rounds whether an activity runs, as docs/reference/steps.md says.</summary>
internal sealed class ReuseRules
{
    // Of a producer with more files, every file and their write order count.
    private const int MaxListedFiles = 24;

    private readonly List<IReadOnlyDictionary<string, Outcome>> _chain = [];
    private readonly Dictionary<string, Outcome> _byKey = [];

    /// <summary>The activity in the previous round, if it completed there.</summary>
    internal Outcome? CompletedBefore(string name) =>
        _chain.LastOrDefault()?.GetValueOrDefault(name) is { IsCompleted: true } before ? before : null;

    /// <summary>The result of any earlier run of the same command with the same inputs.</summary>
    internal Outcome? Find(string key) => _byKey.GetValueOrDefault(key);

    internal Need Decide(Verb verb, string name, Step step, string key, Outcome[] producers, Outcome[] after)
    {
        // A retry that fills a gap changes the inputs of a completed activity.
        bool readsSurvivors = step.HasSurvivors || producers.Any(other => other.Step.HasSurvivors);
        if (verb == Verb.Retry && CompletedBefore(name) is { } before && (before.Key == key || !readsSurvivors))
        {
            return Need.MustNot;
        }

        bool isCached = step.IsRepeatable && _byKey.ContainsKey(key);
        bool isResumed = _chain.Any(earlier => earlier.GetValueOrDefault(name) is { IsCompleted: true } same
            && same.Key == key);
        if (!isCached && (!isResumed || after.Any(other => other.Need == Need.Must)))
        {
            return Need.Must;
        }

        bool isCertain = (isCached || CompletedBefore(name)?.Key == key)
            && step.Kind != StepKind.Approval
            && after.All(other => other is { Need: Need.MustNot, MayRepeat: false })
            && producers.All(other => other.Outputs.Entries.Count <= MaxListedFiles);
        return isCertain ? Need.MustNot : Need.May;
    }

    internal void Begin(Round round)
    {
        if (round.IsFresh)
        {
            _chain.Clear();
        }
    }

    internal void End(IReadOnlyDictionary<string, Outcome> outcomes)
    {
        _chain.Add(outcomes);
        foreach (Outcome outcome in outcomes.Values.Where(outcome => outcome.IsCompleted))
        {
            _byKey[outcome.Key] = outcome;
        }
    }
}
