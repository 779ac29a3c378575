using Xunit;

namespace Swarm.Tests;

/// <summary>Assertions on the result of a command.</summary>
internal static class CommandAssertions
{
    private const int MaxRefusalLines = 6;

    /// <summary>Asserts that the exit code is 0.</summary>
    internal static CommandResult AssertSuccess(this CommandResult result)
    {
        (int code, string output, string error) = result;
        Assert.True(code == 0, $"ended with {code}\n{output}\n{error}");
        return result;
    }

    /// <summary>
    /// Asserts a clean error: this exit code, a short message with these fragments, and no stack trace or bug report.
    /// </summary>
    internal static CommandResult AssertRefused(this CommandResult result, int exitCode, params string[] fragments)
    {
        (int code, string output, string error) = result;
        Assert.True(code == exitCode, $"ended with {code} instead of {exitCode}\n{output}\n{error}");
        Assert.All(fragments, fragment => Assert.Contains(fragment, error, StringComparison.OrdinalIgnoreCase));
        Assert.DoesNotContain("   at ", output + error, StringComparison.Ordinal);
        Assert.DoesNotContain("has a bug", error, StringComparison.Ordinal);
        Assert.DoesNotContain("Unhandled", error, StringComparison.Ordinal);
        Assert.InRange(error.Split('\n').Length, 1, MaxRefusalLines);
        return result;
    }
}
