using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Keeping;

/// <summary>The programs of one attempt, as children of a keeper.</summary>
internal sealed class KeptGroup : IProgramGroup
{
    private readonly KeeperLink _link;
    private bool _isOpen;
    private bool _isSettled;
    private TaskCompletionSource<UsageSample[]>? _samples;

    /// <param name="found">Its status if the keeper has it already; null for a new group.</param>
    internal KeptGroup(KeeperLink link, GroupSettings settings, GroupStatus? found = null)
    {
        (_link, _isOpen) = (link, found is not null);
        (Settings, Status) = (settings, found ?? GroupStatus.None);
        link.AddUser();
    }

    public GroupSettings Settings { get; }

    public GroupStatus Status { get; private set; }

    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();

        // A map only records an element and asks for the next, which is not worth waking another thread.
        TaskCompletionSource<ProcessResult> end = new(process is { Element: not null, Conmon: null }
            ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);
        long call = _link.Call(KeeperMessage.Run, writer => WriteRun(writer, process), reply => OnEnded(reply, end));
        _link.Flush();
        using CancellationTokenRegistration canceled = cancellationToken.Register(() =>
        {
            _link.Post(KeeperMessage.Cancel, call);
            _link.Flush();
        });
        try
        {
            return await end.Task;
        }
        catch (SwarmException) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
    }

    public Task<UsageSample[]> ReadSamplesAsync()
    {
        // Readers share an unanswered call, so that calls do not pile up at a frozen keeper.
        TaskCompletionSource<UsageSample[]> next = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Interlocked.CompareExchange(ref _samples, next, null) is { } unanswered)
        {
            return unanswered.Task;
        }

        _link.Call(KeeperMessage.Samples, WriteFolder, reply =>
        {
            _samples = null;
            next.SetResult(reply?.ReadSamples() ?? []);
        });
        _link.Flush();
        return next.Task;
    }

    public async ValueTask DisposeAsync()
    {
        if (_isSettled)
        {
            // Nothing has to be killed, so this can travel with the next message.
            _link.Post(KeeperMessage.End, 0, WriteFolder);
        }
        else
        {
            TaskCompletionSource<bool> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _link.Call(KeeperMessage.End, WriteFolder, reply => ended.SetResult(reply is not null));
            _link.Flush();
            await (await ended.Task ? default : KillOrphansAsync());
        }

        _link.RemoveUser();
    }

    private void WriteFolder(BinaryWriter writer) => writer.Write(Settings.Folder);

    private void WriteRun(BinaryWriter writer, ProcessSpec process)
    {
        WriteFolder(writer);
        if (writer.WriteFlag(!_isOpen))
        {
            writer.WriteSettings(Settings);
        }

        (_isOpen, _isSettled) = (true, false);
        writer.WriteProgram(process);
    }

    private void OnEnded(BinaryReader? reply, TaskCompletionSource<ProcessResult> end)
    {
        Status = reply?.ReadStatus() ?? Status with { IsEmpty = false };
        _isSettled = Status.IsEmpty;
        try
        {
            end.SetResult(reply?.ReadEnd()
                ?? throw new SwarmException(ErrorCode.JobLost, "the keeper process of its programs has ended"));
        }
        catch (Exception failure) when (failure is SwarmException or IOException)
        {
            end.SetException(failure);
        }
    }

    private ValueTask KillOrphansAsync()
    {
        _ = ProcessTable.KillWithVariable(
            $"{RunEnvironment.WorkingDirVariable}={Settings.Folder}/", without: $"{RunEnvironment.JobVariable}=");
        return _link.Runner.Limits.ReleaseAsync(Confinement.None, Settings.Folder);
    }
}
