using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Triggers;
using Swarm.Core.Messages;
using Swarm.Core.State.Triggers;
using Swarm.Model;
using Swarm.UnitTests.Runtime;
using Swarm.UnitTests.Security;
using Xunit;

namespace Swarm.UnitTests.Triggers;

/// <summary>A firing that the log ignores or refuses is explained, and does not fill the log.</summary>
public sealed class TriggerDriverTests : IDisposable
{
    private readonly CancellationTokenSource _ending = new(TimeSpan.FromSeconds(60));
    private readonly AuthorityFixture _swarm = new(isThrowaway: true);
    private readonly ScriptedLog _log = new();
    private Task _running = Task.CompletedTask;

    public void Dispose()
    {
        _ending.Cancel();
        _ending.Dispose();
        _swarm.Dispose();
    }

    [Fact]
    public async Task An_ignored_firing_is_repeated_ever_more_slowly()
    {
        // The broker's clock stands still, so for the log the firing is never due.
        TriggerDriver driver = await StartAsync();
        Assert.Null(driver.Problem);

        await PassAsync(seconds: 30);

        // After 0, 1, 3, 7 and 15 seconds.
        Assert.Equal(5, _log.Ids.Distinct().Count());
        Assert.Equal("the log ignores its firing: its scheduled time has not come", driver.Problem);
    }

    [Fact]
    public async Task A_firing_that_is_too_large_is_sent_again_only_after_a_resume()
    {
        _log.Answer = _ => new AppendOutcome.Refused(ErrorCode.CampaignTooLarge, "raise max_payload");
        TriggerDriver driver = await StartAsync();

        await PassAsync(seconds: 5);
        Assert.Single(_log.Ids);
        Assert.Equal("raise max_payload; then pause and resume the trigger", driver.Problem);

        _log.Apply(new LogEntry.TriggerRequested("nightly", TriggerAction.Pause));
        _log.Apply(new LogEntry.TriggerRequested("nightly", TriggerAction.Resume));
        await PassAsync(seconds: 5);
        Assert.Equal(2, _log.Ids.Count);
    }

    private async Task<TriggerDriver> StartAsync()
    {
        UserAuthenticator users = new(await _swarm.EnrolAsync("solo"), NullLogger.Instance, _swarm.Time);
        TriggerDefinition definition = TriggerSamples.Define(
            new TriggerTerms("nightly", TriggerTerms.MaxMicros, 1000, int.MaxValue, 1)
            {
                Cron = "* * * * *",
                TimeZone = "UTC",
            },
            new ActivitySpec { Name = "a", Plugin = "noop" });
        _log.BrokerMicros = _swarm.Time.GetUtcNow().ToUnixTimeSeconds() * 1_000_000;
        _log.Apply(new LogEntry.TriggerAdded(definition, users.Sign(definition.Digest)));
        _log.Now = _log.Now.Plus(90_000_000);
        TriggerRecord trigger = _log.Core.Queries.Triggers.Find("nightly")!;
        TriggerDriver driver =
            new(trigger, null, null!, _log, _log.WriterOf(_log, _swarm.Time), users, _swarm.Time, NullLogger.Instance);
        _running = driver.RunAsync(_ending.Token);
        return driver;
    }

    private async Task PassAsync(int seconds)
    {
        for (int i = 0; i < seconds * 2; i++)
        {
            _swarm.Time.Advance(TimeSpan.FromMilliseconds(500));
            await await Task.WhenAny(_running, _swarm.Time.WaitForTimerAsync(_ending.Token));
        }
    }
}
