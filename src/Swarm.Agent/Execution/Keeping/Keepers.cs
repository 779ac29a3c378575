using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Keeping;

/// <summary>
/// The keepers of an agent. This process starts one for its first program, and lets it exit when it is idle. Those of
/// earlier processes only finish their attempts, so new ones always get the current release and settings.
/// </summary>
/// <param name="state">The agent's state folder.</param>
/// <param name="command">The words that start <c>swarm</c>; null if programs are children of the agent.</param>
internal sealed class Keepers(string state, IReadOnlyList<string>? command, ProcessRunner runner, ILogger logger)
    : IDisposable
{
    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_idleLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_answerLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_exitLimit = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, KeptGroup> _found = new(StringComparer.Ordinal);
    private readonly List<KeeperLink> _links = [];
    private readonly Lock _gate = new();
    private KeeperLink? _own;
    private ITimer? _timer;
    private long _usedAt;
    private long? _failedAt;

    /// <summary>The workspaces of the groups that earlier processes have left, and nobody has taken.</summary>
    internal IEnumerable<string> Folders => _found.Keys;

    /// <summary>Whether the last keeper could not be started, so that some programs may have none.</summary>
    internal bool HasFailed => _failedAt is not null;

    private TimeProvider Time => runner.Time;

    public void Dispose()
    {
        _timer?.Dispose();
        Array.ForEach(Links(), link => link.Dispose());
    }

    /// <summary>Finds the groups of earlier processes, and reserves their cores and GPUs.</summary>
    internal async Task ConnectAsync(CancellationToken cancellationToken)
    {
        foreach (string socket in KeeperFiles.SocketsIn(state))
        {
            try
            {
                KeeperLink link = Connect(socket, child: 0);
                foreach (KeptGroup group in await link.Greeted.WaitAsync(s_answerLimit, Time, cancellationToken) ?? [])
                {
                    _found[group.Settings.Folder] = group;
                    runner.Gpus.Reserve(group.Settings.Gpus);
                    runner.Limits.Cores?.Reserve(group.Settings.Cores);
                }

                link.RemoveUser();
            }
            catch (Exception gone) when (gone is IOException or TimeoutException)
            {
                KeeperFiles.Remove(socket);
            }
        }
    }

    /// <summary>The secrets with which a found group was started; null if there is none.</summary>
    internal IReadOnlyDictionary<string, string>? SecretsOf(string folder) =>
        _found.GetValueOrDefault(folder)?.Settings.Secrets;

    /// <summary>Hands over a found group with its cores and GPUs; null if there is none.</summary>
    internal KeptGroup? Take(string folder) => _found.TryRemove(folder, out KeptGroup? group) ? group : null;

    /// <summary>Kills a found group, if there is one.</summary>
    internal async Task EndAsync(string folder)
    {
        if (Take(folder) is { } group)
        {
            await group.DisposeAsync();
            runner.Gpus.Release(group.Settings.Gpus);
            runner.Limits.Cores?.Release(group.Settings.Cores);
        }
    }

    /// <summary>Creates a group in this process's keeper, or in this process if it has none.</summary>
    internal async Task<IProgramGroup> OpenAsync(GroupSettings settings)
    {
        string? place = command is not null && settings.MemoryBytes > 0 ? runner.Limits.DelegateCgroups() : null;
        if (UseOwn() is not { } link)
        {
            return new ProgramGroup(runner, settings);
        }

        bool isUp = await link.Greeted is not null;
        IProgramGroup group =
            isUp ? new KeptGroup(link, settings with { CgroupPlace = place }) : new ProgramGroup(runner, settings);
        link.RemoveUser();
        if (!isUp)
        {
            OnFailed($"it exited at once; see errors.log in '{KeeperFiles.FolderIn(state)}'");
        }

        return group;
    }

    /// <inheritdoc cref="SignalSkew.OnTerminated"/>
    internal void OnTerminated()
    {
        foreach (KeeperLink link in Links())
        {
            link.Post(KeeperMessage.Terminated, 0);
            link.Flush();
        }
    }

    /// <summary>Kills the found groups and waits for all keepers to exit. The attempts must have ended.</summary>
    internal async Task StopAsync()
    {
        await Task.WhenAll(Folders.Select(EndAsync));
        lock (_gate)
        {
            ReleaseOwn();
        }

        Task closed = Task.WhenAll(Links().Select(link => link.Closed));
        await Signal.WaitAsync([closed], s_exitLimit, Time, CancellationToken.None);
    }

    private KeeperLink? UseOwn()
    {
        lock (_gate)
        {
            _own = _own is { Closed.IsCompleted: false } ? _own : TryStart();
            _own?.AddUser();
            _usedAt = Time.GetTimestamp();
            return _own;
        }
    }

    private KeeperLink? TryStart()
    {
        if (command is null || (_failedAt is { } at && Time.GetElapsedTime(at) < s_answerLimit))
        {
            return null;
        }

        string socket = KeeperFiles.NewSocketIn(state);
        try
        {
            _failedAt = null;
            return Connect(socket, KeeperProcess.Start(command, socket, runner));
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            KeeperFiles.Remove(socket);
            OnFailed(refused.Message);
            return null;
        }
    }

    private void OnFailed(string reason)
    {
        _failedAt = Time.GetTimestamp();
        Log.NoKeeper(logger, reason);
    }

    private KeeperLink Connect(string socket, int child)
    {
        lock (_gate)
        {
            _links.Add(new KeeperLink(socket, child, runner));
            _timer ??= Time.CreateTimer(_ => Tick(), null, s_tick, s_tick);
            return _links[^1];
        }
    }

    private KeeperLink[] Links()
    {
        lock (_gate)
        {
            _links.RemoveAll(link => link.Closed.IsCompleted);
            return [.. _links];
        }
    }

    private void Tick()
    {
        Array.ForEach(Links(), link => link.Flush());

        // After a restart, earlier keepers are children that nothing else waits for.
        OrphanReaper.ReapDead();
        lock (_gate)
        {
            _usedAt = _own is { IsShared: true } ? Time.GetTimestamp() : _usedAt;
            if (Time.GetElapsedTime(_usedAt) > s_idleLimit)
            {
                ReleaseOwn();
            }
        }
    }

    private void ReleaseOwn()
    {
        _own?.RemoveUser();
        _own = null;
    }
}
