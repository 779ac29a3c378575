namespace Swarm.Agent.Platform;

/// <summary>Works on many files with all cores.</summary>
internal static class FileBatch
{
    private const int MaxRunLength = 512;
    private const int RunsPerCore = 16;
    private const int FilesPerYield = 64;
    private const int MaxOwnThreads = 32;

    /// <summary>Calls a function for each index. After a failure, it waits for the calls that have begun.</summary>
    internal static ValueTask ForAsync(
        int count, Func<int, CancellationToken, ValueTask> work, CancellationToken cancellationToken) =>
        InLanesAsync(count, 1, work, cancellationToken);

    /// <summary>The same, but the cores work far apart in the list, and so mostly in different folders.</summary>
    internal static ValueTask ForApartAsync(
        int count, Func<int, CancellationToken, ValueTask> work, CancellationToken cancellationToken) =>
        InLanesAsync(count, Environment.ProcessorCount, work, cancellationToken);

    /// <summary>Makes a call that waits for the disk for each path, without blocking threads of the pool.</summary>
    /// <remarks>A file system serves concurrent syncs with one commit of its journal.</remarks>
    internal static Task OnOwnThreadsAsync(string[] paths, Action<string> call) => Task.WhenAll(
        paths.Chunk((paths.Length / MaxOwnThreads) + 1).Select(part => Task.Factory.StartNew(
            () => Array.ForEach(part, call),
            CancellationToken.None,
            TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default)));

    // The list is cut into lanes, which take turns to supply the next run.
    private static async ValueTask InLanesAsync(
        int count, int lanes, Func<int, CancellationToken, ValueTask> work, CancellationToken cancellationToken)
    {
        // Neighbours tend to share a folder, which the kernel locks for each change. So a thread takes a run of them.
        int length = Math.Clamp(count / (RunsPerCore * Environment.ProcessorCount), 1, MaxRunLength);
        if (count <= 1)
        {
            await RunAsync(0, cancellationToken);
            return;
        }

        int runsPerLane = ((count - 1) / (length * lanes)) + 1;
        await Parallel.ForAsync(
            0,
            runsPerLane * lanes,
            cancellationToken,
            (turn, token) => RunAsync((turn % lanes * runsPerLane) + (turn / lanes), token));

        async ValueTask RunAsync(int run, CancellationToken token)
        {
            for (int i = run * length; i < Math.Min(count, (run + 1) * length); i++)
            {
                token.ThrowIfCancellationRequested();
                await work(i, token);

                // Small files complete synchronously, and the event loop needs a thread of the same pool.
                if (i % FilesPerYield == FilesPerYield - 1)
                {
                    await Task.Yield();
                }
            }
        }
    }
}
