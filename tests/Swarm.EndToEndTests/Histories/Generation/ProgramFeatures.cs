using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The features of a history whose campaign grows. They combine only with each other.</summary>
internal static class ProgramFeatures
{
    internal static IReadOnlyList<Feature> Moves { get; } =
    [
        Of("await-value", MoveKind.Values),
        Of("await-file", MoveKind.Files),
        Of("await-list", MoveKind.Listing),
        Of("await-random", MoveKind.Draws),
        Of("catch", MoveKind.Catch),
        Of("at-most-once", MoveKind.AtMostOnce),
        Of("when-any", MoveKind.WhenAny),
        Of("when-each", MoveKind.WhenEach),
        Of("branches", MoveKind.Branches),
        Of("race", MoveKind.Race),
        Of("unawaited", MoveKind.Unawaited),
        Of("unseen-failure", MoveKind.UnseenFailure),
    ];

    internal static Feature Detached { get; } = new("detached", (draft, _) =>
    {
        bool fits = draft.Next is { Moves.IsEmpty: true, IsDetached: false };
        draft.Next = fits ? draft.Next with { IsDetached = true } : draft.Next;
        return fits;
    });

    /// <summary>Each happens while a step of the preceding move is held back.</summary>
    internal static IReadOnlyList<Feature> Harms { get; } =
    [
        Of("kill-program", Harm.KillProgram),
        Of("interrupt", Harm.Interrupt),
        Of("hand-over", Harm.HandOver),
        Of("kill-host", Harm.Kill),
        Of("stop-host", Harm.Stop),
        Of("lose-host", Harm.Lose),
        Of("freeze-host", Harm.Freeze),
    ];

    internal static IReadOnlyList<Feature> All { get; } = [.. Moves, Detached, .. Harms];

    private static Feature Of(string name, MoveKind kind) => Feature.Always(name, (draft, part) =>
        draft.Next = draft.Next with { Moves = draft.Next.Moves.Add(new(part.Name, kind, 2 + (part.Size / 4))) });

    private static Feature Of(string name, Harm harm) => new(name, (draft, part) =>
    {
        Round round = draft.Next;
        bool hasCommand = !round.IsDetached && !round.HarmsDuring.ContainsValue(Harm.HandOver);

        // The program does not wait for the steps of these moves.
        if (round.Moves is not [.., { Kind: not (MoveKind.Race or MoveKind.Unawaited or MoveKind.UnseenFailure) } move]
            || round.HarmsIn(move).Any()
            || (harm is Harm.Interrupt or Harm.HandOver && !hasCommand))
        {
            return false;
        }

        draft.Next = round with { HarmsDuring = round.HarmsDuring.Add($"{move.Name}-{part.Roll("held", 2)}", harm) };
        return true;
    });
}
