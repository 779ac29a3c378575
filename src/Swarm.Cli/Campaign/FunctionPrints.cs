using System.Threading.Channels;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Shows what the functions of a campaign print, each line with the name of its activity.</summary>
/// <remarks>
/// A call that is reported as running is followed. The log of any other is read after its end, and only if it has
/// printed, so silent calls cost nothing. Those logs are read one at a time, so a call's lines follow its inputs'.
/// </remarks>
internal sealed class FunctionPrints : IAsyncDisposable
{
    private const int MaxFollowed = 32;

    // Each second adds some lines to the budget, so a long campaign goes on showing its progress.
    private const int MaxBurstLines = 1_000;
    private const int LinesPerSecond = 20;

    private static readonly TimeSpan s_lastWait = TimeSpan.FromSeconds(5);

    private readonly SwarmClient _client;
    private readonly CommandContext _context;
    private readonly string _campaign;
    private readonly CancellationTokenSource _stop;
    private readonly Channel<(LogQuery Log, bool HasFailed)> _ended =
        Channel.CreateBounded<(LogQuery, bool)>(MaxBurstLines);

    private readonly HashSet<(string Activity, int Attempt)> _followed = [];
    private readonly List<Task> _following = [];
    private readonly Task _reading;
    private readonly Lock _gate = new();
    private double _budget = MaxBurstLines;
    private long _budgetAt;
    private bool _isIncomplete;

    internal FunctionPrints(
        SwarmClient client, CommandContext context, string campaign, CancellationToken cancellationToken)
    {
        (_client, _context, _campaign, _budgetAt) = (client, context, campaign, context.Time.GetTimestamp());
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _reading = ReadEndedAsync();
    }

    /// <summary>Takes the campaign's next event.</summary>
    internal void Observe(CampaignEvent change)
    {
        if (change is not { Activity: { } name, Agent.Length: > 0, Cost.IsReused: false })
        {
            return;
        }

        LogQuery log = new(_campaign, name, change.Attempt);
        if (change.State == ActivityState.Running)
        {
            _following.RemoveAll(task => task.IsCompletedSuccessfully);
            if (_following.Count < MaxFollowed && _followed.Add((name, change.Attempt)))
            {
                _following.Add(FollowAsync(log with { Follow = true }));
            }
        }
        else if (!change.State.IsOpen() && !_followed.Remove((name, change.Attempt)) && change.Facts.HasPrinted
            && !_ended.Writer.TryWrite((log, change.State != ActivityState.Completed)))
        {
            _isIncomplete = true;
        }
    }

    /// <summary>Shows the rest after the campaign's end, and says where to find what was left out.</summary>
    internal async Task FinishAsync()
    {
        _ended.Writer.Complete();
        using (CancellationTokenSource late = new(s_lastWait, _context.Time))
        await using (late.Token.Register(_stop.Cancel))
        {
            await Task.WhenAll([_reading, .. _following]);
        }

        if (_isIncomplete)
        {
            _context.Terminal.WriteMessage(
                $"The functions may have printed more: swarm campaign logs {_campaign}{_context.AgentFlag}");
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _ended.Writer.TryComplete();
        await _stop.CancelAsync();
        await Task.WhenAll([_reading, .. _following]);
        _stop.Dispose();
    }

    // The summary has these lines as the call's failure or warning.
    private static bool IsOfHost(string line) => line.StartsWith(FunctionCalls.Threw, StringComparison.Ordinal)
        || line.StartsWith(FunctionCalls.ThrewWith, StringComparison.Ordinal)
        || line.StartsWith(FunctionCalls.Warned, StringComparison.Ordinal);

    // Control characters would move the cursor of the live display. A progress bar is shown in its last state.
    private static string AsText(string line) => string.Join(
        '\t', line.TrimEnd('\r').Split('\r')[^1].Split('\t').Select(cell => Printable.Of(cell, int.MaxValue)));

    // The summary has the exception and the end of standard error of a call that has failed.
    private async Task ReadEndedAsync()
    {
        await foreach ((LogQuery log, bool hasFailed) in _ended.Reader.ReadAllAsync())
        {
            await TryAsync(() => HasBudget(0) ? ShowAsync(log, showsErrors: !hasFailed) : Task.CompletedTask);
        }
    }

    private Task FollowAsync(LogQuery log) => TryAsync(async () =>
    {
        if ((await _client.ShowActivityAsync(_campaign, log.Activity, _stop.Token)).Command
            is [FunctionCalls.Program, ..])
        {
            await ShowAsync(log, showsErrors: true);
        }
    });

    private Task ShowAsync(LogQuery log, bool showsErrors) => LogLines.ReadAsync(
        _client,
        log,
        (line, isError) =>
        {
            if ((!isError || (showsErrors && !IsOfHost(line))) && HasBudget(1))
            {
                _context.Terminal.WriteMessage(LogLines.WithName(log, AsText(line)));
            }
        },
        _stop.Token);

    private async Task TryAsync(Func<Task> show)
    {
        try
        {
            _stop.Token.ThrowIfCancellationRequested();
            await show();
        }
        catch (Exception failure) when (failure is SwarmException or OperationCanceledException)
        {
            // The campaign's outcome does not depend on its logs.
            _isIncomplete = true;
        }
    }

    private bool HasBudget(int spentLines)
    {
        lock (_gate)
        {
            long now = _context.Time.GetTimestamp();
            double earned = _context.Time.GetElapsedTime(_budgetAt, now).TotalSeconds * LinesPerSecond;
            (_budget, _budgetAt) = (Math.Min(MaxBurstLines, _budget + earned), now);
            bool hasBudget = _budget >= 1;
            _budget -= hasBudget ? spentLines : 0;
            _isIncomplete |= !hasBudget;
            return hasBudget;
        }
    }
}
