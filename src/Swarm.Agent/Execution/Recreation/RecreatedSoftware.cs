namespace Swarm.Agent.Execution.Recreation;

/// <summary>How the program of a recreated attempt gets its software on this machine.</summary>
public sealed record RecreatedSoftware
{
    /// <summary>The activity's variables, with those that its software sets.</summary>
    public required IReadOnlyDictionary<string, string> Variables { get; init; }

    /// <summary>The names of the variables that it takes from its caller. Their values may be secret.</summary>
    public required IReadOnlyList<string> HostVariables { get; init; }

    /// <summary>The words that start a program with Python's options <c>conda</c> and <c>module</c>.</summary>
    public required IReadOnlyList<string> Launcher { get; init; }

    /// <summary>The word that starts a Python script; empty for other programs.</summary>
    public required IReadOnlyList<string> Interpreter { get; init; }

    /// <summary>Bash lines that run their arguments in its container; null without one.</summary>
    public required string? ContainerScript { get; init; }

    /// <summary>Whether it has all of its software, if perhaps in other versions.</summary>
    public required bool IsComplete { get; init; }

    /// <summary>What is missing or differs from the attempt, and why.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }
}
