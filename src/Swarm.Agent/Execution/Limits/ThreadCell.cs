using System.Runtime.ExceptionServices;

namespace Swarm.Agent.Execution.Limits;

/// <summary>
/// A cgroup v1 memory group that contains one agent thread. Programs started by that thread are inside it from their
/// first instruction, as are their descendants.
/// </summary>
/// <remarks>
/// Moving a process into a cgroup takes 4 to 19 ms, because the kernel waits for all processors; starting one from a
/// member thread takes 0.3 ms. The thread's own memory is charged to the agent's cgroup, and from Linux 5.3 the OOM
/// killer never selects it.
/// </remarks>
internal sealed class ThreadCell : MemoryCell
{
    private const string Tasks = "tasks";
    private const string Here = "0";

    private readonly Thread _thread;
    private readonly SemaphoreSlim _asked = new(0, 1);
    private readonly SemaphoreSlim _told = new(0, 1);
    private readonly Lock _gate = new();
    private Func<int>? _start;
    private ExceptionDispatchInfo? _failure;
    private int _result;

    /// <summary>Creates the cgroup and moves its thread into it.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    internal ThreadCell(string folder)
        : base(folder)
    {
        _thread = new Thread(Live) { IsBackground = true, Name = "memory cell" };
        _thread.Start();
        _told.Wait();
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
        _asked.Release();
        _thread.Join();
        Remove();
        _asked.Dispose();
        _told.Dispose();
    }

    /// <inheritdoc/>
    internal override void Limit(long sizeBytes)
    {
        Write("memory.swappiness", 0);
        Write("memory.limit_in_bytes", sizeBytes);
    }

    /// <summary>Runs the callback on the cgroup's thread and waits for it.</summary>
    internal override int Run(Func<int, int> start)
    {
        lock (_gate)
        {
            _start = () => start(SpawnEnds.OurGroup);
            _asked.Release();
            _told.Wait();
            _failure?.Throw();
            return _result;
        }
    }

    private void Live()
    {
        Try(() =>
        {
            Write(Tasks, 0);
            return 0;
        });
        bool isIn = _failure is null;
        _told.Release();
        while (isIn)
        {
            _asked.Wait();
            if (_start is not { } start)
            {
                // Leave explicitly: an exited thread lingers in its cgroup and would block its removal.
                Try(() =>
                {
                    File.WriteAllText(Path.Combine(Path.GetDirectoryName(Folder)!, Tasks), Here);
                    return 0;
                });
                return;
            }

            _start = null;
            Try(start);
            _told.Release();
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
