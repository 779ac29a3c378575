using Xunit;

namespace Swarm.EndToEndTests.Support;

/// <summary>
/// One agent, <c>solo</c>, for all tests of a class or collection. They run one at a time, and must not stop or
/// reconfigure it.
/// </summary>
public sealed class SoloSwarm : IAsyncLifetime
{
    private readonly TestPrograms _programs = new();
    private TestSwarm? _swarm;

    /// <summary>Starts the agent at the first call, and gives the test an empty execution log.</summary>
    internal async Task<TestSwarm> UseAsync()
    {
        _swarm ??= await TestSwarm.StartAsync(_programs, output: null, "solo");
        File.Delete(_swarm.ExecutionLog);
        return _swarm;
    }

    /// <summary>The command line of the campaign program.</summary>
    internal IReadOnlyList<string> Shape => _programs.Shape;

    /// <summary>Writes the tail of the agent's log to the output of a test that has ended.</summary>
    internal void WriteLogs(ITestOutputHelper output) => _swarm?.WriteLogs(output);

    public async ValueTask InitializeAsync() => await _programs.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await (_swarm?.DisposeAsync() ?? default);
        await _programs.DisposeAsync();
    }
}
