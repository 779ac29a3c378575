namespace Swarm.BrowserTests;

/// <summary>A running <c>swarm dashboard</c>.</summary>
internal sealed class DashboardProcess(ChildProgram program) : IAsyncDisposable
{
    internal static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    internal ChildProgram Program => program;

    /// <summary>The URL that it printed, with the token.</summary>
    internal Uri Url => new(program.Output[0]);

    internal static Task<DashboardProcess> StartAsync(TestHome home, params string[] flags) =>
        WhenReadyAsync(home.Start(["dashboard", .. flags]));

    internal static async Task<DashboardProcess> WhenReadyAsync(ChildProgram program)
    {
        await Until.HoldsAsync(() => program.HasExited || program.Output.Count > 0, Limit, "the URL is printed");
        Xunit.Assert.False(program.HasExited, string.Join('\n', program.Error));
        return new DashboardProcess(program);
    }

    public ValueTask DisposeAsync() => program.DisposeAsync();
}
