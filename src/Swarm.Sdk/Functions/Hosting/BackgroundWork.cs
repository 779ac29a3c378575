namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Finds the threads, tasks and timers that functions have started and not waited for.</summary>
internal sealed class BackgroundWork
{
    private const string Threads = "/proc/self/task";

    // A thread that has completed its task takes a moment to become idle.
    private static readonly TimeSpan s_grace = TimeSpan.FromMilliseconds(100);

    // The threads from before the first call, and those of the runtime that have been seen since.
    private readonly HashSet<string> _own = [.. Directory.EnumerateDirectories(Threads)];

    internal bool HasEnded() => SpinWait.SpinUntil(IsIdle, s_grace);

    private static bool IsOfRuntime(string thread)
    {
        try
        {
            string name = File.ReadAllText($"{thread}/comm");
            return name.StartsWith(".NET", StringComparison.Ordinal)
                && !name.StartsWith(".NET Long", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // It has ended.
            return true;
        }
    }

    private bool IsIdle()
    {
        ThreadPool.GetMaxThreads(out int all, out _);
        ThreadPool.GetAvailableThreads(out int idle, out _);
        return idle == all && ThreadPool.PendingWorkItemCount + Timer.ActiveCount == 0
            && Directory.EnumerateDirectories(Threads)
                .All(thread => _own.Contains(thread) || (IsOfRuntime(thread) && _own.Add(thread)));
    }
}
