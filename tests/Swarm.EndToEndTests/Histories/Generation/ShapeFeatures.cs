using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The features that add work to a campaign.</summary>
internal static class ShapeFeatures
{
    private const string OddNames = """
        mkdir -p 'out/a b'
        for name in 'a b/c  d' -n 'é雪' '$x;*' "it's" '%41#?' .hidden; do echo $salt $seen "$name" > "out/$name"; done
        """;

    private static readonly StepInput s_item = new(StepInput.Item);

    internal static IReadOnlyList<Feature> All { get; } =
    [
        Feature.Always("file", (draft, part) => draft.Add(
            Scripts.Work(part.Name, [draft.Bundle($"data/{part.Name} (1).txt", "a\n"), .. draft.PickInputs(part)]))),
        Script("folder", "mkdir -p out/sub out/empty; echo $salt > out/sub/$seen; echo : > out/x; chmod +x out/x"),
        Feature.Always("large", (draft, part) =>
        {
            string fill = $"truncate -s {BytesOf(part)} out; seq $seen $((seen + 9999)) >> out";
            draft.Add(
                Scripts.Work($"{part.Name}-a", draft.PickInputs(part), $"echo $salt > out; {fill}"),
                Scripts.Work(part.Name, [new($"{part.Name}-a", "out")], "{ cat in/0; echo $salt; } > out"));
        }),
        Feature.Always("protected-folder", (draft, part) =>
        {
            string folder = $"{Round.ProtectedFolder}/{part.Name}";
            draft.Bundle($"{folder}/small", $"{part.Name}\n");
            draft.Bundle($"{folder}/sub/large", $"{new string('x', BytesOf(part))}\n");
            draft.Add(Scripts.Work(
                part.Name,
                [new(StepInput.Bundle, folder), .. draft.PickInputs(part)],
                "mkdir -p out/sub; echo $salt $seen > out/sub/x; chmod -R a-w out"));
        }),
        Script("link", "mkdir out; echo $salt $seen > out/target; ln -s target out/link"),
        Script("odd-names", OddNames),
        Script("background-writer", "echo $salt $seen > out; { sleep 0.3; echo end; } >> out &"),
        Feature.Always("tool", (draft, part) => draft.Add(new Step(part.Name, StepKind.Run)
        {
            Command = draft.Tool,
            Reads = [draft.Bundle($"data/{part.Name}", part.Name), .. draft.PickInputs(part)],
            Writes = ["out"],
            IsRepeatable = true,
        })),
        Feature.Always("unread-output", (draft, part) => draft.Add(
            Scripts.Work($"{part.Name}-a", draft.PickInputs(part), "echo $salt $seen | tee side > out")
                with { Writes = ["out", "side"] },
            Scripts.Work(part.Name, [new($"{part.Name}-a", "out")]))),
        Feature.Always("chain", (draft, part) => draft.Add(Enumerable.Range(0, 2 + (part.Size / 2)).Select(i =>
            Scripts.Work($"{part.Name}-{i}", i == 0 ? draft.PickInputs(part) : [new($"{part.Name}-{i - 1}")])))),
        Feature.Always("gather", (draft, part) =>
        {
            StepInput[] inputs = draft.PickInputs(part);
            Step[] parts =
                [.. Enumerable.Range(0, 2 + part.Size).Select(i => Scripts.Work($"{part.Name}-{i}", inputs))];
            draft.Add([.. parts, Scripts.Work(part.Name, parts.Select(step => new StepInput(step.Name)))]);
        }),
        Feature.Always("map", (draft, part) => draft.Add(
            Scripts.Work(part.Name, draft.PickInputs(part), "mkdir -p out; echo $salt $seen > out/$ITEM") with
            {
                Kind = StepKind.Map,
                Count = 1 + part.Size,
            })),
        Feature.Always("each-line", (draft, part) => FanOut(
            draft, part, StepKind.ForEachLine, "cat in/0 > out",
            Scripts.Work($"{part.Name}-a", draft.PickInputs(part)),
            Scripts.Work($"{part.Name}-b", [new($"{part.Name}-a")]))),
        Feature.Always("in-order", (draft, part) =>
        {
            FanOut(draft, part, StepKind.ForEachLine, "cat in/0 > out", Scripts.Work($"{part.Name}-a", []));
            draft.Change(part.Name, step => step with { IsInOrder = true });
            draft.Add(Scripts.Work(
                $"{part.Name}-merge", [new(part.Name)], "shopt -s nullglob; cat /dev/null in/0/*/out > out"));
        }),
        Feature.Always("keyed", (draft, part) =>
        {
            FanOut(draft, part, StepKind.ForEachLine, "cat in/0 > out", Scripts.Work($"{part.Name}-a", []));
            draft.Change(part.Name, step => step with { IsKeyed = true });
        }),
        Feature.Always("survivors", (draft, part) =>
        {
            Step[] parts =
            [
                .. Enumerable.Range(0, 2 + (part.Size / 2))
                    .Select(i => Scripts.Work($"{part.Name}-{i}", i == 1 ? draft.PickInputs(part) : []))
                    .Select((step, i) => i % 3 == 0 ? Scripts.Failing(step) : step),
            ];
            Step table = Scripts.Table(part.Name, parts.Select(step => new StepInput(step.Name)));
            draft.Add([.. parts, table with { HasSurvivors = true }]);
        }),
        Feature.Always("item-survivors", (draft, part) =>
        {
            Step item = Scripts.Failing(Scripts.Work($"{part.Name}-a", []));
            FanOut(draft, part, StepKind.ForEachLine, "cat in/0 > out", item);
            draft.Change(part.Name, step => step with { HasSurvivors = true, IsInOrder = part.Roll("order", 2) == 0 });
            draft.Add(Scripts.Table($"{part.Name}-table", [new(part.Name)]));
        }),
        Feature.Always("each-file", (draft, part) => FanOut(
            draft, part, StepKind.ForEachFile, "mkdir out; for i in $(< in/0); do echo $i > out/$i.txt; done",
            Scripts.Work($"{part.Name}-a", [s_item, .. draft.PickInputs(part)]))),
        Feature.Always("item-approval", (draft, part) => FanOut(
            draft, part, StepKind.ForEachLine, "cat in/0 > out",
            new Step($"{part.Name}-ok", StepKind.Approval),
            Scripts.Work($"{part.Name}-a", []) with { After = [$"{part.Name}-ok"] })),
        Feature.Always("nested", (draft, part) => FanOut(
            draft, part with { Size = part.Size / 3 }, StepKind.ForEachLine, "cat in/0 > out",
            Scripts.Work($"{part.Name}-a", draft.PickInputs(part), "seq $seen $((seen + seen % 3 - 1)) > out"),
            new Step($"{part.Name}-in", StepKind.ForEachLine)
            {
                Reads = [new($"{part.Name}-a", "out")],
                Body = [Scripts.Work($"{part.Name}-b", [new($"{part.Name}-a")])],
            })),
        Feature.Always("condition", (draft, part) => draft.Add(
            Scripts.Work($"{part.Name}-test", draft.PickInputs(part), $"echo $(((seen + {part.Seed}) % 2)) > out"),
            new Step(part.Name, StepKind.If)
            {
                Reads = [new($"{part.Name}-test", "out")],
                Body = [Scripts.Work($"{part.Name}-yes", draft.PickInputs(part))],
                Otherwise = part.Roll("otherwise", 2) == 0 ? [] : [Scripts.Work($"{part.Name}-no", [])],
            })),
        Feature.Always("loop", (draft, part) => draft.Add(
            Scripts.Work($"{part.Name}-start", draft.PickInputs(part)),
            new Step(part.Name, StepKind.Repeat)
            {
                Reads = [new($"{part.Name}-start")],
                Count = 1 + (part.Size / 4),
                Body =
                [
                    Scripts.Work($"{part.Name}-a", [s_item], "echo $salt $seen > out; echo $((seen % 3 == 0)) > done")
                        with { Writes = ["out", "done"] },
                ],
            })),
        Feature.Always("expand", (draft, part) => draft.Add(
            Scripts.Work($"{part.Name}-start", draft.PickInputs(part)),
            new Step(part.Name, StepKind.Expand)
            {
                Reads = [new($"{part.Name}-start", "out")],
                Body =
                [
                    Scripts.Work($"{part.Name}-a", [new($"{part.Name}-start"), .. draft.PickInputs(part)]),
                    Scripts.Work($"{part.Name}-b", [new($"{part.Name}-a", "out")]),
                ],
            })),
        new("approval", (draft, part) => Approval(draft, part, part.Name)),
        new("rejection", (draft, part) => Approval(draft, part, $"{part.Name}{Round.RejectedSuffix}")),
        new("transfer", (draft, part) => Transfer(draft, part, "published")),
        new("blocked-transfer", (draft, part) => Transfer(draft, part, Round.BlockedFolder)),
    ];

    // From 640 bytes to 20 MiB.
    private static int BytesOf(Part part) => 640 << part.Size;

    private static Feature Script(string name, string script) =>
        Feature.Always(name, (draft, part) => draft.Add(Scripts.Work(part.Name, draft.PickInputs(part), script)));

    private static void FanOut(HistoryDraft draft, Part part, StepKind kind, string split, params Step[] body)
    {
        StepInput items = draft.Bundle(
            $"{Round.ListFolder}/{part.Name}", string.Concat(Enumerable.Range(1, part.Size).Select(i => $"s{i}\n")));
        draft.Add(
            Scripts.Work($"{part.Name}-list", [items], split),
            new Step(part.Name, kind) { Reads = [new($"{part.Name}-list", "out")], Body = body });
    }

    private static bool Approval(HistoryDraft draft, Part part, string name)
    {
        if (PickWork(draft, part) is not { } reviewed)
        {
            return false;
        }

        draft.Add(
            new Step(name, StepKind.Approval) { After = [reviewed.Name] },
            Scripts.Work($"{part.Name}-a", [new(reviewed.Name)]) with { After = [name] });
        return true;
    }

    private static bool Transfer(HistoryDraft draft, Part part, string folder)
    {
        if (PickWork(draft, part) is not { } source)
        {
            return false;
        }

        draft.Add(new Step(part.Name, StepKind.Transfer)
        {
            Reads = [new(source.Name, "out")],
            Writes = [$"{folder}/{part.Name}"],
        });
        return true;
    }

    private static Step? PickWork(HistoryDraft draft, Part part) =>
        part.Shuffle(draft.Next.Steps.Where(HistoryDraft.IsWork), step => step.Name).FirstOrDefault();
}
