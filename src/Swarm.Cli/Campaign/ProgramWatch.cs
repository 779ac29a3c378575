using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary>Notices that a program has left its campaign open, and tells the swarm so.</summary>
/// <param name="client">The connection.</param>
/// <param name="notice">What the program has reported of its open campaign.</param>
internal sealed class ProgramWatch(SwarmClient client, CampaignNotice notice)
{
    // The program's last append may still be on its way.
    private const int MaxTries = 3;

    private readonly CampaignId _id = CampaignId.Parse(notice.Id);

    /// <summary>What a program that has exited leaves behind.</summary>
    internal enum Standing
    {
        /// <summary>The campaign ends without it.</summary>
        Closed,

        /// <summary>The campaign waits for the next run of its program.</summary>
        Absent,

        /// <summary>Another run has the campaign, as far as the log shows.</summary>
        Taken,
    }

    /// <summary>Follows the campaign to its end; null if the program exits and leaves it open.</summary>
    /// <exception cref="SwarmException">No agent has answered in time.</exception>
    internal async Task<T?> FollowAsync<T>(
        Func<CancellationToken, Task<T>> follow, Task exit, CancellationToken cancellationToken)
        where T : class
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<T> following = follow(stop.Token);
        try
        {
            ProgramClient program = new(client, _id);
            return await Task.WhenAny(following, exit) != following
                && IsLeft(await program.PersistAsync(token => program.ReadAsync(true, token), cancellationToken))
                    ? null : await following;
        }
        finally
        {
            await stop.CancelAsync();
            await ((Task)following).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Records that the program has gone, so that the views need not wait for its silence.</summary>
    internal async Task<Standing> LeaveAsync(CancellationToken cancellationToken)
    {
        ProgramClient program = new(client, _id);
        for (int tries = 0; tries < MaxTries; tries++)
        {
            try
            {
                RecordedProgram? page = await program.ReadAsync(onlyState: true, cancellationToken);
                if (page is not { State: ProgramState.Running } || page.InSwarm)
                {
                    return IsLeft(page) ? Standing.Absent : Standing.Closed;
                }

                if (page.Writer != notice.Writer && (page.Appends > 0 || notice.ContinuesAfter > 0))
                {
                    return Standing.Taken;
                }

                // With the program's own number, the agent could take this for a copy of that last append.
                CampaignAppend absent = new(_id, page.Appends + 1, ~notice.Writer) { State = ProgramState.Absent };
                await program.AppendAsync(absent, [], cancellationToken);
                break;
            }
            catch (SwarmException moved) when (moved.Code is ErrorCode.CampaignConflict or ErrorCode.Canceled)
            {
                // The next reading shows what has come between.
            }
            catch (Exception failure) when (failure is SwarmException or OperationCanceledException)
            {
                // The views notice the program's silence.
                break;
            }
        }

        return Standing.Absent;
    }

    private static bool IsLeft(RecordedProgram? page) =>
        page is { State: ProgramState.Running or ProgramState.Absent, InSwarm: false };
}
