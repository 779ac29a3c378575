using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Execution.Processes;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class KeyedProgramsTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly KeyedPrograms _programs;
    private int _runs;

    public KeyedProgramsTests() => _programs = new KeyedPrograms(_time);

    [Fact]
    public async Task A_repeated_key_gets_the_first_result_with_its_age_until_it_is_forgotten()
    {
        await RunAsync("p1");
        _time.Advance(TimeSpan.FromSeconds(7));

        ProcessResult again = await RunAsync("p1");
        await RunAsync("p2", "p1");

        Assert.Equal((1, 3, 7), (again.ExitCode, again.RunTime.TotalSeconds, again.Age.TotalSeconds));
        Assert.Equal(["p2"], _programs.All.Keys);
    }

    [Fact]
    public async Task A_program_without_a_key_always_runs_and_is_not_held()
    {
        await RunAsync("");

        Assert.Equal(2, (await RunAsync("")).ExitCode);
        Assert.Empty(_programs.All);
    }

    [Fact]
    public async Task A_stopped_program_counts_as_lost()
    {
        KeyedProgram program = _programs.GetOrAdd(
            "p1", [], stop => new(new TaskCompletionSource<ProcessResult>().Task.WaitAsync(stop)));

        await Task.WhenAll(program.RunOnceAsync(), program.Stop.CancelAsync());

        Assert.Null(program.Result);
        Assert.Equal(ErrorCode.JobLost, Assert.IsType<SwarmException>(program.Failure).Code);
    }

    // The exit code is the number of the run.
    private async Task<ProcessResult> RunAsync(string key, params string[] forgets)
    {
        KeyedProgram program = _programs.GetOrAdd(key, forgets, _ =>
        {
            _time.Advance(TimeSpan.FromSeconds(3));
            return new(new ProcessResult(ProcessEnd.Exited, ++_runs, "", ""));
        });
        await program.RunOnceAsync();
        return program.Result!;
    }
}
