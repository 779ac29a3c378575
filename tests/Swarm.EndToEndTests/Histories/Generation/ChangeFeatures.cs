namespace Swarm.EndToEndTests.Histories;

/// <summary>The features that happen between two rounds.</summary>
internal static class ChangeFeatures
{
    internal static IReadOnlyList<Feature> All { get; } =
    [
        new("edit-script", (draft, part) => draft.ChangeOne(part, draft.Scripts, step => step with
        {
            // Either the output changes, or only the command.
            Command = part.Roll("effect", 3) == 0
                ? $"{step.Command}\n# {part.Name}"
                : step.Command.Replace("\nsalt=", $"\nsalt={part.Name}-", StringComparison.Ordinal),
        })),
        new("edit-file", (draft, part) => EditFile(draft, part, "data", lines => [.. lines, part.Name])),
        new("edit-byte", (draft, part) =>
            EditFile(draft, part, "data", lines => [$"{part.Seed % 10}{lines[0][1..]}", .. lines[1..]])),
        new("edit-result", (draft, _) =>
        {
            draft.Next = draft.Next with { EditsResult = draft.Next.SharesFolders };
            return draft.Next.SharesFolders;
        }),
        new("add-item", (draft, part) => EditFile(draft, part, Round.ListFolder, lines =>
        {
            int at = part.Roll("position", lines.Length + 1);
            return [.. lines[..at], $"n{part.Seed}", .. lines[at..]];
        })),
        new("remove-item", (draft, part) => EditFile(
            draft, part, Round.ListFolder, lines => [.. lines.Except(part.Shuffle(lines, line => line).Take(1))])),
        new("undo", Undo),
        new("upgrade", (draft, _) =>
        {
            if (draft.Next.Steps.All(step => step.Command != draft.Tool))
            {
                return false;
            }

            draft.Next = draft.Next with { ToolVersion = draft.Next.ToolVersion + 1 };
            return true;
        }),
        Between("kill-between", Harm.Kill),
        Between("stop-between", Harm.Stop),
        Between("lose-between", Harm.Lose),
        Between("retire-between", Harm.Retire),
    ];

    private static bool EditFile(HistoryDraft draft, Part part, string folder, Func<string[], string[]> edit)
    {
        IEnumerable<string> paths =
            draft.Next.Files.Keys.Where(path => path.StartsWith($"{folder}/", StringComparison.Ordinal));
        foreach (string path in part.Shuffle(paths, path => path))
        {
            string[] lines = draft.Next.Files[path].Split('\n', StringSplitOptions.RemoveEmptyEntries);
            string[] edited = edit(lines);
            if (!edited.SequenceEqual(lines))
            {
                draft.Bundle(path, string.Concat(edited.Select(line => $"{line}\n")));
                return true;
            }
        }

        return false;
    }

    // Goes back to the campaign of the first round, if an edited one has run since.
    private static bool Undo(HistoryDraft draft, Part part)
    {
        Round first = draft.Rounds[0];
        if (draft.Rounds[^1].Steps == first.Steps && draft.Rounds[^1].Files == first.Files)
        {
            return false;
        }

        draft.Next = draft.Next with { Steps = first.Steps, Files = first.Files };
        return true;
    }

    private static Feature Between(string name, Harm harm) =>
        Feature.Always(name, (draft, _) => draft.Next = draft.Next with
        {
            HarmsBefore = draft.Next.HarmsBefore.Add(harm),
        }) with
        {
            IsCostly = true,
        };
}
