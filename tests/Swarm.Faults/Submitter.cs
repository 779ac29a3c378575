using System.Diagnostics;
using Xunit;

namespace Swarm.Faults;

/// <summary>
/// A client that resubmits a small campaign with the same id until it is accepted. Each response must arrive in time
/// and be either the id or a short refusal.
/// </summary>
internal sealed class Submitter(FaultRun run)
{
    private const int Unreachable = 3;
    private const int DataAtRisk = 74;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(180);

    // An agent without a broker retries for a minute before it reports that.
    private static readonly TimeSpan s_responseTimeout = TimeSpan.FromSeconds(75);

    /// <summary>Submits through the agents in turn.</summary>
    internal async Task<string> SubmitAsync(string id, params string[] agents)
    {
        long begun = Stopwatch.GetTimestamp();
        for (int turn = 0; ; turn++)
        {
            string agent = agents[turn % agents.Length];
            long asked = Stopwatch.GetTimestamp();
            CommandResult answer = await run.Swarm.TryDispatchAsync(
                agent,
                id,
                s_responseTimeout,
                [id, "--bash", "one", run.Body("true"), "--bash", "two", run.Body("true"), "--after", "one"]);
            run.Measure("slowest_answer_s", Stopwatch.GetElapsedTime(asked).TotalSeconds);
            if (answer.ExitCode == 0)
            {
                Assert.Equal(id, answer.Output.Trim());
                run.Accept(id);
                return id;
            }

            run.Measure("refusals", run.Figures.GetValueOrDefault("refusals") + 1);
            run.Log.Write($"{agent} refuses {id} ({answer.ExitCode}): {answer.Error}");
            answer.AssertRefused(answer.ExitCode is DataAtRisk ? DataAtRisk : Unreachable);
            Assert.True(Stopwatch.GetElapsedTime(begun) < s_timeout, $"{id} is refused for ever: {answer.Error}");
        }
    }
}
