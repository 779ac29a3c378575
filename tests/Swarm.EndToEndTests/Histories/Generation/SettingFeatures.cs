using System.Collections.Immutable;
using Swarm.Model;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The features that change how the steps of a campaign run, before its first round.</summary>
internal static class SettingFeatures
{
    // The other readers of the same data, and later rounds, must not see this.
    private const string SpoilInputs = """
        find -L in -type f -exec sh -c 'for file; do echo spoiled >> "$file" || exit; done' sh {} +
        rm -r in
        """;

    private static readonly HookEvent[] s_events =
        [HookEvent.Success, HookEvent.Failure, HookEvent.End, HookEvent.Start];

    internal static IReadOnlyList<Feature> All { get; } =
    [
        new("failing", (draft, part) => draft.ChangeOne(part, draft.Scripts, Scripts.Failing)),
        new("retries", (draft, part) => draft.ChangeOne(part, draft.Scripts, step => Scripts.Before(
            step with { Retries = step.Retries + 1 },
            $"""if mkdir "$OUTSIDE/{part.Name}-$seen"; then echo partial > out; exit 4; fi"""))),
        new("repeatable", (draft, part) =>
            draft.ChangeOne(part, draft.Scripts, step => step with { IsRepeatable = true })),
        new("intermediate", (draft, part) => draft.ChangeOne(
            part,
            draft.Producers.Where(step => step is { Copies: 0, SavedIn: null } && IsRead(draft, step)),
            step => step with { IsIntermediate = true })),
        new("saved", (draft, part) => draft.ChangeOne(
            part,
            draft.Producers.Where(step => !step.IsIntermediate),
            step => step with { SavedIn = $"{step.Name}/{part.Name}" })),
        new("writable", (draft, part) => draft.ChangeOne(
            part,
            draft.Scripts.Where(step => step is { Reads.Count: > 0, HasWritableInputs: false }),
            step => step with { HasWritableInputs = true, Command = $"{step.Command}\n{SpoilInputs}" })),
        new("function", (draft, part) => draft.ChangeOne(
            part,
            draft.Scripts.ExceptBy(
                // A sub-campaign file bundles no code.
                draft.Next.AllSteps.Where(step => step.Kind == StepKind.Expand).SelectMany(step => step.Flatten())
                    .Select(step => step.Name),
                step => step.Name),
            step => step with { IsFunction = true }))
        {
            IsCostly = true,
        },
        new("batch-job", (draft, part) => draft.ChangeOne(
            part, draft.Next.AllSteps.Where(HistoryDraft.IsWork), step => step with { IsBatchJob = true }))
        {
            IsCostly = true,
        },
        Feature.Always("campaign-hook", (draft, part) =>
            draft.Add(Scripts.Effect(part.Name) with { Hook = s_events[part.Roll("event", 4)] })),
        new("step-hook", (draft, part) => Hooks(
            draft,
            part,
            part.Shuffle(draft.Next.Steps.Where(HistoryDraft.IsWork), step => step.Name).Take(1),
            s_events)),
        new("block-hook", (draft, part) =>
            Hooks(draft, part, draft.Producers.Where(step => step.Body.Count > 0), s_events[..3])),
        Feature.Always("same-folder", (draft, _) => draft.Next = draft.Next with { SharesFolders = true }),
        Feature.Always("whole-seconds", (draft, _) => draft.Next = draft.Next with { HasWholeSeconds = true }),
        Feature.Always("compiled", (draft, _) => draft.Next = draft.Next with { IsCompiled = true }) with
        {
            IsCostly = true,
        },
        Feature.Always("workers", (draft, _) => draft.Next = draft.Next with { HasWorkers = true }) with
        {
            IsCostly = true,
        },
        Placed("placed", Round.Victim),
        Placed("linked-site", Step.Site),
        During("kill-during", Harm.Kill),
        During("kill-worker", Harm.KillWorker),
        During("stop-during", Harm.Stop),
        During("lose-during", Harm.Lose),
        During("retire-during", Harm.Retire),
        new("copies", Copies) { IsCostly = true },
        new("checkpoint", Checkpoint) { IsCostly = true },
    ];

    private static bool IsRead(HistoryDraft draft, Step step) =>
        draft.Next.Steps.Any(other => other.Reads.Any(input => input.From == step.Name));

    // The victim makes the final outputs, and one more agent keeps them.
    private static bool Copies(HistoryDraft draft, Part part)
    {
        Step[] final =
            [.. draft.Producers.Where(step => step is { Copies: 0, Tag: not Step.Site } && !IsRead(draft, step))];
        foreach (Step chosen in final)
        {
            draft.Change(chosen.Name, step => step with { Copies = 2, Tag = Round.Victim });
        }

        return final.Length > 0;
    }

    private static bool Hooks(HistoryDraft draft, Part part, IEnumerable<Step> targets, HookEvent[] events)
    {
        Step[] hooks =
        [
            .. targets.SelectMany(target => events.Select(
                on => Scripts.Effect($"{part.Name}-{on}-{target.Name}") with { Hook = on, HookOf = target.Name })),
        ];
        draft.Add(hooks);
        return hooks.Length > 0;
    }

    private static Feature Placed(string name, string tag) => new(name, (draft, part) =>
        draft.ChangeOne(part, draft.Scripts.Where(step => step.Tag is null), step => step with { Tag = tag }))
    {
        IsCostly = true,
    };

    // Holds a reader back until the victim has been harmed. Three times in four, the victim made the reader's inputs.
    // A reader with more inputs is more likely to be chosen.
    private static Feature During(string name, Harm harm) => new(name, (draft, part) =>
    {
        string[] ProducersOf(Step step) =>
            [.. step.Reads.Select(input => input.From).Where(from => from != StepInput.Bundle)];

        Step? reader = draft.Next.Steps.Where(step => ProducersOf(step).Length > 0)
            .MaxBy(step => ProducersOf(step).Max(from => part.Roll($"{from} {step.Name}")));

        // A retirement waits for all that the victim runs, so no pause may hold a step there.
        ImmutableDictionary<string, Harm> harms = draft.Next.HarmsDuring;
        if (reader is null || harms.ContainsValue(Harm.Retire) || (harm == Harm.Retire && !harms.IsEmpty))
        {
            return false;
        }

        foreach (string producer in part.Roll("placed", 4) == 0 ? [] : ProducersOf(reader))
        {
            draft.Change(producer, step => step with { Tag = step.Tag ?? Round.Victim });
        }

        Step pause = Scripts.Effect(part.Name, WaitFor(part.Name)) with
        {
            After = ProducersOf(reader),
            Tag = harm == Harm.Retire ? Round.Founder : null,
        };
        draft.Next = draft.Next with
        {
            Steps = draft.Next.Steps.Insert(draft.Next.Steps.FindIndex(step => step.Name == reader.Name), pause),
            HarmsDuring = draft.Next.HarmsDuring.Add(pause.Name, harm),
        };
        draft.Change(reader.Name, step => step with { After = [.. step.After, pause.Name] });
        return true;
    })
    {
        IsCostly = true,
    };

    // The agent is stopped between the two halves of a step, and the first half must not run again.
    private static bool Checkpoint(HistoryDraft draft, Part part)
    {
        if (!draft.Next.HarmsDuring.IsEmpty)
        {
            return false;
        }

        string script = $"[ -e state ] || {{ echo $salt $seen > state; witness {Witness.SavedSuffix}; }}\n"
            + $"{WaitFor(part.Name)}\ncp state out";
        draft.Add(
            Scripts.Work(part.Name, draft.PickInputs(part), script) with { Checkpoint = "state", Tag = Round.Victim });
        draft.Next = draft.Next with { HarmsDuring = draft.Next.HarmsDuring.Add(part.Name, Harm.Stop) };
        return true;
    }

    private static string WaitFor(string pause) =>
        $"""touch "$OUTSIDE/{pause}.reached"; """
        + $"""for i in $(seq 1200); do [ -e "$OUTSIDE/{pause}.hold" ] || break; sleep 0.2; done""";
}
