using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.IntegrationTests.Broker;

/// <summary>Polls for a condition, with a timeout.</summary>
internal static class Until
{
    private const int SigStop = 19;

    /// <summary>Returns once a condition holds.</summary>
    /// <exception cref="TimeoutException">The timeout expired.</exception>
    public static Task HoldsAsync(Func<bool> condition, TimeSpan limit, string what) =>
        HoldsAsync(() => Task.FromResult(condition()), limit, what);

    /// <summary>Returns once an asynchronous condition holds.</summary>
    public static Task HoldsAsync(Func<Task<bool>> condition, TimeSpan limit, string what) =>
        Testbed.Until.HoldsAsync(condition, limit, what);

    /// <summary>Whether any thread of a process is running. A zombie does not count.</summary>
    public static bool IsAlive(int pid) => ProcessStat.Read(pid) is { IsGone: false };

    /// <summary>
    /// Sends SIGSTOP and waits until every thread has stopped. A thread that waits for the disk or a CPU stops late.
    /// </summary>
    public static async Task FrozenAsync(int pid)
    {
        Assert.Equal(0, Libc.Kill(pid, SigStop));
        await HoldsAsync(
            () => Directory.GetDirectories($"/proc/{pid}/task").All(thread => Fields($"{thread}/stat")[0] == "T"),
            TimeSpan.FromSeconds(30),
            $"each thread of process {pid} stands still");
    }

    // The fields after the command name, which may contain any character.
    private static string[] Fields(string path)
    {
        string stat = File.ReadAllText(path);
        return stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
    }
}
