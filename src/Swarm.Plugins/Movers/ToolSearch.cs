namespace Swarm.Plugins.Movers;

/// <summary>Finds the programs that movers run, and builds their environment.</summary>
internal static class ToolSearch
{
    /// <summary>The agent's variables that a tool gets.</summary>
    internal static readonly string[] Passed = ["PATH", "HOME", "USER", "LOGNAME", "SSH_AUTH_SOCK", "TMPDIR"];

    /// <summary>A tool's environment: the variables that it needs to find its keys, and a fixed locale.</summary>
    internal static Dictionary<string, string> Environment()
    {
        Dictionary<string, string> variables = new(StringComparer.Ordinal) { ["LC_ALL"] = "C.UTF-8" };
        foreach (string name in Passed)
        {
            if (System.Environment.GetEnvironmentVariable(name) is { } value)
            {
                variables[name] = value;
            }
        }

        return variables;
    }

    /// <summary>The same for a tool that lists modification times: they are shown in UTC.</summary>
    internal static Dictionary<string, string> UtcEnvironment() => new(Environment()) { ["TZ"] = "UTC0" };

    /// <summary>The path of a program, or null.</summary>
    internal static string? Find(string program) =>
        (System.Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Where(Path.IsPathRooted)
            .Select(folder => Path.Combine(folder, program))
            .FirstOrDefault(File.Exists);
}
