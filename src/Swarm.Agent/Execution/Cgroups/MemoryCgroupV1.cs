using System.Runtime.ExceptionServices;
using Swarm.Agent.Execution.Spawning;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// A cgroup v1 memory group that contains one agent thread. Programs started by that thread are inside it from their
/// first instruction, as are their descendants.
/// </summary>
/// <remarks>
/// Moving a process into a cgroup takes 4 to 19 ms, because the kernel waits for all processors; starting one from a
/// member thread takes 0.3 ms. The thread's own memory is charged to the agent's cgroup, and from Linux 5.3 the OOM
/// killer never selects it.
/// </remarks>
internal sealed class MemoryCgroupV1 : MemoryCgroup
{
    private const string Tasks = "tasks";
    private const string CurrentThread = "0";

    private readonly Thread _thread;
    private readonly SemaphoreSlim _requested = new(0, 1);
    private readonly SemaphoreSlim _completed = new(0, 1);
    private readonly Lock _gate = new();
    private Func<int>? _start;
    private ExceptionDispatchInfo? _failure;
    private int _result;

    /// <summary>Creates the cgroup and moves its thread into it.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    internal MemoryCgroupV1(string folder)
        : base(folder)
    {
        _thread = new Thread(RunThread) { IsBackground = true, Name = "memory cell" };
        _thread.Start();
        _completed.Wait();
        if (_failure is { } refused)
        {
            _thread.Join();
            Remove();
            refused.Throw();
        }
    }

    /// <inheritdoc/>
    protected override string Events => "memory.oom_control";

    /// <inheritdoc/>
    public override void Dispose()
    {
        _requested.Release();
        _thread.Join();
        Remove();
        _requested.Dispose();
        _completed.Dispose();
    }

    /// <inheritdoc/>
    internal override void SetLimit(long sizeBytes)
    {
        Write("memory.swappiness", 0);
        Write("memory.limit_in_bytes", sizeBytes);
    }

    /// <summary>Runs the callback on the cgroup's thread and waits for it.</summary>
    internal override int Run(Func<int, int> start)
    {
        lock (_gate)
        {
            _start = () => start(SpawnDescriptors.InheritCgroup);
            _requested.Release();
            _completed.Wait();
            _failure?.Throw();
            return _result;
        }
    }

    private void RunThread()
    {
        Try(() =>
        {
            Write(Tasks, 0);
            return 0;
        });
        bool isIn = _failure is null;
        _completed.Release();
        while (isIn)
        {
            _requested.Wait();
            if (_start is not { } start)
            {
                // Leave explicitly: an exited thread lingers in its cgroup and would block its removal.
                Try(() =>
                {
                    File.WriteAllText(Path.Combine(Path.GetDirectoryName(Folder)!, Tasks), CurrentThread);
                    return 0;
                });
                return;
            }

            _start = null;
            Try(start);
            _completed.Release();
        }
    }

    private void Try(Func<int> work)
    {
        try
        {
            _failure = null;
            _result = work();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _failure = ExceptionDispatchInfo.Capture(failure);
        }
    }
}
