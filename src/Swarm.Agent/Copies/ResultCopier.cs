using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core;
using Swarm.Core.Messages;

namespace Swarm.Agent.Copies;

/// <summary>
/// Decides when results are copied: before an attempt's result is reported, after the members or the swarm's setting
/// have changed, and periodically.
/// </summary>
internal sealed class ResultCopier(
    FabricOptions options,
    LocalAgentInfo self,
    ICoreReader reader,
    DiskContentStore store,
    CopySetBuilder builder,
    CopyPlacer placer,
    TimeProvider time,
    ILogger<ResultCopier> logger)
{
    private static readonly TimeSpan s_firstRetry = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_retryInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromDays(1);

    private readonly Channel<bool> _newShortfall = Channel.CreateBounded<bool>(1);

    // The swarm's setting, which every attempt needs; 0 until it is known.
    private volatile int _swarmCopies;
    private volatile string _failure = "";
    private int _scans;

    /// <summary>Says which results have too few copies, and why; empty if none has.</summary>
    internal string Shortfall => placer.DescribeShortfall() is { Length: > 0 } shortfall ? shortfall : _failure;

    /// <summary>What an operator does about the <see cref="Shortfall"/>.</summary>
    internal string Remedy => placer.ShortSets.Count > 0 ? "add an agent with space, or lower 'swarm data copies'"
        : $"the check is repeated; if it keeps failing, see 'swarm agent logs {self.Agent}' on its host";

    // It exists once this agent's results from before the swarm's setting are in copy sets.
    private string ScanMark => Path.Combine(store.Folders.Copies, ".complete");

    /// <summary>
    /// Copies the outputs and logs of an attempt that has ended, if that is wanted. If other agents cannot take them
    /// now, the result stands with a warning, and they are tried again later.
    /// </summary>
    /// <exception cref="SwarmException">This agent could not even record what to copy of a success.</exception>
    internal async Task<ActivityOutcome> CopyAsync(
        RunOrder order, ActivityOutcome outcome, CancellationToken cancellationToken)
    {
        if (outcome is ActivityOutcome.Released || order.Owner.Site is not null)
        {
            return outcome;
        }

        try
        {
            int count = order.Spec.Copies > 0 ? order.Spec.Copies : _swarmCopies;
            if ((count > 0 ? count : await reader.QueryAsync((core, _) => core.Queries.Copies, cancellationToken)) > 1)
            {
                string shortfall = await placer.PlaceAsync(await BuildAsync(order, outcome), cancellationToken);
                if (shortfall.Length > 0)
                {
                    _newShortfall.Writer.TryWrite(true);
                    return (outcome as ActivityOutcome.Succeeded)?.WithWarning(
                        $"it ended with {shortfall}. The others are made when an agent can take them; 'swarm data "
                        + "locate' shows which exist") ?? outcome;
                }
            }
        }
        catch (Exception end) when (end is OperationCanceledException or ChannelClosedException)
        {
            // The agent is stopping, and counts the copies when it starts again.
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
        {
            return outcome is not ActivityOutcome.Succeeded ? outcome : throw new SwarmException(
                ErrorCode.DiskFull, $"its outputs could not be copied: {failure.Message}", failure)
            {
                Outage = (failure as SwarmException)?.Outage,
            };
        }

        return outcome;
    }

    /// <summary>Keeps the outputs and logs that came from a linked site until their campaign is deleted.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal async Task KeepImportedAsync(RunOrder order, IEnumerable<OutputFile> files, CancellationToken token)
    {
        CopySet like = new(order.Activity.Campaign, default, 0, 0, order.Owner.Name, Origin: null);
        if (await builder.BuildAsync(like, files, LogsOf(order), token) is [_, ..] sets
            && (await placer.PlaceAsync(sets, token)).Length > 0)
        {
            _newShortfall.Writer.TryWrite(true);
        }
    }

    /// <summary>Keeps the copies at their count until it is canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] loops = [CountAsync(ended.Token), RetrySoonAsync(ended.Token)];
        Task first = await Task.WhenAny(loops);
        await ended.CancelAsync();
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    // The log does not show the end of a drain, so a new result is offered again soon, and then less and less often.
    private async Task RetrySoonAsync(CancellationToken cancellationToken)
    {
        await foreach (bool _ in _newShortfall.Reader.ReadAllAsync(cancellationToken))
        {
            for (TimeSpan pause = s_firstRetry; pause < s_retryInterval && placer.ShortSets.Count > 0; pause *= 2)
            {
                await Task.Delay(pause, time, cancellationToken);
                try
                {
                    await placer.PlaceAsync(placer.ShortSets, cancellationToken);
                }
                catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
                {
                    Log.NotChecked(logger, failure.Message);
                }
            }
        }
    }

    private async Task CountAsync(CancellationToken cancellationToken)
    {
        (long Epoch, int Copies) seen = default;
        long checkedAt = time.GetTimestamp();
        TimeSpan pause = s_firstRetry;
        while (true)
        {
            // A check may fail merely because of an election, and the status reports it until one succeeds.
            bool isRetry = _failure.Length > 0 && pause < s_retryInterval;
            TimeSpan wait = isRetry ? pause : s_retryInterval;
            pause = isRetry ? pause * 2 : _failure.Length > 0 ? pause : s_firstRetry;
            await reader.WaitAsync(core => StateOf(core) != seen, wait, cancellationToken);
            (long Epoch, int Copies) now = await ReadAsync();
            if (now.Epoch != seen.Epoch)
            {
                await reader.WaitAsync(
                    core => StateOf(core).Copies != now.Copies, options.RestoreCopiesAfter, cancellationToken);
                now = await ReadAsync();
            }

            bool isDue = now != seen || _scans == 1 || Shortfall.Length > 0
                || time.GetElapsedTime(checkedAt) >= s_checkInterval;
            seen = now;
            if (isDue && now != default)
            {
                checkedAt = time.GetTimestamp();
                await CheckAsync(now.Copies, cancellationToken);
            }
        }

        async Task<(long, int)> ReadAsync()
        {
            (long Epoch, int Copies) state = await reader.QueryAsync((core, _) => StateOf(core), cancellationToken);
            _swarmCopies = state.Copies;
            return state;
        }
    }

    // Only a member has read the whole log.
    private static (long Epoch, int Copies) StateOf(AgentCore core) =>
        core.Self != default && core.Queries.View.Has(core.Self)
            ? (core.Queries.View.Epoch, core.Queries.Copies) : default;

    private Task<List<CopySet>> BuildAsync(RunOrder order, ActivityOutcome outcome) => builder.BuildAsync(
        new CopySet(order.Activity.Campaign, default, order.Spec.Copies, 0, order.Owner.Name, self.Agent),
        outcome is ActivityOutcome.Succeeded { Outputs: { Count: > 0 } outputs } && !order.Spec.IsIntermediate
            ? builder.FilesOf(outputs) : [],
        LogsOf(order),
        CancellationToken.None);

    private string[] LogsOf(RunOrder order) =>
        [store.Folders.OutputLog(order.Activity, order.Attempt), store.Folders.ErrorLog(order.Activity, order.Attempt)];

    private async Task CheckAsync(int swarmCopies, CancellationToken cancellationToken)
    {
        try
        {
            await ScanAsync(swarmCopies, cancellationToken);
            await placer.RestoreAsync(cancellationToken);
            _failure = "";
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
        {
            _failure = $"they could not be checked: {failure.Message}";
            Log.NotChecked(logger, failure.Message);
        }
    }

    // It scans twice: an attempt that ended just before the setting changed was not in the log the first time.
    private async Task ScanAsync(int swarmCopies, CancellationToken cancellationToken)
    {
        if (swarmCopies == 1)
        {
            _scans = 0;
            FolderRemoval.Remove(ScanMark);
        }
        else if (!Directory.Exists(ScanMark))
        {
            await builder.BuildMissingAsync(null, cancellationToken);
            if (++_scans > 1)
            {
                Directory.CreateDirectory(ScanMark);
            }
        }
    }
}
