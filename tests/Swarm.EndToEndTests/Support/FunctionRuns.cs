namespace Swarm.EndToEndTests.Support;

/// <summary>Runs campaign files that print their values in lines that start with '='.</summary>
internal static class FunctionRuns
{
    internal static TimeSpan Limit { get; } = TimeSpan.FromMinutes(5);

    internal static string[] LinesOf(CommandResult result) =>
        [.. result.Output.Split('\n').Where(line => line.StartsWith('=')).Select(line => line.TrimEnd())];

    internal static async Task<CommandResult> RunAsync(TestHome home, string campaign, params string[] flags)
    {
        home.File("c.cs", campaign);
        await using ChildProgram program = home.Start(["campaign", "run", "c.cs", .. flags]);
        return await program.WaitAsync(Limit);
    }
}
