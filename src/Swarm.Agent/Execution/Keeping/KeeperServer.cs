using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Keeping;

/// <summary>
/// Runs programs for one agent process after another, and holds their results until the agent ends their group.
/// </summary>
internal sealed class KeeperServer(ProcessRunner runner, UnixSocket listener, string socketPath)
{
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_connectLimit = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Group> _groups = new(StringComparer.Ordinal);
    private readonly Dictionary<long, KeyedProgram> _calls = [];
    private readonly TaskSet _tasks = new();
    private KeeperChannel? _agent;
    private bool _isTerminated;
    private bool _isClosing;

    /// <summary>Serves on the calling thread until it has neither an agent nor a group, or loses its socket.</summary>
    /// <returns>A task for the end of the remaining programs.</returns>
    internal async Task ServeAsync()
    {
        using ITimer timer = runner.Time.CreateTimer(_ => Check(), null, s_connectLimit, s_checkInterval);
        while (!_isClosing && listener.Accept() is { } connection)
        {
            using KeeperChannel agent = new(connection, _tasks);
            Greet(agent);
            timer.Change(s_checkInterval, s_checkInterval);
            while (agent.Receive(out KeeperMessage kind, out long call) is { } fields)
            {
                Handle(kind, call, fields);
                agent.Flush();
            }

            OnDisconnected();
            Check();
        }

        lock (_gate)
        {
            _isClosing = true;
            Array.ForEach([.. _groups.Values], group => End(group, 0));
        }

        await _tasks.WhenAllAsync();
    }

    /// <summary>Handles SIGTERM: an agent that drains still needs its programs, but no later one will.</summary>
    internal void OnTerminated()
    {
        runner.Skew?.OnTerminated();
        _isTerminated = true;
        Check();
    }

    private void Greet(KeeperChannel agent)
    {
        lock (_gate)
        {
            _agent = agent;
            agent.Post(KeeperMessage.Hello, 0, writer =>
            {
                writer.Write(KeeperCodec.Version);
                writer.WriteList<Group>([.. _groups.Values], group =>
                {
                    writer.WriteSettings(group.Programs.Settings);
                    writer.WriteStatus(group.Programs.Status);
                });
            });
        }

        agent.Flush();
    }

    private void OnDisconnected()
    {
        lock (_gate)
        {
            _agent = null;
            _calls.Clear();
            foreach (Group group in _groups.Values)
            {
                group.AloneSince ??= runner.Time.GetTimestamp();
            }
        }
    }

    private void Check()
    {
        bool isUnreachable = KeeperFiles.IsDeleted(socketPath) || _tasks.Failed.IsCompleted;
        lock (_gate)
        {
            foreach (Group group in _groups.Values)
            {
                if (group.AloneSince is { } since
                    && runner.Time.GetElapsedTime(since) > group.Programs.Settings.AbsenceLimit)
                {
                    End(group, 0);
                }
            }

            if (!_isClosing && (isUnreachable || (_agent is null && (_groups.Count == 0 || _isTerminated))))
            {
                _isClosing = true;
                listener.Shut();
                _agent?.Shut();
            }
        }
    }

    private void Handle(KeeperMessage kind, long call, BinaryReader fields)
    {
        Func<Task>? start = null;
        lock (_gate)
        {
            switch (kind)
            {
                case KeeperMessage.Run:
                    start = OnRun(call, fields);
                    break;
                case KeeperMessage.Cancel when _calls.TryGetValue(call, out KeyedProgram? program):
                    _tasks.Start(program.Stop.CancelAsync);
                    break;
                case KeeperMessage.End when _groups.TryGetValue(fields.ReadString(), out Group? group):
                    End(group, call);
                    break;
                case KeeperMessage.End:
                    ReplyGone(_agent, call);
                    break;
                case KeeperMessage.Samples:
                    ReplySamples(call, _groups.GetValueOrDefault(fields.ReadString()));
                    break;
                case KeeperMessage.Terminated:
                    runner.Skew?.OnTerminated();
                    break;
                default:
                    break;
            }
        }

        // Outside the lock, because the woken thread often takes this one's core.
        if (start is not null)
        {
            _tasks.Start(start);
        }
    }

    // Returns the work that answers the call.
    private Func<Task>? OnRun(long call, BinaryReader fields)
    {
        string folder = fields.ReadString();
        if (fields.ReadBoolean())
        {
            _groups[folder] = new Group(new ProgramGroup(runner, fields.ReadSettings()), runner.Time);
        }

        if (!_groups.TryGetValue(folder, out Group? group))
        {
            ReplyGone(_agent, call);
            return null;
        }

        ProcessSpec process = group.SharePatterns(fields.ReadProgram());
        group.AloneSince = null;

        // A probe gets a key too, so that the end of the group stops it.
        KeyedProgram program = _calls[call] = group.Runs.GetOrAdd(
            process.Key ?? Guid.NewGuid().ToString(), process.Forgets, stop => group.Programs.RunAsync(process, stop));
        KeeperChannel caller = _agent!;
        return () => RunAndReplyAsync(caller, call, group, program);
    }

    private async Task RunAndReplyAsync(KeeperChannel caller, long call, Group group, KeyedProgram program)
    {
        await program.RunOnceAsync();
        lock (_gate)
        {
            // The agent's next process asks again, and numbers its calls anew.
            if (_agent != caller)
            {
                return;
            }

            _calls.Remove(call);
            caller.Post(KeeperMessage.Reply, call, writer =>
            {
                writer.WriteStatus(group.Programs.Status);
                writer.WriteEnd(program.Result, program.Failure);
            });
        }

        caller.Flush();
    }

    private void End(Group group, long call)
    {
        KeeperChannel? agent = _agent;
        _groups.Remove(group.Programs.Settings.Folder);
        if (call == 0 && group is { AloneSince: null, Programs: { Status.IsEmpty: true, Settings.MemoryBytes: 0 } })
        {
            return;
        }

        _tasks.Start(async () =>
        {
            group.Programs.Kill();
            await Task.WhenAll(
                group.Runs.All.Values.Select(run => Task.WhenAll(run.Stop.CancelAsync(), run.RunOnceAsync())));
            await group.Programs.DisposeAsync();
            ReplyGone(agent, call);
            agent?.Flush();
        });
    }

    private void ReplySamples(long call, Group? group) =>
        _agent?.Post(KeeperMessage.Reply, call, writer => writer.WriteSamples(group?.Programs.ReadSamples() ?? []));

    private static void ReplyGone(KeeperChannel? agent, long call) =>
        (call == 0 ? null : agent)?.Post(KeeperMessage.Reply, call, writer =>
        {
            writer.WriteStatus(GroupStatus.None);
            writer.WriteEnd(null, new SwarmException(ErrorCode.JobLost, "it was away too long, so its programs ended"));
        });

    private sealed class Group(ProgramGroup programs, TimeProvider time)
    {
        private IReadOnlyList<string> _patterns = [];

        internal ProgramGroup Programs => programs;

        internal KeyedPrograms Runs { get; } = new(time);

        /// <summary>Since when no agent has followed it. One that only connects, and fails, does not count.</summary>
        internal long? AloneSince { get; set; }

        // Patterns are compiled once for each list.
        internal ProcessSpec SharePatterns(ProcessSpec process)
        {
            _patterns = _patterns.SequenceEqual(process.FailurePatterns) ? _patterns : process.FailurePatterns;
            return process with { FailurePatterns = _patterns };
        }
    }
}
