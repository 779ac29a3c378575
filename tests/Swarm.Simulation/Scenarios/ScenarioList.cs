using System.Globalization;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using RunTimes = System.Collections.Generic.IReadOnlyDictionary<string, Swarm.Simulation.Scenarios.ScenarioTimes>;

namespace Swarm.Simulation.Scenarios;

/// <summary>The scheduling scenarios. The idle and limit checkers apply to all of them.</summary>
internal static class ScenarioList
{
    private const long Mib = 1L << 20;

    private static readonly Placement s_first = Placement.Parse("agent-0");
    private static readonly ActivityInput s_file = new(DataRef.Parse("agent-0://file"), "file");

    /// <summary>All of them.</summary>
    internal static IReadOnlyList<Scenario> All { get; } =
    [
        Demo("demo", hidesSizes: false),
        Demo("unknown-size", hidesSizes: true),
        LargeInput(),
        CachedInput(),
        LargeTask("cores", new Resources(2000), new Resources()),
        LargeTask("memory", new Resources(1000, 900 * Mib), new Resources(1000, 300 * Mib)),
        LargeTask("gpus", new Resources(1000, 0, 2), new Resources(1000, 0, 1)),
        Backfill("cores", new Resources(2000), new Resources()),
        Backfill("memory", new Resources(1000, 900 * Mib), new Resources(1000, 300 * Mib)),
        Backfill("gpus", new Resources(1000, 0, 2), new Resources(1000, 0, 1)),
        Overtaking("cores", new Resources(2000), new Resources()),
        Overtaking("memory", new Resources(1000, 900 * Mib), new Resources(1000, 300 * Mib)),
        OneReservation(),
        SpreadGpus(),
        ShortCampaign(),
        LongAfterShort(),
        UnseenKinds(),
        BehindLong("behind-long", hasOwnNames: false),
        BehindLong("behind-long-unseen", hasOwnNames: true),
        Owners(),
        Priorities(),
        UrgentChain(),
        Limits("limit", agents: 3),
        Limits("limit-across-buckets", agents: 32),
        LearnedRunTime(),
        LearnedMemory(),
        SizedRunTime(),
        AutomaticMemory(),
        MeasuredMemory(),
        OfferedSchemes(),
        EqualAgents(),
    ];

    // A small program at a one-core agent, one slower agent, and a first transfer that is slow.
    private static Scenario Demo(string name, bool hidesSizes)
    {
        ActivitySpec images = Task("images", 0.5) with { Placement = s_first, Outputs = [new DataRef.Relative("x")] };
        ActivitySpec train = Task("train", 1.3) with { Inputs = [s_file, new(new DataRef.Output("images", "x"), "x")] };
        return new(name, [Agent(1), Agent(2), Agent(1, speed: 500)], [(0, Campaign("c", [images, .. Many(24, train)]))])
        {
            Files = files => (files.ColdMicros, files.HidesSizes) = (700_000, hidesSizes),
        };
    }

    private static Scenario LargeInput() =>
        new("large-input", [Agent(1), Agent(2)], [(0, Campaign("c", Many(8, Task("t", 1) with { Inputs = [s_file] })))])
        {
            Files = files => files.Sizes = new Dictionary<string, long> { ["file"] = 20_000 * Mib },
            Expects = [("20 GB are not moved", runs => runs.Values.All(run => run.Agent == "agent-0"))],
        };

    private static Scenario CachedInput()
    {
        ActivitySpec reader = Task("t", 1) with { Inputs = [s_file] };
        ActivitySpec warm = reader with { Name = "warm", Placement = Placement.Parse("agent-1") };
        return new(
            "cached-input", [Agent(1), Agent(2)], [(0, Campaign("a", [warm])), (15, Campaign("b", Many(9, reader)))])
        {
            Files = files => files.Sizes = new Dictionary<string, long> { ["file"] = 1000 * Mib },
        };
    }

    // The small tasks end at different times, so the agent never empties by itself.
    private static Scenario LargeTask(string resource, Resources large, Resources small)
    {
        ActivitySpec big = Task("big", 3) with { Resources = large, After = ["prepare"] };
        ActivitySpec[] tasks = [Task("prepare", 0.5), big, .. Many(20, Task("small", 1) with { Resources = small })];
        return new($"large-task-{resource}", [Agent(2, gpus: 2)], [(0, Campaign("c", tasks))])
        {
            Expects = [("the large task waits for one small task at most", runs => runs["big"].Wait < 1.3)],
        };
    }

    private static Scenario Backfill(string resource, Resources large, Resources small)
    {
        ActivitySpec big = Task("big", 1) with { Resources = large, Priority = 2 };
        ActivitySpec slow = Task("slow", 12) with { Resources = small, Priority = 1 };
        return new(
            $"backfill-{resource}",
            [Agent(2, gpus: 2)],
            [
                (0, Campaign("a", [Task("running", 10) with { Resources = small }])),
                (1, Campaign("b", [big, slow, .. Many(20, Task("short", 1) with { Resources = small })])),
            ])
        {
            Expects =
            [
                ("short tasks fill the gap", runs => Count(runs, "short", 0, runs["big"].Start) >= 7),
                ("the large task is not delayed", runs => runs["big"].Start < runs["running"].Start + 10.4),
            ],
        };
    }

    // No run time is known, and the small tasks end at different times, so the agent never empties by itself.
    private static Scenario Overtaking(string resource, Resources large, Resources small)
    {
        ActivitySpec[] tasks =
        [
            Undeclared("long") with { Resources = small },
            Undeclared("big") with { Resources = large },
            .. Many(30, Undeclared("small")).Select(one => one with { Resources = small, Step = one.Name }),
        ];
        return new($"overtaking-{resource}", [Agent(2)], [(0, Campaign("c", tasks))])
        {
            Undeclared = spec => (spec.Name == "long" ? 20_000_000 : 3_000_000, 0),
            Expects =
            [
                ("the free core is used beside the long task", runs => Count(runs, "small", 0, 20) >= 6),
                ("the large task waits for 30 s and two small tasks at most", runs => runs["big"].Wait < 37),
            ],
        };
    }

    // Every agent could run the large task after its long one; the first of those ends after 10 s.
    private static Scenario OneReservation()
    {
        Resources small = new(1000, 300 * Mib);
        ActivitySpec[] running =
        [
            .. Enumerable.Range(0, 3).Select(i => Task($"running{i}", 10 + (5 * i)) with
            {
                Resources = small,
                Placement = Placement.Parse($"agent-{i}"),
            }),
        ];
        ActivitySpec big = Task("big", 1) with { Resources = new Resources(1000, 900 * Mib), Priority = 1 };
        return new(
            "one-reservation",
            [Agent(2), Agent(2), Agent(2)],
            [
                (0, Campaign("a", running)),
                (1, Campaign("b", [big, .. Many(4, Task("t", 20) with { Resources = small })])),
            ])
        {
            Expects =
            [
                ("the other agents go on", runs => Count(runs, "t", 0, 2) == 2),
                ("the large task starts at the first chance", runs => runs["big"].Start < 10.5),
            ],
        };
    }

    private static Scenario SpreadGpus() => new(
        "spread-gpus",
        [Agent(8, gpus: 1, speed: 1500), Agent(8, gpus: 1)],
        [(0, Campaign("c", Many(6, Task("t", 3) with { Resources = new Resources(1000, 0, 1) })))])
    {
        Expects = [("both GPUs are used at once", runs => Count(runs, "t", 0, 1) == 2)],
    };

    private static Scenario ShortCampaign() => new(
        "short-campaign",
        [Agent(1), Agent(2)],
        [(0, Campaign("a", Many(30, Task("t", 1)))), (2.5, Campaign("b", [Task("quick", 0.006)]))])
    {
        Expects = [("a later campaign gets the next free core", runs => runs["quick"].Wait < 1.3)],
    };

    // Short runs make agents take work ahead. That must not bind a queue of long activities to them.
    private static Scenario LongAfterShort() => new(
        "long-after-short",
        [Agent(2)],
        [
            (0, Campaign("a", Many(80, Task("short", 0.001)))),
            (2, Campaign("b", Many(20, Task("long", 1)))),
            (2.5, Campaign("c", [Task("quick", 0.006)])),
        ])
    {
        Expects = [("a later campaign gets the next free core", runs => runs["quick"].Wait < 1.3)],
    };

    // Each activity is a step of its own, so nothing is known of it before it has run. A run takes 2 ms.
    private static Scenario UnseenKinds() => new(
        "unseen-kinds",
        [Agent(2)],
        [(0, Campaign("a", [.. Many(1000, Undeclared("s")).Select(spec => spec with { Step = spec.Name })]))])
    {
        Undeclared = _ => (1_000, 0),
        Expects = [("the cores do not wait for decisions", runs => runs.Max(run => run.Value.Start) < 1.1)],
    };

    // Two brief activities take 20 s, which nothing predicts. Enough follow for their agents to prefetch some.
    private static Scenario BehindLong(string name, bool hasOwnNames) => new(
        name,
        [Agent(1), Agent(1), Agent(1)],
        [
            (0, Campaign(
                "a", [.. Many(300, Undeclared("x")).Select(one => one with { Step = hasOwnNames ? one.Name : "x" })])),
        ])
    {
        Undeclared = spec => (spec.Name is "x150" or "x200" ? 20_000_000 : 5_000, 0),
        Expects = [("nothing waits for a long activity", runs => runs.Max(run => run.Value.Start) < 4)],
    };

    // Neither more campaigns nor a high priority get one owner more than another.
    private static Scenario Owners() => new(
        "owners",
        [Agent(4)],
        [
            .. Enumerable.Range(0, 3).Select(i => (0.0, Campaign($"a{i}", Many(16, Task($"a{i}-", 1)), "ann", 100))),
            (0.5, Campaign("b", Many(20, Task("b", 1)), "bob")),
        ])
    {
        Expects =
        [
            ("the second owner gets half", runs => Count(runs, "b", 0.5, 8.6) is >= 14 and <= 18),
            ("the first owner's campaigns share its half",
                runs => Enumerable.Range(0, 3).All(i => Count(runs, $"a{i}-", 0.5, 8.6) >= 4)),
        ],
    };

    private static Scenario Priorities() => new(
        "priorities",
        [Agent(1)],
        [
            (0, Campaign("a", [.. Many(5, Task("low", 1)), Task("urgent", 0.5) with { Priority = 1 }])),
            (1.2, Campaign("b", Many(3, Task("high", 1)), priority: 1)),
        ])
    {
        Expects =
        [
            ("an activity's priority counts before its rank", runs => runs["urgent"].Start < 0.4),
            ("the campaign with the higher priority runs alone", runs => Count(runs, "high", 0, 4.2) == 3),
        ],
    };

    // Each step becomes ready only when the log has the result of the one before, or has freed its limit.
    private static Scenario UrgentChain()
    {
        ActivitySpec[] steps =
        [
            .. Enumerable.Range(0, 4).Select(i => Task($"step{i}", 0.1) with { After = i > 0 ? [$"step{i - 1}"] : [] }),
        ];
        ActivitySpec limited = Task("step-limited", 0.1) with { After = ["step3"], Limits = [new("x", 1)] };
        return new(
            "urgent-chain",
            [Agent(1)],
            [
                (0, Campaign("a", Many(4, Task("low", 3)))),
                (1, Campaign("b", [.. steps, .. Many(3, limited)], priority: 1)),
            ])
        {
            Expects = [("no long task runs between the urgent steps", runs => Count(runs, "step", 0, 4.5) == 7)],
        };
    }

    private static Scenario Limits(string name, int agents)
    {
        ActivitySpec download = Task("", 0.5) with { Limits = [new ConcurrencyLimit("downloads", 3)] };
        return new(
            name,
            [.. Enumerable.Repeat(Agent(3), agents)],
            [
                (0, Campaign("a", [.. Many(12, download with { Name = "ann-a" }), Task("free", 0.1)], "ann")),
                (0, Campaign("b", Many(12, download with { Name = "ann-b" }), "ann")),
                (0, Campaign("c", Many(3, download with { Name = "bob" }), "bob")),
            ])
        {
            Expects =
            [
                ("one owner's campaigns share a limit", runs => Count(runs, "ann", 0, 3.4) < 24),
                ("a free place is taken promptly", runs => Count(runs, "ann", 0, 5.5) == 24),
                ("another owner's limit is separate", runs => Count(runs, "bob", 0, 0.5) == 3),
                ("work without the limit passes", runs => runs["free"].Wait < 0.5),
            ],
        };
    }

    // The faster agent is busy for 3 s more. It is worth waiting for only if the run is known to be long.
    private static Scenario LearnedRunTime() => new(
        "learned-run-time",
        [Agent(1), Agent(1, speed: 2000)],
        [
            (0, Campaign("a", [Undeclared("fit-1") with { Placement = s_first }], "ann")),
            (24, Campaign("b", [Task("busy", 8) with { Placement = Placement.Parse("agent-1") }], "bob")),
            (25, Campaign("c", [Undeclared("fit-2")], "ann")),
        ])
    {
        Undeclared = _ => (20_000_000, 0),
        Expects = [("a new campaign starts from the time of an earlier one", runs => runs["fit-2"].Agent == "agent-1")],
    };

    // The small agent is the faster one, and stays free while the large one works through its queue.
    private static Scenario LearnedMemory()
    {
        Capabilities large = Agent(1) with { Resources = new Resources(1000, 8000 * Mib) };
        return new(
            "learned-memory",
            [large, Agent(2, speed: 2000)],
            [
                (0, Campaign("a", [Undeclared("sort-0") with { Placement = s_first }], "ann")),
                (5, Campaign("b", [.. Many(4, Undeclared("sort-b")), Undeclared("index")], "ann")),
                (20, Campaign("c", [Undeclared("sort-1")], "bob")),
            ])
        {
            Undeclared = spec => (2_000_000, spec.Name.StartsWith("sort", StringComparison.Ordinal) ? 4000 * Mib : Mib),
            Expects =
            [
                ("a kind that needed 4 GB avoids the agent with 1 GB",
                    runs => Enumerable.Range(0, 4).All(i => runs[$"sort-b{i}"].Agent == "agent-0")),
                ("other kinds still use that agent", runs => runs["index"].Agent == "agent-1"),
                ("another owner's runs do not count", runs => runs["sort-1"].Agent == "agent-1"),
            ],
        };
    }

    // As above, but most runs of the kind are short. Only the size of its input shows that the last one is not.
    private static Scenario SizedRunTime() => new(
        "sized-run-time",
        [Agent(1), Agent(1, speed: 2000)],
        [
            (0, Campaign("a", [.. Sized("fit-a", 1, 1, 2, 10).Select(one => one with { Placement = s_first })], "ann")),
            (24, Campaign("b", [Task("busy", 8) with { Placement = Placement.Parse("agent-1") }], "bob")),
            (25, Campaign("c", Sized("fit-c", 30), "ann")),
        ])
    {
        Undeclared = spec => (MibOf(spec) * 1_000_000, 0),
        Expects = [("a large input waits for the fast agent", runs => runs["fit-c0"].Agent == "agent-1")],
    };

    // Each step declares nearly all of the agent's memory. Two need far more than their inputs suggest.
    private static Scenario AutomaticMemory()
    {
        ActivitySpec[] Sorts(string name, params int[] mibs) => Array.ConvertAll(
            Sized(name, mibs),
            one => one with { Resources = new Resources(1000, 900 * Mib), Automatic = AutomaticLimits.Memory });
        return new(
            "automatic-memory",
            [Agent(4)],
            [
                (0, Campaign("a", Sorts("sort-a", 10, 40, 200, 500), "ann")),
                (30, Campaign("b", Sorts("sort-b", 100, 100, 100, 60), "ann")),
                (60, Campaign("c", Sorts("sort-c", 100, 100), "bob")),
                (80, Campaign("d", [Sorts("sort-d", 20)[0] with { Arguments = ["limits-itself"] }], "ann")),
            ])
        {
            Undeclared = spec =>
                (4_000_000, MibOf(spec) * Mib * (spec.Name switch { "sort-b3" => 5, "sort-d0" => 40, _ => 1 })),
            Expects =
            [
                ("the first run gets what it declares", runs => Count(runs, "sort-a", 0, 3) == 1),
                ("the second run shares the agent", runs => Count(runs, "sort-b", 30, 33) == 3),
                ("a killed attempt is tried again as declared", runs => Count(runs, "sort-b3", 33, 37) == 1),
                ("one that fails by itself gets what it declares", runs => Count(runs, "sort-d", 83, 87) == 1),
                ("another owner's runs do not count", runs => Count(runs, "sort-c", 60, 63) == 1),
            ],
        };
    }

    // Each step reads a URL, and declares more than half of the agent's memory. The size of one stays unknown.
    private static Scenario MeasuredMemory()
    {
        int[] known = [5, 10, 20, 40, 60, 500];
        ActivitySpec[] Sorts(string name, params int[] mibs) =>
        [
            .. mibs.Select((mib, i) => Undeclared($"{name}{i}") with
            {
                Inputs = [ActivityInput.Of(DataRef.Parse($"https://archive/{mib}"))],
                Resources = new Resources(1000, 600 * Mib),
                Automatic = AutomaticLimits.Memory,
            }),
        ];
        return new(
            "measured-memory",
            [Agent(4)],
            [
                (0, Campaign("a", Sorts("sort-a", 5, 10, 20, 60), "ann")),
                (30, Campaign("b", Sorts("sort-b", 40, 40, 40), "ann")),
                (40, Campaign("c", Sorts("sort-c", 550), "ann")),
                (50, Campaign("d", Sorts("sort-d", 500), "ann")),
                (60, Campaign("e", Sorts("sort-e", 20), "ann")),
            ])
        {
            Files = files => files.Sizes = known.ToDictionary(mib => $"{mib}", mib => mib * Mib),
            Undeclared = spec => (4_000_000, Mib * (spec.Name == "sort-e0" ? 50
                : long.Parse(spec.Inputs[0].Ref.BaseName, CultureInfo.InvariantCulture))),
            Expects =
            [
                ("steps share the agent once they are measured", runs => Count(runs, "sort-b", 30, 33) == 3),
                ("an unknown size is not taken for a small one", runs => Count(runs, "sort-c", 40, 43) == 1),
                ("nor is a large input", runs => Count(runs, "sort-d", 50, 53) == 1),
                ("a killed attempt is tried again", runs => Count(runs, "sort-e", 63, 67) == 1),
            ],
        };
    }

    private static Scenario EqualAgents()
    {
        ActivitySpec[] first =
        [
            .. Many(15, Undeclared("check-") with { Placement = s_first }),
            .. Many(3, Undeclared("simulate-") with { Placement = Placement.Parse("agent-1") }),
        ];
        return new(
            "equal-agents",
            [Agent(3), Agent(3, speed: 1100)],
            [
                (0, Campaign("a", first)), (25, Campaign("b", Many(1, Task("alone-", 10)))),
                (40, Campaign("c", Many(18, Task("fit-", 3)))),
            ])
        {
            Undeclared = spec => (spec.Placement == s_first ? 1_000_000 : 20_000_000, 0),
            Expects =
            [
                ("an agent that had the long steps is not taken for slow", runs =>
                    Enumerable.Range(0, 18).Count(i => runs[$"fit-{i}"].Agent == "agent-1") == 9),
                ("it is still the first choice, being slightly faster", runs => runs["alone-0"].Agent == "agent-1"),
            ],
        };
    }

    private static ActivitySpec Undeclared(string name) => Task(name, 0) with { ExpectedTime = null };

    // The fastest agent has no command for the scheme, and the second can only read it.
    private static Scenario OfferedSchemes()
    {
        DataRef url = DataRef.Parse("url:root://host/x");
        return new(
            "storage-schemes",
            [
                Agent(1, speed: 4000),
                Agent(1, speed: 2000) with { Plugins = ["noop", "root://(read-only)"] },
                Agent(1) with { Plugins = ["noop", "root://"] },
            ],
            [
                (0, Campaign("a", [Task("read", 4) with { Inputs = [ActivityInput.Of(url)] }])),
                (10, Campaign("b", [Task("write", 4) with { Outputs = [url] }])),
            ])
        {
            Expects =
            [
                ("a reader runs where the scheme is offered", runs => runs["read"].Agent == "agent-1"),
                ("a writer runs where it can be uploaded to", runs => runs["write"].Agent == "agent-2"),
            ],
        };
    }

    // Each reads a bundled file that is named after its size.
    private static ActivitySpec[] Sized(string name, params int[] mibs) =>
    [
        .. mibs.Select((mib, i) =>
            Undeclared($"{name}{i}") with { Inputs = [ActivityInput.Of(new DataRef.Relative($"{mib}"))] }),
    ];

    private static long MibOf(ActivitySpec spec) =>
        spec.Inputs is [{ Ref: DataRef.Relative file }] ? long.Parse(file.Path, CultureInfo.InvariantCulture) : 0;

    private static CarriedFile[] FilesOf(ActivitySpec[] activities) =>
    [
        .. activities.Select(MibOf).Where(mib => mib > 0).Distinct()
            .Select(mib => new CarriedFile($"{mib}", mib * Mib, Digest.Of(BitConverter.GetBytes(mib)), false)),
    ];

    private static int Count(RunTimes runs, string prefix, double from, double until) => runs.Count(run =>
        run.Key.StartsWith(prefix, StringComparison.Ordinal) && run.Value.Start >= from && run.Value.Start < until);

    private static Capabilities Agent(int cores, int gpus = 0, int speed = 1000) =>
        new(["noop"], [], [], new Resources(cores * 1000, 1000 * Mib, gpus), speed);

    private static ActivitySpec Task(string name, double seconds) => new()
    {
        Name = name,
        Plugin = "noop",
        ExpectedTime = TimeSpan.FromSeconds(seconds),
        TimeLimit = TimeSpan.FromMinutes(5),
    };

    private static ActivitySpec[] Many(int count, ActivitySpec spec) =>
        [.. Enumerable.Range(0, count).Select(i => spec with { Name = $"{spec.Name}{i}" })];

    private static LogEntry.CampaignSubmitted Campaign(
        string id, ActivitySpec[] activities, string owner = "", int priority = 0) => new(
            CampaignGraph.Create(
                CampaignId.Parse(id), id, activities, FilesOf(activities), new() { Priority = priority }),
            Digest.Of([1]))
        {
            Owner = new CampaignOwner(owner, []),
        };
}
