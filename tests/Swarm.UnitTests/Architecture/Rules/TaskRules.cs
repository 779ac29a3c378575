using System.Text.RegularExpressions;

namespace Swarm.UnitTests.Architecture.Rules;

/// <summary>Rules that every started task is awaited and that tests wait for events instead of sleeping.</summary>
internal static class TaskRules
{
    /// <summary>The files that may start a thread or task, and how each one is joined.</summary>
    private static readonly Dictionary<string, string> s_mayStart = new()
    {
        ["src/Swarm.Agent/Loop/AgentLoop.cs"] = "the one deciding thread; the host awaits it",
        ["src/Swarm.Agent/Snapshots/SnapshotSaver.cs"] =
            "encodes a snapshot off the event loop; a task that DisposeAsync waits for awaits it",
        ["src/Swarm.Agent/Staging/Transfers/SlowLookups.cs"] =
            "hashes a file for a peer; awaited by the request, and then by a task of the fabric",
        ["src/Swarm.Agent/Triggers/TriggerDriver.cs"] =
            "lists a folder; awaited, except that a stopping agent does not wait for a file system that hangs",
        ["src/Swarm.Agent/Triggers/FolderSignal.cs"] = "reads inotify's events; Dispose ends it",
        ["src/Swarm.Agent/Platform/FileBatch.cs"] = "syncs files; the caller awaits all threads",
        ["src/Swarm.Agent/Execution/Spawning/ChildWatcher.cs"] =
            "waits in epoll for programs; Dispose ends and joins it",
        ["src/Swarm.Agent/Execution/Spawning/ExitDescriptor.cs"] =
            "waits for one program where there is no pidfd; the program's owner waits for its last action",
        ["src/Swarm.Agent/Execution/Keeping/KeeperLink.cs"] =
            "receives from a keeper; Dispose ends it, and a stopping agent waits for its last action",
        ["src/Swarm.Agent/Execution/Processes/FunctionHost.cs"] = "reads a warm host's answers; Dispose ends it",
        ["src/Swarm.Sdk/Functions/Hosting/CallServer.cs"] = "ends a warm host when its starter is gone",
        ["src/Swarm.Sdk/Steering/ProgramScheduler.cs"] = "runs continuations, which the user's program owns",
        ["src/Swarm.Dashboard/Server/BackgroundCache.cs"] =
            "reads for later pages; the server's DisposeAsync cancels and joins it",
        ["src/Swarm.Cli/Campaign/CampaignCompiler.cs"] =
            "compiles a campaign; awaited, except that a command that ends early only cancels it",
        ["src/Swarm.Testbed/Network/NetSwitch.cs"] = "forwards frames; Dispose ends and joins it",
        ["src/Swarm.Agent/Execution/Cgroups/MemoryCgroupV1.cs"] =
            "starts programs in a group; Dispose ends and joins it",
    };

    public static IReadOnlyList<ArchitectureRule> All { get; } =
    [
        new("No async void", tree => ArchitectureRule.Matches(Ours(tree), @"\basync\s+void\b", "return a task"))
        {
            Bad = ArchitectureRule.Samples("src/A.cs", "class A { async void F() { } }"),
        },
        new("No task is discarded", tree => ArchitectureRule.Matches(
            Ours(tree),
            @"(?<![\w.])_\s*=(?![=>])(?!\s*\(*await\b)[^;=]*?\b(\w+Async\s*(<[^;()]*>)?\s*\(|Task\.Run)",
            "await it"))
        {
            Bad = ArchitectureRule.Samples("src/A.cs", "_ = a.FAsync(b);", "_ = FAsync<int>();", "_ = Task.Run(F);"),
            Good = ArchitectureRule.Samples(
                "src/A.cs", "_ = await FAsync();", "_ = a;\nawait FAsync();", "f(_ => GAsync());", "_a = FAsync();"),
        },
        new("Every started thread or task has an owner", tree => ArchitectureRule.Matches(
            tree.Sources.Where(file => !s_mayStart.ContainsKey(file.Path)),
            @"(?<!\b(await|return)\s+)\b(Task\.Run|Task\.Factory|ThreadPool\.\w*Queue\w*|new\s+Thread)\s*[<(.]",
            "let the caller await it, or name the owner in TaskRules.cs"))
        {
            Bad = ArchitectureRule.Samples(
                "src/A.cs", "var t = Task.Run(() => 1);", "new Thread(F).Start();", "Task.Factory.StartNew(F);"),
            Good =
            [
                .. ArchitectureRule.Samples("src/Swarm.Agent/Loop/AgentLoop.cs", "Task.Run(F);"),
                .. ArchitectureRule.Samples("src/A.cs", "Task.RunAll();", "await Task.Run(F);", "return Task.Run(F);"),
            ],
        },
        new("Only libraries call ConfigureAwait", tree => ArchitectureRule.Matches(
            tree.Sources.Where(file => !file.IsUnder("src/Swarm.Sdk") && !file.IsUnder("src/Swarm.Protocol/Rpc")),
            @"\.ConfigureAwait\s*\(\s*(false|true)",
            "only the SDK calls ConfigureAwait"))
        {
            Bad = ArchitectureRule.Samples("src/Swarm.Agent/A.cs", "await a.ConfigureAwait(false);"),
            Good =
            [
                .. ArchitectureRule.Samples("src/Swarm.Sdk/A.cs", "await a.ConfigureAwait(false);"),
                .. ArchitectureRule.Samples(
                    "src/A.cs", "await a.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);"),
            ],
        },
        // Benchmarks are exempt: they measure an idle agent over real time.
        new("A test never sleeps", tree => tree.CSharp("tests")
            .Where(file => !file.Path.StartsWith("tests/Swarm.Benchmarks/", StringComparison.Ordinal))
            .SelectMany(Sleeps))
        {
            Bad = ArchitectureRule.Samples(
                "tests/A.cs",
                "Thread.Sleep(1);",
                "await Task.Delay(1);",
                "await Task.Delay(TimeSpan.FromSeconds(f(1, 2)), ct);",
                "await Task.Delay(span, TimeProvider.System, ct);"),
            Good = ArchitectureRule.Samples(
                "tests/A.cs",
                "await Task.Delay(span, clock, ct);",
                "await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, ct);",
                "// Thread.Sleep(1)",
                "s = \"Thread.Sleep(1)\";"),
        },
        new("No test is skipped unconditionally", tree => ArchitectureRule.Matches(
            tree.CSharp("tests"), @"\bSkip\s*=\s*""", "delete the test or make it pass"))
        {
            Bad = ArchitectureRule.Samples("tests/A.cs", "[Fact(Skip = \"later\")]"),
            Good = ArchitectureRule.Samples("tests/A.cs", "Skip = reason;"),
        },
    ];

    private static IEnumerable<SourceFile> Ours(SourceTree tree) => tree.CSharp("src", "tests", "campaigns");

    private static IEnumerable<string> Sleeps(SourceFile file) =>
        Regex.Matches(file.Code, @"\bThread\.Sleep\b|\bTask\.Delay\s*(?<list>\((?>[^()]+|(?<o>\()|(?<-o>\)))*\))")
            .Where(match => !IsEvent(match.Groups["list"].Value))
            .Select(match => file.At(match.Index, "wait for an event, or move a FakeTimeProvider"));

    /// <summary>Whether a delay ends by cancellation alone, or when a test moves its clock.</summary>
    private static bool IsEvent(string arguments) => Regex.IsMatch(arguments, @"^\(\s*Timeout\.Infinite")
        || (Regex.IsMatch(arguments, @"\b\w*([Cc]lock|[Tt]ime|[Pp]rovider)\s*,")
            && !arguments.Contains("TimeProvider.System"));
}
