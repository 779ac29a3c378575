using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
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

    // The swarm's setting, which every attempt needs, or 1 while nobody could take a second copy; 0 until it is known.
    private volatile int _swarmCopies;
    private volatile string _failure = "";
    private volatile string _scanFailure = "";
    private volatile bool _isCatchingUp;

    /// <summary>Says which results have fewer copies than are required, and why; empty if none has.</summary>
    internal string Shortfall => placer.DescribeShortfall(isFault: true) is { Length: > 0 } shortfall ? shortfall
        : _failure.Length > 0 ? _failure : _scanFailure;

    /// <summary>What an operator does about the <see cref="Shortfall"/>.</summary>
    internal string Remedy => placer.DescribeShortfall(isFault: true).Length > 0
        ? "add an agent with space, or lower 'swarm data copies'"
        : $"the check is repeated; if it keeps failing, see 'swarm agent logs {self.Agent}' on its host";

    /// <summary>Says which results have one copy although other agents run, if that is no fault; else null.</summary>
    internal (string What, string Remedy)? Advice =>
        _isCatchingUp ? ("earlier results have one copy, and are being copied", "keep the agents running")
        : _swarmCopies > 1 && placer.DescribeShortfall(isFault: false) is { Length: > 0 } shortfall
            ? (shortfall, "they have one copy until an agent with room takes them, as 'swarm data copies' asks")
        : null;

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
                CopyPlacer.Shortfall? shortfall =
                    await placer.PlaceAsync(await BuildAsync(order, outcome), cancellationToken);
                if (shortfall is not null)
                {
                    _newShortfall.Writer.TryWrite(true);
                }

                if (shortfall is { IsFault: true } && outcome is ActivityOutcome.Succeeded succeeded)
                {
                    return succeeded.WithWarning(
                        $"it ended with {shortfall.Why}. The others are made when an agent can take them; 'swarm data "
                        + "locate' shows which exist");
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
        CopySet like = new(order.Activity.Campaign, default, 0, 0, order.Owner.Name, Origin: null)
        {
            NeedsSync = PluginTraits.IsIrreplaceable(order.Spec),
        };
        if (await builder.BuildAsync(like, files, LogsOf(order), token) is [_, ..] sets
            && await placer.PlaceAsync(sets, token) is not null)
        {
            _newShortfall.Writer.TryWrite(true);
        }
    }

    /// <summary>Keeps the copies at their count until it is canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] loops = [CatchUpAsync(ended.Token), CountAsync(ended.Token), RetrySoonAsync(ended.Token)];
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

    // A result that lacks a copy need not wait for a rebooting keeper, so it is offered as soon as an agent joins.
    private async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        (long Epoch, int Copies) seen = default;
        (TimeSpan pause, int scans) = (s_retryInterval, 0);
        HashSet<CopySet>? offered = null;
        while (true)
        {
            await reader.WaitAsync(core => StateOf(core) != seen, pause, cancellationToken);
            (seen, int count) = await reader.QueryAsync((core, _) => (StateOf(core), CountOf(core)), cancellationToken);
            try
            {
                await (seen == default ? Task.CompletedTask : OfferAsync(count));
                (_scanFailure, pause) = ("", s_retryInterval);
            }
            catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
            {
                pause = _scanFailure.Length == 0
                    ? s_firstRetry : TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, s_retryInterval.Ticks));
                _scanFailure = $"they could not be checked: {failure.Message}";
                Log.NotChecked(logger, failure.Message);
            }
            finally
            {
                _isCatchingUp = false;
            }
        }

        // It scans twice: an attempt that ended just before the count rose was not in the log the first time.
        async Task OfferAsync(int count)
        {
            if (count == 1)
            {
                scans = 0;
                FolderRemoval.Remove(ScanMark);
            }

            _swarmCopies = count;
            if (count > 1 && !Directory.Exists(ScanMark))
            {
                _isCatchingUp = scans == 0;
                offered ??= [.. store.Copies.All];
                await builder.BuildMissingAsync(null, cancellationToken);
                await placer.PlaceAsync([.. store.Copies.All.Except(offered)], cancellationToken);
                offered = null;
                if (++scans > 1)
                {
                    Directory.CreateDirectory(ScanMark);
                }
            }

            if (await placer.PlaceAsync(placer.ShortSets, cancellationToken) is not null)
            {
                _newShortfall.Writer.TryWrite(true);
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

            bool isDue = now != seen || _failure.Length > 0 || placer.DescribeShortfall(isFault: true).Length > 0
                || time.GetElapsedTime(checkedAt) >= s_checkInterval;
            seen = now;
            if (isDue && now != default)
            {
                checkedAt = time.GetTimestamp();
                await CheckAsync(cancellationToken);
            }
        }

        Task<(long, int)> ReadAsync() => reader.QueryAsync((core, _) => StateOf(core), cancellationToken);
    }

    // A swarm of one host does no work for the usual second copy until another host has joined.
    private static int CountOf(AgentCore core) => core.Queries.Copies == ActivitySpec.UsualCopies
        && core.Queries.View.Members.All(one => one.Agent == core.Self.Agent)
            ? 1 : core.Queries.Copies;

    // Only a member has read the whole log.
    private static (long Epoch, int Copies) StateOf(AgentCore core) =>
        core.IsWorking
            ? (core.Queries.View.Epoch, core.Queries.Copies) : default;

    private Task<List<CopySet>> BuildAsync(RunOrder order, ActivityOutcome outcome) => builder.BuildAsync(
        new CopySet(order.Activity.Campaign, default, order.Spec.Copies, 0, order.Owner.Name, self.Agent)
        {
            NeedsSync = PluginTraits.IsIrreplaceable(order.Spec),
        },
        outcome is ActivityOutcome.Succeeded { Outputs: { Count: > 0 } outputs } && !order.Spec.IsIntermediate
            ? builder.FilesOf(outputs) : [],
        LogsOf(order),
        CancellationToken.None);

    private string[] LogsOf(RunOrder order) =>
        [store.Folders.OutputLog(order.Activity, order.Attempt), store.Folders.ErrorLog(order.Activity, order.Attempt)];

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            await placer.RestoreAsync(cancellationToken);
            _failure = "";
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
        {
            _failure = $"they could not be checked: {failure.Message}";
            Log.NotChecked(logger, failure.Message);
        }
    }
}
