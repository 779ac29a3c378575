using Swarm.Core.Messages;

namespace Swarm.Core.Policies;

/// <summary>The names of the policies in commands and in the log, and the rules for their settings.</summary>
public static class PolicyNames
{
    // The log is read by this list, so a new name needs a protocol version.
    private static readonly (string Name, PolicyKind Kind)[] s_all =
    [
        ("swarm", PolicyKind.Swarm), ("weighted", PolicyKind.Weighted), ("llm", PolicyKind.Llm),
        ("bandit", PolicyKind.Bandit), ("heft", PolicyKind.Heft), ("greedy-central", PolicyKind.GreedyCentral),
        ("fcfs", PolicyKind.Fcfs), ("sjf", PolicyKind.Sjf), ("sparrow", PolicyKind.Sparrow),
        ("round-robin", PolicyKind.RoundRobin), ("random", PolicyKind.Random), ("swarm-plus", PolicyKind.SwarmPlus),
        ("snow", PolicyKind.Snow), ("pbft", PolicyKind.Pbft),
    ];

    /// <summary>The name of a policy.</summary>
    public static string Of(PolicyKind kind) => s_all.First(one => one.Kind == kind).Name;

    /// <summary>The policy of a name; null if there is none.</summary>
    public static PolicyKind? Find(string name) =>
        s_all.Where(one => one.Name == name).Select(one => (PolicyKind?)one.Kind).FirstOrDefault();

    /// <summary>What is wrong with settings, with the remedy; null if they are valid.</summary>
    public static string? GetProblem(PolicySettings settings) =>
        Find(settings.Name) is not { } kind
            ? $"'{Printable.Of(settings.Name, 40)}' is not a policy: choose from "
                + string.Join(", ", s_all.Select(one => one.Name))
        : settings.Weights.All.Any(weight => weight is < 0 or > ObjectiveWeights.Max) || settings.Weights.Total == 0
            ? $"each weight must be from 0 to {ObjectiveWeights.Max / 1000}, and at least one above 0"
        : settings.Objectives.Length > PolicySettings.MaxObjectivesLength
            ? $"the objectives have {settings.Objectives.Length} characters: shorten them to "
                + $"{PolicySettings.MaxObjectivesLength}"
        : settings.Objectives.Any(char.IsControl) ? "the objectives have a control character: write them on one line"
        : settings.CallsPerHour is < 1 or > PolicySettings.MaxCallsPerHour
            ? $"the calls per hour must be from 1 to {PolicySettings.MaxCallsPerHour}"
        : kind == PolicyKind.Llm && settings.Objectives.Length == 0
            ? "the llm policy needs objectives: add --objectives 'TEXT'"
        : kind == PolicyKind.Llm && settings.Adviser == default ? "the llm policy needs an adviser: add --adviser AGENT"
        : null;
}
