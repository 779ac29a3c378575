using System.Runtime.InteropServices;
using Swarm.Sdk;

namespace Swarm.Cli.Output;

/// <summary>
/// Stops a streaming command once the reader of its output has exited, as with <c>| head</c>. .NET ignores SIGPIPE,
/// which would stop other programs.
/// </summary>
internal static partial class BrokenPipeGuard
{
    private const int StandardOutput = 1;
    private const int Error = 8;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Wraps a handler so that it exits with 0 when standard output is closed.</summary>
    internal static Func<TOptions, CommandContext, CancellationToken, Task<int>> Wrap<TOptions>(
        Func<TOptions, CommandContext, CancellationToken, Task<int>> run) =>
        async (options, context, cancellationToken) =>
        {
            using CancellationTokenSource unread = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            await using ITimer timer = context.Time.CreateTimer(
                _ =>
                {
                    if (IsPipeBroken())
                    {
                        unread.Cancel();
                    }
                },
                null, s_pollInterval, s_pollInterval);
            try
            {
                return await run(options, context, unread.Token);
            }
            catch (OperationCanceledException) when (
                unread.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                return ExitCode.Done;
            }
        };

    // A pipe reports POLLERR once its last reader has closed it; a file or terminal never does.
    private static bool IsPipeBroken()
    {
        // A struct pollfd: fd in the low 32 bits, revents in the high 16.
        ulong output = StandardOutput;
        return Poll(ref output, 1, 0) > 0 && ((output >> 48) & Error) != 0;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref ulong entries, nuint count, int timeoutMs);
}
