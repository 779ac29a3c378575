namespace Swarm.Tests;

/// <summary>The environment that child processes must not inherit from the test runner.</summary>
internal static class AmbientEnvironment
{
    /// <summary>The variables to unset: Swarm's settings and those of the test host.</summary>
    internal static IEnumerable<KeyValuePair<string, string?>> Variables { get; } =
    [
        .. Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(name => name.StartsWith("SWARM_", StringComparison.Ordinal)
                || name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase)
                || name.StartsWith("VSTEST", StringComparison.Ordinal))
            .Select(name => KeyValuePair.Create(name, (string?)null)),
    ];
}
