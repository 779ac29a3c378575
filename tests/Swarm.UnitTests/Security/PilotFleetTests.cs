using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Pilots;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Ca;
using Swarm.Core;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Security;

public sealed class PilotFleetTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public async Task A_pilot_blocked_by_a_full_queue_does_not_block_others()
    {
        AgentOptions options = new()
        {
            Name = "hpc",
            State = _swarm.Folder,
            Pilots = new PilotOptions { By = "slurm", Min = 2 },
        };
        Directory.Move(_swarm.Ca, AuthorityFolder.OfAgent(_swarm.Folder));
        string folder = Path.Combine(_swarm.Folder, "pilots");
        FullQueue queue = new();
        await using PilotFleet fleet = new(
            options.Pilots,
            "mark",
            queue,
            new NoProgram(),
            new PilotLaunchFiles(options, folder, "127.0.0.1:7411", _swarm.Time),
            new Capabilities(["shell"], [], [], new Resources(1000), 1000),
            new IdleCore(),
            TimeProvider.System,
            NullLogger.Instance);
        fleet.Start();
        await queue.Full.Task.WaitAsync(TimeSpan.FromSeconds(30));
        string token = await File.ReadAllTextAsync(Path.Combine(folder, "token"));
        _swarm.Time.Advance(TimeSpan.FromMinutes(10));

        await WaitUntilAsync(() => fleet.Statuses.Any(pilot => pilot is { Job: "1", State: "starting" }));
        await WaitUntilAsync(() => File.ReadAllText(Path.Combine(folder, "token")) != token);
        Assert.Equal(["", "the queue is full"], fleet.Statuses.Select(pilot => pilot.Note));
        await fleet.EndAsync();
        Assert.Equal(["1"], queue.Ended);
    }

    private static async Task WaitUntilAsync(Func<bool> condition)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        while (!condition())
        {
            limit.Token.ThrowIfCancellationRequested();
            await Task.Yield();
        }
    }

    private sealed class NoProgram : IPilotProgram
    {
        public string ScriptOf(PilotStart start) => "";
    }

    /// <summary>A batch system that accepts one job per user at a time.</summary>
    private sealed class FullQueue : IPilotHost
    {
        private string? _taken;

        internal TaskCompletionSource Full { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal IReadOnlyCollection<string> Ended { get; private set; } = [];

        public IReadOnlyList<string> CheckPilot(PilotOrder order) => [];

        public async ValueTask<string> SubmitPilotAsync(
            PilotOrder order, Action<string> onWaiting, CancellationToken cancellationToken)
        {
            if (_taken is not null)
            {
                onWaiting("the queue is full");
                Full.TrySetResult();
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            }

            _taken = order.Name;
            return "1";
        }

        public ValueTask<IReadOnlyList<PilotJob>?> PilotsAsync(string prefix, CancellationToken cancellationToken) =>
            ValueTask.FromResult<IReadOnlyList<PilotJob>?>(
                _taken is null ? [] : [new PilotJob("1", _taken, Full.Task.IsCompleted, "")]);

        public ValueTask<bool> EndPilotsAsync(IReadOnlyCollection<string> ids, TimeSpan limit)
        {
            Ended = ids;
            return ValueTask.FromResult(true);
        }
    }

    private sealed class IdleCore : ICoreReader
    {
        public bool IsRunning => true;

        public Instant Now => new(Environment.TickCount64 * 1000);

        public Task<T> QueryAsync<T>(Func<AgentCore, Instant, T> query, CancellationToken cancellationToken) =>
            Task.FromResult(default(T)!);

        public Task<bool> WaitAsync(
            Func<AgentCore, bool> condition, TimeSpan limit, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
