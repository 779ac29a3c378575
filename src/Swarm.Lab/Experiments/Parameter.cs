namespace Swarm.Lab.Experiments;

/// <summary>A swept key, such as <c>agents.count</c>, and its value in one case.</summary>
internal sealed record Parameter(string Key, string Value)
{
    /// <summary>The key as plots and tables name it.</summary>
    internal string Title => Key.Split('.') switch
    {
        ["agents", "count"] => "agents",
        ["sites", "count"] => "sites",
        ["faults", _, "agents"] => "faulty agents",
        ["faults", _, "by"] => "added time",
        ["faults", _, string other] => $"fault {other}",
        var parts => parts[^1],
    };

    /// <summary>The key and the value, or only a value that is a name.</summary>
    internal string Text => Key is "case" or "run" ? Value : $"{Title}: {Value}";

    /// <summary>Names a case by its parameters.</summary>
    internal static string Describe(IEnumerable<Parameter> parameters) =>
        string.Join(", ", parameters.Select(one => one.Text).DefaultIfEmpty("default"));
}
