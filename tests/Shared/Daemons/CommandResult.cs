using System.Text.Json;
using Xunit;

namespace Swarm.Tests;

/// <summary>The exit code, standard output and standard error of a command.</summary>
internal sealed record CommandResult(int ExitCode, string Output, string Error)
{
    private const int MaxRefusalLines = 6;

    /// <summary>Standard output parsed as JSON.</summary>
    internal JsonElement Json => JsonDocument.Parse(Output).RootElement;

    /// <summary>Asserts that the exit code is 0.</summary>
    internal CommandResult AssertSuccess()
    {
        Assert.True(ExitCode == 0, $"ended with {ExitCode}\n{Output}\n{Error}");
        return this;
    }

    /// <summary>
    /// Asserts a clean error: this exit code, a short message with these fragments, and no stack trace or bug report.
    /// </summary>
    internal CommandResult AssertRefused(int exitCode, params string[] fragments)
    {
        Assert.True(ExitCode == exitCode, $"ended with {ExitCode} instead of {exitCode}\n{Output}\n{Error}");
        Assert.All(fragments, fragment => Assert.Contains(fragment, Error, StringComparison.OrdinalIgnoreCase));
        Assert.DoesNotContain("   at ", Output + Error, StringComparison.Ordinal);
        Assert.DoesNotContain("has a bug", Error, StringComparison.Ordinal);
        Assert.DoesNotContain("Unhandled", Error, StringComparison.Ordinal);
        Assert.InRange(Error.Split('\n').Length, 1, MaxRefusalLines);
        return this;
    }
}
