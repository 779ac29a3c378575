using Swarm.Agent.Execution.Cgroups;
using Swarm.Plugins;
using Swarm.Plugins.Function;
using Swarm.Plugins.Python;

namespace Swarm.Agent.Execution.Processes;

/// <summary>
/// Keeps function hosts between calls, which spares each the start of .NET or the imports of Python. A host serves only
/// calls with the same campaign, code and variables.
/// </summary>
internal sealed class WarmHosts(ProcessRunner runner) : IDisposable
{
    internal const string CampaignVariable = "SWARM_CAMPAIGN";

    // A request of this size fits the socket's buffer, so sending it never blocks.
    private const int MaxRequestBytes = 64 << 10;

    private static readonly TimeSpan s_idleLimit = TimeSpan.FromSeconds(10);
    private static readonly int s_maxIdle = Math.Max(8, Environment.ProcessorCount);

    private readonly List<Idle> _idle = [];
    private bool _isDisposed;

    public void Dispose()
    {
        _isDisposed = true;
        EndWhere(_ => true);
    }

    /// <summary>Runs a call in a warm host.</summary>
    /// <returns>Null if the program is no call, or needs a process of its own for its limits or its streams.</returns>
    internal async ValueTask<ProcessResult?> TryCallAsync(
        ProcessSpec call, Confinement confinement, BackgroundWriters? writers, CancellationToken cancellationToken)
    {
        if (!call.Environment.ContainsKey(FunctionCalls.CallVariable) || CommandOf(call) is not { } command
            || call.Environment.ContainsKey(ServiceUse.Variable)
            || confinement is not { MemoryBytes: 0, Cores.Count: 0, Grace: null }
            || call is not { InputPath: null, OutputFile: null, ErrorFile: null, FailurePatterns: [], Masked: [] }
            || FunctionHost.RequestOf(call.WorkingDirectory, call.Environment.Where(IsOfCall))
                is not { Length: <= MaxRequestBytes } request)
        {
            return null;
        }

        SortedDictionary<string, string> variables =
            new(call.Environment.Where(one => !IsOfCall(one)).ToDictionary(), StringComparer.Ordinal);
        string key = string.Join('\0', variables.Select(one => $"{one}").Concat(command));
        MakeRoom(except: key);
        FunctionHost host = Take(key) ?? Start(command, call.WorkingDirectory, variables);
        try
        {
            return await host.CallAsync(request, call, confinement, writers, cancellationToken);
        }
        finally
        {
            Return(key, host);
        }
    }

    /// <summary>Ends the idle hosts that are large, because their memory counts against no activity.</summary>
    /// <param name="except">The key of those that the next program can use; null for none.</param>
    internal void MakeRoom(string? except = null) => EndWhere(one => one.Host.IsLarge && one.Key != except);

    // A call that is wrapped in a sandbox or a container has neither of these forms.
    private static IReadOnlyList<string>? CommandOf(ProcessSpec call)
    {
        string[] words = [call.FileName, .. call.Arguments];
        return call.Environment.ContainsKey(FunctionCalls.HostVariable) ? words
            : BundledRuntime.Command is { } host && words.Take(host.Count).SequenceEqual(host) ? host : null;
    }

    // Native libraries read the other variables when they are loaded, so those are fixed at a host's start.
    private static bool IsOfCall(KeyValuePair<string, string> variable) =>
        variable.Key.StartsWith("SWARM_", StringComparison.Ordinal)
        && variable.Key is not (CampaignVariable or FunctionCalls.CodeVariable or FunctionCalls.HostVariable
            or PythonEnvironment.ModulesVariable or PythonEnvironment.CondaVariable);

    private FunctionHost Start(IReadOnlyList<string> command, string folder, SortedDictionary<string, string> variables)
    {
        bool isPython = variables.ContainsKey(FunctionCalls.HostVariable);
        if (isPython)
        {
            variables[FunctionCalls.HostVariable] = Directory.CreateTempSubdirectory("swarm-python-").FullName;
        }
        else
        {
            FunctionCalls.OptimiseLate(variables!);
        }

        return new FunctionHost(runner, new ProcessSpec
        {
            FileName = command[0],
            Arguments = [.. command.Skip(1), FunctionCalls.Serve],
            WorkingDirectory = isPython ? folder : "/",
            Environment = variables,
        });
    }

    private FunctionHost? Take(string key)
    {
        lock (_idle)
        {
            if (_idle.FindLast(one => one.Key == key && one.Host.IsAlive) is not { } found)
            {
                return null;
            }

            _idle.Remove(found);
            found.Expiry.Dispose();
            return found.Host;
        }
    }

    private void Return(string key, FunctionHost host)
    {
        lock (_idle)
        {
            ITimer expiry = runner.Time.CreateTimer(
                _ => EndWhere(one => one.Host == host), null, s_idleLimit, Timeout.InfiniteTimeSpan);
            _idle.Add(new Idle(key, host, expiry));
            Idle? surplus = _idle.Count(one => one.Host.IsAlive) > s_maxIdle ? _idle[0] : null;
            EndWhere(one => _isDisposed || one == surplus || !one.Host.IsAlive);
        }
    }

    private void EndWhere(Predicate<Idle> isOver)
    {
        lock (_idle)
        {
            foreach (Idle one in _idle.FindAll(isOver))
            {
                _idle.Remove(one);
                one.Expiry.Dispose();
                one.Host.Dispose();
            }
        }
    }

    private sealed record Idle(string Key, FunctionHost Host, ITimer Expiry);
}
