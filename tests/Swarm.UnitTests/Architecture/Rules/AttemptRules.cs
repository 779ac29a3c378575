namespace Swarm.UnitTests.Architecture.Rules;

/// <summary>Rules that keep an attempt a pipeline, as docs/design/attempts.md describes it.</summary>
internal static class AttemptRules
{
    private const string Agent = "src/Swarm.Agent/";

    public static IReadOnlyList<ArchitectureRule> All { get; } =
    [
        Never(
            "No stage asks where the programs run",
            [Agent + "Execution/Stages/", Agent + "Execution/Attempts/AttemptRun"],
            @"\.(WaitsElsewhere|Worker)\b|\b(Local|Batch|Worker)Executor\b|\blease(\??\.| is\b)",
            "add a member to IExecutor",
            bad: ["a = plugin.WaitsElsewhere;", "a = executor is BatchExecutor;", "a = lease is null;"],
            good: "a = ExecutorChoice.Of(attempt, session, lease);"),
        Never(
            "No stage leaves its results in the workspace object or the scope",
            [Agent + "Storage/Workspaces/Workspace", Agent + "Execution/Context/AttemptScope"],
            @"(?<!private )\bset;|\binternal (List|HashSet|(Concurrent)?Dictionary)<",
            "return the value from its stage",
            bad: ["class A { internal int B { get; set; } }", "class A { internal List<int> B { get; } }"],
            good: "class A { internal bool B { get; private set; } }"),
        Never(
            "The data fabric knows no workspace",
            [Agent + "Staging/DataFabric"],
            @"\bWorkspaces?\b",
            "do this in a stage",
            bad: ["void F(Workspace workspace) { }"],
            good: "void F(RunOrder order) { }"),
        Never(
            "The workers' code compares no plugin's name",
            [Agent + "Workers/"],
            @"\bPlugin\s*(==|!=|is\b|switch\b|:)",
            "ask PluginTraits",
            bad: ["a = spec.Plugin == \"map\";", "a = spec is { Plugin: \"map\" };"],
            good: "a = new B { Plugin = spec.Plugin };"),
    ];

    /// <summary>A rule that a pattern does not appear in the files whose paths have one of some prefixes.</summary>
    private static ArchitectureRule Never(
        string name, string[] places, string pattern, string remedy, string[] bad, string good) =>
        new(name, tree => ArchitectureRule.Matches(
            tree.Sources.Where(file => places.Any(place => file.Path.StartsWith(place, StringComparison.Ordinal))),
            pattern,
            remedy))
        {
            Bad = ArchitectureRule.Samples(places[0] + "A.cs", bad),
            Good = ArchitectureRule.Samples(places[0] + "A.cs", good),
        };
}
