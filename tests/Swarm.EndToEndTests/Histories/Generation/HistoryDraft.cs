using System.Collections.Immutable;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>A history while its features are applied: the rounds so far, and the next one.</summary>
/// <param name="tool">The path of the installed program.</param>
internal sealed class HistoryDraft(string tool)
{
    private readonly List<Round> _rounds = [];

    internal IReadOnlyList<Round> Rounds => _rounds;

    internal Round Next { get; set; } = new();

    internal string Tool => tool;

    /// <summary>
    /// The top-level steps that others can read. Survivors have only their own reader, because the reference knows one
    /// version of each result in a round.
    /// </summary>
    internal IEnumerable<Step> Producers =>
        Next.Steps.Where(step => step is { Body.Count: > 0, HasSurvivors: false } || IsWork(step));

    /// <summary>The scripts that write outputs, also those in bodies.</summary>
    internal IEnumerable<Step> Scripts => Next.AllSteps.Where(step => step.Kind == StepKind.Bash && IsWork(step));

    internal static bool IsWork(Step step) => step.Writes.Contains("out");

    /// <summary>Applies the parts in order, and leaves out those that do not fit.</summary>
    internal static HistoryDraft Of(IEnumerable<Part> parts, string tool, List<Part>? applied = null)
    {
        HistoryDraft draft = new(tool);
        foreach (Part part in parts)
        {
            Feature feature = Features.Named(part.Feature);
            bool followsRound = ChangeFeatures.All.Contains(feature) || RerunFeatures.All.Contains(feature);
            if (followsRound && draft._rounds.Count == 0)
            {
                draft.EndRound(Verb.Run);
            }

            if (feature.Apply(draft, part))
            {
                applied?.Add(part);
            }
        }

        if (draft._rounds.Count == 0)
        {
            draft.EndRound(Verb.Run);
        }

        return draft;
    }

    internal void Add(params IEnumerable<Step> steps) => Next = Next with { Steps = Next.Steps.AddRange(steps) };

    /// <summary>Writes a file beside the campaign file.</summary>
    internal StepInput Bundle(string path, string text)
    {
        Next = Next with { Files = Next.Files.SetItem(path, text) };
        return new StepInput(StepInput.Bundle, path);
    }

    /// <summary>Up to two outputs of earlier steps.</summary>
    internal StepInput[] PickInputs(Part part) =>
    [
        .. part.Shuffle(Producers, step => step.Name).Take(part.Roll("inputs", 3)).Select(
            step => new StepInput(step.Name, IsWork(step) && part.Roll($"path {step.Name}", 2) == 0 ? "out" : "")),
    ];

    /// <summary>Replaces one of the candidates; false if there is none.</summary>
    internal bool ChangeOne(Part part, IEnumerable<Step> candidates, Func<Step, Step> change)
    {
        if (part.Shuffle(candidates, step => step.Name).FirstOrDefault() is not { } chosen)
        {
            return false;
        }

        Change(chosen.Name, change);
        return true;
    }

    internal void Change(string name, Func<Step, Step> change)
    {
        ImmutableList<Step> Within(IEnumerable<Step> steps) =>
        [
            .. steps.Select(step => step.Name == name
                ? change(step) : step with { Body = Within(step.Body), Otherwise = Within(step.Otherwise) }),
        ];

        Next = Next with { Steps = Within(Next.Steps) };
    }

    /// <summary>Runs the campaign as it now is.</summary>
    internal void EndRound(Verb verb)
    {
        _rounds.Add(Next with { Verb = verb });
        Next = Next with { HarmsBefore = [], EditsResult = false };
    }
}
