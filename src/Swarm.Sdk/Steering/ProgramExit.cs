namespace Swarm.Sdk.Steering;

/// <summary>
/// Closes the campaigns that are open when the process ends by itself. A signal or a crash leaves them open, so that
/// the program can continue them.
/// </summary>
internal static class ProgramExit
{
    private static readonly List<OpenCampaign> s_open = [];
    private static bool s_isInstalled;

    internal static void Add(OpenCampaign campaign)
    {
        lock (s_open)
        {
            s_open.Add(campaign);
            if (!s_isInstalled)
            {
                s_isInstalled = true;
                AppDomain.CurrentDomain.ProcessExit += (_, _) => _ = CloseAll(null);
            }
        }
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
        OpenCampaign[] open;
        lock (s_open)
        {
            open = [.. s_open];
            s_open.Clear();
        }

        // Such a failure is the host's, and says nothing about the program's path.
        if (fatal?.GetBaseException() is OutOfMemoryException or OperationCanceledException)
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
}
