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
    private static readonly TimeSpan s_notePause = TimeSpan.FromSeconds(1);

    private readonly List<string> _warnings = [];
    private (ServiceProcess Service, ServiceLink Link)? _ready;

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
            ServiceProcess service = await FindServiceAsync(cancellationToken);
            ServiceLink link = await OpenAsync(service, cancellationToken);
            _ready = (service, link);
            RequireAllowed(service);
            if (!IsInStep(link, service.Turn.Changed))
            {
                _ready = null;
                link.Dispose();
                await RecoverAsync(service, link.Changed, cancellationToken);
            }
        }
    }

    public async ValueTask<ProgramResult> RunAsync(
        StagedAttempt staged, ProgramSetup setup, CancellationToken cancellationToken)
    {
        // An adopted call is sent again, and the service gives the answer that it has kept.
        await AwaitPlaceAsync(cancellationToken);
        (ServiceProcess service, ServiceLink link) = _ready!.Value;
        attempt.SetPlace($"{service.Turn.Service.Attempt}");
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
            (await service.OpenAsync(attempt.Order, attempt.Services.Stopping))?.Dispose();
            throw;
        }

        if (outcome.Code == ErrorCode.TimedOut)
        {
            // Nothing else can interrupt a method.
            await service.KillAsync("it was ended, because a call had passed its time limit", cancellationToken);
        }

        return programs.IsLost ? new(staged, Lost("was lost during the call"))
            : session.Evaluate(outcome with { Notice = _warnings.FirstOrDefault("") }, staged, programs);
    }

    // A call that has failed or was canceled may have changed the state too, which only a replay can undo.
    private bool IsInStep(ServiceLink link, int logged) => Use.Recovery switch
    {
        ServiceRecovery.Restart => true,
        ServiceRecovery.Replay => link.Changed == logged,
        _ => logged <= link.Changed && link.Changed <= Call.Index,
    };

    // The service was placed before its calls were known.
    private void RequireAllowed(ServiceProcess service)
    {
        if (service.Place?.Worker is { GetsKeptData: false } worker
            && KeptData.Marked(attempt.Order.Graph, attempt.Order.Graph.Activities[Call.Index]).StaysAtSite)
        {
            throw new SwarmException(
                ErrorCode.PluginRefused,
                $"its data stays at the site, but {Name} runs on a worker of the group '{worker.Group}'; place the "
                + "service elsewhere, or give that group 'keptData'");
        }
    }

    private async Task RecoverAsync(ServiceProcess service, int changed, CancellationToken cancellationToken)
    {
        if (Use.Recovery == ServiceRecovery.None)
        {
            throw new SwarmException(
                ErrorCode.ServiceLost,
                changed > Call.Index ? $"it cannot run again, because later calls have changed {Name}"
                : $"{Name} has started anew, without the state of its earlier calls; to go on then, declare it "
                    + "Replayable() or Stateless()");
        }

        int[] missing = await QueryAsync(
            core => core.ChangesBefore(Call).TakeWhile(index => index >= changed).Reverse().ToArray(),
            cancellationToken);
        if (changed >= 0 && missing.FirstOrDefault(-1) != changed)
        {
            await service.KillAsync("it is rebuilt to undo a call that has not completed", cancellationToken);
            return;
        }

        missing = missing[(changed < 0 ? 0 : 1)..];
        await attempt.ReportStagingAsync($"{Name} repeats {missing.Length} calls");
        await ReplayAsync(service, changed, missing, cancellationToken);
    }

    private async Task ReplayAsync(
        ServiceProcess service, int changed, int[] calls, CancellationToken cancellationToken)
    {
        CallReplay replay = new(attempt.Services, this, service);
        foreach (int index in calls)
        {
            (RunOrder past, OutputManifest? outputs) =
                await QueryAsync(core => core.PastOf(Call with { Index = index }), cancellationToken);
            using ServiceLink? link = await service.OpenAsync(past, cancellationToken);
            if (link?.Changed != changed)
            {
                return;
            }

            string? warning = await replay.RunAsync(past, outputs, link, cancellationToken);
            _warnings.AddRange(warning is null ? [] : [warning]);
            changed = index;
        }
    }

    // Only the process to which an adopted call was sent knows whether it has run.
    private async Task<ServiceProcess> FindServiceAsync(CancellationToken cancellationToken) =>
        await QueryAsync(core => core.FindTurn(attempt.Order, attempt.Services.Agent), cancellationToken) is { } turn
        && (attempt.Adopted is not { } sent || sent.Place == $"{turn.Service.Attempt}")
            ? new(attempt, turn) : throw new StagingEndedException(Lost("has ended"));

    private async Task<ServiceLink> OpenAsync(ServiceProcess service, CancellationToken cancellationToken)
    {
        Task<ServiceLink?> opening = service.OpenAsync(attempt.Order, cancellationToken);
        await ((Task)opening).WaitAsync(s_notePause, attempt.Services.Time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!opening.IsCompleted)
        {
            await attempt.ReportStagingAsync($"it waits for {Name}, which is starting, busy or out of reach");
        }

        return await opening ?? throw new StagingEndedException(Lost("has ended"));
    }

    private ActivityOutcome.Released Lost(string how) => new(ErrorCode.JobLost, $"{Name} {how}");

    private Task<T> QueryAsync<T>(Func<ServiceQueries, T> query, CancellationToken cancellationToken) =>
        ServiceProcess.QueryAsync(attempt, query, cancellationToken);
}
