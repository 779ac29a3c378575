using System.Diagnostics.CodeAnalysis;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Closes the campaigns that are open when the process ends by itself. A signal or a crash leaves them open, so that
/// the program can continue them.
/// </summary>
internal static class ProgramExit
{
    private static readonly List<OpenCampaign> s_open = [];
    private static readonly TaskCompletionSource s_crash = new();
    private static Thread? s_main;
    private static int s_isInstalled;

    /// <summary>
    /// Makes the end of the calling thread, if it is the main one, wait for the program's other work.
    /// </summary>
    internal static void WatchMainThread()
    {
        if (Environment.CurrentManagedThreadId == ProgramTurn.MainThread && ProgramScheduler.OfProcess is not null)
        {
            s_main = Thread.CurrentThread;
            Install();
        }
    }

    /// <summary>Blocks until the program's async work waits for no step, after its entry point has returned.</summary>
    internal static void AwaitWork()
    {
        if (Environment.ExitCode == ExitCode.Done && ProgramScheduler.OfProcess is { } scheduler)
        {
#pragma warning disable VSTHRD002 // The process ends when this returns.
            Task.WaitAny(scheduler.DrainAsync(countsVoids: true), s_crash.Task);
#pragma warning restore VSTHRD002
        }
    }

    internal static void Add(OpenCampaign campaign)
    {
        lock (s_open)
        {
            s_open.Add(campaign);
        }

        Install();
    }

    internal static void Remove(OpenCampaign campaign)
    {
        lock (s_open)
        {
            s_open.Remove(campaign);
        }
    }

    /// <param name="fatal">The exception that ends the process; null if it exits.</param>
    /// <returns>Why a campaign stays open although the program has failed; null if none does.</returns>
    internal static SwarmException? CloseAll(Exception? fatal)
    {
        using ProgramTurn.SdkScope sdk = ProgramTurn.EnterSdk();
        OpenCampaign[] open;
        lock (s_open)
        {
            open = [.. s_open];
            s_open.Clear();
        }

        // Such a failure is the host's, and says nothing about the program's path.
        if (fatal?.GetBaseException() is OutOfMemoryException or OperationCanceledException
            && !open.Any(campaign => campaign.Ends.Stopping is not null))
        {
            return null;
        }

        SwarmException? obstacle = null;
        string? failure = fatal is SwarmException ? fatal.Message
            : fatal is not null ? $"{fatal.GetType()}: {fatal.Message}"
            : Environment.ExitCode == ExitCode.Done ? null : $"it exited with {Environment.ExitCode}";
        foreach (OpenCampaign campaign in open)
        {
            try
            {
#pragma warning disable VSTHRD002 // The process ends when this returns.
                campaign.CloseAsync(failure, fatal).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            }
            catch (SwarmException closed) when (closed.Code == ErrorCode.Canceled && failure is not null)
            {
                // The cancellation has closed it.
            }
            catch (SwarmException unclosed) when (failure is null)
            {
                Console.Error.WriteLine(unclosed.Message);
                Environment.ExitCode = ExitCode.Of(unclosed);
            }
            catch (SwarmException unclosed)
            {
                obstacle ??= unclosed;
            }
        }

        return obstacle;
    }

    /// <summary>Exits after an unhandled exception, which may come while the process is ending already.</summary>
    [DoesNotReturn]
    internal static void Exit(int code)
    {
        Environment.ExitCode = code;
        s_crash.TrySetResult();
        Environment.Exit(code);
    }

    private static void Install()
    {
        if (Interlocked.Exchange(ref s_isInstalled, 1) == 0)
        {
            AppDomain.CurrentDomain.ProcessExit += OnExit;
        }
    }

    // The main thread lives on during Environment.Exit, which waits for nothing.
    private static void OnExit(object? sender, EventArgs none)
    {
        if (s_main is { IsAlive: false })
        {
            ProgramTurn.EndMain();
            AwaitWork();
        }

        CloseAll(null);
        HostedProgram.CollectFiles();
    }
}
