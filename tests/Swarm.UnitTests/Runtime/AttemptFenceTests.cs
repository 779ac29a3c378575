using Swarm.Agent.Runtime;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.UnitTests.Support;
using Xunit;

namespace Swarm.UnitTests.Runtime;

public sealed class AttemptFenceTests : IDisposable
{
    private readonly CancellationTokenSource _attempt = new(TimeSpan.FromSeconds(60));
    private readonly ObservedTimeProvider _time = new();
    private readonly ScriptedLog _log = new();
    private readonly AttemptFence _fence;
    private readonly RunOrder _run;

    public AttemptFenceTests()
    {
        _log.Solo.Submit(new ActivitySpec { Name = "long", Plugin = "noop" });
        _run = Assert.Single(_log.Solo.Runs);
        _fence = new AttemptFence(_log, _log.WriterOf(_log, _time), _time);
    }

    public void Dispose() => _attempt.Dispose();

    [Fact]
    public async Task A_confirmation_lasts_a_second_and_the_next_one_waits_for_the_log()
    {
        await ConfirmAsync();
        await ConfirmAsync();
        Assert.Single(_log.Ids);

        _time.Advance(TimeSpan.FromSeconds(2));
        Func<LogEntry, AppendOutcome> healthy = _log.Answer;
        _log.Answer = _ => new AppendOutcome.Unknown("no route");
        Task confirming = ConfirmAsync();
        Assert.False(confirming.IsCompleted);

        _log.Answer = healthy;
        _time.Advance(LogWriter.RetryDelay);
        await confirming;
    }

    [Fact]
    public async Task An_attempt_that_was_closed_during_a_freeze_is_never_confirmed()
    {
        await ConfirmAsync();
        _time.Advance(TimeSpan.FromHours(1));
        _log.Answer = entry =>
        {
            _log.Apply(new LogEntry.CampaignCanceled(_run.Activity.Campaign, ""));
            return new AppendOutcome.Stored(_log.Apply(entry));
        };

        Task confirming = ConfirmAsync();
        await _attempt.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => confirming);
    }

    private Task ConfirmAsync() => _fence.ConfirmAsync(_run, _attempt.Token).AsTask();
}
