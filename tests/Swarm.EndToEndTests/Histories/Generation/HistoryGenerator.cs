namespace Swarm.EndToEndTests.Histories;

/// <summary>Draws the parts of a history from a seed.</summary>
/// <param name="allowed">The features to draw from. A history without any shape gets a <c>file</c>.</param>
/// <param name="includesOpenFaults">Whether it may draw the combinations of <see cref="OpenFaults"/>.</param>
internal sealed class HistoryGenerator(IReadOnlyList<Feature> allowed, bool includesOpenFaults)
{
    private const int SeedsPerPosition = 1000;
    private const int SeedsPerProgram = 4;

    internal IReadOnlyList<Part> Generate(int seed)
    {
        Part dice = new("", seed, 0);
        bool hasProgram = allowed.Intersect(ProgramFeatures.Moves).Any()
            && (seed % SeedsPerProgram == 0 || !allowed.Intersect(ShapeFeatures.All).Any());
        return Fitting(hasProgram ? DrawProgram(dice) : DrawRounds(dice));
    }

    /// <summary>The parts that have an effect: each fits, and each change is followed by a round.</summary>
    internal static IReadOnlyList<Part> Fitting(IEnumerable<Part> parts)
    {
        List<Part> applied = [];
        HistoryDraft.Of(parts, "tool", applied);
        int last = applied.FindLastIndex(part => !ChangeFeatures.All.Contains(Features.Named(part.Feature)));
        return applied[..(last + 1)];
    }

    private List<Part> DrawProgram(Part dice)
    {
        List<Part> parts = [];
        Draw(dice, parts, dice.Roll("detached", 3) == 0 ? [ProgramFeatures.Detached] : [], 1);
        for (int move = 5 + dice.Roll("moves", 4); move > 0; move--)
        {
            Draw(dice, parts, ProgramFeatures.Moves, 1);
            Draw(dice, parts, dice.Roll($"harm {move}", 3) > 0 ? ProgramFeatures.Harms : [], 1);
        }

        return parts;
    }

    private List<Part> DrawRounds(Part dice)
    {
        List<Part> parts = [];
        Draw(dice, parts, ShapeFeatures.All, 3 + dice.Roll("shapes", 4));
        if (parts.Count == 0)
        {
            parts.Add(new Part("file", dice.Seed, 0));
        }

        Draw(dice, parts, SettingFeatures.All, 2 + dice.Roll("settings", 3));
        for (int round = 1 + dice.Roll("rounds", 3); round > 0; round--)
        {
            Draw(dice, parts, ChangeFeatures.All, 1 + dice.Roll($"changes {round}", 2));

            // Resuming has the most rules, so it gets half of the rounds besides its share.
            if (dice.Roll($"resume {round}", 2) == 0 || Draw(dice, parts, [Features.Named("resume")], 1) == 0)
            {
                Draw(dice, parts, RerunFeatures.All, 1);
            }
        }

        return parts;
    }

    // Returns how many it has added.
    private int Draw(Part dice, List<Part> parts, IReadOnlyList<Feature> features, int count)
    {
        int before = parts.Count;
        foreach (Feature feature in dice.Shuffle(features.Intersect(allowed), one => $"{before} {one.Name}"))
        {
            int seed = (parts.Count * SeedsPerPosition) + dice.Roll($"seed {parts.Count}", SeedsPerPosition);
            Part part = new(feature.Name, seed, dice.Roll($"size {parts.Count}", Part.MaxSize + 1));
            List<Part> applied = [];
            HistoryDraft.Of([.. parts, part], "tool", applied);
            if (applied.Contains(part) && (includesOpenFaults || !OpenFaults.AreMetBy(applied)))
            {
                parts.Add(part);
            }

            if (parts.Count == before + count)
            {
                break;
            }
        }

        return parts.Count - before;
    }
}
