using Swarm.Agent.Configuration;
using Swarm.Agent.Workers.Pool;
using Swarm.Plugins;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>Starts and stops allocations with an operator's own commands.</summary>
internal sealed class CommandAllocator(
    WorkerGroupOptions group, IProcessRunner programs, IReadOnlyDictionary<string, string> environment) : IAllocator
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    public Task<string> StartAsync(
        string name, string tokenFile, string[] excluded, Action<string> onWaiting,
        CancellationToken cancellationToken)
    {
        // A command that traces itself would put the token into a message.
        string[] masked = [Platform.ProcFile.Read(tokenFile)!.Trim().Split('.')[^1]];
        return RunAsync("start", group.Start, name, new("SWARM_TOKEN_FILE", tokenFile), masked, cancellationToken);
    }

    public Task<IReadOnlyDictionary<string, PilotJob>?> ListAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<string, PilotJob>?>(null);

    public Task StopAsync(WorkerGrant allocation, CancellationToken cancellationToken) => group.Stop.Count == 0
        ? Task.CompletedTask
        : RunAsync("stop", group.Stop, allocation.Id, new("SWARM_HANDLE", allocation.Job), [], cancellationToken);

    private static string LastLine(string output) => Printable.Of(output.Trim().Split('\n')[^1], 2000);

    private async Task<string> RunAsync(
        string verb,
        IReadOnlyList<string> command,
        string name,
        KeyValuePair<string, string> variable,
        string[] masked,
        CancellationToken cancellationToken)
    {
        ProcessSpec process = new()
        {
            FileName = command[0],
            Arguments = [.. command.Skip(1)],
            WorkingDirectory = "/",
            Environment = new Dictionary<string, string>(environment)
            {
                ["SWARM_ALLOCATION"] = name,
                ["SWARM_GROUP"] = group.Name,
                ["SWARM_NODES"] = $"{group.Nodes}",
                [variable.Key] = variable.Value,
            },
            TimeLimit = s_limit,
            Masked = masked,
        };
        ProcessResult result = await programs.RunAsync(process, cancellationToken);
        string how = result.End switch
        {
            ProcessEnd.TimedOut => $"took over {s_limit.TotalMinutes} minutes",
            ProcessEnd.NotStarted => "cannot run",
            _ => $"ended with {result.ExitCode}",
        };
        return result is { End: ProcessEnd.Exited, ExitCode: 0 } ? LastLine(result.OutputTail)
            : throw new SwarmException(
                ErrorCode.PluginFailed, $"its {verb} command {how}: {LastLine(result.ErrorTail)}".TrimEnd(' ', ':'));
    }
}
