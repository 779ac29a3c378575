using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Services;

/// <summary>
/// Runs a call in the process of its service, once that has the state which the log describes
/// (docs/design/services.md).
/// </summary>
internal sealed class ServiceExecutor(AttemptScope attempt, PluginSession session) : IExecutor
{
    private static readonly TimeSpan s_maxPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_notePause = TimeSpan.FromSeconds(1);

    private readonly List<string> _warnings = [];
    private (RunOrder Service, ServiceLink Link)? _ready;

    public bool CopiesWorkspace => true;

    private ActivityId Call => attempt.Order.Activity;

    private ServiceUse Use => attempt.Spec.Service!;

    private string Name => $"its service '{Printable.Of(Use.Name, 60)}'";

    public ValueTask<InputSharing> GetSharingAsync(CancellationToken cancellationToken) => default;

    public ValueTask<ProgramResult?> ReattachAsync(EarlierRun earlier, CancellationToken cancellationToken) => default;

    public void Dispose() => _ready?.Link.Dispose();

    public async ValueTask AwaitPlaceAsync(CancellationToken cancellationToken)
    {
        while (_ready is null)
        {
            (RunOrder service, ServiceLink link, int logged) = await ConnectAsync(cancellationToken);
            _ready = (service, link);
            if (!IsInStep(link, logged))
            {
                _ready = null;
                using (link)
                {
                    await RecoverAsync(service, link, logged, cancellationToken);
                }
            }
        }
    }

    public async ValueTask<ProgramResult> RunAsync(
        StagedAttempt staged, ProgramSetup setup, CancellationToken cancellationToken)
    {
        // An adopted call is sent again, and the service gives the answer that it has kept.
        await AwaitPlaceAsync(cancellationToken);
        (RunOrder service, ServiceLink link) = _ready!.Value;
        await using ServicePrograms programs = new(attempt, service, link);
        PluginRequest request = await session.PrepareAsync(staged, programs, ActivityState.Running, cancellationToken);
        PluginOutcome outcome;
        try
        {
            outcome = (await session.CallAsync(request, cancellationToken))!;
        }
        catch (OperationCanceledException) when (attempt.Spec.Instrument is not null)
        {
            // A canceled method goes on, and the instrument's next user waits for this attempt. The service greets
            // again when the method has returned.
            link.Dispose();
            (await ServiceLink.TryOpenAsync(WorkspaceOf(service), attempt.Services.Stopping))?.Dispose();
            throw;
        }

        if (programs.IsLost || outcome.Code == ErrorCode.TimedOut)
        {
            await AwaitEndAsync(service, cancellationToken);
        }

        return programs.IsLost ? new(staged, Lost("has ended during the call"))
            : session.Evaluate(outcome with { Notice = _warnings.FirstOrDefault("") }, staged, programs);
    }

    // A call that has failed or was canceled may have changed the state too, which only a replay can undo.
    private bool IsInStep(ServiceLink link, int logged) => link.Answered == Call.Index || Use.Recovery switch
    {
        ServiceRecovery.Restart => true,
        ServiceRecovery.Replay => link.Changed == logged,
        _ => logged <= link.Changed && link.Changed <= Call.Index,
    };

    private async Task RecoverAsync(RunOrder service, ServiceLink link, int logged, CancellationToken cancellationToken)
    {
        if (Use.Recovery == ServiceRecovery.None)
        {
            throw new SwarmException(
                ErrorCode.ServiceLost,
                link.Changed > Call.Index ? $"it cannot run again, because later calls have changed {Name}"
                : $"{Name} has started anew, without the state of its earlier calls; to go on then, declare it "
                    + "Replayable() or Stateless()");
        }

        int[] missing = await QueryAsync(
            core => core.ChangesBefore(Call).TakeWhile(index => index >= link.Changed).Reverse().ToArray(),
            cancellationToken);
        if (link.Changed > logged || (link.Changed >= 0 && missing[0] != link.Changed))
        {
            link.Kill();
            await AwaitEndAsync(service, cancellationToken);
            return;
        }

        link.Dispose();
        missing = missing[(link.Changed < 0 ? 0 : 1)..];
        await attempt.ReportStagingAsync($"{Name} repeats {missing.Length} calls");
        await ReplayAsync(service, link.Changed, missing, cancellationToken);
    }

    private async Task ReplayAsync(RunOrder service, int changed, int[] calls, CancellationToken cancellationToken)
    {
        CallReplay replay = new(attempt.Services, this, service);
        foreach (int index in calls)
        {
            (RunOrder past, OutputManifest? outputs) =
                await QueryAsync(core => core.PastOf(Call with { Index = index }), cancellationToken);
            using ServiceLink? link = await ServiceLink.TryOpenAsync(WorkspaceOf(service), cancellationToken);
            if (link?.Changed != changed)
            {
                return;
            }

            string? warning = await replay.RunAsync(past, outputs, link, cancellationToken);
            _warnings.AddRange(warning is null ? [] : [warning]);
            changed = index;
        }
    }

    // The service listens once its object is made, which may take minutes.
    private async Task<(RunOrder Service, ServiceLink Link, int Logged)> ConnectAsync(
        CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            (RunOrder? service, int logged) = await QueryAsync(
                core => (core.FindHost(Call, attempt.Services.Agent), core.ChangesBefore(Call).FirstOrDefault(-1)),
                cancellationToken);
            if (service is null)
            {
                throw new StagingEndedException(Lost("has ended"));
            }

            Task<ServiceLink?> opening = ServiceLink.TryOpenAsync(WorkspaceOf(service), cancellationToken);
            await ((Task)opening).WaitAsync(s_notePause, attempt.Services.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!opening.IsCompleted)
            {
                await attempt.ReportStagingAsync($"{Name} is still busy with a call that was interrupted");
            }

            if (await opening is { } link)
            {
                return (service, link, logged);
            }

            await PauseAsync(tries, cancellationToken);
        }
    }

    // Until the log has the end, it would give the next attempt of the call to the same dead process.
    private async Task AwaitEndAsync(RunOrder service, CancellationToken cancellationToken)
    {
        for (int tries = 1; service.Attempt == await FindRunAsync(); tries++)
        {
            await PauseAsync(tries, cancellationToken);
        }

        Task<Attempt?> FindRunAsync() =>
            QueryAsync(core => core.FindHost(Call, attempt.Services.Agent)?.Attempt, cancellationToken);
    }

    private Task PauseAsync(int tries, CancellationToken cancellationToken) =>
        Task.Delay(s_maxPause * Math.Min(1, tries / 50.0), attempt.Services.Time, cancellationToken);

    private ActivityOutcome.Released Lost(string how) => new(ErrorCode.JobLost, $"{Name} {how}");

    private Workspace WorkspaceOf(RunOrder service) => new(attempt.Services.Fabric.Folders, service);

    private async Task<T> QueryAsync<T>(Func<ServiceQueries, T> query, CancellationToken cancellationToken) =>
        (T)(await attempt.Services.QueryServices!(core => query(core), cancellationToken))!;
}
