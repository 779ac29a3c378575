using System.Text.RegularExpressions;
using Swarm.Sdk;
using Xunit;

namespace Swarm.EndToEndTests.Steering;

/// <summary>Writes and runs campaign programs that await their steps.</summary>
internal static partial class Programs
{
    internal static TimeSpan Limit { get; } = TimeSpan.FromMinutes(5);

    /// <summary>Writes <c>c.cs</c>, in which <c>c</c> is a campaign. The body begins in line 2.</summary>
    internal static void Write(TestHome home, string body) => home.File(
        "c.cs",
        "using Swarm.Model; using Swarm.Sdk; using static Swarm.Sdk.StepFile; var c = new Campaign(\"steer\");\n"
        + body);

    internal static Task<CommandResult> RunAsync(TestHome home, string body, params string[] flags)
    {
        Write(home, body);
        return FinishAsync(home, ["campaign", "run", "c.cs", .. flags]);
    }

    internal static async Task<CommandResult> FinishAsync(TestHome home, IEnumerable<string> arguments)
    {
        await using ChildProgram program = home.Start(arguments);
        return await program.WaitAsync(Limit);
    }

    /// <summary>Runs the command that an output suggests for continuing.</summary>
    internal static Task<CommandResult> ContinueAsync(TestHome home, string output)
    {
        Match command = Continue().Match(output);
        Assert.True(command.Success, output);
        return FinishAsync(home, ShellWords.Split(command.Groups[1].Value));
    }

    internal static string[] LinesOf(CommandResult run) => Support.FunctionRuns.LinesOf(run);

    /// <summary>The paths of the files in a results folder, without Swarm's record.</summary>
    internal static IEnumerable<string> ResultsIn(string folder) =>
        Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(folder, path))
            .Where(path => !path.StartsWith(".swarm", StringComparison.Ordinal)).Order(StringComparer.Ordinal);

    internal static string IdOf(CommandResult run) => Announced().Match(run.Error).Groups[1].Value;

    internal static Task WaitForLineAsync(ChildProgram run, string start) => Until.HoldsAsync(
        () => run.Output.Any(line => line.StartsWith(start, StringComparison.Ordinal))
            || (run.HasExited ? throw new InvalidOperationException(string.Join('\n', run.Error)) : false),
        Limit,
        $"the program prints '{start}'");

    /// <summary>Asserts the exit code of a run, and what it has said on standard error.</summary>
    internal static void AssertEnded(this CommandResult run, int exitCode, params string[] fragments)
    {
        Assert.True(run.ExitCode == exitCode, $"ended with {run.ExitCode}\n{run.Output}\n{run.Error}");
        Assert.All(fragments, fragment => Assert.True(run.Error.Contains(fragment), $"no '{fragment}': {run.Error}"));
        Assert.DoesNotContain("   at ", run.Error);
    }

    [GeneratedRegex("continue it: swarm (.*)")]
    private static partial Regex Continue();

    [GeneratedRegex(@"Campaign '\w+' is ([\w-]+)\.")]
    private static partial Regex Announced();
}
