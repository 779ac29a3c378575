using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The features that run a campaign once more. Mostly, the cause of its failures is repaired first.</summary>
internal static class RerunFeatures
{
    internal static IReadOnlyList<Feature> All { get; } =
    [
        Of("resume", Verb.Resume),
        Of("retry", Verb.Retry),
        Of("rerun", Verb.Run),

        // Only this round has the step that reads the new file, because 'campaign run' refuses it.
        Feature.Always("trigger", (draft, part) =>
        {
            Round without = draft.Next;
            StepInput file = draft.Bundle(StepInput.TriggerFile.Path, part.Name);
            draft.Add(Scripts.Work(part.Name, [file, .. draft.PickInputs(part)]));
            draft.EndRound(Verb.Trigger);
            draft.Next = draft.Next with { Steps = without.Steps, Files = without.Files };
        }),
    ];

    private static Feature Of(string name, Verb verb) => Feature.Always(name, (draft, part) =>
    {
        draft.Next = draft.Next with { IsBroken = draft.Next.IsBroken && part.Roll("repair", 4) == 0 };
        draft.EndRound(verb);
    });
}
